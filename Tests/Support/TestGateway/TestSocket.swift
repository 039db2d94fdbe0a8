/// A WebSocket client that shows every frame, and can send what none should.
actor TestSocket {
    struct Frame: Sendable {
        var opcode: UInt8
        var payload: [UInt8]
        var text: String { String(decoding: payload, as: UTF8.self) }
        /// The code and reason of a close frame.
        var end: String {
            payload.count < 2
                ? "" : "\(Int(payload[0]) << 8 | Int(payload[1])) " + String(decoding: payload[2...], as: UTF8.self)
        }
    }

    static let (continuation, textual, binary, closing, ping, pong): (UInt8, UInt8, UInt8, UInt8, UInt8, UInt8) = (
        0, 1, 2, 8, 9, 10
    )

    private let stream: TestStream
    private var chunks: AsyncStream<[UInt8]>.Iterator
    private var received: [UInt8] = []
    /// The response to the handshake.
    private(set) var head = RawClient.Reply(status: 0, headers: [:], body: "")

    /// - Parameter headers: with those that a handshake has, or in their place; an empty value leaves one out.
    static func open(
        _ client: RawClient, _ path: String, headers: [String: String] = [:]
    ) async throws -> TestSocket {
        let socket = TestSocket(try await TestStream(port: client.port))
        let usual = [
            "Upgrade": "websocket", "Connection": "Upgrade", "Sec-WebSocket-Version": "13",
            "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==",
        ]
        let all = usual.merging(headers) { _, own in own }.filter { !$0.value.isEmpty }
        try await socket.shake(RawClient.head("GET", path, headers: all, body: nil))
        return socket
    }

    private init(_ stream: TestStream) {
        (self.stream, chunks) = (stream, stream.parts.makeAsyncIterator())
    }

    private func shake(_ request: String) async throws {
        try await stream.send(Array(request.utf8))
        let end = Array("\r\n\r\n".utf8)
        while received.firstRange(of: end) == nil, await more() {}
        guard let range = received.firstRange(of: end) else { throw RawClient.NoReply() }
        head = try RawClient.parse(String(decoding: received[..<range.upperBound], as: UTF8.self))
        received.removeFirst(range.upperBound)
    }

    // MARK: - Sending

    func say(_ text: String) async throws { try await send(Self.textual, Array(text.utf8)) }

    func send(_ opcode: UInt8, _ payload: [UInt8], isLast: Bool = true, isMasked: Bool = true) async throws {
        var bytes = [(isLast ? 0x80 : 0) | opcode]
        let mask: UInt8 = isMasked ? 0x80 : 0
        switch payload.count {
        case ...125: bytes.append(mask | UInt8(payload.count))
        case ...0xffff: bytes += [mask | 126, UInt8(payload.count >> 8), UInt8(payload.count & 255)]
        default: bytes += [mask | 127] + withUnsafeBytes(of: UInt64(payload.count).bigEndian) { Array($0) }
        }
        let key: [UInt8] = [1, 2, 3, 4]
        bytes += isMasked ? key + payload.enumerated().map { $1 ^ key[$0 % 4] } : payload
        try await stream.send(bytes)
    }

    func hangUp() async throws { await stream.close() }

    // MARK: - Receiving

    /// Nil when the connection has ended.
    func next() async -> Frame? {
        while true {
            if let frame = takeFrame() { return frame }
            guard await more() else { return nil }
        }
    }

    /// The next text that has these words; nil if the connection ends before. Answers pings, as clients do.
    func text(with words: String) async -> String? {
        while let frame = await next() {
            if frame.opcode == Self.ping { try? await send(Self.pong, frame.payload) }
            if frame.opcode == Self.textual, frame.text.contains(words) { return frame.text }
        }
        return nil
    }

    /// How the server ends the connection: code and reason. Responds as clients do.
    func end() async -> String? {
        while let frame = await next() {
            if frame.opcode == Self.ping { try? await send(Self.pong, frame.payload) }
            guard frame.opcode == Self.closing else { continue }
            try? await send(Self.closing, [])
            return frame.end
        }
        return nil
    }

    private func takeFrame() -> Frame? {
        guard received.count >= 2 else { return nil }
        var (start, length) = (2, Int(received[1] & 127))
        if length > 125 {
            let bytes = length == 126 ? 2 : 8
            start += bytes
            guard received.count >= start else { return nil }
            length = received[2..<start].reduce(0) { $0 << 8 | Int($1) }
        }
        guard received.count >= start + length else { return nil }
        defer { received.removeFirst(start + length) }
        return Frame(opcode: received[0] & 15, payload: Array(received[start..<(start + length)]))
    }

    private func more() async -> Bool {
        var iterator = chunks
        guard let chunk = await iterator.next(isolation: self) else { return false }
        chunks = iterator
        received += chunk
        return true
    }
}
