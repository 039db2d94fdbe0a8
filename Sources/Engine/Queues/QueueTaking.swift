import TupleSpace

/// The requests by which a worker gets its next job. Each looks for all kinds of jobs, and finds urgent ones first.
///
/// A waiting transaction outlives its worker until the session ends. So a worker goes through three stages, and a dead one neither keeps jobs from the
/// others for long, nor uses up their attempts.
package enum QueueTaking {
    package enum Stage: Sendable {
        /// Holds and begins a job that is there already.
        case look
        /// Waits for a short time, and holds a job. The worker begins it when it has arrived.
        case hold
        /// Waits until there is a job, and leaves it in the queue. All idle workers wake up then, so this stage is only for quiet times.
        case watch
    }

    /// The longest wait in the stage `hold`.
    package static let holdMilliseconds: UInt64 = 1_000

    /// The kind of tuple that an alternative of `transaction` has found.
    package enum Kind: Equatable, Sendable {
        case paused, tick, job
    }

    package static func kind(ofAlternative number: Int) -> Kind {
        switch number {
        case 0: .paused
        case 1: .tick
        default: .job
        }
    }

    /// The transaction of the stages `look` and `hold`. A schedule that is due comes before all jobs, so that a backlog does not stop it.
    /// - Parameters:
    ///   - worker: the name of the worker, which others can see. Nil leaves out the steps that begin the job.
    ///   - turn: the number of this request. Jobs with and without options take turns at being first, so that neither kind waits forever.
    package static func transaction(
        _ spaces: QueueSpaces, beginningAs worker: String?, turn: Int, timeout: Timeout
    ) -> Transaction {
        let begin = worker.map {
            spaces.steps(beginning: .known(.id(ofStep: 0)), .id(ofStep: 0), worker: $0, text: .formal(0))
        }
        func job(_ template: Transaction.TemplateExpression) -> Transaction.Alternative {
            .init(.hold(space: spaces.jobs, template), begin ?? [])
        }
        let normal = [job(.plainJob), job(.job(.normal))]
        // The id of the written tuple contains the cluster's time.
        let now = Transaction.Step.write(
            space: spaces.control, .init(Tuple([.string("now")])), lease: .milliseconds(1))
        var alternatives: [Transaction.Alternative] = [
            .init(.read(space: spaces.control, .paused)), .init(.hold(space: spaces.jobs, .tick), [now]),
            job(.job(.high)),
        ]
        alternatives += turn.isMultiple(of: 2) ? normal : normal.reversed()
        return Transaction(alternatives + [job(.job(.low))], timeout: timeout)
    }

    /// Like `transaction`, but prefers a job with this text to older ones of its priority. It neither waits nor begins the job.
    /// - Parameter priority: nil for a job without options.
    package static func preferring(_ text: String, priority: JobPriority?, in spaces: QueueSpaces) -> Transaction {
        var alternatives = transaction(spaces, beginningAs: nil, turn: 0, timeout: .none).alternatives
        let fields = jobFields(.literal(.string(text)), priority: priority)
        let place = priority == .high ? 2 : priority == .low ? 5 : 3
        alternatives.insert(.init(.hold(space: spaces.jobs, .init(fields.map { .plain($0) }))), at: place)
        return Transaction(alternatives, timeout: .none)
    }

    /// The template of jobs of one priority, or of those without options.
    package static func jobFields(_ text: TemplateField, priority: JobPriority?) -> [TemplateField] {
        [.literal(.string("job")), text] + (priority.map { [.literal(.string($0.rawValue)), .type(.map)] } ?? [])
    }

    /// The transaction of the stage `watch`.
    package static func watching(_ spaces: QueueSpaces, timeout: Timeout) -> Transaction {
        let templates: [Transaction.TemplateExpression] = [.tick, .plainJob, .job(.high), .job(.normal), .job(.low)]
        return Transaction(templates.map { .init(.read(space: spaces.jobs, $0)) }, timeout: timeout)
    }
}
