import Raft

/// The last status of each other server, when it was last heard, and the round trip to it.
struct PeerTable: Sendable {
    private struct Peer: Sendable {
        var status: PeerStatus?
        var statusAt = MonotonicTime.zero
        var heardAt = MonotonicTime.zero
        var roundTrip: UInt64 = 0
        /// The round trip without the time that messages spend in queues; nil before the first measurement.
        var leastRoundTrip: UInt64?
        /// The least round trips of the present period and of the one before. They follow a longer route within seconds.
        var recentTrips: (period: UInt64, present: UInt64, former: UInt64)?
        /// The highest feature level that the peer supports; nil if it has not reported it yet.
        var featureLevel: UInt32?
        /// The bytes of memory that the peer has for the tuplespace; nil if it has not reported them yet.
        var memory: UInt64?
        /// The same for its disk.
        var disk: UInt64?
        var strain = (report: PeerStrain.none, at: MonotonicTime.zero)
        var obstacle: (report: ServingObstacle, at: MonotonicTime)?
        /// The highest index that the peer was reminded of.
        var remindedOf = LogIndex.zero
    }

    private var peers: [NodeID: Peer] = [:]

    mutating func heard(_ id: NodeID, at now: MonotonicTime) {
        peers[id, default: Peer()].heardAt = now
    }

    /// - Returns: true if the level has changed.
    mutating func supports(_ level: UInt32, _ id: NodeID) -> Bool {
        // This is called for every message of consensus, and nearly always changes nothing.
        guard peers[id]?.featureLevel != level else { return false }
        peers[id, default: Peer()].featureLevel = level
        return true
    }

    /// The least round trip to the farthest peer, in nanoseconds.
    var longestLeastRoundTrip: UInt64 { peers.values.reduce(0) { max($0, $1.leastRoundTrip ?? 0) } }

    func commit(of id: NodeID) -> LogIndex? { peers[id]?.status?.commit }

    func featureLevel(of id: NodeID) -> UInt32? { peers[id]?.featureLevel }

    mutating func hasMemory(_ bytes: UInt64, _ id: NodeID) { peers[id, default: Peer()].memory = bytes }
    func memory(of id: NodeID) -> UInt64? { peers[id]?.memory }
    mutating func hasDisk(_ bytes: UInt64, _ id: NodeID) { peers[id, default: Peer()].disk = bytes }
    func disk(of id: NodeID) -> UInt64? { peers[id]?.disk }

    /// A peer counts as silent, and its strain as over, after this many nanoseconds.
    private static let recent: UInt64 = 1_000_000_000

    mutating func received(_ strain: PeerStrain, from id: NodeID, at now: MonotonicTime) {
        peers[id, default: Peer()].strain = (strain, now)
    }

    /// Nil if the peer has been silent lately.
    func strain(of id: NodeID, at now: MonotonicTime) -> PeerStrain? {
        guard let peer = peers[id], now.since(peer.heardAt) < Self.recent else { return nil }
        return now.since(peer.strain.at) < Self.recent ? peer.strain.report : PeerStrain.none
    }

    mutating func received(_ obstacle: ServingObstacle, from id: NodeID, at now: MonotonicTime) {
        peers[id, default: Peer()].obstacle = (obstacle, now)
    }

    func obstacle(of id: NodeID, at now: MonotonicTime) -> ServingObstacle? {
        peers[id]?.obstacle.flatMap { now.since($0.at) < Self.recent ? $0.report : nil }
    }

    /// Nil if the peer has sent no status lately.
    func recentStatus(of id: NodeID, at now: MonotonicTime) -> PeerStatus? {
        peers[id].flatMap { now.since($0.statusAt) < Self.recent ? $0.status : nil }
    }

    private static let tripPeriod: UInt64 = 4_000_000_000

    /// The least round trip of the last seconds, in nanoseconds; nil unless the two servers hear each other now.
    func recentRoundTrip(to id: NodeID, at now: MonotonicTime) -> UInt64? {
        guard let peer = peers[id], now.since(peer.statusAt) < Self.recent, let status = peer.status,
            status.echo != 0, status.echoHeld < Self.recent
        else { return nil }
        return peer.recentTrips.map { min($0.present, $0.former) }
    }

    /// Notes that the peer was reminded that it had everything up to `index`.
    /// - Returns: false if it was reminded of that before.
    mutating func reminded(_ id: NodeID, of index: LogIndex) -> Bool {
        guard index > peers[id]?.remindedOf ?? .zero else { return false }
        peers[id, default: Peer()].remindedOf = index
        return true
    }

    /// Forgets all other servers.
    mutating func keep(_ ids: [NodeID]) {
        peers = peers.filter { ids.contains($0.key) }
    }

    mutating func received(_ status: PeerStatus, from id: NodeID, at now: MonotonicTime) {
        var peer = peers[id, default: Peer()]
        peer.status = status
        peer.statusAt = now
        if status.echo != 0 {
            let elapsed = now.nanoseconds &- status.echo
            if elapsed < 60_000_000_000, elapsed >= status.echoHeld {
                let sample = elapsed - status.echoHeld
                peer.roundTrip = peer.roundTrip == 0 ? sample : (peer.roundTrip * 7 + sample) / 8
                // The minimum rises slowly, in case the route has become longer.
                peer.leastRoundTrip = min(sample, (peer.leastRoundTrip ?? sample) + 100_000)
                let period = now.nanoseconds / Self.tripPeriod
                let trips = peer.recentTrips ?? (period, sample, sample)
                peer.recentTrips =
                    trips.period == period
                    ? (period, min(trips.present, sample), trips.former) : (period, sample, trips.present)
            }
        }
        peers[id] = peer
    }

    /// The nanoseconds for which a peer has not heard this server, according to its last status; 0 if that is unknown.
    /// - Parameter started: the start of this process. Messages of an earlier process do not count.
    func unheard(by id: NodeID, since started: MonotonicTime, at now: MonotonicTime) -> UInt64 {
        guard let status = peers[id]?.status, status.echo != 0 else { return 0 }
        return min(status.echoHeld, now.since(started))
    }

    /// The data to return to a peer: its clock from its last status, and the time since that arrived.
    func echo(to id: NodeID, at now: MonotonicTime) -> (clock: UInt64, held: UInt64) {
        guard let peer = peers[id], let status = peer.status else { return (0, 0) }
        return (status.sentAt, now.since(peer.statusAt))
    }

    func all(at now: MonotonicTime) -> [(
        id: NodeID, status: PeerStatus, silentMilliseconds: UInt64, roundTripNanoseconds: UInt64
    )] {
        peers.keys.sorted().compactMap { id in
            guard let peer = peers[id], let status = peer.status else { return nil }
            return (id, status, now.since(peer.heardAt) / 1_000_000, peer.roundTrip)
        }
    }
}
