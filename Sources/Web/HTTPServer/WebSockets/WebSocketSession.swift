/// Follows RFC 6455 on one connection, within limits: joins the frames of a message, answers pings, and ends the connection as both sides expect.
/// It does no I/O.
struct WebSocketSession {
    /// The reason for which the server ends a WebSocket (RFC 6455, 7.4.1).
    struct Closure: Error, Equatable {
        var code: UInt16
        var reason = ""

        static let normal = Closure(code: 1_000)
        static let goingAway = Closure(code: 1_001)
        static func violation(_ reason: String) -> Closure { Closure(code: 1_002, reason: reason) }
        static let binary = Closure(code: 1_003, reason: "binary messages are not supported")
        static let notUTF8 = Closure(code: 1_007, reason: "text is UTF-8")
        static let tooLarge = Closure(code: 1_009, reason: "a message has at most \(GatewayLimits.messageBytes) bytes")

        var frame: WebSocketFrame { WebSocketFrame(.close, [UInt8(code >> 8), UInt8(code & 0xff)] + reason.utf8) }
    }

    enum Step: Equatable {
        case message(String)
        case pong(WebSocketFrame)
        /// The client has broken a rule.
        case close(Closure)
        /// The answer is nil if the client has only confirmed the server's close.
        case closedByClient(answer: WebSocketFrame?)
    }

    /// The number of pings without a sign of life after which the connection ends.
    private static let unansweredPings = 2

    /// Nil after a frame whose end is unknown.
    private var reader: WebSocketFrameReader? = WebSocketFrameReader()
    /// The beginning of a message of which more is to come.
    private var begun: [UInt8]?
    private var pings = 0
    /// The number of messages that the handler has not taken yet.
    private var unread = 0
    /// The answer to the client's latest ping, until it is sent.
    private var pong: WebSocketFrame?
    /// Whether the server has sent its close frame. It sends nothing after that.
    private(set) var isClosing = false

    init() {}

    /// The memory for incomplete frames and messages.
    var bufferBytes: Int { (reader?.bufferBytes ?? 0) + (begun?.count ?? 0) }

    mutating func receive(_ bytes: [UInt8]) { reader?.append(bytes) }

    /// Whether further frames wait for the handler. A closing session drops messages, so it never waits.
    var isPaused: Bool { unread >= GatewayLimits.unreadMessages && !isClosing }

    mutating func noteRead() { unread -= 1 }

    /// Nil if more bytes must arrive, or the session is paused.
    mutating func next(mayPong: Bool) -> Step? {
        while true {
            if mayPong, !isClosing, let pong = pong.take() { return .pong(pong) }
            guard !isPaused else { return nil }
            let frame: WebSocketFrame?
            do {
                frame = try reader?.next()
            } catch {
                reader = nil
                return .close(error)
            }
            guard let frame else { return nil }
            pings = 0
            if let step = step(for: frame) { return step }
        }
    }

    /// Nil if the client has not answered the last pings.
    mutating func ping() -> WebSocketFrame? {
        pings += 1
        return pings <= Self.unansweredPings ? WebSocketFrame(.ping) : nil
    }

    /// Nil if the server has sent its close frame already.
    mutating func close(_ closure: Closure) -> WebSocketFrame? {
        defer { isClosing = true }
        return isClosing ? nil : closure.frame
    }

    private mutating func step(for frame: WebSocketFrame) -> Step? {
        if frame.kind == .close { return .closedByClient(answer: isClosing ? nil : Self.answer(toClose: frame)) }
        guard !isClosing else { return nil }
        switch frame.kind {
        case .text: return begun == nil ? add(frame, to: []) : .close(.violation("unexpected frame"))
        case .continuation:
            guard let message = begun.take() else { return .close(.violation("no message has begun")) }
            return add(frame, to: message)
        case .binary: return .close(.binary)
        case .ping: pong = WebSocketFrame(.pong, frame.payload)
        case .pong, .close: break
        }
        return nil
    }

    private mutating func add(_ frame: WebSocketFrame, to message: consuming [UInt8]) -> Step? {
        guard message.count + frame.payload.count <= GatewayLimits.messageBytes else { return .close(.tooLarge) }
        message += frame.payload
        guard frame.isFinal else {
            begun = message
            return nil
        }
        guard let text = String(validating: message, as: UTF8.self) else { return .close(.notUTF8) }
        unread += 1
        return .message(text)
    }

    /// Repeats the client's code and reason, unless no endpoint may send them (RFC 6455, 7.4).
    private static func answer(toClose frame: WebSocketFrame) -> WebSocketFrame {
        guard !frame.payload.isEmpty else { return frame }
        let code = frame.payload.count < 2 ? 0 : Int(frame.payload[0]) << 8 | Int(frame.payload[1])
        guard [1_000...1_003, 1_007...1_014, 3_000...4_999].contains(where: { $0.contains(code) }) else {
            return Closure.violation("the code of the close frame is reserved or incomplete").frame
        }
        return String(validating: frame.payload.dropFirst(2), as: UTF8.self) == nil ? Closure.notUTF8.frame : frame
    }
}
