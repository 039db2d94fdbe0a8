import HTTPMessages
import StarlingSockets

extension HTTPConnectionState {
    mutating func receive(_ bytes: [UInt8]) {
        switch stage {
        case .opening: open(with: bytes)
        case .open where webSocket != nil: webSocket?.receive(bytes)
        case .open:
            if exchange == nil, !hasPartialHead {
                hasPartialHead = true
                deadlines.restartIdleTime(at: now, isBrief: false)
            }
            if exchange?.bodyFailure == nil { parser.append(bytes) } else { drop(bytes.count) }
        case .ending, .aborting: drop(bytes.count)
        case .closed: return
        }
        // Any data from the client also acknowledges the responses that it has.
        if !replies.isEmpty { emit(.askKernel) }
    }

    /// Recognizes clients that use `http://` at a port with TLS, or `https://` at a port without, because people mistype addresses.
    /// HTTP begins with a capital letter, and TLS with the number 22 (RFC 8446, 5.1).
    private mutating func open(with bytes: [UInt8]) {
        guard let first = bytes.first else { return }
        stage = .open
        if hasCertificate, !(UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(first) {
            isBrief = !isProxy && BrowserRequest.isBrowserHello(bytes)
            emit(.startTLS)
        } else if first == 22 {
            emit(.reportTLSWithoutCertificate)
            refuse(.malformed("this port has no certificate: use http://"))
        } else {
            receive(bytes)
        }
    }

    mutating func drop(_ count: Int) {
        dropped += count
        if dropped > GatewayLimits.droppedBytes { abort() }
    }

    // MARK: - Parsing

    mutating func parseRequests() {
        var arrived: (request: HTTPRequest, id: String?)?
        var (isStarved, isHead) = (false, false)
        do throws(APIError) {
            while stage == .open, exchange?.wantsBody ?? (unsent == 0) {
                guard let event = try nextEvent() else {
                    isStarved = true
                    break
                }
                switch event {
                case .head(let head):
                    isHead = head.method == "HEAD"
                    arrived = try begin(head)
                case .body(let bytes): take(bytes)
                case .end: endRequest()
                }
            }
        } catch {
            // No handler has seen a request whose body is broken from the start.
            return exchange == nil || arrived != nil ? refuse(error, isHead: isHead) : failBody(.malformedBody)
        }
        if isStarved, isInputEnded { return exchange == nil || arrived != nil ? end() : failBody(.cutOff) }
        if exchange?.isReceiving == true { noteWaiting(isStarved && exchange?.awaitsContinue == false) }
        guard let arrived else { return }
        // A body that came with its head goes to the handler at once, which saves two changes of threads.
        let body = exchange?.isReceiving == false ? takeBody() : nil
        emit(.handle(arrived.request, body: body, id: arrived.id))
    }

    private func nextEvent() throws(APIError) -> HTTPParser.Event? {
        do {
            return try parser.next()
        } catch {
            throw exchange == nil ? error.refusal : ConnectionError.malformedBody.apiError
        }
    }

    private mutating func begin(_ head: HTTPHead) throws(APIError) -> (HTTPRequest, id: String?) {
        let request = try HTTPRequest(head)
        let browser = BrowserRequest(request)
        hasWorker = browser?.hasWorker ?? hasWorker
        isBrief = browser?.isForwarded == false && !isProxy && !hasWorker
        hasPartialHead = false
        dropped = 0
        // A client that offers another protocol may already speak it after this request.
        var next = Exchange(isLast: !head.keepsAlive || request.headerFields.contains(.upgrade))
        next.isHead = request.method == .head
        next.isHTTP10 = head.minorVersion == 0
        next.isLastOfBrowser = isBrief && browser?.isLast == true
        // A client of HTTP/1.0 would take `100 Continue` for the response.
        next.awaitsContinue =
            head.hasBody && !next.isHTTP10 && request.headerFields[.expect]?.lowercased() == "100-continue"
        if head.hasBody, let length = request.headerFields[.contentLength].flatMap({ Int($0) }) {
            next.hasShortBody = length < Transfer.leastBytes
        }
        exchange = next
        return (request, browser?.id)
    }

    private mutating func take(_ bytes: [UInt8]) {
        guard exchange?.answer != .complete else { return drop(bytes.count) }
        exchange?.awaitsContinue = false
        exchange?.speed.note(moved: bytes.count)
        exchange?.bodyBytes += bytes.count
        bodyBytes += UInt64(bytes.count)
        if exchange?.body.isEmpty == true { exchange?.body = bytes } else { exchange?.body += bytes }
    }

    private mutating func endRequest() {
        exchange?.isReceiving = false
        exchange?.awaitsContinue = false
        exchange?.waitsSince = nil
        if exchange?.answer == .complete { awaitNextRequest() }
    }

    /// Answers a request that no handler can get. Nobody knows where it ends, so the connection ends, too.
    private mutating func refuse(_ error: APIError, isHead: Bool = false) {
        exchange = Exchange(isHead: isHead, isLast: true, isReceiving: false)
        respond(error.response)
    }

    // MARK: - The handler reads the body

    mutating func readBody() {
        isReaderWaiting = true
        guard stage == .open, exchange?.awaitsContinue == true else { return }
        // From now on the body has a deadline, even if it is too late for the permission.
        exchange?.awaitsContinue = false
        if exchange?.answer == .awaited { emit(.write(Array("HTTP/1.1 100 Continue\r\n\r\n".utf8))) }
    }

    /// Returns whether the reader got bytes.
    mutating func wakeReader() -> Bool {
        guard isReaderWaiting else { return false }
        let result: Result<[UInt8]?, ConnectionError>
        if stage != .open || exchange == nil {
            result = .failure(.closed)
        } else if let failure = exchange?.bodyFailure {
            result = .failure(failure)
        } else if exchange?.body.isEmpty == false {
            result = .success(takeBody())
        } else if exchange?.isReceiving == false {
            result = .success(nil)
        } else {
            return false
        }
        isReaderWaiting = false
        emit(.bodyRead(result))
        return (try? result.get()) != nil
    }

    private mutating func takeBody() -> [UInt8] {
        defer { exchange?.body = [] }
        return exchange?.body ?? []
    }

    /// The handler reports the failure to the client, unless it has answered already.
    mutating func failBody(_ failure: ConnectionError) {
        guard exchange?.answer != .complete else { return end(droppingInputFor: Deadlines.lastResponse) }
        exchange?.bodyFailure = failure
        exchange?.waitsSince = nil
        exchange?.isLast = true
        _ = parser.takeUnused()
        if failure == .slowBody { deadlines.abort = now + Deadlines.slowBodyResponse }
    }

    /// Only the time in which the server waits counts against a slow client, not the time in which the server is busy.
    mutating func noteWaiting(_ isWaiting: Bool) {
        guard let exchange, exchange.answer != .complete, exchange.bodyFailure == nil else { return }
        self.exchange?.waitsSince = isWaiting ? now : nil
        guard let since = exchange.waitsSince else { return }
        if self.exchange?.speed.isMissed(after: now - since) == true { failBody(.slowBody) }
    }
}
