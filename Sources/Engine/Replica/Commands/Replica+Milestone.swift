import Raft
import TupleSpace

/// A log entry after which the shell wants to see the state.
struct Milestone: Sendable {
    var index: LogIndex
    var reached: @Sendable (StateMachine) -> Void
}

extension Replica {
    /// Calls `reached` once, when exactly this entry is the last applied one, and before any later reply. That may be at once. It is never called
    /// if a snapshot takes the server past the entry.
    package mutating func whenApplied(_ index: LogIndex, _ reached: @escaping @Sendable (StateMachine) -> Void) {
        applying.milestone = Milestone(index: index, reached: reached)
        reportMilestone()
    }

    /// Call this only between two entries.
    mutating func reportMilestone() {
        guard let milestone = applying.milestone, milestone.index <= appliedIndex else { return }
        applying.milestone = nil
        if milestone.index == appliedIndex { milestone.reached(machine) }
    }
}
