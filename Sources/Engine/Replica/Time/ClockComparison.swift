import Raft

/// Compares the wall clocks of the voters and follows the majority, so that one wrong clock does not change the cluster's time.
///
/// For each clock, this stores how many milliseconds it is ahead of this server's monotonic clock. This number does not change while a clock is
/// right, so a server that is down still counts with its last value.
struct ClockComparison: Sendable {
    /// Larger deviations are reported, and the clocks are asked again.
    static let toleranceMilliseconds: Int64 = 1_000
    /// A clock value from a slower message is not exact enough.
    private static let longestRoundTrip: UInt64 = 1_000_000_000
    /// The year 2020, before the first release. An earlier clock cannot be right. It was probably reset when its machine had no power.
    private static let earliest: Int64 = 1_577_836_800_000

    private struct Peer: Sendable {
        /// How far the clock is ahead; nil until it is known.
        var ahead: Int64?
        /// The peer's monotonic time in its last message, and when that message arrived.
        var sentAt: UInt64 = 0
        var arrivedAt = MonotonicTime.zero
    }

    private var peers: [NodeID: Peer] = [:]
    private var own: Int64?
    /// How far the cluster's time is ahead, by the agreement of a majority.
    private var agreed: Int64?
    /// A guess that replaces `agreed` while there has never been a known majority.
    private var guessed: Int64?
    /// Whether the clocks of a majority of the voters are known.
    private(set) var isAgreed = false
    /// Whether a majority was ever known, and agreed. From then on, time only goes forward.
    private(set) var hasSettled = false
    /// The distance between the clocks that could be the majority's median. If it exceeds the tolerance, it is unknown which of two clocks is right.
    private(set) var doubt: Int64 = 0

    // MARK: - Clock values

    /// - Returns: by how many milliseconds this server's clock was set since the last call; nil if it was not. A suspended machine looks the same,
    ///   because its monotonic clock stood still. So the other clocks are then unknown until they are asked again.
    mutating func read(own wall: UInt64, at now: MonotonicTime) -> Int64? {
        let ahead = Int64(clamping: wall) - now.milliseconds
        defer { own = ahead }
        guard let own, (ahead - own).magnitude > Self.toleranceMilliseconds.magnitude else { return nil }
        for id in peers.keys { peers[id]?.ahead = nil }
        return ahead - own
    }

    mutating func heard(_ clock: PeerClock, from id: NodeID, at now: MonotonicTime) {
        var peer = peers[id, default: Peer()]
        peer.sentAt = clock.sentAt
        peer.arrivedAt = now
        // Ignore a message that was delayed, or whose echo is from before this machine's start.
        let roundTrip = now.nanoseconds &- clock.echo &- clock.echoHeld
        if clock.echo != 0, roundTrip <= Self.longestRoundTrip {
            peer.ahead = Int64(clamping: min(clock.wall, 1 << 62)) + Int64(roundTrip / 2_000_000) - now.milliseconds
        }
        peers[id] = peer
    }

    var isRead: Bool { own != nil }
    func isKnown(_ id: NodeID) -> Bool { peers[id]?.ahead != nil }

    /// - Parameter asks: whether the receiver must answer at once.
    func message(to id: NodeID, wall: UInt64, at now: MonotonicTime, asks: Bool) -> PeerClock {
        let peer = peers[id] ?? Peer()
        let held = now.since(peer.arrivedAt)
        return PeerClock(wall: wall, sentAt: now.nanoseconds, echo: asks ? 0 : peer.sentAt, echoHeld: asks ? 0 : held)
    }

    mutating func keep(_ ids: [NodeID]) { peers = peers.filter { ids.contains($0.key) } }

    // MARK: - The cluster's time

    /// Computes the cluster's time. It continues unchanged while it is within the range where the majority's median can be, given the unknown clocks.
    /// - Parameter lastStamp: the wall time of the newest entry; 0 if there is none. For a server that has just started, this is a lower bound.
    mutating func compare(_ voters: [NodeID], own id: NodeID, lastStamp: UInt64, at now: MonotonicTime) {
        let clocks = voters.compactMap { $0 == id ? own : peers[$0]?.ahead }.sorted()
        let possible = clocks.filter { $0 >= Self.earliest - now.milliseconds }
        let majority = voters.count / 2 + 1
        let last = Int64(clamping: lastStamp) - now.milliseconds
        guard clocks.count >= majority, let first = possible.first, first <= clocks[majority - 1] else {
            // If no clock can be right, time continues from the last entry.
            guessed =
                possible.isEmpty
                ? lastStamp == 0 ? nil : max(guessed ?? last, last) : possible[(possible.count - 1) / 2]
            return isAgreed = false
        }
        let (least, maximum) = (max(first, clocks[clocks.count - majority]), clocks[majority - 1])
        let before = hasSettled ? agreed ?? least : max(agreed ?? least, last)
        agreed = min(max(before, least), maximum)
        (isAgreed, doubt) = (true, maximum - least)
        if doubt <= Self.toleranceMilliseconds { hasSettled = true }
    }

    /// How far the cluster's time, as this server knows it, is ahead of its monotonic clock.
    var ahead: Int64 { (isAgreed || hasSettled ? agreed : guessed) ?? own ?? 0 }

    func time(at now: MonotonicTime) -> UInt64 { UInt64(max(0, ahead + now.milliseconds)) }

    /// How many milliseconds a server's clock is ahead of the cluster's time; nil if that is not known.
    func deviation(of id: NodeID, own ownID: NodeID, at now: MonotonicTime) -> Int64? {
        let earliest = Self.earliest - now.milliseconds
        guard let clock = id == ownID ? own : peers[id]?.ahead, isAgreed || clock < earliest else { return nil }
        return clock - max(ahead, earliest)
    }
}

extension MonotonicTime {
    fileprivate var milliseconds: Int64 { Int64(nanoseconds / 1_000_000) }
}
