import Raft

/// The lease time that the leader of a term has reached. Servers pass it on, so that a quiet cluster needs no entries to remember it.
public struct ToldLeaseTime: Sendable, Equatable {
    public var term = Term.zero
    public var milliseconds: UInt64 = 0
}

/// The leader's lease time: the last stamp in its log or a later time that it was told, plus its own monotonic time since its election. So lease
/// time stands still without a leader, and wall clocks do not affect it.
struct LeaseClock: Sendable {
    private var origin: (stamp: UInt64, at: MonotonicTime)?
    /// The latest time that this server knows of.
    var told = ToldLeaseTime()

    mutating func begin(from stamp: UInt64, at now: MonotonicTime) {
        origin = (stamp, now)
    }

    /// Takes note of an applied stamp. A new leader's log may have later stamps than those that it had applied at its election.
    mutating func raise(to stamp: UInt64, at now: MonotonicTime) {
        guard let current = self.now(now), stamp > current else { return }
        origin = (stamp, now)
    }

    mutating func stop() {
        origin = nil
    }

    /// The lease time in milliseconds; nil while this server is not leader.
    func now(_ time: MonotonicTime) -> UInt64? {
        guard let origin else { return nil }
        return origin.stamp &+ time.since(origin.at) / 1_000_000
    }
}
