import Certificates
import InputFiles
import Raft
import StarlingSockets
import Synchronization
import ZeroMQ

extension PeerTransport {
    /// Makes a transport over HTTP.
    /// - Parameters:
    ///   - bindAddress: `host:port` to listen at. With address translation, it may differ from the address in the members' list.
    ///   - log: receives messages for operators, from any thread.
    package convenience init(
        node: NodeID, cluster: ClusterID, bindAddress: String, security: HTTPPeerSecurity,
        log: @escaping @Sendable (LogLevel, String) -> Void
    ) throws {
        let carrier = try HTTPPeerCarrier(bindAddress: bindAddress, security: security, log: log)
        self.init(node: node, cluster: cluster, carrier: carrier, log: { log(.warning, $0) })
    }
}

/// Carries frames over HTTP/1.1, with TLS in which both sides show certificates. Each lane to a peer is a POST whose body never ends, with one frame
/// after another: docs/formats/peer-envelope.md. One thread serves all connections.
///
/// A request for each message would cost a round trip or many connections. HTTP/2 would add flow control, which the senders' limits provide already.
final class HTTPPeerCarrier: PeerCarrier {
    /// A loop never ends, so all carriers of a process share one. The first carrier starts it.
    private static let sharedLoop = Mutex<EventLoop?>(nil)

    private let limits: TransportLimits
    private let loop: EventLoop
    private let inbox: HTTPPeerInbox
    private let listener: HTTPPeerListener
    private let certificates: PeerCertificates?
    private let warn: RepeatFilter
    private var isClosed = false

    let boundAddress: String

    /// Begins to listen.
    /// - Parameters:
    ///   - bindAddress: `host:port` to listen at. With address translation, it may differ from the address in the members' list.
    ///   - log: receives messages for operators, from any thread.
    init(
        bindAddress: String, security: HTTPPeerSecurity, limits: TransportLimits = TransportLimits(),
        log: @escaping @Sendable (LogLevel, String) -> Void
    ) throws {
        guard let endpoint = Endpoint(bindAddress) else {
            throw TransportFailed("cannot listen at \(bindAddress), which is not HOST:PORT")
        }
        self.limits = limits
        warn = RepeatFilter { log(.warning, $0) }
        switch security {
        case .none: certificates = nil
        case .tls(let files, let member): certificates = try PeerCertificates(files, member: member, log: log)
        }
        inbox = try HTTPPeerInbox(limitPerConnection: Int(limits.receivedMessagesPerConnection))
        loop = try Self.startLoop()
        let socket = try Self.listen(at: endpoint, backlog: limits.waitingConnections)
        boundAddress = Endpoint(host: socket.address.ip, port: socket.address.port).description
        listener = HTTPPeerListener(on: loop, limits: limits, inbox: inbox, certificates: certificates, log: warn)
        listener.post { $0.start(at: socket, report: log) }
    }

    private static func startLoop() throws(TransportFailed) -> EventLoop {
        do throws(SocketError) {
            return try sharedLoop.withLock { shared throws(SocketError) in
                let loop = if let shared { shared } else { try EventLoop(name: "peers") }
                shared = loop
                return loop
            }
        } catch {
            throw TransportFailed("cannot start the thread for peers: \(error)")
        }
    }

    /// Throws the same errors as the other carrier.
    private static func listen(at endpoint: Endpoint, backlog: Int32) throws(ZeroMQError) -> ListeningSocket {
        let endpoint = try endpoint.resolved()
        do throws(SocketError) {
            let address = try SocketAddress.resolve(endpoint.host, port: endpoint.port)[0]
            return try ListeningSocket(at: address, backlog: backlog, forcesDualStack: true)
        } catch {
            throw ZeroMQError("listen", code: error.code)
        }
    }

    /// Blocks until the port is free, and until the connections of this listener and of all closed links have ended.
    func close() {
        guard !isClosed else { return }
        isClosed = true
        listener.closeAndWait()
    }

    func admit(_ keys: Set<CurvePublicKey>) { listener.admit(keys) }

    func link(to target: PeerTarget) throws(TransportFailed) -> any PeerLink {
        guard let endpoint = Endpoint(target.address) else {
            throw TransportFailed("cannot connect to \(target.address), which is not HOST:PORT")
        }
        guard certificates == nil || !target.keys.isEmpty else {
            throw TransportFailed("no key is known for the server at \(target.address)")
        }
        let main = lane(
            HTTPPeerPath.main, to: endpoint, target,
            room: .init(messages: limits.queuedMessagesPerPeer, bytes: limits.queuedBytesPerPeer))
        let bulk = lane(
            HTTPPeerPath.bulk, to: endpoint, target,
            room: .init(messages: limits.bulkQueuedMessagesPerPeer, bytes: limits.bulkQueuedBytesPerPeer))
        return HTTPPeerLink(to: target, main: main, bulk: bulk)
    }

    private func lane(
        _ path: String, to endpoint: Endpoint, _ target: PeerTarget, room: HTTPPeerLane.Room
    ) -> HTTPPeerLane {
        let route = HTTPPeerLane.Route(path: path, endpoint: endpoint, keys: target.keys, certificates: certificates)
        return HTTPPeerLane(
            route, room: room, limits: limits, on: loop,
            log: { [warn] reason in warn("cannot send to the server at \(endpoint): \(reason)") },
            onLoss: { [waker = inbox.waker] in waker.wake() })
    }

    var pollItems: [TransportPollItem] { [.fileDescriptor(inbox.waker.fileDescriptor)] }
    /// The lanes wake the thread in the same way as frames do.
    func reportLosses(to poller: Poller) -> Bool { true }
    var certificateExpires: UInt64? { certificates?.expires }

    func receive(limit: Int, into sink: (ArrivedFrame) -> Void) -> Int { inbox.take(limit: limit, into: sink) }
}
