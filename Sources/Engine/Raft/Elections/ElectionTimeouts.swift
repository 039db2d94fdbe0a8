import ByteCoding

/// The round trips to all servers that this one has heard, in any role.
///
/// This is a plain array with linear search, because clusters are small, and each outgoing message needs a lookup.
struct KnownPeers: Sendable {
    struct Peer: Sendable {
        let id: NodeID
        /// Smoothed round trip and its mean deviation in nanoseconds, as RFC 6298 computes them; 0 before the first
        /// one.
        var roundTrip: UInt64 = 0
        var variation: UInt64 = 0
    }

    /// Clusters have far fewer members. Strangers whose keys the cluster accepts must neither fill the memory nor displace members.
    static let limit = 64
    /// Longer round trips count as this one, in nanoseconds.
    static let longestRoundTrip: UInt64 = 60_000_000_000

    private(set) var all: [Peer] = []

    subscript(id: NodeID) -> Peer? {
        for peer in all where peer.id == id { return peer }
        return nil
    }

    /// - Returns: false if the server was unknown and there is no room for it.
    @discardableResult
    mutating func heard(_ id: NodeID) -> Bool {
        if self[id] != nil { return true }
        guard all.count < KnownPeers.limit else { return false }
        all.append(Peer(id: id))
        return true
    }

    /// Makes room by forgetting the server that has been known longest, of those that are not members.
    mutating func forgetStranger(besides members: Configuration) {
        if let longest = all.firstIndex(where: { members[$0.id] == nil }) { all.remove(at: longest) }
    }

    mutating func measured(_ id: NodeID, roundTrip sample: UInt64) {
        let sample = min(max(sample, 1), KnownPeers.longestRoundTrip)
        for i in all.indices where all[i].id == id {
            guard all[i].roundTrip > 0 else {
                all[i].roundTrip = sample
                all[i].variation = sample / 2
                return
            }
            let known = all[i].roundTrip
            let deviation = known > sample ? known - sample : sample - known
            all[i].variation = (all[i].variation * 3 + deviation) / 4
            all[i].roundTrip = (known * 7 + sample) / 8
            return
        }
    }
}

/// The timeouts that are in use, in milliseconds. The leader computes the least election timeout from round trips, and tells all servers.
/// Dissertation 9.4 and 10.1 explain why it should be about ten times the time that a broadcast takes.
struct Timing: Sendable {
    /// The least election timeout from the present or the last leader; nil for the one in the settings.
    var announced: UInt64?
    /// When the present leader sent `announced`, by its own clock.
    var announcedAt: UInt64 = 0
    /// The least election timeout that the followers know for certain: heartbeats keep pace with it. At most `announced`.
    var pace: UInt64 = 0
    /// A longer timeout that the followers are being told, and the time from which on they all know it.
    var slowing: (pace: UInt64, at: MonotonicTime)?
    /// After a connection to a follower breaks, heartbeats are more frequent until this time, so that a returning follower hears one soon.
    var hastyUntil = MonotonicTime.zero
    var timeoutFloor = TimeoutFloor()
    /// The former leader, until it is known whether it really died.
    var doubted: DoubtedLeader?
    /// When this leader last appended an entry, or was asked to confirm a read.
    var usedAt = MonotonicTime.zero
    /// Until when the timeout is at least the one of a leader at rest. It outlasts the rest, because members answered less often until then.
    var restsUntil = MonotonicTime.zero
    /// A leader that has given way to a faster server does not stand for election before this time. Its log is the longest, so it would win.
    var standsAsideUntil = MonotonicTime.zero

    /// The number of heartbeats in one least election timeout. This many in a row must be lost before a follower doubts the leader.
    static let heartbeatsInTimeout: UInt64 = 6
    /// The least election timeout in round trips. Each round trip includes four times its mean deviation.
    static let roundTripsInTimeout: UInt64 = 10
    /// The milliseconds for which a disk may always stall without consequences, even if the network is very fast.
    static let leastDiskTimeout: UInt64 = 600
    /// After this time without a request, a leader rests: it sends half as many heartbeats, but still one in each of these intervals, and followers
    /// answer every other one. Each message wakes two threads of both servers, which is most of what an idle cluster does.
    static let restMilliseconds: UInt64 = 1_000
    static let restingInterval: UInt64 = 100
    /// The least election timeout then. It does not delay the election after a leader's death breaks its connections.
    static let restingTimeout: UInt64 = 300
}

extension Node {
    /// The minimum time without a leader before any server stands for election. Until then, a leader that was heard counts as alive.
    public var leastElectionTimeout: UInt64 { timing.announced ?? settings.electionTimeoutMilliseconds.lowerBound }

    /// The least election timeout in nanoseconds.
    var minimumElectionTimeout: UInt64 { leastElectionTimeout * 1_000_000 }

    /// The time after which every server doubts a leader that it does not hear.
    var longestElectionTimeout: UInt64 {
        timing.announced.map { $0 * 2 } ?? settings.electionTimeoutMilliseconds.upperBound
    }

    /// The range of this server's own election timeouts. A candidate must not start over before answers can arrive. Otherwise nobody could win an
    /// election on a slow link.
    private var electionTimeouts: Range<UInt64> {
        let usual = leastElectionTimeout..<max(longestElectionTimeout, leastElectionTimeout + 1)
        guard let bounds = settings.adaptiveTimeoutMilliseconds else { return usual }
        let timeoutFloor = min(3 * slowestRoundTrip / 1_000_000, bounds.upperBound)
        return timeoutFloor > usual.lowerBound ? timeoutFloor..<timeoutFloor * 2 : usual
    }

    private var slowestRoundTrip: UInt64 {
        var slowest: UInt64 = 0
        for peer in known.all where voters.contains(peer.id) { slowest = max(slowest, peer.roundTrip) }
        return slowest
    }

