import HTTPMessages
import NIOCore
import NIOHTTPTypes

/// Reads and drops the rest of a request that was answered early, as with 413. Many clients read the response only
/// after they have sent everything, and would lose it if the connection ended before.
final class UnreadBody: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPRequestPart
    typealias InboundOut = HTTPRequestPart
    typealias OutboundIn = HTTPResponsePart
    typealias OutboundOut = HTTPResponsePart

    private var state = EarlyAnswer()
    private var deadline: Scheduled<Void>?
    /// Set while data is dropped.
    private var socket: SocketWatch?

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let request): state.requestBegins(expectsContinue: request.expectsContinue)
        case .body(let bytes):
            switch state.receive(bytes.readableBytes) {
            case .pass: break
            case .drop: return
            case .close: return context.close(promise: nil)
            }
        case .end:
            state.requestEnds()
            deadline?.cancel()
            socket?.readsOn = false
            socket = nil
        }
        context.fireChannelRead(data)
    }

    func channelInactive(context: ChannelHandlerContext) {
        deadline?.cancel()
        context.fireChannelInactive()
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        switch unwrapOutboundIn(data) {
        case .head(var response):
            guard state.answerBegins(isFinal: response.status.kind != .informational) else { break }
            response.headerFields[.connection] = "close"
            return context.write(wrapOutboundOut(.head(response)), promise: promise)
        case .body: break
        case .end:
            state.answerEnds()
            if state.isDropping { drop(context) }
        }
        context.write(data, promise: promise)
    }

    private func drop(_ context: ChannelHandlerContext) {
        let loop = context.eventLoop.assumeIsolated()
        deadline = loop.scheduleTask(in: EarlyAnswer.time) { context.close(promise: nil) }
        // This runs after the end of the response is written.
        if state.isLast { loop.execute { context.close(mode: .output, promise: nil) } }
        socket = try? context.pipeline.syncOperations.handler(type: SocketWatch.self)
        socket?.readsOn = true
        context.read()
    }
}

@available(*, unavailable)
extension UnreadBody: Sendable {}

/// Tells whether incoming data belongs to a request that was already answered.
struct EarlyAnswer {
    /// The limits for dropping the rest of one request: bytes and time. After that, the connection is closed.
    static let bytes = 256 << 20
    static let time = TimeAmount.seconds(30)

    enum Step { case pass, drop, close }

    /// Requests without a response. The last one may still be arriving.
    private var unanswered = 0
    private var isComing = false
    /// Whether the client waits for the permission to send its body.
    private var awaitsContinue = false
    private var dropped = 0
    /// Whether the connection must end: the client may or may not send its body without permission, so no further request can be recognized.
    private(set) var isLast = false

    var isDropping: Bool { isComing && unanswered == 0 }

    mutating func requestBegins(expectsContinue: Bool) {
        unanswered += 1
        isComing = true
        awaitsContinue = expectsContinue
        dropped = 0
    }

    mutating func receive(_ count: Int) -> Step {
        awaitsContinue = false
        guard isDropping else { return .pass }
        dropped += count
        return dropped > Self.bytes ? .close : .drop
    }

    mutating func requestEnds() {
        isComing = false
        awaitsContinue = false
    }

    /// - Returns: whether the response must announce that the connection will be closed.
    mutating func answerBegins(isFinal: Bool) -> Bool {
        guard awaitsContinue, unanswered == 1 else { return false }
        awaitsContinue = false
        isLast = isFinal
        return isFinal
    }

    mutating func answerEnds() { unanswered -= 1 }
}
