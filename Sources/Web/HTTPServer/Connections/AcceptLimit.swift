import NIOCore

/// Lets a listener accept all waiting connections at once, as far as the limit of open connections allows. Lives on the listener's event loop.
///
/// By default, NIO accepts four in each turn of the event loop. With thousands of busy connections a turn is long, and a health check would wait in
/// the kernel's queue behind all other new connections.
final class AcceptLimit: ChannelDuplexHandler {
    typealias InboundIn = any Channel
    typealias OutboundIn = Never

    /// The number of connections that may still be opened.
    private var room: Int
    private var isWaitingForRoom = false

    init(_ limit: Int) { room = limit }

    func read(context: ChannelHandlerContext) {
        isWaitingForRoom = room <= 0
        guard !isWaitingForRoom else { return }
        let batch = UInt(min(room, Int(ListeningSocket.backlog)))
        // This fails only if the listener has closed.
        try? context.channel.syncOptions?.setOption(.maxMessagesPerRead, value: batch)
        context.read()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        room -= 1
        unwrapInboundIn(data).closeFuture.hop(to: context.eventLoop).assumeIsolated().whenComplete { _ in
            self.room += 1
            if self.isWaitingForRoom { self.read(context: context) }
        }
        context.fireChannelRead(data)
    }
}

@available(*, unavailable)
extension AcceptLimit: Sendable {}
