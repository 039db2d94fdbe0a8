import StarlingCollections
import Raft

/// Measures for how long a follower has not applied an entry that the leader reported to have. A new command would take at least as long, whether the
/// leader cannot commit or this follower is behind.
struct ApplyLag: Sendable {
    private static let maximumReports = 64

    private var reports: Deque<(index: LogIndex, at: MonotonicTime)> = []

    mutating func leaderHas(_ index: LogIndex, at now: MonotonicTime) {
        // The leader's log can be shorter in a later term.
        while let last = reports.last, last.index > index { reports.removeLast() }
        guard index > reports.last?.index ?? .zero else { return }
        if reports.count < Self.maximumReports {
            reports.append((index, now))
        } else {
            reports[reports.count - 1].index = index
        }
    }

    /// - Returns: the lag in nanoseconds.
    mutating func measure(applied: LogIndex, at now: MonotonicTime) -> UInt64 {
        while let first = reports.first, first.index <= applied { reports.removeFirst() }
        return reports.first.map { now.since($0.at) } ?? 0
    }
}
