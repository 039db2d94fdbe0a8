import HTTPServer
import Testing

@testable import TestGateway

@Suite("A WebSocket", .timeLimit(.minutes(5)))
struct WebSocketTests {
    private static let path = "/api/v1/streaming"

    private func withAlice(
        heartbeat: Duration = .seconds(15), _ body: (Application) async throws -> Void
    ) async throws {
        try await withServer(heartbeat: heartbeat) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            try await body(try await alice.application())
        }
    }

    private func open(_ app: Application, _ query: String = "") async throws -> TestSocket {
        try await TestSocket.open(app.client, Self.path + query, headers: ["Authorization": "Bearer \(app.token)"])
    }

    @Test("takes the token from the header, the address or the protocol, which it names again")
    func tokens() async throws {
        try await withAlice { app in
            for (path, headers) in [
                ("?stream=user", ["Authorization": "Bearer \(app.token)"]),
                ("?stream=user&access_token=\(app.token)", [:]),
                ("?stream=user", ["Sec-WebSocket-Protocol": app.token]),
                ("/user", ["Sec-WebSocket-Protocol": app.token]),
            ] {
                let socket = try await TestSocket.open(app.client, Self.path + path, headers: headers)
                let head = await socket.head
                #expect(head.status == 101 && head.headers["sec-websocket-accept"] == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
                #expect(head.headers["sec-websocket-protocol"] == headers["Sec-WebSocket-Protocol"])
                // The response comes after the stream that the address names has begun.
                try await socket.say(#"{"type":"subscribe","stream":"nonsense"}"#)
                _ = try #require(await socket.text(with: "Unknown stream type"))
                #expect(try await app.ask("POST", "/api/v1/statuses", #"{"status":"to \"all\""}"#).status == 200)
                let event = try #require(await socket.text(with: "update"))
                #expect(event.hasPrefix(#"{"stream":["user"],"event":"update","payload":"{\"id\":\""#), "\(event)")
                try await socket.hangUp()
            }
        }
    }

    @Test("follows several streams, each under its name, until it is told to stop")
    func severalStreams() async throws {
        try await withAlice { app in
            let socket = try await open(app)
            try await socket.say(#"{"type":"subscribe","stream":"public:local"}"#)
            try await socket.say(#"{"type":"subscribe","stream":["hashtag"],"tag":"tea"}"#)
            try await socket.say(#"{"type":"subscribe","stream":"end"}"#)
            _ = await socket.text(with: "error")
            // Each costs as much as one on a connection of its own.
            #expect(try await app.client.get("/metrics").body.contains("starling_http_streams 2\n"))
            _ = try await app.ask("POST", "/api/v1/statuses", #"{"status":"one #tea"}"#)
            let labels = try [#require(await socket.text(with: "one")), #require(await socket.text(with: "one"))]
                .map { String($0.prefix { $0 != "]" }) }
            #expect(Set(labels) == [#"{"stream":["public:local""#, #"{"stream":["hashtag","tea""#])
            try await socket.say(#"{"type":"unsubscribe","stream":"public:local"}"#)
            try await socket.say(#"{"type":"subscribe","stream":"end"}"#)
            _ = await socket.text(with: "error")
            _ = try await app.ask("POST", "/api/v1/statuses", #"{"status":"two"}"#)
            _ = try await app.ask("POST", "/api/v1/statuses", #"{"status":"three #tea"}"#)
            #expect(await socket.text(with: "event")?.contains("three") == true)
            try await socket.hangUp()
        }
    }

    @Test("follows a list no more when it is told to, also if that is gone")
    func deletedList() async throws {
        try await withAlice { app in
            let made = try await app.ask("POST", "/api/v1/lists", #"{"title":"Friends"}"#)
            let id = try #require(made.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(made)")
            let socket = try await open(app, "?stream=user")
            try await socket.say(#"{"type":"subscribe","stream":"list","list":"\#(id)"}"#)
            try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
            _ = await socket.text(with: "Unknown")
            #expect(try await app.ask("DELETE", "/api/v1/lists/\(id)").status == 200)
            try await socket.say(#"{"type":"unsubscribe","stream":"list","list":"\#(id)"}"#)
            try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
            #expect(await socket.next()?.text.contains("Unknown stream type") == true)
            #expect(try await app.client.get("/metrics").body.contains("starling_http_streams 1\n"))
            try await socket.hangUp()
        }
    }

    @Test("says what is wrong with a stream, and goes on")
    func refusals() async throws {
        try await withAlice { app in
            let socket = try await TestSocket.open(app.client, Self.path)
            for (stream, answer) in [
                (#""x""#, #"{"error":"Unknown stream type","status":400}"#),
                (#""hashtag""#, #"{"error":"Missing tag name parameter","status":422}"#),
                (
                    #""hashtag","tag":"\#(String(repeating: "a", count: 257))""#,
                    #"{"error":"A tag has at most 256 bytes","status":422}"#
                ),
                (#""user""#, #"{"error":"The access token is invalid","status":401}"#),
            ] {
                try await socket.say("{")
                try await socket.say(#"{"type":"subscribe","stream":\#(stream)}"#)
                #expect(await socket.next()?.text == answer)
            }
            for number in 0...GatewayLimits.streamsPerSocket {
                try await socket.say(#"{"type":"subscribe","stream":"hashtag","tag":"t\#(number)"}"#)
            }
            #expect(await socket.next()?.text.contains("at most 100 streams") == true)
            try await socket.hangUp()
        }
    }

    @Test("ends the connection when a client breaks the rules, and says which")
    func rules() async throws {
        try await withAlice { app in
            let large = [UInt8](repeating: 65, count: GatewayLimits.messageBytes)
            let cases: [(String, (TestSocket) async throws -> Void)] = [
                ("1002 frames are masked, and have no extensions", { try await $0.send(1, [65], isMasked: false) }),
                ("1002 frames are masked, and have no extensions", { try await $0.send(0x41, [65]) }),
                ("1002 no message has begun", { try await $0.send(0, [65]) }),
                ("1002 unexpected frame", { try await $0.send(3, []) }),
                ("1003 binary messages are not supported", { try await $0.send(2, [65]) }),
                ("1007 text is UTF-8", { try await $0.send(1, [0xff]) }),
                ("1009 a message has at most 16384 bytes", { try await $0.send(1, large + [65]) }),
                (
                    "1009 a message has at most 16384 bytes",
                    {
                        try await $0.send(1, large, isLast: false)
                        try await $0.send(0, [65])
                    }
                ),
                ("1000 ", { try await $0.send(8, [0x03, 0xe8]) }),
            ]
            for (end, act) in cases {
                let socket = try await open(app)
                try await act(socket)
                #expect(await socket.end() == end)
                #expect(await socket.next() == nil)
            }
        }
    }

    @Test("puts the pieces of a message together, and answers pings between them")
    func fragments() async throws {
        try await withAlice { app in
            let socket = try await open(app)
            let message = Array(#"{"type":"subscribe","stream":"ä"}"#.utf8)
            try await socket.send(1, Array(message[..<31]), isLast: false)
            try await socket.send(9, [1, 2, 3])
            #expect(await socket.next()?.payload == [1, 2, 3])
            try await socket.send(0, Array(message[31...]))
            #expect(await socket.next()?.text.contains("Unknown stream type") == true)
            try await socket.hangUp()
        }
    }

    @Test("is refused like any request, and the connection ends, since nothing else is read on it")
    func refusedHandshakes() async throws {
        try await withAlice { app in
            for (headers, status) in [
                (["Authorization": "Bearer nobody's"], 401), (["Sec-WebSocket-Key": ""], 400),
                (["Sec-WebSocket-Version": "8"], 400), (["Upgrade": "h2c"], 400),
            ] {
                let socket = try await TestSocket.open(app.client, Self.path, headers: headers)
                let head = await socket.head
                #expect(head.status == status && head.headers["connection"] == "close", "\(headers): \(head)")
                while await socket.next() != nil {}
            }
            // The route accepts only WebSocket, as its message says.
            let plain = try await app.ask("GET", Self.path)
            #expect(plain.status == 400 && plain.body.contains("connect by WebSocket"))
        }
    }

    @Test("counts as an open stream until it closes")
    func places() async throws {
        try await withAlice { app in
            let socket = try await open(app, "?stream=user")
            #expect(try await app.client.get("/metrics").body.contains("starling_http_streams 1\n"))
            try await socket.hangUp()
            try await eventually("the place is free") {
                try await app.client.get("/metrics").body.contains("starling_http_streams 0\n")
            }
        }
    }

    @Test("ends soon after its reader has signed out")
    func signedOut() async throws {
        try await withAlice(heartbeat: .seconds(2)) { app in
            let socket = try await open(app, "?stream=user")
            async let end = socket.end()
            #expect(try await app.ask("DELETE", "/api/starling/keys").status == 200)
            #expect(await end == "1000 ")
        }
    }

    @Test("ends when its client gives no sign of life")
    func silence() async throws {
        try await withAlice(heartbeat: .milliseconds(30)) { app in
            let socket = try await open(app, "?stream=user")
            while let frame = await socket.next() { #expect(frame.opcode == TestSocket.ping) }
        }
    }

    @Test("is told when the server stops")
    func stopping() async throws {
        var socket: TestSocket?
        try await withAlice { app in socket = try await open(app, "?stream=user") }
        #expect(await socket?.end() == "1001 ")
    }
}
