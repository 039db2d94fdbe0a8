import Synchronization
import Testing
import Waiting

/// script/sanitize runs these too. They use many connections at once, so that threads meet.
@Suite("Many clients on real sockets", .timeLimit(.minutes(5)))
struct ConcurrentClientTests {
    private static let endless = "GET /endless HTTP/1.1\r\nHost: a\r\n\r\n"
    private static let upgrade =
        "GET /socket HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
        + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"

    private static func post(_ body: [UInt8], inChunks: Bool = false) -> [UInt8] {
        let framing =
            inChunks
            ? "Transfer-Encoding: chunked\r\n\r\n\(String(body.count, radix: 16))\r\n"
            : "Content-Length: \(body.count)\r\n\r\n"
        return Array("POST / HTTP/1.1\r\nHost: a\r\n\(framing)".utf8) + body + (inChunks ? "\r\n0\r\n\r\n" : "").utf8
    }

    /// A short frame, masked with zeros.
    private static func frame(_ first: UInt8, _ payload: [UInt8]) -> [UInt8] {
        [first, 0x80 | UInt8(payload.count), 0, 0, 0, 0] + payload
    }

    private func atOnce(_ count: Int, _ body: @escaping @Sendable (Int) async throws -> Void) async throws {
        try await withThrowingTaskGroup { group in
            for number in 0..<count { group.addTask { try await body(number) } }
            try await group.waitForAll()
        }
    }

    @Test("each get the responses to their own pipelined requests, in order", arguments: EchoServer.Kind.allCases)
    func pipelined(_ kind: EchoServer.Kind) async throws {
        try await EchoServer.run(kind) { server in
            try await atOnce(12) { number in
                let client = try await server.connect()
                let bodies = [1, 100_000, 300, 17_000].map { [UInt8](repeating: UInt8(number), count: $0) }
                for body in bodies { await client.send(Self.post(body, inChunks: number % 2 == 0)) }
                for body in bodies {
                    #expect(try await client.read(through: "\r\n\r\n").contains("Content-Length: \(body.count)\r\n"))
                    #expect(try await client.read(body.count) == body)
                }
                await client.close()
            }
        }
    }

    @Test("each get their own messages and pongs on a WebSocket", arguments: EchoServer.Kind.allCases)
    func webSockets(_ kind: EchoServer.Kind) async throws {
        try await EchoServer.run(kind) { server in
            try await atOnce(12) { number in
                let client = try await server.connect()
                await client.send(Self.upgrade.utf8)
                #expect(try await client.read(through: "\r\n\r\n").hasPrefix("HTTP/1.1 101 "))
                for turn in 0..<10 {
                    let text = Array("\(number) \(turn)".utf8)
                    await client.send(Self.frame(0x01, text) + Self.frame(0x89, [7]) + Self.frame(0x80, []))
                    #expect(try await client.read(5 + text.count) == [0x8A, 1, 7, 0x81, UInt8(text.count)] + text)
                }
                await client.send(Self.frame(0x88, [3, 232]))
                #expect(try await client.read(4) == [0x88, 2, 3, 232])
                await client.readToEnd()
            }
        }
    }

    @Test("leave no handler and no unsettled reply, wherever they break off", arguments: EchoServer.Kind.allCases)
    func brokenOff(_ kind: EchoServer.Kind) async throws {
        let post = Self.post([UInt8](repeating: 1, count: 100))
        // The bytes that a client sends, and the text that it waits for.
        let stages: [([UInt8], String?)] = [
            ([], nil), (Array(post.prefix(20)), nil), (post.dropLast(), nil), (post, nil), (post + post, "200"),
            (Array(Self.endless.utf8), "..."), (Array(Self.upgrade.utf8), nil),
            (Array(Self.upgrade.utf8) + Self.frame(0x81, [97]) + [0x81], "101"),
        ]
        let ended = try await EchoServer.run(kind) { server in
            try await atOnce(stages.count * 4) { number in
                let (client, (bytes, mark)) = (try await server.connect(), stages[number / 4])
                await client.send(bytes)
                if let mark { try await client.read(through: mark) }
                await client.close(reset: number % 2 == 0)
            }
            try await eventually("all handlers have ended") { server.counts.withLock { $0.runningHandlers == 0 } }
        }
        let counts = ended.counts.withLock { $0 }
        #expect(counts.expectedReplies > 0 && counts.settledReplies == counts.expectedReplies)
    }

    @Test("lose their streams and WebSockets when the server stops", arguments: EchoServer.Kind.allCases)
    func stopping(_ kind: EchoServer.Kind) async throws {
        var clients: [SocketClient] = []
        let ended = try await EchoServer.run(kind) { server in
            for request in [Self.endless, Self.upgrade, Self.endless, Self.upgrade] {
                let client = try await server.connect()
                await client.send(request.utf8)
                try await client.read(through: "\r\n\r\n")
                clients.append(client)
            }
        }
        for client in clients { await client.readToEnd() }
        #expect(ended.counts.withLock { $0.runningHandlers } == 0)
    }

    @Test("keep their connections while the certificate is renewed, and new ones get the new certificate")
    func renewal() async throws {
        try await EchoServer.run(.encrypted) { server in
            try await atOnce(8) { number in
                for _ in 0..<4 {
                    let client = try await server.connect()
                    let renewed = number == 0 ? try server.renewCertificate() : nil
                    await client.send(Self.post([1]))
                    #expect(try await client.read(through: "\r\n").hasPrefix("HTTP/1.1 200 "))
                    await client.close()
                    guard let renewed else { continue }
                    let later = try await server.connect()
                    #expect(await later.certificate == renewed)
                    await later.close()
                }
            }
        }
    }
}
