@testable import OutgoingHTTP
import Synchronization
import TestReceiver
import Testing

/// These tests contact only receivers in this process.
@Suite("A host's response")
struct ReceivedResponseTests {
    private static let ok = "HTTP/1.1 200 OK\r\n"

    /// Asks a host that sends this text, and then closes the connection.
    private static func reply(_ text: String, method: String = "GET") async throws -> OutgoingReply {
        let listener = try LoopbackListener { if $0.readRequest() != nil { $0.write(text) } }
        defer { withExtendedLifetime(listener) {} }
        return try await OutgoingHTTP.pinned(to: listener.port).ask(method)
    }

    @Test(
        "has only the headers of its final head",
        arguments: [
            "HTTP/1.1 103 Early Hints\r\nA: early\r\nB: early\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n\(ok)A: b c\r\n\r\nhello",
            "\(ok)A: b c\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nhe\r\n3\r\nllo\r\n0\r\nB: late\r\n\r\n",
            "\(ok)A:b\r\n\t c \r\nContent-Length: 5\r\n\r\nhello", "HTTP/1.0 200\nA:  b c\n\nhello",
        ])
    func forms(text: String) async throws {
        let reply = try await Self.reply(text)
        #expect(reply.status == 200 && reply.body == Array("hello".utf8))
        #expect(reply.header("A") == "b c" && reply.header("B") == nil)
    }

    @Test("to HEAD has no body, whatever length it names")
    func head() async throws {
        let reply = try await Self.reply("\(Self.ok)Content-Length: 5\r\n\r\n", method: "HEAD")
        #expect(reply.header("Content-Length") == "5" && reply.body.isEmpty)
    }

    @Test("is not unpacked, because a small body could fill the memory")
    func compression() async throws {
        #expect(try await Self.reply("\(Self.ok)Content-Encoding: gzip\r\n\r\nraw").body == Array("raw".utf8))
    }

    /// libcurl accepts the second status line, but `ResponseHead` reads no final status in it.
    @Test(
        "is refused, and not unpacked, if it has another transfer coding than chunks",
        arguments: [ok, "HTTP/2 0200\r\n"])
    func transferCodings(status: String) async throws {
        let failure = OutgoingFailure(.unanswered, "a.example does not answer: its response is not valid HTTP")
        await #expect(throws: failure) {
            try await Self.reply("\(status)Transfer-Encoding: gzip, chunked\r\n\r\n3\r\nraw\r\n0\r\n\r\n")
        }
    }

    @Test(
        "is a failure if it is incomplete, or no HTTP",
        arguments: [
            "", ok, "\(ok)A: b\r\n", "HTTP/1.1 103 Early Hints\r\n\r\n", "\(ok)Content-Length: 6\r\n\r\nhello",
            "\(ok)Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n", "\(ok)Transfer-Encoding: chunked\r\n\r\nx\r\n",
            "SSH-2.0-OpenSSH_9.2\r\n", "HTTP/1.1 101 Switching Protocols\r\n\r\nhello", "HTTP/1.1 abc\r\n\r\n",
            "\(ok)Content-Length: -1\r\n\r\n",
        ])
    func broken(text: String) async throws {
        let failure = await #expect(throws: OutgoingFailure.self) { try await Self.reply(text) }
        #expect(failure?.kind == .unanswered)
    }

    @Test(
        "may have large headers, but not endless ones",
        arguments: ["A: \(String(repeating: "b", count: 30))\r\n", "\r\nHTTP/1.1 103 Early Hints\r\n"])
    func largeHeads(line: String) async throws {
        let long = String(repeating: "a", count: 40_000)
        #expect(try await Self.reply("\(Self.ok)A: \(long)\r\n\r\n").header("A") == long)
        let endless = "HTTP/1.1 103 Early Hints\r\n" + String(repeating: line, count: 30_000)
        let failure = OutgoingFailure(.unanswered, "a.example does not answer: its headers have more than 131072 bytes")
        await #expect(throws: failure) { try await Self.reply(endless) }
    }

    /// The version of libcurl decides whether its limit or ours is reached first.
    @Test("may not have endless short headers")
    func manyHeaders() async {
        let failure = await #expect(throws: OutgoingFailure.self) {
            try await Self.reply(Self.ok + String(repeating: "A: b\r\n", count: 30_000))
        }
        #expect(failure?.description.hasPrefix("a.example does not answer: its headers ") == true, "\(failure as Any)")
    }

    @Test("goes to a sink without a limit if it succeeds, and is collected otherwise")
    func sinks() async throws {
        let bytes = (0..<1_000_003).map { UInt8(truncatingIfNeeded: $0 >> 8 ^ $0) }
        let receiver = try await Receiver.start { _, number in
            number == 0 ? .init(200, body: bytes) : .init(403, body: [1, 2])
        }
        let client = try OutgoingHTTP.pinned(to: receiver.port)
        let sunk = Mutex<[UInt8]>([])
        let shown = Mutex<[UInt8]>([])
        let streams = OutgoingStreams(
            sink: { piece in sunk.withLock { $0 += piece } }, progress: { body in shown.withLock { $0 = body } })
        let request = OutgoingRequest("GET", try #require(OutgoingURL("https://a.example/")))
        #expect(try await client.send(request, streams: streams).body.isEmpty)
        #expect(try await client.send(request, streams: streams).body == [1, 2])
        #expect(sunk.withLock { $0 } == bytes && shown.withLock { $0 } == [1, 2])
    }
}
