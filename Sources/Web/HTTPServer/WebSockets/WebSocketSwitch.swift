import HTTPMessages
import NIOCore
import NIOHTTP1
import NIOHTTPTypes
import NIOWebSocket

/// Lets the response pass that switches protocols, and turns the connection into a WebSocket at the same moment, because the client's first message
/// may follow at once.
///
/// The handlers of HTTP stay in the pipeline. They hear nothing more from the client, and nothing that they send gets out.
final class WebSocketSwitch: ChannelOutboundHandler, RemovableChannelHandler {
    typealias OutboundIn = HTTPResponsePart
    typealias OutboundOut = HTTPResponsePart

    /// Nil once the handler is in the pipeline.
    private var handler: WebSocketHandler?

    init(to handler: WebSocketHandler) { self.handler = handler }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard let handler else {
            promise?.succeed()
            return
        }
        context.write(data, promise: promise)
        guard case .head(let response) = unwrapOutboundIn(data), response.status == .switchingProtocols else { return }
        self.handler = nil
        do {
            let pipeline = context.pipeline.syncOperations
            let decoder = WebSocketFrameDecoder(maxFrameSize: GatewayLimits.messageBytes)
            // Insert these between the client and all handlers of HTTP.
            try pipeline.addHandlers(
                [WebSocketFrameEncoder(), ByteToMessageHandler(decoder), handler],
                position: .before(pipeline.handler(type: HTTPResponseEncoder.self)))
        } catch {
            context.close(promise: nil)
        }
    }
}

@available(*, unavailable)
extension WebSocketSwitch: Sendable {}
