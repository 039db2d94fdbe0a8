import Raft
import ReferenceModel
import TupleSpace

/// Applies the committed log to a state machine without faults, and to the naive model.
struct ReferenceState {
    private(set) var machine: StateMachine
    private var applied = Applied()
    private var digests: [UInt64] = [0]
    private(set) var model = NaiveModel(grants: SimulatedClient.grants)
    /// Whether commands may be refused for their work or memory.
    private let reachesLimits: Bool

    init(_ mutations: TupleMutations, rule: DiskRule, reachesLimits: Bool) {
        machine = StateMachine(mutations: mutations, rule: rule)
        self.reachesLimits = reachesLimits
    }

    /// - Parameter level: the committed feature level.
    mutating func apply(_ entry: Entry, level: UInt32) {
        model.level = level
        if entry.kind == .command, reachesLimits {
            let reports = LimitReport.all(applying: entry.payload, at: entry.index.rawValue, to: &machine)
            model.apply(entry.payload, at: entry.index.rawValue, reports: reports)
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

    /// How the state machine differs from the model after the last entry, or nil if they are equal.
    func difference() -> String? {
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
