import HTTPMessages
import NIOCore
import NIOHTTPTypes

/// Notes for each connection whether the server waits for its client, and ends connections whose clients hardly send or read. Lives on the
/// connection's event loop.
final class ClientWatch: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPRequestPart
    typealias InboundOut = HTTPRequestPart
    typealias OutboundIn = HTTPResponsePart
    typealias OutboundOut = HTTPResponsePart

    /// The body of a request arrives too slowly.
    struct SlowBody: Error {}

    private let connections: OpenConnections
    private var connection: OpenConnection?
    private var unanswered = 0
    private var isReceiving = false
    /// When the server began to wait for more of the body; nil if it does not wait.
    private var readsSince: NIODeadline?
    private var received = 0
    private var speed = MinimumSpeed()
    /// The next check of a client that is behind with reading.
    private var check: Scheduled<Void>?

    init(_ connections: OpenConnections) { self.connections = connections }

    func handlerAdded(context: ChannelHandlerContext) {
        if context.channel.isActive { begin(context) }
    }

    func channelActive(context: ChannelHandlerContext) {
        begin(context)
        context.fireChannelActive()
    }

    private func begin(_ context: ChannelHandlerContext) {
        if connection == nil { connection = connections.add(context.channel) }
    }

    func channelInactive(context: ChannelHandlerContext) {
        check?.cancel()
        if let connection { connections.remove(connection) }
        context.fireChannelInactive()
    }

    // MARK: - Requests

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head:
            unanswered += 1
            isReceiving = true
            received = 0
            speed = MinimumSpeed()
        case .body(let bytes): received += bytes.readableBytes
        case .end: isReceiving = false
        }
        context.fireChannelRead(data)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        notePhase(context)
        context.fireChannelReadComplete()
        defer {
            readsSince = nil
            received = 0
        }
        guard isReceiving, let readsSince, speed.isMissed(after: context.eventLoop.now - readsSince, moving: received)
        else { return }
        // The request's handler reports this to the client, unless it has answered already.
        context.fireErrorCaught(SlowBody())
        context.eventLoop.assumeIsolated().scheduleTask(in: .seconds(5)) { context.close(promise: nil) }
    }

    /// The server waits for the client only while it reads, not while it is busy with the data that has arrived.
    func read(context: ChannelHandlerContext) {
        if isReceiving, readsSince == nil { readsSince = context.eventLoop.now }
        context.read()
    }

    // MARK: - Responses

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        let part = unwrapOutboundIn(data)
        context.write(data, promise: promise)
        switch part {
        case .head(let response):
            // A client that waited for the permission to send its body begins now.
            if response.status.kind == .informational, readsSince != nil { readsSince = context.eventLoop.now }
        case .body: break
        case .end:
            unanswered -= 1
            notePhase(context)
        }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        notePhase(context)
        if let connection {
            let isBehind = !context.channel.isWritable
            let bytes = isBehind ? try? context.channel.syncOptions?.getOption(.bufferedWritableBytes) : 0
            connections.noteUnread(bytes ?? 0, connection)
            if isBehind, check == nil { checkLater(context, nil) }
        }
        context.fireChannelWritabilityChanged()
    }

    /// - Parameter before: the bytes that the client's machine had acknowledged at the last check. Nil at first: the
    ///   machine takes the beginning even if nobody reads it.
    private func checkLater(_ context: ChannelHandlerContext, _ before: TCPCounts?) {
        var speed = MinimumSpeed()
        let period = before == nil ? .seconds(5) : speed.period
        check = context.eventLoop.assumeIsolated().scheduleTask(in: period) {
            self.check = nil
            guard !context.channel.isWritable, let now = SocketWatch.counts(of: context.channel) else { return }
            let read = before.map { Int(clamping: now.acknowledged - $0.acknowledged) }
            if let read, speed.isMissed(after: period, moving: read) {
                self.connection?.close()
            } else {
                self.checkLater(context, now)
            }
        }
    }

    // MARK: - The connection's phase

    private func notePhase(_ context: ChannelHandlerContext) {
        guard let connection else { return }
        let former = connection.phase
        if isReceiving || !context.channel.isWritable {
            if case .awaited = former { return }
            connection.phase = .awaited(since: context.eventLoop.now)
        } else if unanswered > 0 {
            connection.phase = .served
        } else if case .idle = former {
            return
        } else {
            connection.phase = .idle(since: context.eventLoop.now)
        }
    }
}

@available(*, unavailable)
extension ClientWatch: Sendable {}
