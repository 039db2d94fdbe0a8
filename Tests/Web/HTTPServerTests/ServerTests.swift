import Gateways
import HTTPServer
import ServerLogging
import Testing
import TupleSpace

@testable import TestGateway

@Suite("The HTTP server")
struct ServerTests {
    private let quiet = Logger.silent

    @Test("says clearly that a port is in use")
    func portInUse() async throws {
        try await withServer { client in
            let other = try GatewayServer(
                store: InMemoryTupleStore(), cluster: FakeCluster(), configuration: .init(port: client.port),
                logger: quiet)
            await #expect(throws: GatewayError.portInUse(host: "127.0.0.1", port: client.port)) {
                try await other.run()
            }
            #expect(
                GatewayError.portInUse(host: "h", port: 1).description == "port 1 of h is in use by another program")
        }
    }

    @Test("stops although a stream is open and a take waits, and the take takes nothing")
    func stops() async throws {
        let store = InMemoryTupleStore()
        let connections = Connections()
        let started = ContinuousClock.now
        try await withServer(store: store, configured: { $0.stopTimeout = .seconds(120) }) { client in
            let stream = try await client.connect()
            try await stream.send(RawClient.head("GET", "/v1/spaces/s/events", headers: [:], body: nil))
            _ = await stream.read(until: ": starling\n\n")
            let take = try await client.connect()
            let body = #"{"template":[1],"timeout":null}"#
            try await take.send(
                RawClient.head("POST", "/v1/spaces/s/take", headers: ["Content-Type": "application/json"], body: body)
                    + body)
            try await eventually("the take waits") { await store.waiterCount >= 1 }
            await connections.keep(stream, take)
        }
        #expect(ContinuousClock.now - started < .seconds(100))
        let (stream, take) = try #require(await connections.kept)
        #expect(try await stream.rest().contains("event: error"))
        let reply = try await take.rest()
        #expect(reply.hasPrefix("HTTP/1.1 503") && reply.contains(#""code":"busy""#), "\(reply)")
        #expect(await store.waiterCount == 0)
    }

    private actor Connections {
        var kept: (RawConnection, RawConnection)?
        func keep(_ stream: RawConnection, _ take: RawConnection) { kept = (stream, take) }
    }

    @Test("says its name and the time in every response, as HTTP wants it")
    func headers() async throws {
        try await withServer { client in
            let reply = try await client.get("/livez")
            #expect(reply.headers["server"] == "Starling")
            let date = try #require(reply.headers["date"])
            #expect(date.wholeMatch(of: /\w{3}, \d{2} \w{3} \d{4} \d{2}:\d{2}:\d{2} GMT/) != nil, "\(date)")
        }
    }

    @Test("refuses heads that are too large, and goes on")
    func largeHeads() async throws {
        try await withServer { client in
            let reply = try await client.get("/livez", headers: ["X-Large": String(repeating: "x", count: 64 << 10)])
            #expect(reply.status == 400 && reply.body.contains("head has at most"), "\(reply)")
            let after = try await client.get("/livez")
            #expect(after.status == 200)
        }
    }

    @Test("serves a page whose link has an unused parameter in Latin-1, but refuses one that counts")
    func foreignParameter() async throws {
        try await withServer { client in
            let (page, api) = (try await client.get("/about?from=caf%E9"), try await client.get("/v1/spaces?a=caf%E9"))
            #expect(page.status == 200 && api.status == 400 && api.body.contains("UTF-8"))
            #expect(try await client.get("/search?q=caf%E9").status == 400)
        }
    }

    @Test("closes connections that speak something else")
    func notHTTP() async throws {
        try await withServer { client in
            let connection = try await client.connect()
            try await connection.send("\u{0}\u{1}GARBAGE\r\n\r\n")
            #expect(try await connection.rest().hasPrefix("HTTP/1.1 400"))
        }
    }
}
