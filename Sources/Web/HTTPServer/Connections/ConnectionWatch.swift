import HTTPMessages
import NIOCore
import NIOHTTPTypes
import WebBasics

/// Tells request handlers whether the client hung up during their request, and whether a response has arrived. Lives on
/// the connection's event loop.
///
/// A client that closes its sending half counts as hung up. The server cannot tell it from one that is gone, and must not hand a tuple to nobody.
final class ConnectionWatch: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPRequestPart
    typealias InboundOut = HTTPRequestPart
    typealias OutboundIn = HTTPResponsePart
    typealias OutboundOut = HTTPResponsePart

    struct ExpectedReply {
        var delivered: @Sendable () -> Void
        var lost: @Sendable () -> Void
    }

    private let socket = SocketWatch()
    private(set) var isHungUp = false
    private var onHangUp: (@Sendable () -> Void)?
    /// The closures for the next response on this connection, whose head was not written yet.
    private var expected: ExpectedReply?
    private var isDropping = false

    /// Calls the closure once when the client hangs up, or at once if it already has. The latest closure replaces earlier ones.
    func watch(_ onHangUp: @escaping @Sendable () -> Void) {
        if isHungUp { onHangUp() } else { self.onHangUp = onHangUp }
    }

    func endWatch() { onHangUp = nil }

    /// Calls exactly one of the two closures, for the next response that is written.
    func expect(_ reply: ExpectedReply) {
        if isHungUp { reply.lost() }
        // Set this in either case, so that the response is not written to a half-closed connection after we said that
        // it was lost.
        expected = isHungUp ? ExpectedReply(delivered: {}, lost: {}) : reply
    }

    func handlerAdded(context: ChannelHandlerContext) {
        // This fails only if the connection has ended.
        try? context.pipeline.syncOperations.addHandler(socket, position: .first)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? ChannelEvent, event == .inputClosed { hangUp() }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) {
        hangUp()
        expected?.lost()
        expected = nil
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if error is IOError { hangUp() }
        context.fireErrorCaught(error)
    }

    private func hangUp() {
        guard !isHungUp else { return }
        isHungUp = true
        onHangUp?()
        onHangUp = nil
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        let part = unwrapOutboundIn(data)
        if case .head = part, isHungUp, let reply = expected {
            expected = nil
            isDropping = true
            reply.lost()
            promise?.fail(ChannelError.inputClosed)
            context.close(promise: nil)
            return
        }
        guard !isDropping else {
            promise?.fail(ChannelError.inputClosed)
            return
        }
        guard case .end = part, let reply = expected else {
            context.write(data, promise: promise)
            return
        }
        expected = nil
        let written = promise ?? context.eventLoop.makePromise(of: Void.self)
        // The end is written last. So once the socket has taken it, it has taken the whole response.
        written.futureResult.assumeIsolated().whenComplete { [socket] result in
            if case .success = result { socket.confirm(reply) } else { reply.lost() }
        }
        context.write(data, promise: written)
    }
}

@available(*, unavailable)
extension ConnectionWatch: Sendable {}

/// A handler's view of the connection of its request. Usable from any task.
package struct Connection: Sendable {
    package let channel: any Channel
    private let open: OpenConnection?
    private let connections: OpenConnections?

    init(channel: any Channel, open: OpenConnection? = nil, among connections: OpenConnections? = nil) {
        self.channel = channel
        self.open = open
        self.connections = connections
    }

    /// Whether the client's address has its full share of connections without this one. Then no request may stay open on it.
    var isExtra: Bool { open?.isExtra ?? false }

    /// Whether the client uses TLS with this server.
    var isEncrypted: Bool { open?.isEncrypted ?? false }

    /// Whether the client is no trusted proxy, and no browser's request with this id has arrived at this server.
    func lacksRequest(_ id: String) -> Bool { open?.isProxy == false && connections?.arrivals.lacks(id) == true }

    /// Notes the client for whom a proxy sends a request; nil once the request is answered.
    func note(client: IPAddress?) {
        if let open { connections?.note(open, bears: client) }
    }

    private func onWatch(_ body: @escaping @Sendable (ConnectionWatch) -> Void) async throws {
        try await channel.eventLoop.submit {
            body(try channel.pipeline.syncOperations.handler(type: ConnectionWatch.self))
        }.get()
    }

    /// Tells a client that sent `Expect: 100-continue` to send its body.
    func sayContinue() async {
        // If the client is gone, reading its body fails anyway.
        try? await channel.writeAndFlush(HTTPResponsePart.head(HTTPResponse(status: .continue))).get()
    }

    /// The task's result. The task is cancelled when the client hangs up or the caller is cancelled.
    func whileConnected<T: Sendable>(_ task: Task<T, any Error>) async throws -> T {
        do {
            try await onWatch { $0.watch { task.cancel() } }
            let value = try await withTaskCancellationHandler {
                try await task.value
            } onCancel: {
                task.cancel()
            }
            try await onWatch { $0.endWatch() }
            return value
        } catch {
            task.cancel()
            try? await onWatch { $0.endWatch() }
            throw error
        }
    }

    /// Calls exactly one of the closures once it is known whether the response has arrived. Call this last before you
    /// return the response.
    package func expectReply(delivered: @escaping @Sendable () -> Void, lost: @escaping @Sendable () -> Void) async {
        do {
            try await onWatch { $0.expect(.init(delivered: delivered, lost: lost)) }
        } catch {
            // The pipeline is gone, so the connection has ended.
            lost()
        }
    }
}
