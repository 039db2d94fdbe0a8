import Raft

/// A period in which a leader's entries take too long to reach a majority, or a follower's commands the leader. It measures their rate.
struct Congestion: Sendable {
    /// The nanoseconds that a congestion must last before the leader acts.
    private static let leastDuration: UInt64 = 1_500_000_000
    /// A congestion is over after this many nanoseconds without a sign of it.
    private static let calm: UInt64 = 1_000_000_000

    private let beganAt: MonotonicTime
    private let confirmedAtBeginning: Int
    private var seenAt: MonotonicTime
    private var sampledAt: MonotonicTime
    /// The nanoseconds in which bytes were on their way. A link that is idle in between is not slower for it.
    private var busyTime: UInt64

    /// - Parameter delay: the nanoseconds for which the oldest flight has been on its way.
    init(at now: MonotonicTime, delay: UInt64, confirmedBytes: Int) {
        beganAt = now
        seenAt = now
        sampledAt = now
        busyTime = delay
        confirmedAtBeginning = confirmedBytes
    }

    mutating func sample(at now: MonotonicTime, isBusy: Bool, isCongested: Bool) {
        if isBusy { busyTime += now.since(sampledAt) }
        if isCongested { seenAt = now }
        sampledAt = now
    }

    var isOver: Bool { sampledAt.since(seenAt) >= Self.calm }
    var isLasting: Bool { seenAt.since(beganAt) >= Self.leastDuration }

    /// An upper bound of the bytes per second. The bytes in flight count, because they may have nearly arrived.
    func rate(confirmedBytes: Int, inFlight: Int) -> UInt64 {
        let bytes = max(0, confirmedBytes &- confirmedAtBeginning) + inFlight
        return UInt64(min(Double(bytes) * 1e9 / Double(max(busyTime, 1)), 1e15))
    }
}
