/// A frame of the WebSocket protocol (RFC 6455, 5.2).
struct WebSocketFrame: Equatable {
    enum Kind: UInt8 {
        case continuation = 0
        case text = 1
        case binary = 2
        case close = 8
        case ping = 9
        case pong = 10

        var isControl: Bool { rawValue >= 8 }
    }

    var kind: Kind
    var payload: [UInt8]
    /// Whether the frame completes its message.
    var isFinal = true

    init(_ kind: Kind, _ payload: [UInt8] = []) { (self.kind, self.payload) = (kind, payload) }

    /// The bytes that a server sends before the payload.
    var head: [UInt8] {
        let first = (isFinal ? 0x80 : 0) | kind.rawValue
        func length(inBytes count: Int) -> [UInt8] {
            (0..<count).reversed().map { UInt8(truncatingIfNeeded: payload.count >> (8 * $0)) }
        }
        switch payload.count {
        case ...125: return [first, UInt8(payload.count)]
        case ...0xffff: return [first, 126] + length(inBytes: 2)
        default: return [first, 127] + length(inBytes: 8)
        }
    }
}

/// Finds a client's frames in bytes that arrive in pieces. It refuses a frame by its head, so it never keeps more than one allowed frame.
struct WebSocketFrameReader {
    private var bytes: [UInt8] = []
    /// The index at which the next frame begins.
    private var start = 0

    init() {}

    var bufferBytes: Int { bytes.capacity }

    mutating func append(_ more: [UInt8]) {
        bytes.removeFirst(start)
        start = 0
        bytes += more
    }

    /// Nil if more bytes must arrive.
    mutating func next() throws(WebSocketSession.Closure) -> WebSocketFrame? {
        guard bytes.count - start >= 2 else { return nil }
        let (first, second) = (bytes[start], bytes[start + 1])
        // No extension was agreed on, so the three reserved bits are 0.
        guard second & 0x80 != 0, first & 0x70 == 0 else {
            throw .violation("frames are masked, and have no extensions")
        }
        guard let kind = WebSocketFrame.Kind(rawValue: first & 0x0f) else { throw .violation("unexpected frame") }
        let isFinal = first & 0x80 != 0
        let shortLength = second & 0x7f
        guard !kind.isControl || isFinal && shortLength <= 125 else {
            throw .violation("a control frame must be unfragmented, and have at most 125 bytes")
        }
        let mask = start + 2 + (shortLength == 127 ? 8 : shortLength == 126 ? 2 : 0)
        guard bytes.count >= mask else { return nil }
        let length =
            shortLength <= 125 ? UInt64(shortLength) : bytes[(start + 2)..<mask].reduce(0) { $0 << 8 | UInt64($1) }
        guard length <= GatewayLimits.messageBytes else { throw .tooLarge }
        let end = mask + 4 + Int(length)
        guard bytes.count >= end else { return nil }
        var frame = WebSocketFrame(kind, (0..<Int(length)).map { bytes[mask + 4 + $0] ^ bytes[mask + $0 % 4] })
        frame.isFinal = isFinal
        start = end
        if start == bytes.count { self = WebSocketFrameReader() }
        return frame
    }
}
