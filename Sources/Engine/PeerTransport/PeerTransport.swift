import Raft
import ZeroMQ

/// Carries messages between servers. A message may be lost, repeated, delayed or reordered. It is never changed, and never comes from anybody but the
/// member that it names.
///
/// At its own address, each server only receives. To each peer, it has a link by which it only sends. So each message comes over a connection that
/// its sender made, and on which the sender proved its key.
///
/// A transport belongs to one thread, the replica's. That thread waits for `pollItems`, and calls `receive` when one is ready. Sending never waits.
package final class PeerTransport {
    private let carrier: any PeerCarrier
    private let limits: TransportLimits
    private var roster: PeerRoster
    private var drops: DroppedFrames
    /// The routes in the order of the roster's peers. Nil if the member's address or key is of no use.
    private var routes: [PeerRoute?] = []
    /// The links to servers of the plan, by name. Each is made when it is needed, and closed when it has not been used for a while.
    private var introductions: [String: any PeerLink] = [:]
    /// When the last introduction was sent, as far as `refresh` knows; nil if one was sent since.
    private var introducedAt: MonotonicTime?
    private let log: (String) -> Void
    private var refreshed = MonotonicTime.zero
    /// Whether all members were connected at the last refresh.
    private var areConnected = false
    private var watched = MonotonicTime.zero
    /// Whether the thread wakes when a connection breaks.
    private var hearsLosses = false
    private var isClosed = false

    /// - Parameter log: receives messages about dropped frames (at most once a second for each reason) and members that cannot be connected to.
    init(
        node: NodeID, cluster: ClusterID, carrier: any PeerCarrier, limits: TransportLimits = TransportLimits(),
        log: @escaping (String) -> Void
    ) {
        self.carrier = carrier
        self.limits = limits
        self.log = log
        roster = PeerRoster(cluster: cluster, own: node)
        drops = DroppedFrames(log: log)
    }

    deinit { close() }

    /// The address at which this server listens, as `host:port`. It has the actual port, even if port 0 was asked for.
    package var boundAddress: String { carrier.boundAddress }

    /// Breaks all connections. Later messages are refused.
    package func close() {
        guard !isClosed else { return }
        isClosed = true
        for route in routes { route?.close() }
        for link in introductions.values { link.close() }
        routes = []
        introductions = [:]
        carrier.close()
    }

    // MARK: Members

    /// Replaces the members with which messages are exchanged: those of the newest configuration, and those of a member file. This server itself may
    /// be among them, and is ignored. Messages that wait for a member that has left are dropped.
    package func update(members: [Member]) {
        guard !isClosed else { return }
        var old: [NodeID: PeerRoute] = [:]
        for (peer, route) in zip(roster.peers, routes) { old[peer.id] = route }
        roster.update(members: members)
        routes = roster.peers.map { peer in
            let make = { [self] target in makeLink(to: target, called: "member \(peer.id)") }
            guard let route = old[peer.id] else { return make(peer.target).map(PeerRoute.init) }
            guard route.turn(to: peer.target, make) else { return nil }
            old[peer.id] = nil
            return route
        }
        for route in old.values { route.close() }
        areConnected = false
        carrier.admit(roster.allowedKeys)
    }

    /// Replaces the servers of the plan. They may introduce themselves before their node ids are known, so their ids are 0 here.
    package func update(planned: [Member]) {
        guard !isClosed else { return }
        roster.update(planned: planned)
        for (name, link) in introductions where link.target != roster.planned(name)?.target {
            link.close()
            introductions[name] = nil
        }
        carrier.admit(roster.allowedKeys)
    }

    private func makeLink(to target: PeerTarget, called name: String) -> (any PeerLink)? {
        do {
            return try carrier.link(to: target)
        } catch {
            log("cannot send to \(name): \(error)")
            return nil
        }
    }

    // MARK: Sending

    /// Sends one message. The bytes are copied.
    package func send(_ payload: UnsafeRawBufferPointer, to peer: NodeID, over lane: PeerLane) -> SendOutcome {
        send(.message, payload, to: peer, over: lane)
    }

    /// Sends a message about a blob.
    package func sendBlob(_ payload: [UInt8], to peer: NodeID, over lane: PeerLane) -> SendOutcome {
        payload.withUnsafeBytes { send(.blob, $0, to: peer, over: lane) }
    }

    private func send(
        _ kind: PeerEnvelope.Kind, _ payload: UnsafeRawBufferPointer, to peer: NodeID, over lane: PeerLane
    ) -> SendOutcome {
        guard !isClosed else { return .refused(.closed) }
        guard payload.count <= limits.maximumMessageBytes else { return .refused(.tooLarge) }
        guard let position = roster.position(of: peer) else { return .refused(.unknownPeer) }
        guard let route = routes[position] else { return .refused(.notConnected) }
        let envelope = PeerEnvelope(kind: kind, cluster: roster.cluster, from: roster.own, to: peer)
        let outcome = route.send(envelope, payload, over: lane)
        guard lane == .bulk, outcome == .refused(.notConnected) else { return outcome }
        return route.send(envelope, payload, over: .main)
    }

    package func send(_ payload: [UInt8], to peer: NodeID, over lane: PeerLane = .main) -> SendOutcome {
        payload.withUnsafeBytes { send($0, to: peer, over: lane) }
    }

    /// Sends to a server of the plan, by its name.
    package func introduce(_ payload: [UInt8], to name: String) -> SendOutcome {
        guard !isClosed else { return .refused(.closed) }
        guard payload.count <= limits.maximumMessageBytes else { return .refused(.tooLarge) }
        if introductions[name] == nil {
            guard let planned = roster.planned(name) else { return .refused(.unknownPeer) }
            introductions[name] = makeLink(to: planned.target, called: "server \(name) of the plan")
        }
        introducedAt = nil
        let envelope = PeerEnvelope(kind: .introduction, cluster: roster.cluster, from: roster.own, to: NodeID(0))
        return payload.withUnsafeBytes { introductions[name]?.send(envelope, $0, over: .main) }
            ?? .refused(.notConnected)
    }

    // MARK: Receiving

    /// The sockets for which the thread waits. They never change.
    package var pollItems: [TransportPollItem] { carrier.pollItems }

    /// Adds the sockets to the poller of this transport's thread. From then on, the thread also wakes when the connection to a member breaks. Call this
    /// before the first `update(members:)`.
    package func addTo(_ poller: Poller) -> [Poller.Item] {
        hearsLosses = carrier.reportLosses(to: poller)
        return poller.add(carrier.pollItems)
    }

    package var statistics: TransportStatistics {
        var statistics = drops.statistics
        statistics.certificateExpires = carrier.certificateExpires
        return statistics
    }

    /// Hands arrived messages to the sink. The pointers are valid only within the call.
    /// - Parameter limit: the maximum number of messages, so that a loud peer cannot keep the thread from everything else.
    /// - Returns: the number of frames, including dropped ones. If it is `limit`, more may wait.
    @discardableResult
    package func receive(
        now: MonotonicTime, limit: Int, into sink: (PeerEvent) -> Void
    ) throws(TransportFailed) -> Int {
        guard !isClosed else { throw TransportFailed("the transport is closed") }
        try refresh(now: now)
        try reportLosses(now: now, sink)
        return try carrier.receive(limit: limit) { arrived in
            do throws(DropReason) {
                guard case .frame(let bytes, let proof) = arrived else { throw .malformed }
                sink(try roster.event(of: bytes, proof: proof))
            } catch {
                drops.count(error, now: now)
            }
        }
    }

    /// If the thread does not wake for losses, this looks only every few milliseconds. A look at a peer's connection costs a third of a microsecond
    /// with ZeroMQ, and a busy thread comes by here thousands of times a second.
    private func reportLosses(now: MonotonicTime, _ sink: (PeerEvent) -> Void) throws(TransportFailed) {
        guard hearsLosses || now.since(watched) >= 4_000_000 || watched == .zero else { return }
        watched = now
        for position in routes.indices {
            guard let route = routes[position], try route.takeLoss() else { continue }
            sink(.connectionLost(roster.peers[position].id))
        }
        // Nobody needs this news. But the thread would not sleep again before it is read.
        for link in introductions.values { _ = try link.takeLoss() }
    }

    /// How often to look after the connections: seldom once all members are connected.
    private static let pauses: (connecting: UInt64, connected: UInt64) = (100_000_000, 1_000_000_000)
    private static let introductionsLast: UInt64 = 10_000_000_000

    private func refresh(now: MonotonicTime) throws(TransportFailed) {
        let pause = areConnected ? Self.pauses.connected : Self.pauses.connecting
        guard now.since(refreshed) >= pause || refreshed == .zero else { return }
        refreshed = now
        areConnected = true
        for route in routes where try route?.refresh() == false { areConnected = false }
        for link in introductions.values { _ = try link.refresh() }
        if let introducedAt, now.since(introducedAt) >= Self.introductionsLast {
            for link in introductions.values { link.close() }
            introductions = [:]
        }
        introducedAt = introducedAt ?? now
    }
}
