/// The progress of one request and its response.
struct Exchange {
    /// How the client finds the end of the response's body.
    enum Framing: Equatable {
        /// The response has no body, as for HEAD.
        case none
        case length(remaining: Int)
        case chunks
        /// HTTP/1.0 has no chunks.
        case endOfConnection
    }

    enum Answer: Equatable {
        case awaited
        case begun(Framing)
        /// The rest of the request is dropped. Many clients read the response only after they have sent everything.
        case complete
    }

    var isHead = false
    var isHTTP10 = false
    /// Whether the connection ends with this response.
    var isLast: Bool
    /// Whether the connection ends with this response, unless that is a redirect. See `BrowserRequest.isLast`.
    var isLastOfBrowser = false
    /// Whether the client waits for the permission to send its body (RFC 9110, 10.1.1).
    var awaitsContinue = false

    var isReceiving = true
    /// The bytes of the body that the handler has not read.
    var body: [UInt8] = []
    /// Whether the announced length is below `Transfer.leastBytes`.
    var hasShortBody = false
    /// The size of the body so far.
    var bodyBytes = 0
    var bodyFailure: ConnectionError?
    var speed = MinimumSpeed()
    /// When the server began to wait for more of the body; nil if it does not wait.
    var waitsSince: ConnectionTime?

    var answer = Answer.awaited
    var isEventStream = false
    /// The response's head, until it leaves in one packet with the first part of the body.
    var heldHead: [UInt8] = []
    var expectedReply: ExpectedReply?

    var wantsBody: Bool { isReceiving && bodyFailure == nil && body.count < GatewayLimits.bufferedBytes }

    /// Whether all bytes of the response are written, although the handler has not ended it.
    var isWhollyWritten: Bool {
        heldHead.isEmpty && (answer == .begun(.none) || answer == .begun(.length(remaining: 0)))
    }
}

/// The connection calls exactly one of these closures, once it is known whether a response has arrived.
struct ExpectedReply: Sendable {
    var delivered: @Sendable () -> Void
    var lost: @Sendable () -> Void
}
