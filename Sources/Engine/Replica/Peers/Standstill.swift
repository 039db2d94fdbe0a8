import Raft

/// Detects that this process was paused. Messages from that time have not been processed yet, so no other server may count as silent.
struct Standstill: Sendable {
    /// If a pass is later than planned by more than this, the process must have been paused.
    static let milliseconds: UInt64 = 50
    /// The time that it takes to process everything that has arrived.
    static let graceMilliseconds: UInt64 = 20
    /// How long before an election a server looks for messages once more.
    static let lookMilliseconds: UInt64 = 10

    private var endedAt: MonotonicTime?
    /// The time by which the next pass should come. Zero if it should follow the last one within a few milliseconds.
    private var plannedAt = MonotonicTime.zero

    /// Whether a pause ended a moment ago, and the next passes must come soon.
    var isRecent: Bool { endedAt != nil }

    mutating func awaits(passAt time: MonotonicTime) { plannedAt = time }

    /// - Parameter isDecisive: whether this server is about to act on the silence of others. Then the time since the last pass counts, even if it was planned,
    ///   because the process may have been paused while it slept.
    /// - Returns: true if silence of other servers means nothing in this pass. It does not stay true, even if every pass comes late.
    mutating func pass(at now: MonotonicTime, after last: MonotonicTime, isDecisive: Bool = false) -> Bool {
        if let endedAt {
            if now.since(endedAt) < Standstill.graceMilliseconds * 1_000_000 { return true }
            self.endedAt = nil
            return false
        }
        guard now.since(isDecisive ? last : max(last, plannedAt)) > Standstill.milliseconds * 1_000_000 else {
            return false
        }
        endedAt = now
        return true
    }
}
