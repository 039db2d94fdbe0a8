import NIOCore
import NIOPosix
import Testing

/// Hears what is sent to a UDP port of this machine.
actor DatagramReceiver {
    nonisolated let port: Int
    private let channel: any Channel
    private var datagrams: AsyncStream<String>.Iterator

    init() async throws {
        let (stream, source) = AsyncStream.makeStream(of: String.self)
        channel = try await DatagramBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(Inbox(source: source))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        port = try #require(channel.localAddress?.port)
        datagrams = stream.makeAsyncIterator()
    }

    func next() async -> String? {
        var iterator = datagrams
        defer { datagrams = iterator }
        return await iterator.next(isolation: self)
    }

    func next(_ count: Int) async -> [String] {
        var found: [String] = []
        while found.count < count, let one = await next() { found.append(one) }
        return found
    }

    func close() async { try? await channel.close() }

    private final class Inbox: ChannelInboundHandler {
        typealias InboundIn = AddressedEnvelope<ByteBuffer>
        let source: AsyncStream<String>.Continuation

        init(source: AsyncStream<String>.Continuation) { self.source = source }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            source.yield(String(buffer: unwrapInboundIn(data).data))
        }

        func channelInactive(context: ChannelHandlerContext) { source.finish() }
    }
}
