import HTTPMessages

@testable import HTTPServer

extension FuzzTarget {
    static let webSockets = [
        FuzzTarget(
            "websocket-frames",
            decoders: ["HTTPServer.WebSocketFrameReader.next()", "HTTPServer.WebSocketSession.next(mayPong:)"],
            factor: 2_048, base: 1 << 20, seeds: frameSeeds, check: checkFrames)
    ]

    private static func frameSeeds() -> [[UInt8]] {
        func frame(_ first: UInt8, _ payload: some Collection<UInt8>) -> [UInt8] {
            let (count, mask) = (payload.count, [1, 2, 3, 4] as [UInt8])
            let length = count < 126 ? [0x80 | UInt8(count)] : [0xFE, UInt8(count >> 8), UInt8(count & 0xFF)]
            return [first] + length + mask + payload.enumerated().map { $1 ^ mask[$0 % 4] }
        }
        let long = [UInt8](repeating: 97, count: 2_100)
        return [
            [0, 0] + frame(0x81, "hello".utf8) + frame(0x88, [3, 232] + "bye".utf8),
            [0, 1] + frame(0x01, [0xC3]) + frame(0x89, "ping".utf8) + frame(0x80, [0xA4]) + frame(0x8A, []),
            [0, 2] + frame(0x82, [0]) + frame(0x88, []), [0, 3] + frame(0x81, long.prefix(200)),
            [0, 4, 0x81, 0xFF, 0, 0, 0, 0, 0, 1, 0, 0], [7, 7] + frame(0x01, []) + frame(0x00, long),
        ]
    }

    /// The messages and the server's frames do not depend on how the bytes are split. The messages are those that RFC 6455 finds, and the server
    /// sends only valid pongs, and nothing after its close frame.
    ///
    /// The first byte says how often all but the first frame are repeated, so that short inputs reach the limit of a message. The second byte
    /// chooses the split.
    private static func checkFrames(_ input: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        guard input.count > 2 else { return .refused }
        var bytes = Array(input.dropFirst(2))
        var later = bytes[...]
        if takeFrame(from: &later, isMasked: true) != nil {
            bytes += Array(repeatElement(later, count: Int(input[0] % 8)).joined())
        }
        let (whole, split) = (try converse([bytes]), try converse(tamper(bytes).pieces(seed: input[1])))
        try require(whole == split, "split, the bytes give \(split) instead of \(whole)")
        try require(whole.messages == messages(in: bytes), "the messages are \(whole.messages)")
        var output = whole.output[...]
        while let (first, payload) = takeFrame(from: &output, isMasked: false) {
            try require(payload.count <= 125, "a control frame is too long")
            if first == 0x8A { continue }
            try require(first == 0x88 && output.isEmpty, "the server sends \(first), and then \(output)")
            let reason = String(validating: payload.dropFirst(2), as: UTF8.self)
            try require(payload.count != 1 && reason != nil, "the close frame is malformed")
        }
        try require(output.isEmpty, "the server's last frame is malformed")
        return whole.messages.isEmpty ? .refused : .accepted
    }

    /// The first piece arrives together with the handshake.
    private static func converse(_ pieces: [[UInt8]]) throws -> (messages: [[UInt8]], output: [UInt8]) {
        var connection = try FuzzedConnection()
        try connection.feed(.received(Array(HTTPSamples.upgrade.utf8) + (pieces.first ?? [])))
        try connection.beginResponse(.switchingProtocols)
        for piece in pieces.dropFirst() { try connection.feed(.received(piece)) }
        try connection.finish()
        guard let head = connection.output.firstRange(of: [13, 10, 13, 10]) else { throw Finding("no handshake") }
        return (connection.messages.map { Array($0.utf8) }, Array(connection.output[head.upperBound...]))
    }

    /// The messages before the first close frame or violation.
    private static func messages(in bytes: [UInt8]) -> [[UInt8]] {
        var (rest, messages, begun) = (bytes[...], [[UInt8]](), [UInt8]?.none)
        while let (first, payload) = takeFrame(from: &rest, isMasked: true) {
            if first == 0x89 || first == 0x8A, payload.count <= 125 { continue }
            let message = (begun ?? []) + payload
            guard first & 0x7F == (begun == nil ? 1 : 0), message.count <= GatewayLimits.messageBytes else { break }
            begun = first < 0x80 ? message : nil
            guard begun == nil else { continue }
            guard String(decoding: message, as: UTF8.self).utf8.elementsEqual(message) else { break }
            messages.append(message)
        }
        return messages
    }

    /// The first byte and the payload of the next frame (RFC 6455, 5.2). Nil if it is incomplete or malformed.
    private static func takeFrame(from bytes: inout ArraySlice<UInt8>, isMasked: Bool) -> (UInt8, [UInt8])? {
        var rest = bytes
        func take(_ count: UInt64) -> [UInt8]? {
            guard count <= rest.count else { return nil }
            defer { rest = rest.dropFirst(Int(count)) }
            return Array(rest.prefix(Int(count)))
        }
        guard let head = take(2), (head[1] >= 0x80) == isMasked else { return nil }
        let short = head[1] & 0x7F
        guard short < 126 || head[0] & 8 == 0,
            let length = short < 126 ? [short] : take(short == 126 ? 2 : 8),
            let mask = isMasked ? take(4) : [0, 0, 0, 0],
            let payload = take(length.reduce(0) { $0 << 8 | UInt64($1) })
        else { return nil }
        bytes = rest
        return (head[0], payload.enumerated().map { $1 ^ mask[$0 % 4] })
    }
}
