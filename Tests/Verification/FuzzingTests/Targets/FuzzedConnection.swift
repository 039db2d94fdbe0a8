import HTTPMessages
import StarlingSockets

@testable import HTTPServer

/// Performs the effects of an `HTTPConnectionState` in virtual time, as `HTTPConnection` does. It throws a finding for an effect that a real socket
/// or handler could not take.
struct FuzzedConnection {
    struct Handler {
        let request: HTTPRequest
        var body: [UInt8]
        var hasWholeBody: Bool
        var failure: ConnectionError?
        var isReading = false
        var isWriting = false
        var hasResponded = false
    }

    /// No connection may outlive a silent client by this long.
    private static let longestWait = Duration.seconds(3_600)

    private var state: HTTPConnectionState
    private var now = ConnectionTime.now
    private var timer: ConnectionTime?
    private var isOutputFinished = false
    private var isInputEnded = false
    private var isReading = true
    private var unsettledReplies = 0
    /// The bytes of `output` that the socket has taken, and that the client's machine has acknowledged.
    private var (sent, acknowledged) = (0, 0)

    /// Whether the socket takes nothing, and the client's machine acknowledges nothing.
    var isStalled = false
    private(set) var isClosed = false
    private(set) var handler: Handler?
    private(set) var handlers = 0
    private(set) var output: [UInt8] = []
    private(set) var messages: [String] = []

    init(hasCertificate: Bool = false, isProxy: Bool = false) throws {
        state = HTTPConnectionState(hasCertificate: hasCertificate, isProxy: isProxy, at: now) { "today" }
        try performEffects()
    }

    /// Drops bytes and ends of the input that a socket would not deliver.
    mutating func feed(_ input: HTTPConnectionState.Input) throws {
        switch input {
        case .received, .inputEnded: guard !isClosed, !isInputEnded, isReading else { return }
        default: break
        }
        if case .inputEnded = input { isInputEnded = true }
        state.apply(input, at: now)
        try performEffects()
    }

    /// Lets the socket take all queued bytes.
    mutating func drain() throws {
        guard sent < output.count, !isClosed else { return }
        sent = output.count
        try feed(.sent(unsent: 0))
    }

    mutating func wait(_ duration: Duration) throws {
        let end = now + duration
        while let due = timer, due <= end {
            (now, timer) = (max(now, due), nil)
            try feed(.timerFired)
            try require(timer.map { $0 > now } ?? true, "the timer is due again at once")
        }
        now = end
    }

    /// Ends the handler, and lets the client be silent. Then the connection must close, and must have settled each expected reply.
    mutating func finish() throws {
        if handler != nil { try endHandler(with: .abort) }
        try wait(Self.longestWait)
        try require(isClosed, "the connection stays open for a silent client")
        try require(unsettledReplies == 0, "\(unsettledReplies) replies are neither delivered nor lost")
    }

    // MARK: - The handler's calls

    mutating func read() throws {
        handler?.isReading = true
        try feed(.readBody)
    }

    mutating func expectReply() throws {
        unsettledReplies += 1
        try feed(.expect(ExpectedReply(delivered: {}, lost: {})))
    }

    /// Sends the head of a response whose body follows in parts.
    mutating func beginResponse(_ status: HTTPStatus, length: Int? = nil) throws {
        handler?.hasResponded = true
        try feed(.respond(Response(status: status, body: ResponseBody(contentLength: length) { _ in })))
    }

    mutating func write(_ bytes: [UInt8]) throws {
        handler?.isWriting = true
        try feed(.writePart(bytes))
    }

    mutating func endHandler(with input: HTTPConnectionState.Input) throws {
        handler = nil
        if !isClosed { try feed(input) }
    }

    // MARK: - Effects

    private mutating func performEffects() throws {
        while let effect = state.nextEffect() {
            if let answer = try perform(effect) { state.apply(answer, at: now) }
        }
    }

    private mutating func perform(_ effect: HTTPConnectionState.Effect) throws -> HTTPConnectionState.Input? {
        switch effect {
        case .write(let head, let body, let tail):
            try require(!isOutputFinished && !isClosed, "it writes after the end of the output")
            output += head + body + tail
            if !isStalled { sent = output.count }
            return .wrote(unsent: output.count - sent, written: UInt64(output.count))
        case .finishOutput:
            try require(!isOutputFinished && !isClosed, "it ends the output twice")
            isOutputFinished = true
            return .wrote(unsent: output.count - sent, written: UInt64(output.count))
        case .askKernel:
            if !isStalled { acknowledged = sent }
            let counts = TCPCounts(
                acknowledged: UInt64(acknowledged), isEverything: acknowledged == output.count,
                isEstablished: !isInputEnded, isClosed: false)
            return .kernel(isClosed ? nil : counts)
        case .close:
            try require(!isClosed, "it closes twice")
            (isClosed, timer) = (true, nil)
        case .handle(let request, let body, _):
            try require(handler == nil && !isClosed, "it starts a second handler, or one without a socket")
            handler = Handler(request: request, body: body ?? [], hasWholeBody: body != nil)
            handlers += 1
        case .bodyRead(let result): note(result)
        case .settle:
            unsettledReplies -= 1
            try require(unsettledReplies >= 0, "it settles a reply twice")
        case .partWritten: handler?.isWriting = false
        case .setReading(let isReading): self.isReading = isReading
        case .setTimer(let time): timer = time
        case .message(let text): messages.append(text)
        default: break
        }
        return nil
    }

    private mutating func note(_ read: Result<[UInt8]?, ConnectionError>) {
        handler?.isReading = false
        switch read {
        case .success(let bytes?): handler?.body += bytes
        case .success(nil): handler?.hasWholeBody = true
        case .failure(let error): handler?.failure = error
        }
    }
}
