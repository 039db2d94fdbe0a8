import Glibc
import NIOCore

/// Watches the socket of a connection. It lets the kernel detect that the client's machine has vanished. It also finds
/// out which responses have arrived, because a socket takes a response whether or not anybody is there.
///
/// Lives on the connection's event loop.
final class SocketWatch: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = IOData

    /// Whether to continue reading when no other handler asks for data.
    var readsOn = false
    private var context: ChannelHandlerContext?
    /// Bytes that were given to the socket.
    private var written: UInt64 = 0
    private var sent = SentReplies<ConnectionWatch.ExpectedReply>()
    private var pause = TimeAmount.milliseconds(1)
    private var timer: Scheduled<Void>?
    private var isInputClosed = false
    /// Requests to close the connection. They wait until the fate of all responses is known, because a closed socket
    /// cannot be asked.
    private var closes: [(mode: CloseMode, promise: EventLoopPromise<Void>?)] = []

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        // After 15 silent seconds the kernel asks the client's machine for a sign of life, and after 30 it ends the
        // connection. Unacknowledged data has no timeout, because a client may pause while it reads.
        let options: [(ChannelOptions.Types.SocketOption, Int)] = [
            (.socketOption(.so_keepalive), 1), (.tcpOption(.init(rawValue: TCP_KEEPIDLE)), 15),
            (.tcpOption(.init(rawValue: TCP_KEEPINTVL)), 5), (.tcpOption(.init(rawValue: TCP_KEEPCNT)), 3),
        ]
        for (option, value) in options { try? context.channel.syncOptions?.setOption(option, value: value) }
    }

    func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

    /// The socket has taken the whole response. Calls one of its closures when it is known whether the response has
    /// arrived.
    func confirm(_ reply: ConnectionWatch.ExpectedReply) {
        guard let context else { return reply.lost() }
        sent.add(reply, upTo: written, at: .now())
        // On a fast network, the response is already acknowledged.
        ask()
        pause = .milliseconds(1)
        if !sent.isEmpty { askLater(context) }
    }

    // MARK: - Asking the kernel

    private func ask() {
        guard !sent.isEmpty, let context, let counts = Self.counts(of: context.channel) else { return }
        for reply in sent.arrived(by: counts, at: .now()) { reply.delivered() }
        guard sent.isEmpty else { return }
        timer?.cancel()
        // Do not close at once, because this may be called while the channel reads.
        if !closes.isEmpty { context.eventLoop.assumeIsolated().execute { self.closeAtLast() } }
    }

    /// Nil for a connection that does not use TCP.
    static func counts(of channel: any Channel) -> TCPCounts? {
        var counts: TCPCounts?
        let info: EventLoopFuture<TCPCounts.Info>? =
            (channel as? any SocketOptionProvider)?.unsafeGetSocketOption(level: .tcp, name: .tcp_info)
        // On the event loop, the result is already there.
        info?.assumeIsolated().whenSuccess { counts = TCPCounts($0) }
        return counts
    }

    private func askLater(_ context: ChannelHandlerContext) {
        timer?.cancel()
        timer = context.eventLoop.assumeIsolated().scheduleTask(in: pause) {
            self.ask()
            if self.sent.areLost(at: .now()) {
                self.reset(context)
            } else if !self.sent.isEmpty {
                self.pause = min(self.pause * 2, .milliseconds(250))
                self.askLater(context)
            }
        }
    }

    /// Ends the connection, and drops data that the kernel has not sent. Otherwise a response could arrive after we
    /// said that it was lost.
    private func reset(_ context: ChannelHandlerContext) {
        Self.forget(context.channel)
        context.close(promise: nil)
    }

    /// Makes the kernel drop unsent data when the connection is closed. Otherwise the data would stay in memory for a client that does not read.
    static func forget(_ channel: any Channel) {
        _ = (channel as? any SocketOptionProvider)?.setSoLinger(linger(l_onoff: 1, l_linger: 0))
    }

    // MARK: - Channel events

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        written += UInt64(unwrapOutboundIn(data).readableBytes)
        context.write(data, promise: promise)
    }

    /// Any data from the client, such as its next request, also acknowledges the responses that it has.
    func channelReadComplete(context: ChannelHandlerContext) {
        ask()
        context.fireChannelReadComplete()
        if readsOn { context.read() }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? ChannelEvent, event == .inputClosed { isInputClosed = true }
        context.fireUserInboundEventTriggered(event)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        ask()
        context.fireErrorCaught(error)
    }

    func channelInactive(context: ChannelHandlerContext) {
        self.context = nil
        timer?.cancel()
        for reply in sent.removeAll() { reply.lost() }
        for close in closes { close.promise?.succeed() }
        closes.removeAll()
        context.fireChannelInactive()
    }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        ask()
        // If the client has closed its half, closing ours closes the whole socket.
        let isWhole = mode == .all || mode == .output && isInputClosed
        guard isWhole, !sent.isEmpty else { return context.close(mode: mode, promise: promise) }
        // Do not wait as long as usual, because the server may be stopping.
        sent.timeout = .seconds(3)
        closes.append((mode, promise))
    }

    private func closeAtLast() {
        guard sent.isEmpty, let context else { return }
        let due = closes
        closes.removeAll()
        for close in due { context.close(mode: close.mode, promise: close.promise) }
    }
}

@available(*, unavailable)
extension SocketWatch: Sendable {}
