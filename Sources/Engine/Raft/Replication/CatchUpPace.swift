/// Limits the speed at which a member that is far behind catches up, so that it does not slow down the others. The limit applies only if no majority
/// needs the member. The member must still be faster than the leader appends, or it would never catch up. An idle leader has no limit.
///
/// Without a limit, the others had half of their writes on two cores.
struct CatchUpPace: Sendable {
    /// Nanoseconds without an entry after which a leader counts as idle.
    static let idleness: UInt64 = 100_000_000

    /// The bytes of entries that may be sent now. Below 0 after a request that exceeded the allowance.
    private(set) var allowance = 0
    private var at: MonotonicTime?
    private var appended: UInt64 = 0
    private var appendedAt = MonotonicTime.zero

    /// - Parameters:
    ///   - appended: bytes that the leader has appended in its term.
    ///   - isBusy: whether the leader has uncommitted entries.
    mutating func advance(to now: MonotonicTime, appended: UInt64, isBusy: Bool, bytesPerSecond: Int) {
        // Save up at most a tenth of a second. Heartbeats come more often than that.
        let maximum = max(1, bytesPerSecond / 10)
        let before = at
        let grown = appended &- self.appended
        if before == nil || grown > 0 || isBusy { appendedAt = now }
        at = now
        self.appended = appended
        guard let before, now.since(before) < 1_000_000_000, now.since(appendedAt) < CatchUpPace.idleness else {
            return allowance = maximum
        }
        let microseconds = Int(now.since(before) / 1_000)
        let growth = Int(min(grown / 4 &* 5, UInt64(Int32.max)))
        allowance = min(allowance + max(microseconds * bytesPerSecond / 1_000_000, growth), max(maximum, growth))
    }

    mutating func spend(_ bytes: Int) { allowance -= bytes }
}

extension Node {
    /// Whether to send a member no more entries for now. Never true if a majority needs the member, because then all writes wait for it.
    mutating func mustPause(_ i: Int) -> Bool {
        guard progress[i].state == .replicate, isFarBehind(progress[i]), settings.catchUpBytesPerSecond > 0 else {
            return false
        }
        let near = voters.hasMajority { voter in
            voter == id || progress.contains { $0.id == voter && !isFarBehind($0) && isHeard($0) }
        }
        guard near else { return false }
        progress[i].pace.advance(
            to: now, appended: appendedBytes, isBusy: commit < log.last, bytesPerSecond: settings.catchUpBytesPerSecond)
        return progress[i].pace.allowance <= 0
    }

    private func isFarBehind(_ peer: Progress) -> Bool {
        log.last >= peer.next && log.last - peer.next >= settings.farBehindEntries
    }
}
