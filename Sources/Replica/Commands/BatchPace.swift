import Raft

/// Decides when a leader makes a log entry of the collected commands.
///
/// Every entry, large or small, costs each server a sync, and the leader a message to each follower. So under load it pays to wait a little for
/// larger entries. But a client that is nearly alone should not have to wait.
///
/// Two other rules were no faster: to propose nothing while the disk is busy, and to wait up to 0.3 ms for clients that were just answered.
struct BatchPace: Sendable {
    /// While the disk is idle, a batch waits at most this long for more commands.
    private static let patienceNanoseconds: UInt64 = 1_000_000

    private var proposedAt = MonotonicTime.zero
    /// The bytes of entries that are usually under way at the same time. This is how much all clients send before they wait for answers.
    private var usualBytes = 0

    /// - Parameters:
    ///   - bytes: the size of the collected commands.
    ///   - underWay: the bytes of entries that are proposed and not committed.
    ///   - limit: the size from which on a batch never waits.
    func isTime(for bytes: Int, underWay: Int, limit: Int, isDiskIdle: Bool, now: MonotonicTime) -> Bool {
        if isDiskIdle, underWay == 0 || now.since(proposedAt) >= Self.patienceNanoseconds { return true }
        return bytes >= min(limit, max(underWay, usualBytes / 2))
    }

    /// - Parameter underWay: the bytes under way, including the new entry.
    mutating func proposed(underWay: Int, at now: MonotonicTime) {
        proposedAt = now
        usualBytes += (underWay - usualBytes) / 8
    }
}
