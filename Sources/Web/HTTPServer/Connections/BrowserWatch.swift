import HTTPMessages
import NIOCore
import NIOHTTPTypes
import NIOTLS

/// Closes a browser's idle connection early, and notes which of its requests have arrived. Lives on the connection's event loop.
///
/// A browser sends the next click over an idle connection, and waits for minutes if the machine has died meanwhile. For a new connection, it tries
/// the site's other addresses. The latest request decides whose connection it is: those of programs and proxies stay open.
final class BrowserWatch: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPRequestPart
    typealias InboundOut = HTTPRequestPart
    typealias OutboundIn = HTTPResponsePart
    typealias OutboundOut = HTTPResponsePart

    private static let idleTime = TimeAmount.seconds(Int64(GatewayLimits.browserIdleSeconds))
    /// Firefox drops the connection after this time by its own clock. It is shorter than ours, so that no request crosses our close.
    private static let keepAlive = "timeout=\(GatewayLimits.browserIdleSeconds - 1)"

    private let connections: OpenConnections
    private var isBrowser = false
    private var isLast = false
    private var unanswered = 0
    private var isReceiving = false
    private var isClosing = false
    private var requestID: String?
    private var timer: Scheduled<Void>?

    init(_ connections: OpenConnections) { self.connections = connections }

    /// Notes that the TLS handshake looks like a browser's. Browsers open spare connections, on which no request may ever show whose they are.
    func noteBrowserHello(on channel: any Channel) { isBrowser = !isProxy(channel) }

    private func isProxy(_ channel: any Channel) -> Bool { connections.connection(of: channel)?.isProxy ?? false }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? TLSUserEvent, case .handshakeCompleted = event { closeIfIdle(context) }
        context.fireUserInboundEventTriggered(event)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        // The browser sends this request again on a new connection, so it must not be performed here, too.
        guard !isClosing else { return }
        switch unwrapInboundIn(data) {
        case .head(let request): begin(BrowserRequest(request), context)
        case .body: break
        case .end:
            isReceiving = false
            closeIfIdle(context)
        }
        context.fireChannelRead(data)
    }

    private func begin(_ request: BrowserRequest?, _ context: ChannelHandlerContext) {
        timer?.cancel()
        timer = nil
        unanswered += 1
        isReceiving = true
        isBrowser = request?.isForwarded == false && !isProxy(context.channel)
        isLast = request?.isLast ?? false
        endRequest(context)
        if let id = request?.id, connections.arrivals.add(id) { requestID = id }
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        switch unwrapOutboundIn(data) {
        case .head(var response):
            guard isBrowser, response.status.kind != .informational, !response.headerFields.contains(.connection)
            else { break }
            // The request that follows a redirect comes at once.
            if isLast, !response.headerFields.contains(.location) {
                response.headerFields[.connection] = "close"
            } else {
                response.headerFields[.keepAlive] = Self.keepAlive
            }
            return context.write(wrapOutboundOut(.head(response)), promise: promise)
        case .body: break
        case .end:
            unanswered -= 1
            endRequest(context)
            closeIfIdle(context)
        }
        context.write(data, promise: promise)
    }

    func channelInactive(context: ChannelHandlerContext) {
        timer?.cancel()
        timer = nil
        isBrowser = false
        endRequest(context)
        context.fireChannelInactive()
    }

    private func endRequest(_ context: ChannelHandlerContext) {
        guard let id = requestID else { return }
        requestID = nil
        context.eventLoop.scheduleTask(in: ArrivedRequests.memory) { [connections] in connections.arrivals.remove(id) }
    }

    private func closeIfIdle(_ context: ChannelHandlerContext) {
        guard isBrowser, unanswered == 0, !isReceiving else { return }
        timer?.cancel()
        timer = context.eventLoop.assumeIsolated().scheduleTask(in: Self.idleTime) {
            // On a slow line, the response may still be on its way.
            guard context.channel.isWritable, SocketWatch.counts(of: context.channel)?.isEverything ?? true else {
                return self.closeIfIdle(context)
            }
            self.isClosing = true
            context.close(promise: nil)
        }
    }
}

@available(*, unavailable)
extension BrowserWatch: Sendable {}
