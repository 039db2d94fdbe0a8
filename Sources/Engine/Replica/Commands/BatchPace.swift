import Raft

/// Decides when a leader makes a log entry of the collected commands.
///
/// Every entry, large or small, costs each server a sync, and the leader a message to each follower. So under load it pays to wait a little for
/// larger entries. But a client that is nearly alone should not have to wait.
///
/// Clients that were answered together come back together, one after the other. If the first of them got an entry of its own, the others would wait for
/// it, and the group would fall apart into many small entries.
struct BatchPace: Sendable {
    /// While the disk is idle, a batch waits at most this long for more commands.
    private static let timeoutNanoseconds: UInt64 = 1_000_000

    /// The clients of an entry with at least this many commands count as a group.
    private static let smallestGroup = 8.0
    /// A batch with this many commands waits for no group. Larger groups are faster if several entries are in flight.
    private static let largestGroup = 128.0
    /// A batch waits for a group until this time has passed since the last entry.
    private static let groupTimeoutNanoseconds: UInt64 = 3_000_000

    /// The number of commands in the largest recent entries.
    private var group = 0.0
    private var proposedAt = MonotonicTime.zero
    /// The bytes of entries that are usually in flight at the same time. This is how much all clients send before they wait for answers.
    private var typicalBytes = 0

    /// - Parameters:
    ///   - batch: the collected commands.
    ///   - inFlight: the bytes of entries that are proposed and not committed.
    ///   - limit: the size from which on a batch never waits.
    func isTime(
        for batch: (commands: Int, bytes: Int), inFlight: Int, limit: Int, isDiskIdle: Bool, now: MonotonicTime
    ) -> Bool {
        if batch.bytes < limit, awaitsGroup(with: batch.commands, isCommitted: inFlight == 0, now: now) { return false }
        if isDiskIdle, inFlight == 0 || now.since(proposedAt) >= Self.timeoutNanoseconds { return true }
        return batch.bytes >= min(limit, max(inFlight, typicalBytes / 2))
    }

    /// Whether time alone can make a batch due. Otherwise only the disk, a commit or more commands can.
    func isTiming(isDiskIdle: Bool, now: MonotonicTime) -> Bool {
        isDiskIdle || now.since(proposedAt) < Self.groupTimeoutNanoseconds
    }

    /// - Parameter isCommitted: whether all entries are committed. Otherwise their clients will join the batch, too.
    private func awaitsGroup(with commands: Int, isCommitted: Bool, now: MonotonicTime) -> Bool {
        guard group >= Self.smallestGroup, now.since(proposedAt) < Self.groupTimeoutNanoseconds else { return false }
        return Double(commands) < (isCommitted ? min(Self.largestGroup, group * 0.9) : Self.largestGroup)
    }

    /// - Parameter inFlight: the bytes in flight, including the new entry.
    mutating func proposed(commands: Int, inFlight: Int, at now: MonotonicTime) {
        // A group that did not come in time is forgotten.
        let isLate = now.since(proposedAt) >= Self.groupTimeoutNanoseconds
        group = max(Double(commands), isLate ? 0 : group * 0.98)
        proposedAt = now
        typicalBytes += (inFlight - typicalBytes) / 8
    }
}
