import Raft
import ReferenceModel
import TupleSpace

/// Applies the committed log to a state machine without faults, and to the naive model.
package struct ReferenceState {
    private(set) var machine: StateMachine
    private var applied = Applied()
    private var digests: [UInt64] = [0]
    private(set) var model = NaiveModel(grants: SimulatedClient.grants)
    /// Nil in runs without queues.
    private(set) var ledger: JobLedger?
    /// Whether commands may be refused for their work or memory.
    private let reachesLimits: Bool
    private var changeByRefusal: String?

    package init(
        _ mutations: TupleMutations = [], rule: DiskRule = .standard, reachesLimits: Bool = true, queues: [String]
    ) {
        machine = StateMachine(mutations: mutations, rule: rule)
        self.reachesLimits = reachesLimits
        ledger = queues.isEmpty ? nil : JobLedger(queues: queues)
        model.jobMutations = mutations
    }

    /// - Parameter level: the committed feature level.
    package mutating func apply(_ entry: Entry, level: UInt32) {
        model.level = level
        if entry.kind == .command, reachesLimits || ledger != nil {
            let reports = LimitReport.all(applying: entry.payload, at: entry.index.rawValue, to: &machine) {
                ledger?.observe($0, $1)
            }
            model.apply(entry.payload, at: entry.index.rawValue, reports: reports)
            changeByRefusal = reports.lazy.compactMap(\.changeByRefusal).first
        } else if entry.kind == .command {
            applied.reset()
            entry.payload.withUnsafeBytes { machine.apply($0, at: entry.index.rawValue, into: &applied) }
            model.apply(entry.payload, at: entry.index.rawValue)
        } else {
            machine.skip(to: entry.index.rawValue)
            model.skip(to: entry.index.rawValue)
        }
        digests.append(machine.digest)
    }

    func digest(at index: LogIndex) -> UInt64 { digests[min(Int(index.rawValue), digests.count - 1)] }

    /// An invariant that the last entry has broken.
    package func violation() -> (invariant: String, details: String)? {
        if let breach = ledger?.breach {
            return (breach.promise.rawValue, "in entry \(model.index), \(breach.details)")
        }
        if let change = changeByRefusal {
            return ("a command that may be repeated has changed nothing", "in entry \(model.index), \(change)")
        }
        if let finding = model.brokenLimit {
            return ("limits hold, and refuse nobody without need", "in entry \(model.index), \(finding)")
        }
        return (difference() ?? differentJob()).map {
            ("the state is that of the one order", "after entry \(model.index) it has \($0)")
        }
    }

    /// Whether the model has the same reply to a command that was sent once, apart from the wording of a failure.
    package func expects(_ reply: Reply, to sequence: UInt64, in session: SessionID) -> Bool {
        let expected = model.answers[.init(session: session, sequence: sequence)]?.reply
        guard case .failed(let failure) = reply, case .failed(let other)? = expected else { return reply == expected }
        return failure.code == other.code
    }

    /// Compares the state of one job. Clients do not ask for it, because the model knows only the present one.
    private func differentJob() -> String? {
        guard let queue = ledger?.accounts.first, !queue.before.jobs.isEmpty else { return nil }
        let job = queue.before.jobs[Int(model.index) % queue.before.jobs.count]
        let query = Query.job(JobRequest(.state, queue: queue.name, ["id": .decimal(job.name)]))
        let (answer, expected) = (machine.answer(query), model.answer(query, at: model.index))
        return answer == expected ? nil : "\(answer) instead of \(expected)"
    }

    /// How the state machine differs from the model after the last entry, or nil if they are equal.
    private func difference() -> String? {
        let size = NaiveModel.Size(of: machine)
        if size != model.size { return "\(size) instead of \(model.size)" }
        if let found = model.wrongTime(in: machine) { return found }
        let before = Position(index: model.index - 1, ordinal: .max)
        let told = machine.events(after: before, limit: .max)
        let happened = model.events.suffix(while: { $0.position > before })
        return told == happened ? nil : "the events \(told ?? []) instead of \(happened)"
    }
}

extension Array {
    /// The longest end of the array whose elements all fulfil a condition.
    fileprivate func suffix(while condition: (Element) -> Bool) -> [Element] {
        Array(self[(lastIndex { !condition($0) }.map { $0 + 1 } ?? 0)...])
    }
}
