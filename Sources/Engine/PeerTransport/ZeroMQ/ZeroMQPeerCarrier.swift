import Raft
import ZeroMQ

/// Whether peers prove who they are over ZeroMQ.
package enum PeerSecurity {
    /// Plain text, where everybody is believed. For tests, and to measure what encryption costs.
    case none
    /// This server's keys, and the authenticator of the context. The carrier keeps the authenticator's domain `ZeroMQPeerCarrier.domain` up to date.
    case curve(CurveKeyPair, ZAPAuthenticator)
}

extension PeerTransport {
    /// Makes a transport over ZeroMQ.
    /// - Parameter bindAddress: `host:port` to listen at. With address translation, it may differ from the address in the members' list.
    package convenience init(
        node: NodeID, cluster: ClusterID, bindAddress: String, security: PeerSecurity, context: Context,
        log: @escaping (String) -> Void
    ) throws(ZeroMQError) {
        let carrier = try ZeroMQPeerCarrier(bindAddress: bindAddress, security: security, context: context)
        self.init(node: node, cluster: cluster, carrier: carrier, log: log)
    }
}

/// Carries frames over TCP by ZeroMQ: a ROUTER socket listens, and for each peer there are two DEALER sockets, one for each lane.
final class ZeroMQPeerCarrier: PeerCarrier {
    /// The authenticator's domain for peers.
    static let domain = "peers"

    private let context: Context
    private let security: PeerSecurity
    private let limits: TransportLimits
    private let router: Socket
    private let identity = Frame()
    private let frame = Frame()
    /// The poller of the thread that owns this; nil until `reportLosses` names it.
    private var poller: Poller?

    let boundAddress: String

    /// - Parameter bindAddress: `host:port` to listen at. With address translation, it may differ from the address in the members' list.
    init(
        bindAddress: String, security: PeerSecurity, context: Context, limits: TransportLimits = TransportLimits()
    ) throws(ZeroMQError) {
        guard let endpoint = Endpoint(bindAddress) else {
            throw ZeroMQError("listen at \(bindAddress), which is not HOST:PORT", code: 22)
        }
        self.context = context
        self.security = security
        self.limits = limits
        router = try Socket(.router, in: context)
        try router.set(
            .linger(milliseconds: 0), .sendHighWaterMark(1),
            .receiveHighWaterMark(limits.receivedMessagesPerConnection),
            .maximumMessageSize(Int64(limits.maximumMessageBytes + PeerEnvelope.byteCount)), .backlog(128),
            .handshakeTimeout(milliseconds: limits.handshakeTimeoutMilliseconds),
            // There is no heartbeat, because a long message may take any time.
            .tcpKeepAlive(idleSeconds: 1, intervalSeconds: 1, count: 3),
            .tcpTimeout(milliseconds: limits.heartbeatTimeoutMilliseconds))
        if case .curve(let keys, let authenticator) = security {
            authenticator.setPolicy(.allow([]), forDomain: Self.domain)
            try router.set(.curveServer(keys, domain: Self.domain))
        }
        try router.bind(to: endpoint)
        boundAddress = String(try router.lastEndpoint.dropFirst("tcp://".count))
    }

    func close() { router.close() }

    func admit(_ keys: Set<CurvePublicKey>) {
        guard case .curve(_, let authenticator) = security else { return }
        authenticator.setPolicy(.allow(keys), forDomain: Self.domain)
    }

    func link(to target: PeerTarget) throws(TransportFailed) -> any PeerLink {
        do throws(ZeroMQError) {
            return try ZeroMQPeerLink(to: target, security: security, context: context, limits: limits, poller: poller)
        } catch {
            throw TransportFailed(error.description)
        }
    }

    var pollItems: [TransportPollItem] { [.socket(router)] }

    func reportLosses(to poller: Poller) -> Bool {
        self.poller = poller
        return true
    }

    /// The keys of CURVE do not expire.
    var certificateExpires: UInt64? { nil }

    func receive(limit: Int, into sink: (ArrivedFrame) -> Void) throws(TransportFailed) -> Int {
        do throws(ZeroMQError) {
            var taken = 0
            while taken < limit, try router.receive(into: identity) {
                taken += 1
                try receiveFrame(sink)
            }
            return taken
        } catch {
            throw TransportFailed(error.description)
        }
    }

    /// Takes the rest of a message. Its first frame, the connection's routing id, is in `identity`.
    private func receiveFrame(_ sink: (ArrivedFrame) -> Void) throws(ZeroMQError) {
        guard identity.more, try router.receive(into: frame) else { return sink(.malformed) }
        guard !frame.more else {
            try router.skipRest(after: frame)
            return sink(.malformed)
        }
        let proof =
            switch security {
            case .none: PeerProof.notNeeded
            case .curve: PeerProof.userID(of: frame)
            }
        frame.withUnsafeBytes { sink(.frame($0, proof)) }
    }
}
