import HTTPMessages
import StarlingSockets

/// The rules of one HTTP connection, as a pure state machine: it takes an input and the time, and returns effects. It holds no socket, clock or
/// task. `HTTPConnection` performs the effects.
///
/// A connection has one handler at a time. A pipelined request waits until the socket has taken the response before it, so responses keep their
/// order, and a client that does not read costs at most one of them.
struct HTTPConnectionState {
    typealias Instant = ConnectionTime

    enum Input {
        // From the socket.
        case received([UInt8])
        case secured
        /// The socket has taken queued bytes.
        case sent(unsent: Int)
        case inputEnded
        case failed
        case timerFired

        /// The answer to the effects `write` and `finishOutput`. `written` counts all bytes since the connection began.
        case wrote(unsent: Int, written: UInt64)
        /// The answer to `askKernel`.
        case kernel(TCPCounts?)

        // From the handler.
        /// The effect `bodyRead` answers this.
        case readBody
        /// The handler wants to know whether its response arrives.
        case expect(ExpectedReply)
        /// A whole response, or the head of one whose body is written in parts.
        case respond(Response)
        /// A part of the body, or a message on a WebSocket. The effect `partWritten` answers this.
        case writePart([UInt8])
        case endResponse
        /// The handler has taken one of the WebSocket's messages.
        case messageRead
        case ping
        case closeWebSocket(WebSocketSession.Closure)

        // From the server.
        /// Ends the connection once no request is being answered on it.
        case stop
        /// Ends the connection now.
        case abort
    }

    enum Effect {
        // For the socket.
        case startTLS
        case write([UInt8], [UInt8] = [], [UInt8] = [])
        case finishOutput
        case askKernel
        case setReading(Bool)
        /// Turns TCP keepalive off or on. It is on at first.
        case setKeepAlive(Bool)
        /// Replaces the only timer.
        case setTimer(Instant)
        /// With `reset`, the kernel drops the data that it has not sent.
        case close(reset: Bool)

        // For the handler.
        /// Starts a handler. `body` is nil if more of it must arrive. `id` is that of a browser's request.
        case handle(HTTPRequest, body: [UInt8]?, id: String?)
        case bodyRead(Result<[UInt8]?, ConnectionError>)
        case partWritten(Result<Void, ConnectionError>)
        case hungUp
        case settle(ExpectedReply, isDelivered: Bool)
        case message(String)
        case endMessages

        // For the server.
        case notePhase(OpenConnection.Phase)
        case noteUnread(Int)
        case reportTLSWithoutCertificate
    }

    enum Stage: Equatable {
        /// No byte has arrived, so the client may yet speak TLS or plain HTTP.
        case opening
        case open
        /// The output is complete. Input is dropped, because closing a socket with unread data could destroy the last response on its way.
        case ending(dropsInputUntil: Instant)
        /// The socket stays open only to learn which responses have arrived.
        case aborting(until: Instant)
        case closed
    }

    let hasCertificate: Bool
    /// Whether the peer is a trusted proxy.
    let isProxy: Bool
    /// Returns the value of the header `Date`.
    let date: () -> String
    let parser = HTTPParser(
        .requests, fieldBytes: UInt32(GatewayLimits.headerFieldBytes), headBytes: UInt32(GatewayLimits.headerListBytes),
        fields: UInt32(GatewayLimits.headerFields))

    var stage = Stage.opening
    /// The time of the current input.
    var now: Instant
    /// The request that is being read or answered.
    var exchange: Exchange?
    var webSocket: WebSocketSession?
    var deadlines: Deadlines
    var replies = SentReplies<ExpectedReply>()
    /// The reply whose last write has no answer yet.
    var writtenReply: ExpectedReply?
    /// When the kernel last gave its counts.
    var countedAt: Instant?

    /// Whether the connection ends early when it is idle: the latest request, or the TLS handshake, was from a browser without our service worker.
    var isBrief = false
    /// Whether the browser has said that our service worker runs. Its requests for pictures cannot say so, and must not undo it.
    var hasWorker = false
    var isStopping = false
    var isInputEnded = false
    var isOutputFinished = false
    /// Whether a body that ends with the connection is incomplete. Only a reset can tell its client.
    var isResponseCut = false
    /// A client that closes its sending half counts as hung up. The server cannot tell it from one that is gone, and must not hand a tuple to nobody.
    var isHungUp = false
    var isReaderWaiting = false
    var isWriterWaiting = false
    /// Whether a part of the next request's head has arrived.
    var hasPartialHead = false
    /// Bytes that were dropped since the last response.
    var dropped = 0
    /// The size of all requests' bodies since the connection began.
    var bodyBytes: UInt64 = 0
    /// Bytes that wait for the socket to take them.
    private(set) var unsent = 0
    /// All bytes that were written since the connection began, or `max` once the socket has dropped a write.
    private(set) var written: UInt64 = 0
    private(set) var isReading = true
    private var hasKeepAlive = true

