import Raft

/// A leader's search for a successor with a faster link. It outlasts the term, so that leadership does not go round in circles.
struct HandOver: Sendable {
    struct Test: Sendable {
        let number: UInt64
        let bytesPerSecond: UInt64
        /// False if the test only checks that a follower's slow commands are not the fault of its own link.
        let isOfSuccessor: Bool
    }

    /// A successor must send this many times as fast as the leader.
    static let fasterByFactor: UInt64 = 3
    /// The milliseconds in which the entries on their way should reach the successor.
    static let drainMilliseconds: UInt64 = 2_000
    /// The milliseconds between two tests, unless a back-off applies.
    static let testMilliseconds: UInt64 = 1_000
    /// The milliseconds to wait after a hand-over, or after all voters have failed their tests. They double each time.
    static let backOffs: ClosedRange<UInt64> = 5_000...160_000
    /// The nanoseconds for which a slow link is remembered. After this time without a congestion, the back-off starts anew.
    static let memory: UInt64 = 300_000_000_000
    /// The nanoseconds after this leader's own congestion in which followers' reports are ignored. Their commands have waited here, not on the link.
    static let settling: UInt64 = 3_000_000_000

    static let decliningMilliseconds: UInt64 = 60_000

    var congestion: Congestion?
    /// When commands last waited at this leader, or for its election.
    var queuedAt = MonotonicTime.zero
    /// When this leader last had a reason to test.
    var suspectedAt = MonotonicTime.zero
    /// The last test of each voter. It outlasts later tests and a back-off, because a slow downlink also delays its result.
    var openTests: [NodeID: Test] = [:]
    /// The voters that were tested since the last back-off.
    var tested: Set<NodeID> = []
    var notBefore = MonotonicTime.zero
    var backOff = backOffs.lowerBound
    /// When a test last showed that this server's link is slow.
    var slowLinkAt: MonotonicTime?
    /// A server that has handed over takes no test before this time. A test would not show that its downlink is slow.
    var declinesUntil = MonotonicTime.zero

    mutating func backOff(at now: MonotonicTime) {
        notBefore = now.advanced(byMilliseconds: backOff)
        backOff = min(2 * backOff, Self.backOffs.upperBound)
        tested = []
    }

    /// Forgets the measurements that concern the former leader.
    mutating func changeLeader(at now: MonotonicTime) {
        congestion = nil
        openTests = [:]
        tested = []
        queuedAt = now
    }
}
