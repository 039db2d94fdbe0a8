import HTTPMessages
import ServerLogging
import NIOCore
import Synchronization

import NIOSSL

/// Recognizes clients that use `http://` at a port with TLS, or `https://` at a port without, because people mistype addresses.
final class SchemeCheck: Sendable {
    private let hasCertificate: Bool
    private let connections: OpenConnections
    private let logger: Logger
    private let hasReported = Atomic(false)

    init(hasCertificate: Bool, _ connections: OpenConnections, _ logger: Logger) {
        self.hasCertificate = hasCertificate
        self.connections = connections
        self.logger = logger
    }

    /// Call this on the connection's event loop, before TLS sees any data.
    /// - Parameter bytes: the connection's first bytes. HTTP begins with a capital letter, and TLS with the number 22 (RFC 8446, 5.1).
    fileprivate func begin(_ channel: any Channel, with bytes: ByteBufferView) {
        guard let first = bytes.first else { return }
        if !hasCertificate {
            if first == 22 { reportTLS(at: channel.localAddress?.port ?? 0) }
        } else if (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(first) {
            removeTLS(from: channel)
        } else {
            connections.connection(of: channel)?.isEncrypted = true
            guard BrowserRequest.isBrowserHello(bytes) else { return }
            try? channel.pipeline.syncOperations.handler(type: BrowserWatch.self).noteBrowserHello(on: channel)
        }
    }

    /// Without this, TLS would end the connection without a response.
    private func removeTLS(from channel: any Channel) {
        let pipeline = channel.pipeline.syncOperations
        guard let handler = try? pipeline.handler(type: NIOSSLServerHandler.self) else { return }
        pipeline.removeHandler(handler, promise: nil)
    }

    /// Reports only the first client, because strangers try TLS at every port that they can reach.
    private func reportTLS(at port: Int) {
        guard !hasReported.exchange(true, ordering: .relaxed) else { return }
        logger.notice("a client used https:// at port \(port), which has no certificate: only http:// works there")
    }
}

/// Passes a connection's first bytes to the check, and then leaves the pipeline, so that it costs nothing later.
private final class FirstByte: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let check: SchemeCheck

    init(_ check: SchemeCheck) { self.check = check }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        check.begin(context.channel, with: unwrapInboundIn(data).readableBytesView)
        context.fireChannelRead(data)
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }
}

@available(*, unavailable)
extension FirstByte: Sendable {}

/// A channel whose connections are checked.
struct CheckedChannel<Base: ServerChildChannel>: ServerChildChannel {
    typealias Value = Base.Value

    let base: Base
    let check: SchemeCheck

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        channel.eventLoop.makeCompletedFuture {
            try channel.pipeline.syncOperations.addHandler(FirstByte(check))
        }.flatMap { base.setup(channel: channel, logger: logger) }
    }

    func handle(value: Value, logger: Logger) async { await base.handle(value: value, logger: logger) }
}