    /// Sets a random deadline, so that votes are seldom split (dissertation 3.4).
    mutating func resetElectionDeadline() {
        electionDeadline = now.advanced(byMilliseconds: random.next(in: electionTimeouts))
    }

    /// The time until this server's first election. A single server need not wait. A new cluster has no leader yet that an election could disturb, so
    /// its first election comes early. If several servers stand at once, the usual timeouts separate them.
    mutating func firstElectionTimeout() -> UInt64 {
        if voters.isOnly(id) { return 0 }
        let usual = settings.electionTimeoutMilliseconds
        guard term == .zero, log.last == .zero else { return random.next(in: usual) }
        return random.next(in: usual.lowerBound / 10..<max(usual.lowerBound / 2, usual.lowerBound / 10))
    }

    // MARK: Round trips

    /// Measures a round trip from the answer to a request that this process sent at `sentAt`.
    mutating func measure(_ peer: NodeID, sentAt: UInt64) {
        guard sentAt >= startedAt.nanoseconds, sentAt <= now.nanoseconds, sentAt > 0 else { return }
        known.measured(peer, roundTrip: now.nanoseconds - sentAt)
    }

    /// Adopts the leader's timeout, within this server's own bounds.
    mutating func learnTimeout(_ milliseconds: UInt32) {
        guard let bounds = settings.adaptiveTimeoutMilliseconds else { return }
        timing.announced =
            milliseconds == 0 ? nil : min(max(UInt64(milliseconds), bounds.lowerBound), bounds.upperBound)
    }

    // MARK: The leader's side

    /// The least election timeout for all servers to use; 0 if it is fixed.
    var timeoutToTell: UInt32 {
        settings.adaptiveTimeoutMilliseconds == nil ? 0 : UInt32(clamping: leastElectionTimeout)
    }

    /// Whether nobody has asked this leader for anything lately.
    var isAtRest: Bool { timing.announced != nil && now.since(timing.usedAt) >= Timing.restMilliseconds * 1_000_000 }

    var heartbeatInterval: UInt64 {
        var interval =
            timing.announced == nil ? settings.heartbeatMilliseconds : timing.pace / Timing.heartbeatsInTimeout
        if isAtRest {
            interval = max(interval, min(2 * interval, Timing.restingInterval))
        }
        // A lease must last from one heartbeat to the next.
        if settings.leaseReads { interval = min(interval, settings.leaseMilliseconds / 3) }
        if now < timing.hastyUntil { interval = min(interval, settings.leaseVoteMilliseconds / 6) }
        return max(interval, 1)
    }

    /// A new leader does not know which timeout the others were told, so it begins with the shortest interval that they may expect.
    mutating func beginTiming() {
        timing.usedAt = now
        timing.pace = min(leastElectionTimeout, settings.electionTimeoutMilliseconds.lowerBound)
        timing.slowing = nil
        adaptTiming()
    }

    /// Adapts the timeout with every heartbeat. It is raised at once, by a quarter more than is needed, and lowered only when much less is needed,
    /// so that it seldom changes.
    mutating func adaptTiming() {
        guard let limits = settings.adaptiveTimeoutMilliseconds else { return }
        timing.timeoutFloor.shrink(at: now)
        let bounds =
            min(max(limits.lowerBound, timing.timeoutFloor.milliseconds), limits.upperBound)...limits.upperBound
        let present = leastElectionTimeout
        if let needed = measuredTimeout(bounds) {
            if needed > present {
                timing.announced = min(needed * 5 / 4, bounds.upperBound)
            } else if timing.announced == nil || needed < present * 3 / 4 {
                timing.announced = needed
            }
        }
        if isAtRest { timing.restsUntil = now.advanced(byMilliseconds: Timing.restMilliseconds) }
        if now < timing.restsUntil, let announced = timing.announced {
            timing.announced = max(announced, min(Timing.restingTimeout, limits.upperBound))
        }
        if leastElectionTimeout < present {
            // Silence that was harmless under the longer timeout must not depose this leader at once.
            for i in progress.indices where progress[i].wasHeard && now.since(progress[i].contact) < present * 1_000_000
            {
                progress[i].contact = max(progress[i].contact, now)
            }
        }
        keepPace()
    }

    /// Makes heartbeats less frequent only once the followers know the longer timeout: after telling them as often as they may miss heartbeats.
    /// Heartbeats become more frequent at once.
    private mutating func keepPace() {
        let announced = leastElectionTimeout
        if announced <= timing.pace || isPlanted(.paceGrowsAtOnce) {
            timing.pace = announced
            timing.slowing = nil
            return
        }
        if let slowing = timing.slowing, now >= slowing.at {
            timing.pace = min(slowing.pace, announced)
            timing.slowing = nil
        }
        if timing.slowing == nil, announced > timing.pace {
            timing.slowing = (announced, now.advanced(byMilliseconds: max(timing.pace, heartbeatInterval * 6)))
        }
    }

    /// The timeout that the round trips to recently heard voters require; nil if there are none. A dead voter must not slow down the cluster.
    private func measuredTimeout(_ bounds: ClosedRange<UInt64>) -> UInt64? {
        var slowest: UInt64 = 0
        for peer in progress where voters.contains(peer.id) {
            guard now.since(peer.contact) < 2 * bounds.upperBound * 1_000_000, let known = known[peer.id] else {
                continue
            }
            if known.roundTrip > 0 { slowest = max(slowest, known.roundTrip + 4 * known.variation) }
        }
        guard slowest > 0 else { return nil }
        let milliseconds = slowest * Timing.roundTripsInTimeout / 1_000_000
        return min(max(milliseconds, bounds.lowerBound), bounds.upperBound)
    }
}
