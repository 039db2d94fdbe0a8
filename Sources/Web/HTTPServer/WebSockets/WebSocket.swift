import HTTPMessages
import NIOCore
import NIOHTTP1
import NIOWebSocket

/// A connection that speaks WebSocket (RFC 6455), with text in both directions. Usable from any task.
package struct WebSocket: Sendable {
    /// The client's messages, until it hangs up or the connection is closed.
    package let messages: AsyncStream<String>
    private let channel: any Channel

    /// Returns when the socket has taken the text.
    /// - Throws: if the client has gone.
    package func send(_ text: ByteBuffer) async throws { try await order(.text(text)) }

    /// Asks the client for a sign of life. A client that did not answer the last times loses its connection.
    package func ping() async throws { try await order(.ping) }

    /// Tells the client that the connection ends, and closes it after the client's response, or a second later. Text
    /// that is still being sent then fails.
    /// - Parameter isStopping: whether this server stops or is cut off, so that the client connects to another.
    package func close(isStopping: Bool = false) {
        channel.triggerUserOutboundEvent(
            WebSocketHandler.Order.close(isStopping ? .goingAway : .normalClosure), promise: nil)
    }

    /// Ends the connection without telling the client, because it does not read.
    package func hangUp() { channel.close(promise: nil) }

    private func order(_ order: WebSocketHandler.Order) async throws {
        try await channel.triggerUserOutboundEvent(order).get()
    }

    fileprivate init(_ messages: AsyncStream<String>, on channel: any Channel) {
        self.messages = messages
        self.channel = channel
    }
}

extension RequestContext {
    /// Whether the client asks to switch to WebSocket.
    package var asksForWebSocket: Bool {
        let offered = (request.headers[.upgrade] ?? "").lowercased().split(separator: ",")
        return request.method == .get && offered.contains { $0.drop { $0 == " " }.prefix { $0 != " " } == "websocket" }
    }

    /// The response that switches to WebSocket. The connection is a WebSocket while the closure runs, and is closed when it returns.
    /// - Throws: 400 if the client's request is not as the protocol demands.
    package func webSocket(_ body: @escaping @Sendable (WebSocket) async -> Void) async throws -> Response {
        let headers = try await webSocketHeaders()
        let (messages, source) = AsyncStream.makeStream(
            of: String.self, bufferingPolicy: .bufferingOldest(GatewayLimits.unreadMessages))
        let channel = connection.channel
        try await channel.eventLoop.submit {
            let pipeline = channel.pipeline.syncOperations
            let watch = try pipeline.handler(type: ConnectionWatch.self)
            try pipeline.addHandler(WebSocketSwitch(to: WebSocketHandler(source)), position: .before(watch))
        }.get()
        return Response(
            status: .switchingProtocols, headers: headers,
            body: ResponseBody { _ in
                let socket = WebSocket(messages, on: channel)
                await body(socket)
                socket.close()
            })
    }

    private func webSocketHeaders() async throws -> HTTPFields {
        let upgrader = NIOWebSocketServerUpgrader(
            shouldUpgrade: { channel, _ in channel.eventLoop.makeSucceededFuture([:]) },
            upgradePipelineHandler: { channel, _ in channel.eventLoop.makeSucceededVoidFuture() })
        let names = [HTTPField.Name.secWebSocketKey, .secWebSocketVersion]
        let asked = names.flatMap { name in request.headers[values: name].map { (name.rawName, $0) } }
        let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: "/", headers: HTTPHeaders(asked))
        guard
            let answer = try? await upgrader.buildUpgradeResponse(
                channel: connection.channel, upgradeRequest: head, initialResponseHeaders: [:]
            ).get()
        else {
            throw APIError(
                .badRequest, "malformed", "a WebSocket begins with one Sec-WebSocket-Key and Sec-WebSocket-Version: 13",
                headers: [.secWebSocketVersion: "13"])
        }
        var headers = HTTPFields()
        for (name, value) in answer { if let name = HTTPField.Name(name) { headers[name] = value } }
        // Browsers hang up if the response names none of their protocols.
        headers[.secWebSocketProtocol] = webSocketProtocol
        return headers
    }

    /// The first protocol that the client names. Mastodon's clients send their token as a protocol.
    package var webSocketProtocol: String? {
        request.headers[.secWebSocketProtocol]?.split(separator: ",").first.map { String($0.filter { $0 != " " }) }
    }
}
