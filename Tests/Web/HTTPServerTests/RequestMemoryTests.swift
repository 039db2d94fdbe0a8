import HTTPMessages
import MicroblogHTTP
import ServerLogging
import StarlingSockets
import Testing
import WebBasics

@testable import HTTPServer
@testable import TestGateway

@Suite("The memory of requests and responses")
struct RequestMemoryTests {
    @Test(
        "a caller's waiting bodies take only its share, and small requests and other callers pass",
        arguments: [false, true])
    func bodies(isText: Bool) async throws {
        // Many short values take as much memory as a long text.
        let large = isText ? String(repeating: "x", count: 100_000) : String(repeating: "0,", count: 5_000)
        let (notes, memory) = (Notes(), RequestMemory(limit: 1_000_000))
        var routes = Routes(.program)
        routes.on(.post, "/tuples/:how") { context in
            _ = try await context.body(upTo: 1 << 20)
            notes.add("read")
            if context.parameter("how") == "wait" { try await notes.wait(for: "end") }
            return .text("done")
        }
        let responder = GatewayResponder(
            routes: routes, logger: .silent, memory: memory, entrance: { _ in },
            errorPage: { error, _ in error.response })
        @Sendable func send(_ body: String, _ how: String = "now", from address: String = "192.0.2.1") async throws
            -> Int
        {
            let head = HTTPRequest(method: .post, authority: "here", path: "/tuples/\(how)")
            let request = Request(head: head, body: RequestBody(bytes: Array(body.utf8)))
            return try await responder.respond(to: request, on: Connection(peer: IPAddress(address))).status.code
        }
        async let first = send(large, "wait")
        async let second = send(large, "wait")
        try await notes.wait(for: "read", times: 2)
        #expect(try await send(large) == 503)
        #expect(try await send("hello") == 200)
        #expect(try await send("", "now?" + String(repeating: "a&", count: 500)) == 503)
        #expect(try await send(large, from: "192.0.2.2") == 200)
        notes.add("end")
        let waited = try await [first, second]
        #expect(waited == [200, 200] && memory.bytes == 0)
        #expect(try await send(large) == 200)
    }

    @Test("open requests with long heads lose their connections beyond the limit")
    func heads() async throws {
        let (notes, socket) = (Notes(), try ListeningSocket(host: "127.0.0.1", port: 0))
        let connections = OpenConnections(limit: 100, bufferBytes: 100_000)
        let listener = HTTPListener(
            host: "127.0.0.1", port: 0, socket: socket, connections: connections, stopTimeout: .seconds(60),
            responder: { _, _ in
                notes.add("arrived")
                try await notes.wait(for: "end")
                return .text("ok")
            }, openRequests: OpenRequests(), logger: .silent)
        let running = Task { try await listener.run { _ in } }
        defer { running.cancel() }
        var clients: [RawConnection] = []
        for number in 1...8 {
            let client = try await RawClient(port: Int(socket.address.port)).connect()
            try await client.send(
                RawClient.head("GET", "/?" + String(repeating: "a&", count: 700), headers: [:], body: nil))
            try await notes.wait(for: "arrived", times: number)
            clients.append(client)
        }
        // Two fit. The last one may not be counted yet.
        #expect((2...4).contains(connections.count))
        notes.add("end")
        for client in clients { try await client.close() }
        running.cancel()
        try await running.value
    }

    @Test("cached responses stay within their bytes, with their addresses", arguments: [(100_000, 0), (0, 16_000)])
    func cachedResponses(bodyBytes: Int, queryBytes: Int) {
        let cache = ResponseCache<Int>(byteLimit: 400_000)
        let addresses = (0..<40).map { number in
            let head = HTTPRequest(
                method: .get, authority: "here", path: "/?before=\(number)" + String(repeating: "x", count: queryBytes))
            return AnswerAddress(
                RequestContext(Request(head: head), on: Connection(), OriginResolver().origin(head, from: nil)))
        }
        for address in addresses { cache.keep(1, bytes: bodyBytes, at: address, revision: 1) }
        let kept = addresses.reversed().count { cache.answer(at: $0, revision: 1) != nil }
        #expect(kept > 0 && kept * (bodyBytes + queryBytes) <= 400_000)
    }
}
