import NIOCore
import NIOHTTP1
import NIOPosix
import Synchronization
import ZeroMQ

/// The port at which other servers connect to this one.
final class HTTPPeerListener: Sendable {
    struct Refusal: Error, CustomStringConvertible {
        let description: String
    }

    let limits: TransportLimits
    let inbox: HTTPPeerInbox
    private let certificates: PeerCertificates?
    private let log: RepeatFilter
    private let admitted = Mutex<Set<CurvePublicKey>>([])
    private let open: Mutex<IncomingConnections>

    init(
        limits: TransportLimits, inbox: HTTPPeerInbox, certificates: PeerCertificates?, log: RepeatFilter
    ) {
        self.limits = limits
        self.inbox = inbox
        self.certificates = certificates
        self.log = log
        open = Mutex(IncomingConnections(limits))
    }

    func admit(_ keys: Set<CurvePublicKey>) { admitted.withLock { $0 = keys } }

    /// Listens at the endpoint. Blocks until it does.
    func listen(at endpoint: Endpoint, on group: any EventLoopGroup) throws -> any Channel {
        let endpoint = try endpoint.resolved()
        // Do not let NIO look the address up: on a machine without IPv6 it would not find `::`, for example.
        let address = try SocketAddress(ipAddress: endpoint.host, port: Int(endpoint.port))
        return try ServerBootstrap(group: group)
            .serverChannelOption(.backlog, value: 128)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.socketOption(.tcp_nodelay), value: 1)
            .childChannelInitializer { [self] channel in
                channel.eventLoop.makeCompletedFuture { try receive(channel) }
            }
            .bind(to: address).wait()
    }

    private func receive(_ channel: any Channel) throws {
        let machine = IncomingConnections.machine(at: channel.remoteAddress)
        if let problem = open.withLock({ $0.enter(from: machine) }) { throw Refusal(description: problem) }
        channel.closeFuture.whenComplete { [self] _ in open.withLock { $0.leave(from: machine) } }
        let identity = HTTPPeerReceiver.Identity()
        let pipeline = channel.pipeline.syncOperations
        if let certificates {
            let address = channel.remoteAddress?.ipAddress ?? "an unknown address"
            try pipeline.addHandler(
                certificates.serverHandler(
                    onVerified: { identity.member = $0 },
                    onRefusal: { [log] reason in log("refused a peer's connection from \(address): \(reason)") }))
        }
        try pipeline.configureHTTPServerPipeline(withPipeliningAssistance: false)
        try pipeline.addHandler(HTTPPeerReceiver(self, identity))
    }

    /// The proof of a connection, if the server that made it may come in now.
    func proof(of identity: HTTPPeerReceiver.Identity) -> Result<HTTPPeerInbox.Proof, Refusal> {
        guard certificates != nil else { return .success(.notNeeded) }
        guard let member = identity.member, admitted.withLock({ $0.contains(member) }) else {
            return .failure(
                Refusal(description: "the certificate is valid, but its key belongs to no member of this cluster"))
        }
        return .success(.key(Array(member.z85.utf8)))
    }
}
