import Certificates
import InputFiles
import NIOCore
import NIOPosix
import Raft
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
    private let limits: TransportLimits
    private let group: MultiThreadedEventLoopGroup
    private let inbox: HTTPPeerInbox
    private let listener: HTTPPeerListener
    private let channel: any Channel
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
        listener = HTTPPeerListener(limits: limits, inbox: inbox, certificates: certificates, log: warn)
        group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        do {
            channel = try listener.listen(at: endpoint, on: group)
        } catch {
            try? group.syncShutdownGracefully()
            // Throw the same error as the other carrier.
            throw (error as? IOError).map { ZeroMQError("listen", code: $0.errnoCode) } ?? error
        }
        guard let address = channel.localAddress, let host = address.ipAddress, let port = address.port else {
            try? group.syncShutdownGracefully()
            throw TransportFailed("the listening address is not known")
        }
        boundAddress = Endpoint(host: host, port: UInt16(port)).description
        if let certificates {
            group.next().scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { _ in
                certificates.renew()
            }
        }
    }

    func close() {
        guard !isClosed else { return }
        isClosed = true
        try? channel.close().wait()
        certificates?.close()
        try? group.syncShutdownGracefully()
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
        let report: @Sendable (String) -> Void = { [warn] reason in
            warn("cannot send to the server at \(endpoint): \(reason)")
        }
        let keys = target.keys
        var makeTLS: (@Sendable () throws -> any ChannelHandler)?
        if let certificates {
            makeTLS = { try certificates.clientHandler(expecting: keys, onRefusal: report) }
        }
        return HTTPPeerLane(
            path: path, to: endpoint, room: room, limits: limits, on: group.next(), makeTLS: makeTLS, log: report,
            onLoss: { [waker = inbox.waker] in waker.wake() })
    }

    var pollItems: [TransportPollItem] { [.fileDescriptor(inbox.waker.fileDescriptor)] }
    /// The lanes wake the thread in the same way as frames do.
    func reportLosses(to poller: Poller) -> Bool { true }
    var certificateExpires: UInt64? { certificates?.expires }

    func receive(limit: Int, into sink: (ArrivedFrame) -> Void) -> Int { inbox.take(limit: limit, into: sink) }
}
