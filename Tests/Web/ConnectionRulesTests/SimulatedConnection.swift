import HTTPMessages
import StarlingSockets
import Testing

@testable import HTTPServer

/// Drives `HTTPConnectionState` in virtual time, with a socket that the test controls. The test plays both the client and the handler.
final class SimulatedConnection {
    private var state: HTTPConnectionState
    private var now = HTTPConnectionState.Instant.now
    private var timer: HTTPConnectionState.Instant?
    private var written = 0
    private var queued: [UInt8] = []
    private var acknowledged = 0

    /// The number of bytes that the socket will still take.
    var room = Int.max
    /// Whether the client's machine acknowledges what the socket has taken.
    var acknowledges = true
    var isEstablished = true
    var isReset = false
    /// Whether the socket has failed, but not yet said so.
    var dropsWrites = false
    /// The bytes that the socket has taken.
    var bytes: [UInt8] = []
    var output: String {
        get { String(decoding: bytes, as: UTF8.self) }
        set { bytes = Array(newValue.utf8) }
    }

    private(set) var requests: [HTTPRequest] = []
    private(set) var reads: [Result<[UInt8]?, ConnectionError>] = []
    /// For each finished write of the handler, whether it succeeded.
    private(set) var writes: [Bool] = []
    /// For each expected reply whose fate is known, whether it has arrived.
    private(set) var fates: [Bool] = []
    private(set) var messages: [String] = []
    private var phase: OpenConnection.Phase?
    /// The phase that the server knew when it last heard of unread bytes.
    private(set) var phaseWhenUnread: OpenConnection.Phase?
    /// The number of unread bytes that the server last heard of.
    private(set) var unread = 0
    private(set) var socketWrites = 0
    private(set) var isReading = true
    private(set) var hasKeepAlive = true
    private(set) var isHungUp = false
    private(set) var isOutputFinished = false
    /// Nil while the socket is open.
    private(set) var closedByReset: Bool?
    var isOpen: Bool { closedByReset == nil }

    init(isProxy: Bool = false) {
        state = HTTPConnectionState(hasCertificate: false, isProxy: isProxy, at: now) { "today" }
        performEffects()
    }

    func send(_ text: String) { feed(.received(Array(text.utf8))) }
    func respond(_ response: Response = Response(status: .ok)) { feed(.respond(response)) }
    func expectReply() { feed(.expect(ExpectedReply(delivered: {}, lost: {}))) }

    /// Asks for the next part of the body. Nil if the handler must wait.
    func read() -> Result<[UInt8]?, ConnectionError>? {
        feed(.readBody)
        return reads.popLast()
    }

    /// The first response in the output, with all that follows it as its body. The names of its headers are in lower case.
    func reply() throws -> (status: Int, headers: [String: String], body: String) {
        let text = output
        let end = try #require(text.firstRange(of: "\r\n\r\n"))
        let lines = text[..<end.lowerBound].split(separator: "\r\n")
        let fields = lines.dropFirst().map { $0.split(separator: ": ", maxSplits: 1) }
        return (
            try #require(Int(lines[0].split(separator: " ")[1])),
            Dictionary(uniqueKeysWithValues: fields.map { ($0[0].lowercased(), String($0[1])) }),
            String(text[end.upperBound...])
        )
    }

    /// Lets the socket take more bytes.
    func drain(_ count: Int) {
        room += count
        let before = queued.count
        flush()
        if queued.count < before, isOpen { feed(.sent(unsent: queued.count)) }
    }

    func wait(_ duration: Duration) {
        let end = now + duration
        while let due = timer, due <= end {
            (now, timer) = (max(now, due), nil)
            feed(.timerFired)
        }
        now = end
    }

    func feed(_ input: HTTPConnectionState.Input) {
        state.apply(input, at: now)
        performEffects()
    }

    var transfer: Transfer? { state.transfer(request: UInt64(requests.count), askKernel()) }

    private func askKernel() -> TCPCounts {
        if acknowledges { acknowledged = written - queued.count }
        return TCPCounts(
            acknowledged: UInt64(acknowledged), isEverything: acknowledged == written,
            isEstablished: isEstablished, isClosed: isReset)
    }

    private func flush() {
        let count = min(room, queued.count)
        bytes += queued.prefix(count)
        queued.removeFirst(count)
        room -= count
    }

    private func performEffects() {
        while let effect = state.nextEffect() {
            switch effect {
            case .write where dropsWrites: state.apply(.wrote(unsent: 0, written: .max), at: now)
            case .write(let head, let body, let tail):
                socketWrites += 1
                queued += head + body + tail
                written += head.count + body.count + tail.count
                flush()
                state.apply(.wrote(unsent: queued.count, written: UInt64(written)), at: now)
            case .finishOutput:
                isOutputFinished = true
                state.apply(.wrote(unsent: queued.count, written: UInt64(written)), at: now)
            case .askKernel: state.apply(.kernel(askKernel()), at: now)
            case .setReading(let isReading): self.isReading = isReading
            case .setKeepAlive(let isOn): hasKeepAlive = isOn
            case .setTimer(let time): timer = time
            case .close(let reset): (closedByReset, timer) = (reset, nil)
            case .handle(let request, _, _): requests.append(request)
            case .bodyRead(let result): reads.append(result)
            case .partWritten(let result): writes.append((try? result.get()) != nil)
            case .hungUp: isHungUp = true
            case .settle(_, let isDelivered): fates.append(isDelivered)
            case .message(let text): messages.append(text)
            case .notePhase(let phase): self.phase = phase
            case .noteUnread(let bytes):
                unread = bytes
                if bytes > 0 { phaseWhenUnread = phase }
            case .startTLS, .endMessages, .reportTLSWithoutCertificate: break
            }
        }
    }
}
