import NIOCore
import NIOHTTP1
import NIOPosix
import Synchronization

import NIOSSL

/// An HTTP server on loopback that answers as a test says, and remembers what came.
public final class Receiver: Sendable {
    public struct Request: Sendable {
        public var method: String
        public var target: String
        public var headers: [(name: String, value: String)]
        public var body: [UInt8]

        public func header(_ name: String) -> String? {
            headers.first { $0.name.lowercased() == name.lowercased() }?.value
        }
    }

    public struct Reply: Sendable {
        public var status: Int
        public var headers: [(name: String, value: String)]
        public var body: [UInt8]
        /// Before it is sent.
        public var pause: Duration

        public init(
            _ status: Int = 201, headers: [(name: String, value: String)] = [], body: [UInt8] = [],
            after pause: Duration = .zero
        ) {
            (self.status, self.headers, self.body, self.pause) = (status, headers, body, pause)
        }
    }

    /// - number: how many came before it.
    public typealias Answer = @Sendable (_ request: Request, _ number: Int) -> Reply

    public let port: Int
    private let channel: any Channel
    private let log: Log

    private final class Log: Sendable {
        let requests = Mutex<[Request]>([])
        let answer: Answer

        init(_ answer: @escaping Answer) { self.answer = answer }

        func take(_ request: Request) -> Reply {
            let number = requests.withLock { requests in
                requests.append(request)
                return requests.count - 1
            }
            return answer(request, number)
        }
    }

    public var requests: [Request] { log.requests.withLock { $0 } }

    private init(_ channel: any Channel, _ log: Log) {
        (self.channel, self.log, port) = (channel, log, channel.localAddress?.port ?? 0)
    }

    /// Listens as long as it is held.
    public static func start(_ answer: @escaping Answer = { _, _ in Reply() }) async throws -> Receiver {
        let log = Log(answer)
        return Receiver(try await listen(log) { _ in }, log)
    }

    /// - certificate, key: PEM.
    public static func start(
        certificate: [UInt8], key: [UInt8], _ answer: @escaping Answer = { _, _ in Reply() }
    ) async throws -> Receiver {
        let chain = try NIOSSLCertificate.fromPEMBytes(certificate).map { NIOSSLCertificateSource.certificate($0) }
        let configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain, privateKey: .privateKey(try NIOSSLPrivateKey(bytes: key, format: .pem)))
        let context = try NIOSSLContext(configuration: configuration)
        let log = Log(answer)
        let channel = try await listen(log) { channel in
            try channel.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: context))
        }
        return Receiver(channel, log)
    }

    private static func listen(
        _ log: Log, _ prepare: @escaping @Sendable (any Channel) throws -> Void
    ) async throws -> any Channel {
        try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try prepare(channel)
                    try channel.pipeline.syncOperations.configureHTTPServerPipeline()
                    try channel.pipeline.syncOperations.addHandler(Reader(log))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
    }

    deinit { channel.close(promise: nil) }

    private final class Reader: ChannelInboundHandler {
        typealias InboundIn = HTTPServerRequestPart

        private let log: Log
        private var head: HTTPRequestHead?
        private var body: [UInt8] = []

        init(_ log: Log) { self.log = log }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            switch unwrapInboundIn(data) {
            case .head(let head): (self.head, body) = (head, [])
            case .body(let bytes): body += bytes.readableBytesView
            case .end:
                guard let head else { return }
                let request = Request(
                    method: head.method.rawValue, target: head.uri, headers: head.headers.map { ($0.name, $0.value) },
                    body: body)
                let reply = log.take(request)
                Self.send(reply, to: context.channel)
            }
        }

        private static func send(_ reply: Reply, to channel: any Channel) {
            channel.eventLoop.scheduleTask(in: TimeAmount(reply.pause)) {
                var head = HTTPResponseHead(version: .http1_1, status: .init(statusCode: reply.status))
                head.headers = HTTPHeaders(reply.headers.map { ($0.name, $0.value) })
                head.headers.add(name: "Content-Length", value: String(reply.body.count))
                channel.write(HTTPServerResponsePart.head(head), promise: nil)
                channel.write(HTTPServerResponsePart.body(.byteBuffer(ByteBuffer(bytes: reply.body))), promise: nil)
                channel.writeAndFlush(HTTPServerResponsePart.end(nil), promise: nil)
            }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
    }
}