    private var phase: OpenConnection.Phase
    /// The number of effects whose answers are outstanding. Decisions wait for them, so that they rest on the socket's true state.
    private var unanswered = 0
    private var effects: [Effect] = []
    private var performed = 0

    init(hasCertificate: Bool, isProxy: Bool, at now: Instant, date: @escaping () -> String) {
        self.hasCertificate = hasCertificate
        self.isProxy = isProxy
        self.now = now
        self.date = date
        phase = .idle(since: now)
        deadlines = Deadlines(idleSince: now)
        advance()
    }

    /// The oldest effect that has not been performed. Apply the answer to an effect before you take the next one.
    mutating func nextEffect() -> Effect? {
        guard performed < effects.count else {
            effects.removeAll(keepingCapacity: true)
            performed = 0
            return nil
        }
        performed += 1
        return effects[performed - 1]
    }

    mutating func apply(_ input: Input, at now: Instant) {
        self.now = now
        switch input {
        case .received(let bytes): receive(bytes)
        case .secured: deadlines.restartIdleTime(at: now, isBrief: isBrief)
        case .sent(let unsent): note(unsent: unsent)
        case .inputEnded:
            isInputEnded = true
            hangUp()
        case .failed: abort(waiting: .zero)
        case .timerFired: timerFired()
        case .wrote(let unsent, let written):
            unanswered -= 1
            self.written = written
            note(unsent: unsent)
            if unanswered == 0, let reply = writtenReply.take() { track(reply) }
        case .kernel(let counts):
            unanswered -= 1
            if stage != .closed { consider(counts) }
        case .readBody: readBody()
        case .expect(let reply): expect(reply)
        case .respond(let response): respond(response)
        case .writePart(let bytes): writePart(bytes)
        case .endResponse: endResponse()
        case .messageRead: webSocket?.noteRead()
        case .ping: ping()
        case .closeWebSocket(let closure): closeWebSocket(closure)
        case .stop: stop()
        case .abort: abort()
        }
        advance()
    }

    mutating func emit(_ effect: Effect) {
        switch effect {
        case .write, .finishOutput, .askKernel: unanswered += 1
        default: break
        }
        effects.append(effect)
    }

    var isAwaitingAnswer: Bool { unanswered > 0 }

    /// The memory of the input that no handler has read.
    var inputBytes: Int { parser.bufferBytes + (exchange?.body.count ?? 0) + (webSocket?.bufferBytes ?? 0) }

    // MARK: - After each input

    private mutating func advance() {
        guard !isAwaitingAnswer else { return }
        parse()
        // The reader makes room for more of the body.
        if wakeReader() { parse() }
        guard !isAwaitingAnswer else { return }
        wakeWriter()
        closeIfDone()
        guard stage != .closed, !isAwaitingAnswer else { return }
        updateReading()
        updateKeepAlive()
        updatePhase()
        updateTimer()
    }

    private mutating func parse() {
        if webSocket != nil {
            parseFrames()
        } else if stage == .open {
            parseRequests()
        } else if stage == .opening, isInputEnded {
            end()
        }
    }

    /// The connection also reads during a handler, so that it notices a hang-up.
    private mutating func updateReading() {
        let hasRoom = stage != .open || parser.unusedCount < GatewayLimits.bufferedBytes && webSocket?.isPaused != true
        guard hasRoom != isReading else { return }
        isReading = hasRoom
        emit(.setReading(hasRoom))
    }

    /// Keepalive finds dead clients that wait for a tuple or for events. A client that still sends its request has deadlines that allow a longer
    /// silence, as in a tunnel.
    private mutating func updateKeepAlive() {
        let isNeeded = !hasPartialHead && exchange?.isReceiving != true
        guard isNeeded != hasKeepAlive else { return }
        hasKeepAlive = isNeeded
        emit(.setKeepAlive(isNeeded))
    }

    private mutating func updatePhase() {
        let next: OpenConnection.Phase
        if unsent > 0 || exchange?.isReceiving == true {
            if case .awaited = phase { return }
            next = .awaited(since: now)
        } else if exchange != nil {
            if phase == .served { return }
            next = .served
        } else {
            if case .idle = phase { return }
            next = .idle(since: now)
        }
        phase = next
        emit(.notePhase(next))
    }

    private mutating func note(unsent: Int) {
        let before = self.unsent
        self.unsent = unsent
        // The server's count may be too high until the queue is empty, but never too low.
        guard unsent > before || unsent == 0 && before > 0, stage != .closed else { return }
        // The phase comes first, because a connection that is being served is the last to be ended for its unread bytes.
        if unsent > 0 { updatePhase() }
        emit(.noteUnread(unsent))
        guard before == 0 || unsent == 0 else { return }
        deadlines.noteClient(isBehind: unsent > 0, at: now)
        if unsent == 0 { deadlines.restartIdleTime(at: now, isBrief: isBrief) }
    }
}
