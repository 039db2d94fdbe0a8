import TupleJSON

/// An event as clients read it. Its text is written once for all clients that get the same.
struct StreamEvent {
    private let name: String
    /// JSON or a plain word, or nil if the name is enough.
    private let payload: [UInt8]?

    init(_ name: String, _ payload: JSON) {
        self.name = name
        self.payload = payload.bytes
    }

    init(_ name: String, word: String? = nil) {
        self.name = name
        payload = word.map { Array($0.utf8) }
    }

    /// The event for server-sent events. Each colon is followed by exactly one space, because some clients remove one character without checking it.
    private(set) lazy var block: [UInt8] = {
        var buffer = Array("event: \(name)\ndata: ".utf8)
        buffer += payload ?? Array("undefined".utf8)
        buffer += "\n\n".utf8
        return buffer
    }()

    /// The end of the message, which is the same for all WebSockets.
    private lazy var rest: [UInt8] = {
        var bytes = Array(",\"event\":".utf8)
        JSON.string(name).write(into: &bytes)
        if let payload {
            bytes += ",\"payload\":".utf8
            JSON.string(String(decoding: payload, as: UTF8.self)).write(into: &bytes)
        }
        bytes.append(UInt8(ascii: "}"))
        return bytes
    }()

    /// The messages for each stream. They are shared, because a post may be large and many clients may not have read it yet.
    private var messages: [[String]: [UInt8]] = [:]

    /// The event for a WebSocket.
    /// - Parameter stream: the client's name for the stream.
    mutating func message(on stream: [String]) -> [UInt8] {
        if let message = messages[stream] { return message }
        var bytes = Array("{\"stream\":".utf8)
        JSON.array(stream.map { .string($0) }).write(into: &bytes)
        let message = bytes + rest
        // Clients choose these names, and can spell one hashtag in many ways.
        if messages.count < 16 { messages[stream] = message }
        return message
    }
}
