import NIOCore
import NIOWebSocket

/// Follows RFC 6455 on one connection, within limits: joins the frames of a message, answers pings, and ends the connection as both sides expect.
/// Lives on the connection's event loop.
final class WebSocketHandler: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = WebSocketFrame
    typealias OutboundIn = Never
    typealias OutboundOut = WebSocketFrame

    /// An order to send something. It comes as an event from the pipeline's other end.
    enum Order: Sendable {
        case text(ByteBuffer)
        case ping
        case close(WebSocketErrorCode)
    }

    /// How long a client may take to confirm the end of the connection.
    private static let timeout = TimeAmount.seconds(1)
    /// The number of pings without a sign of life after which the connection ends.
    private static let unansweredPings = 2

    private let messages: AsyncStream<String>.Continuation
    /// The beginning of a message of which more is to come.
    private var begun: ByteBuffer?
    private var pings = 0
    /// The data of the client's latest ping, while the response to an earlier one is being sent.
    private var pong: ByteBuffer?
    private var isPonging = false
    private var isClosing = false
    private var deadline: Scheduled<Void>?

    init(_ messages: AsyncStream<String>.Continuation) { self.messages = messages }

    // MARK: - From the client

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = unwrapInboundIn(data)
        pings = 0
        if frame.opcode == .connectionClose { return end(context, answering: frame) }
        guard !isClosing else { return }
        // Clients must mask their frames, and no extension was agreed on.
        guard frame.maskKey != nil, !frame.rsv1, !frame.rsv2, !frame.rsv3 else {
            return close(context, .protocolError, "frames are masked, and have no extensions")
        }
        switch frame.opcode {
        case .text where begun == nil: take(context, frame, after: ByteBuffer())
        case .continuation: take(context, frame, after: begun)
        case .binary: close(context, .unacceptableData, "binary messages are not supported")
        case .ping:
            pong = frame.unmaskedData
            answerPing(context)
        case .pong: break
        default: close(context, .protocolError, "unexpected frame")
        }
    }

    /// - Parameter begun: the message so far; nil if none has begun.
    private func take(_ context: ChannelHandlerContext, _ frame: WebSocketFrame, after begun: ByteBuffer?) {
        guard var message = begun else { return close(context, .protocolError, "no message has begun") }
        guard message.readableBytes + frame.length <= GatewayLimits.messageBytes else {
            return close(context, .messageTooLarge, Self.tooLarge)
        }
        message.writeImmutableBuffer(frame.unmaskedData)
        self.begun = frame.fin ? nil : message
        guard frame.fin else { return }
        guard let text = String(validating: message.readableBytesView, as: UTF8.self) else {
            return close(context, .dataInconsistentWithMessage, "text is UTF-8")
        }
        if case .dropped = messages.yield(text) {
            close(context, .policyViolation, "more than \(GatewayLimits.unreadMessages) messages at once")
        }
    }

    private static let tooLarge = "a message has at most \(GatewayLimits.messageBytes) bytes"

    /// Answers only the latest ping of a client that sends several and does not read.
    private func answerPing(_ context: ChannelHandlerContext) {
        guard !isPonging, let data = pong else { return }
        pong = nil
        isPonging = true
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.assumeIsolated().whenSuccess {
            self.isPonging = false
            self.answerPing(context)
        }
        context.writeAndFlush(wrapOutboundOut(WebSocketFrame(fin: true, opcode: .pong, data: data)), promise: written)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard let error = error as? NIOWebSocketError else { return context.fireErrorCaught(error) }
        switch error {
        case .invalidFrameLength: close(context, .messageTooLarge, Self.tooLarge)
        case .fragmentedControlFrame, .multiByteControlFrameLength:
            close(context, .protocolError, "a control frame must be unfragmented, and have at most 125 bytes")
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? ChannelEvent, event == .inputClosed { messages.finish() }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) {
        messages.finish()
        deadline?.cancel()
        context.fireChannelInactive()
    }

    // MARK: - To the client

    func triggerUserOutboundEvent(context: ChannelHandlerContext, event: Any, promise: EventLoopPromise<Void>?) {
        guard let order = event as? Order else { return context.triggerUserOutboundEvent(event, promise: promise) }
        guard !isClosing else {
            promise?.fail(ChannelError.alreadyClosed)
            return
        }
        switch order {
        case .text(let text):
            context.writeAndFlush(
                wrapOutboundOut(WebSocketFrame(fin: true, opcode: .text, data: text)), promise: promise)
        case .ping:
            guard pings < Self.unansweredPings else { return context.close(promise: promise) }
            pings += 1
            let ping = WebSocketFrame(fin: true, opcode: .ping, data: ByteBuffer())
            // Do not wait until the ping is sent, because the client may read nothing.
            context.writeAndFlush(wrapOutboundOut(ping), promise: nil)
            promise?.succeed()
        case .close(let code):
            close(context, code, "")
            promise?.succeed()
        }
    }

    // MARK: - The end

    /// Tells the client the reason. The connection ends when the client has answered, or takes too long.
    private func close(_ context: ChannelHandlerContext, _ code: WebSocketErrorCode, _ reason: String) {
        guard !isClosing else { return }
        var data = ByteBuffer()
        data.write(webSocketErrorCode: code)
        data.writeString(reason)
        sendClose(context, data, promise: nil)
    }

    private func end(_ context: ChannelHandlerContext, answering frame: WebSocketFrame) {
        // This frame is the response to ours.
        guard !isClosing else { return context.close(promise: nil) }
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.assumeIsolated().whenComplete { _ in context.close(promise: nil) }
        sendClose(context, frame.unmaskedData, promise: written)
    }

    private func sendClose(_ context: ChannelHandlerContext, _ data: ByteBuffer, promise: EventLoopPromise<Void>?) {
        isClosing = true
        messages.finish()
        deadline = context.eventLoop.assumeIsolated().scheduleTask(in: Self.timeout) { context.close(promise: nil) }
        let frame = WebSocketFrame(fin: true, opcode: .connectionClose, data: data)
        context.writeAndFlush(wrapOutboundOut(frame), promise: promise)
    }
}

@available(*, unavailable)
extension WebSocketHandler: Sendable {}
