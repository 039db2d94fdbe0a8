import TupleSpace

/// The request of a worker for its next job. One transaction waits for all kinds of jobs, and finds urgent ones first.
package enum QueueTaking {
    /// The kind of tuple that an alternative has found.
    package enum Kind: Equatable, Sendable {
        case paused, job, tick
    }

    package static func kind(ofAlternative number: Int) -> Kind {
        switch number {
        case 0: .paused
        case 1...4: .job
        default: .tick
        }
    }

    /// - Parameters:
    ///   - worker: the name of the worker, which others can see.
    ///   - turn: the number of this request. Jobs with and without options take turns at being first, so that neither kind waits forever.
    ///   - isLarge: whether the next job leaves no room for the steps that begin it. The worker then runs these steps after the take.
    package static func transaction(
        _ spaces: QueueSpaces, worker: String, turn: Int, timeout: Timeout, isLarge: Bool
    ) -> Transaction {
        let begin = spaces.steps(
            beginning: .known(.id(ofStep: 0)), .id(ofStep: 0), worker: worker, text: .formal(0))
        func job(_ template: Transaction.TemplateExpression) -> Transaction.Alternative {
            .init(.hold(space: spaces.jobs, template), isLarge ? [] : begin)
        }
        let normal = [job(.plainJob), job(.job(.normal))]
        // The id of the written tuple contains the cluster's time.
        let now = Transaction.Step.write(
            space: spaces.control, .init(Tuple([.string("now")])), lease: .milliseconds(1))
        return Transaction(
            [.init(.read(space: spaces.control, .paused)), job(.job(.high))]
                + (turn.isMultiple(of: 2) ? normal : normal.reversed())
                + [job(.job(.low)), .init(.hold(space: spaces.jobs, .tick), [now])],
            timeout: timeout)
    }
}
