import HTTPMessages
import Testing

@testable import HTTPServer

@Suite("The rules of a connection")
struct ConnectionRuleTests {
    private static let stream = Response(status: .ok, body: ResponseBody { _ in })

    private func connection(asked request: String) -> SimulatedConnection {
        let connection = SimulatedConnection()
        connection.send(request)
        return connection
    }

    @Test(
        "the connection ends after a response if the client expects that, and the response says what happens",
        arguments: [
            ("HTTP/1.1\r\n", nil), ("HTTP/1.1\r\nConnection: TE, close\r\n", "close"), ("HTTP/1.0\r\n", "close"),
            ("HTTP/1.0\r\nConnection: keep-alive, close\r\n", "close"),
            ("HTTP/1.0\r\nConnection: Keep-Alive\r\n", "keep-alive"), ("HTTP/1.1\r\nUpgrade: h2c\r\n", "close"),
        ] as [(String, String?)])
    func persistence(rest: String, said: String?) throws {
        let connection = connection(asked: "GET / \(rest)\r\n")
        connection.respond()
        #expect(try connection.reply().headers["connection"] == said)
        #expect(connection.isOutputFinished == (said == "close"))
    }

    @Test("a client of HTTP/1.0 gets neither chunks nor 100 Continue")
    func oldClient() throws {
        let connection = connection(
            asked: "POST / HTTP/1.0\r\nConnection: keep-alive\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n")
        #expect(connection.read() == nil && connection.output.isEmpty)
        connection.send("a")
        connection.respond(Self.stream)
        connection.feed(.writePart(Array("event".utf8)))
        connection.feed(.endResponse)
        let reply = try connection.reply()
        #expect(reply.body == "event" && reply.headers["transfer-encoding"] == nil && connection.isOutputFinished)
    }

    @Test("a client of HTTP/1.0 can tell a stream that broke off from a complete one")
    func cutStream() {
        let connection = connection(asked: "GET / HTTP/1.0\r\n\r\n")
        connection.respond(Self.stream)
        connection.feed(.writePart([1]))
        connection.feed(.abort)
        #expect(connection.closedByReset == true)
    }

    @Test("a connection with unread bytes is known to wait for its client, so that it can be ended for them")
    func unread() {
        let connection = connection(asked: "GET / HTTP/1.1\r\n\r\n")
        connection.room = 0
        connection.respond()
        #expect(connection.phaseWhenUnread?.dispensability(at: .now) != nil)
    }

    @Test("unread bytes also count if they are queued after others")
    func moreUnread() {
        let connection = connection(asked: "GET / HTTP/1.1\r\n\r\n")
        connection.room = 0
        connection.respond(Self.stream)
        connection.feed(.writePart([UInt8](repeating: 0, count: 5_000)))
        #expect(connection.unread > 5_000)
    }

    @Test(
        "the refusal of HEAD has no body", arguments: ["Host: a\r\nHost: b\r\n", "Transfer-Encoding: chunked\r\n\r\nz"])
    func refusedHead(rest: String) throws {
        let reply = try connection(asked: "HEAD / HTTP/1.1\r\n\(rest)\r\n").reply()
        #expect(reply.status == 400 && reply.body.isEmpty)
    }

    @Test("an empty part does not end a stream")
    func chunks() throws {
        let connection = connection(asked: "GET / HTTP/1.1\r\n\r\n")
        connection.respond(Self.stream)
        for part in ["0123456789", "", "a"] { connection.feed(.writePart(Array(part.utf8))) }
        connection.feed(.endResponse)
        #expect(try connection.reply().body == "a\r\n0123456789\r\n1\r\na\r\n0\r\n\r\n")
        #expect(connection.writes == [true, true, true] && !connection.isOutputFinished)
    }

    @Test("HEAD gets the length of GET, but no body; 204 and 304 get neither")
    func withoutBody() throws {
        for (method, status, length) in [
            ("HEAD", HTTPStatus.ok, "4"), ("GET", .noContent, nil), ("GET", .notModified, nil),
        ] {
            let connection = connection(asked: "\(method) / HTTP/1.1\r\n\r\n")
            connection.respond(.text("body", status: status))
            let reply = try connection.reply()
            #expect(reply.body.isEmpty && reply.headers["content-length"] == length)
        }
    }

    @Test("no handler can misstate where its response ends", arguments: ["abc", "abcde"])
    func wrongLength(body: String) throws {
        let lying = connection(asked: "GET / HTTP/1.1\r\n\r\n")
        lying.respond(Response(status: .ok, headers: [.contentLength: "9", .transferEncoding: "chunked"]))
        #expect(
            try lying.reply().headers == ["content-length": "0", "date": "today", "server": "Starling"])

