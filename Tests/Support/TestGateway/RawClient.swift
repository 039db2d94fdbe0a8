import StarlingSockets
import WebBasics

@testable import HTTPServer

/// An HTTP client that shows every byte and can break off at any point.
struct RawClient: Sendable {
    let port: Int

    struct Reply: Sendable {
        var status: Int
        /// The first of each name.
        var headers: [String: String]
        /// As a browser would keep them: names and values, without what is said about them.
        var cookies: [String] = []
        var body: String
    }

    func connect() async throws -> RawConnection { try await RawConnection.open(port: port) }

    /// One request on a connection of its own, to its end.
    func request(
        _ method: String, _ path: String, headers: [String: String] = [:], body: String? = nil
    ) async throws -> Reply {
        let connection = try await connect()
        try await connection.send(Self.head(method, path, headers: headers, body: body, close: true) + (body ?? ""))
        let text = try await connection.rest()
        // The server may have closed it already. Without this, a long run would have too many open files.
        try? await connection.close()
        return try Self.parse(text)
    }

    /// A request of the API, with a JSON body.
    func json(_ path: String, _ body: String, headers: [String: String] = [:]) async throws -> Reply {
        try await request(
            "POST", path, headers: headers.merging(["Content-Type": "application/json"]) { a, _ in a }, body: body)
    }

    func get(_ path: String, headers: [String: String] = [:]) async throws -> Reply {
        try await request("GET", path, headers: headers)
    }

    /// A form as browsers send it.
    func form(_ path: String, _ fields: [(String, String)], headers: [String: String] = [:]) async throws -> Reply {
        let body = fields.map { "\(Self.encode($0.0))=\(Self.encode($0.1))" }.joined(separator: "&")
        let type = ["Content-Type": "application/x-www-form-urlencoded"]
        return try await request("POST", path, headers: headers.merging(type) { a, _ in a }, body: body)
    }

    static func encode(_ text: String) -> String {
        text.utf8.map { byte in
            let isPlain = (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
            return isPlain
                ? String(Character(Unicode.Scalar(byte))) : "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
        }.joined()
    }

    static func head(
        _ method: String, _ path: String, headers: [String: String], body: String?, close: Bool = false
    ) -> String {
        var lines = ["\(method) \(path) HTTP/1.1", "Host: \(headers["Host"] ?? "localhost")"]
        if close { lines.append("Connection: close") }
        if let body { lines.append("Content-Length: \(body.utf8.count)") }
        lines += headers.filter { $0.key != "Host" }.map { "\($0.key): \($0.value)" }
        return lines.joined(separator: "\r\n") + "\r\n\r\n"
    }

    /// Returns when the server has seen everything that has arrived by now.
    func settle() async throws {
        // Between two of these turns, a loop looks at its connections.
        for _ in 0..<3 {
            try await Task.sleep(for: .milliseconds(10))
            for loop in try ServerLoop.all.get() {
                await withCheckedContinuation { turn in loop.events.execute { turn.resume() } }
            }
        }
    }

    struct NoReply: Error {}

    static func parse(_ text: String) throws -> Reply {
        guard let end = text.firstRange(of: "\r\n\r\n") else { throw NoReply() }
        let lines = String(text[..<end.lowerBound]).pieces(separatedByBytesOf: "\r\n")
        let words = lines[0].split(separator: " ")
        guard words.count >= 2, let status = Int(words[1]) else { throw NoReply() }
        let fields = lines.dropFirst().map { line in
            let parts = line.split(separator: ":", maxSplits: 1)
            return (parts[0].lowercased(), parts.count == 2 ? String(parts[1].drop { $0 == " " }) : "")
        }
        return Reply(
            status: status, headers: Dictionary(fields) { first, _ in first },
            cookies: fields.filter { $0.0 == "set-cookie" }.map { String($0.1.prefix { $0 != ";" }) },
            body: String(text[end.upperBound...]))
    }
}

/// A TCP connection whose received bytes are text.
actor RawConnection {
    private let stream: TestStream
    private var chunks: AsyncStream<[UInt8]>.Iterator
    private var received = ""
    /// The beginning of a character whose other bytes are in the next chunk.
    private var unfinished: [UInt8] = []

    static func open(port: Int) async throws -> RawConnection { RawConnection(try await TestStream(port: port)) }

    private init(_ stream: TestStream) {
        self.stream = stream
        chunks = stream.parts.makeAsyncIterator()
    }

    func send(_ text: String) async throws { try await send(Array(text.utf8)) }
    func send(_ bytes: [UInt8]) async throws { try await stream.send(bytes) }

    func close() async throws { await stream.close() }
    /// As `shutdown(SHUT_WR)`: the other side sees an end, but could still send.
    func closeSending() async throws { try await stream.closeSending() }

    /// Everything up to and including the text, which is taken from what is read next; nil if the connection ended
    /// before.
    func read(until text: String) async -> String? {
        while true {
            if let range = received.firstRange(of: text) {
                let taken = String(received[..<range.upperBound])
                received = String(received[range.upperBound...])
                return taken
            }
            guard await more() else { return nil }
        }
    }

    /// Everything up to the end of the connection.
    func rest() async throws -> String {
        while await more() {}
        defer { received = "" }
        return received
    }

    private func more() async -> Bool {
        var iterator = chunks
        let chunk = await iterator.next(isolation: self)
        chunks = iterator
        let bytes = unfinished + (chunk ?? [])
        let end = chunk == nil ? bytes.count : Self.endOfWholeCharacters(in: bytes)
        received += String(decoding: bytes[..<end], as: UTF8.self)
        unfinished = Array(bytes[end...])
        return chunk != nil
    }

    private static func endOfWholeCharacters(in bytes: [UInt8]) -> Int {
        guard let last = bytes.suffix(3).lastIndex(where: { !UTF8.isContinuation($0) }) else { return bytes.count }
        // The leading ones of a character's first byte are its length.
        return last + (~bytes[last]).leadingZeroBitCount > bytes.count ? last : bytes.count
    }
}
