import Base64Coding
import HTTPMessages
import StarlingCrypto
import TupleJSON

/// A connection that speaks WebSocket (RFC 6455), with text in both directions. Usable from any task.
package struct WebSocket: Sendable {
    fileprivate let unread: AsyncStream<String>
    fileprivate let line: HandlerLine

    /// The client's messages, until it hangs up or the connection is closed. The connection stops reading while too many of them wait.
    package var messages: AsyncMapSequence<AsyncStream<String>, String> {
        unread.map { [line] message in
            line.send(.input(.messageRead))
            return message
        }
    }

    /// Returns when the socket has taken the text.
    /// - Throws: if the client has gone.
    package func send(_ text: [UInt8]) async throws { try await line.write(text) }

    /// Asks the client for a sign of life. A client that did not answer the last times loses its connection.
    package func ping() { line.send(.input(.ping)) }

    /// Tells the client that the connection ends, and closes it after the client's response, or a second later. Text
    /// that is still being sent then fails.
    /// - Parameter isStopping: whether this server stops or is cut off, so that the client connects to another.
    package func close(isStopping: Bool = false) {
        line.send(.input(.closeWebSocket(isStopping ? .goingAway : .normal)))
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
    package func webSocket(_ body: @escaping @Sendable (WebSocket) async -> Void) throws -> Response {
        let headers = try webSocketHeaders()
        let (messages, source) = AsyncStream.makeStream(
            of: String.self, bufferingPolicy: .bufferingOldest(GatewayLimits.unreadMessages))
        connection.line.send(.listen(source))
        let socket = WebSocket(unread: messages, line: connection.line)
        return Response(status: .switchingProtocols, headers: headers, body: ResponseBody { _ in await body(socket) })
    }

    /// RFC 6455, 4.2.2.
    private func webSocketHeaders() throws -> HTTPFields {
        let keys = request.headers[values: .secWebSocketKey]
        guard keys.count == 1, request.headers[.secWebSocketVersion] == "13" else {
            throw APIError(
                .badRequest, "malformed", "a WebSocket begins with one Sec-WebSocket-Key and Sec-WebSocket-Version: 13",
                headers: [.secWebSocketVersion: "13"])
        }
        guard request.headers[.contentLength] ?? "0" == "0", !request.headers.contains(.transferEncoding) else {
            throw APIError.malformed("the request that begins a WebSocket has no body")
        }
        let proof = try SHA1.hash(Array((keys[0] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").utf8))
        var headers: HTTPFields = [.upgrade: "websocket", .secWebSocketAccept: Base64.encode(proof)]
        // Browsers hang up if the response names none of their protocols.
        headers[.secWebSocketProtocol] = webSocketProtocol
        return headers
    }

    /// The first protocol that the client names. Mastodon's clients send their token as a protocol.
    package var webSocketProtocol: String? {
        request.headers[.secWebSocketProtocol]?.split(separator: ",").first.map { String($0.filter { $0 != " " }) }
    }
}