        let connection = connection(asked: "GET / HTTP/1.1\r\n\r\n")
        connection.respond(Response(status: .ok, body: ResponseBody(contentLength: 4) { _ in }))
        connection.feed(.writePart(Array(body.utf8)))
        connection.feed(.endResponse)
        #expect(!connection.isOpen && !connection.output.contains("abcd"))
    }

    @Test("pipelined requests and writers wait until the socket has taken the bytes before them")
    func backPressure() {
        let connection = connection(asked: "GET /1 HTTP/1.1\r\n\r\nGET /2 HTTP/1.1\r\n\r\n")
        connection.room = 10
        connection.respond()
        #expect(connection.requests.count == 1)
        connection.drain(1_000)
        #expect(connection.requests.map(\.path) == ["/1", "/2"])
        connection.respond(Self.stream)
        connection.feed(.writePart([UInt8](repeating: 0, count: 2_000)))
        #expect(connection.writes.isEmpty)
        connection.feed(.failed)
        #expect(connection.writes == [false])
    }

    @Test("a write that the socket has dropped fails, although the socket reports its error only later")
    func droppedWrite() {
        let connection = connection(asked: "GET / HTTP/1.1\r\n\r\n")
        connection.respond(Self.stream)
        connection.feed(.writePart([1]))
        connection.dropsWrites = true
        connection.feed(.writePart([2]))
        connection.feed(.failed)
        #expect(connection.writes == [true, false])
    }

    @Test("a connection stops reading after a request that waits, and still notices a hang-up")
    func pausedReading() {
        let connection = connection(asked: "GET / HTTP/1.1\r\n\r\n")
        connection.feed(.received([UInt8](repeating: 65, count: GatewayLimits.bufferedBytes)))
        connection.wait(.seconds(10))
        #expect(!connection.isReading && !connection.isHungUp)
        connection.isEstablished = false
        connection.wait(.seconds(1))
        #expect(connection.isHungUp)
    }

    @Test("a client that closes its half gets the responses to its complete requests")
    func halfClosed() {
        let connection = connection(
            asked: "GET /1 HTTP/1.1\r\n\r\nGET /2 HTTP/1.1\r\n\r\nPOST /3 HTTP/1.1\r\nContent-Length: 9\r\n\r\na")
        connection.feed(.inputEnded)
        for _ in 0..<2 { connection.respond() }
        #expect(connection.requests.count == 2 && connection.output.ranges(of: " 200 ").count == 2)
        #expect(connection.closedByReset == false)
    }

    @Test("a body that is cut off or broken is an error for its handler, and never a shorter body")
    func brokenBody() throws {
        let head = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n"
        let (cut, broken) = (connection(asked: head), connection(asked: head))
        cut.feed(.inputEnded)
        broken.send("z\r\nGET /next HTTP/1.1\r\n\r\n")
        #expect(cut.read() == .failure(.cutOff) && broken.read() == .failure(.malformedBody))
        broken.respond()
        #expect(broken.requests.count == 1 && broken.isOutputFinished)
    }

    @Test(
        "a request that no handler can get is refused with its reason, and ends the connection",
        arguments: [
            ("GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n", 400, "one Host"),
            ("GET /ü HTTP/1.1\r\n\r\n", 400, "percent-encode"), ("GET livez HTTP/1.1\r\n\r\n", 400, "must begin"),
            ("GET / HTTP/1.1\r\nA: \(String(repeating: "a", count: 40_000))\r\n\r\n", 400, "at most 32768"),
            ("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nz\r\n", 400, "chunks"),
            ("\u{16}\u{3}\u{1}", 400, "no certificate"),
        ])
    func refusals(request: String, status: Int, reason: String) throws {
        let connection = connection(asked: request + "GET / HTTP/1.1\r\n\r\n")
        let reply = try connection.reply()
        #expect(reply.status == status && reply.body.contains(reason) && connection.requests.isEmpty)
        connection.wait(Deadlines.lastResponse)
        #expect(connection.closedByReset == false)
    }

    @Test("the host of a target in absolute form counts instead of the header")
    func absoluteForm() throws {
        let request = try #require(
            connection(asked: "GET HTTP://a.example:80?q HTTP/1.1\r\nHost: b\r\n\r\n").requests.first)
        #expect(request.authority == "a.example:80" && request.path == "/?q" && request.headerFields.isEmpty)
    }

    @Test("an idle connection ends in time, but not one whose handler waits")
    func idle() {
        let connection = connection(asked: "GET / HTTP/1.1\r\n\r\n")
        connection.wait(.seconds(1_000))
        connection.respond()
        connection.wait(Deadlines.idle - .seconds(1))
        #expect(connection.isOpen)
        connection.wait(.seconds(1))
        #expect(connection.closedByReset == false)
    }

    @Test("a stopping server closes idle connections at once, and others after their response")
    func stop() throws {
        let (idle, busy) = (SimulatedConnection(), connection(asked: "GET / HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\n\r\n"))
        for connection in [idle, busy] { connection.feed(.stop) }
        #expect(!idle.isOpen && busy.isOpen)
        busy.respond()
        #expect(try busy.reply().headers["connection"] == "close" && busy.requests.count == 1)
    }
}
