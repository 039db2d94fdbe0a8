import HTTPMessages
import StarlingSockets

extension HTTPConnectionState {
    private static let lineEnd = Array("\r\n".utf8)
    private static let lastChunk = Array("0\r\n\r\n".utf8)

    mutating func respond(_ response: Response) {
        guard stage == .open, let exchange, exchange.answer == .awaited else { return }
        // The response must not reach a client that is still listening, because its tuple goes back.
        if isHungUp, exchange.expectedReply != nil { return abort(waiting: Deadlines.lastReplies) }
        if response.status == .switchingProtocols { return switchToWebSocket(response) }
        let framing = Self.framing(of: response, isHTTP10: exchange.isHTTP10)
        let persistence = persistence(after: response, framing, exchange)
        let head = response.head(framing, persistence, date: date())
        let hasBody = !exchange.isHead && framing != .none
        self.exchange?.isLast = persistence == .close
        self.exchange?.answer = .begun(hasBody ? framing : .none)
        switch response.body.content {
        case .bytes(let bytes):
            emit(.write(head, hasBody ? bytes : []))
            completeResponse()
        // The first event of a stream may take long, and its client must see the status before.
        case .parts where response.body.contentLength == nil:
            self.exchange?.isEventStream = response.headers[.contentType] == "text/event-stream"
            emit(.write(head))
        case .parts: self.exchange?.heldHead = head
        }
    }

    private static func framing(of response: Response, isHTTP10: Bool) -> Exchange.Framing {
        guard response.status.hasBody else { return .none }
        return response.body.contentLength.map { .length(remaining: $0) } ?? (isHTTP10 ? .endOfConnection : .chunks)
    }

    private func persistence(
        after response: Response, _ framing: Exchange.Framing, _ exchange: Exchange
    ) -> Response.Persistence {
        // A client without the permission may or may not send its body, so no further request could be recognized.
        if exchange.isLast || exchange.awaitsContinue || isStopping || framing == .endOfConnection { return .close }
        if response.headers[.connection] == "close" { return .close }
        // The request that follows a redirect comes at once.
        if exchange.isLastOfBrowser, !response.headers.contains(.location) { return .close }
        return .keep(isAnnounced: exchange.isHTTP10, isBrief: isBrief)
    }

    mutating func writePart(_ bytes: [UInt8]) {
        isWriterWaiting = true
        if webSocket != nil { return send(message: bytes) }
        // An empty chunk would end the body.
        guard stage == .open, case .begun(let framing)? = exchange?.answer, !bytes.isEmpty else { return }
        switch framing {
        case .none: break
        case .length(let remaining):
            // The client would take the excess for the next response.
            guard bytes.count <= remaining else { return abort() }
            exchange?.answer = .begun(.length(remaining: remaining - bytes.count))
            emit(.write(takeHeldHead(), bytes))
        case .chunks: emit(.write(Array(String(bytes.count, radix: 16).utf8) + Self.lineEnd, bytes, Self.lineEnd))
        case .endOfConnection: emit(.write(bytes))
        }
    }

    mutating func wakeWriter() {
        guard isWriterWaiting else { return }
        // A socket that has dropped a write has an empty queue, and reports its error only later.
        let isOpen = stage == .open && exchange != nil && webSocket?.isClosing != true && written != .max
        guard !isOpen || unsent == 0 else { return }
        isWriterWaiting = false
        emit(.partWritten(isOpen ? .success(()) : .failure(.closed)))
    }

    mutating func endResponse() {
        if webSocket != nil { return closeWebSocket(.normal) }
        guard stage == .open, case .begun(let framing)? = exchange?.answer else { return }
        if case .length(let remaining) = framing, remaining > 0 { return abort() }
        let rest = takeHeldHead() + (framing == .chunks ? Self.lastChunk : [])
        if !rest.isEmpty { emit(.write(rest)) }
        completeResponse()
    }

    private mutating func takeHeldHead() -> [UInt8] {
        defer { exchange?.heldHead = [] }
        return exchange?.heldHead ?? []
    }

    private mutating func completeResponse() {
        guard let exchange else { return }
        if let reply = exchange.expectedReply { if isAwaitingAnswer { writtenReply = reply } else { track(reply) } }
        self.exchange?.expectedReply = nil
        isReaderWaiting = false
        isWriterWaiting = false
        if exchange.isLast {
            let isSending = exchange.isReceiving && exchange.bodyFailure == nil
            end(droppingInputFor: isSending ? Deadlines.dropping : Deadlines.lastResponse)
        } else if exchange.isReceiving {
            self.exchange = Exchange(isLast: false, answer: .complete)
            deadlines.abort = now + Deadlines.dropping
        } else {
            awaitNextRequest()
        }
    }

    mutating func awaitNextRequest() {
        exchange = nil
        deadlines.abort = nil
        deadlines.restartIdleTime(at: now, isBrief: isBrief)
        if isStopping { end(droppingInputFor: Deadlines.lastResponse) }
    }

    // MARK: - Whether a response has arrived

    mutating func expect(_ reply: ExpectedReply) {
        guard stage == .open, exchange?.answer == .awaited else { return emit(.settle(reply, isDelivered: false)) }
        if let former = exchange?.expectedReply { emit(.settle(former, isDelivered: false)) }
        exchange?.expectedReply = reply
    }

    /// A socket takes a response whether or not anybody is there. So only the kernel's count of acknowledged bytes shows that it has arrived.
    mutating func track(_ reply: ExpectedReply) {
        replies.add(reply, upTo: written, at: now)
        deadlines.restartReplyChecks()
        // On a fast network, the response is already acknowledged.
        emit(.askKernel)
    }
}
