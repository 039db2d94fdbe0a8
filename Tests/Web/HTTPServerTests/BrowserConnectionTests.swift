import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Connections of browsers", .timeLimit(.minutes(5)))
struct BrowserConnectionTests {
    private static let script = ["Sec-Fetch-Site": "same-origin", "Sec-Fetch-Dest": "empty"]

    @Test("a server remembers a request's id until shortly after the response; a full table reports none as missing")
    func arrivals() {
        let (arrivals, start) = (ArrivedRequests(), ConnectionTime.now)
        let answered = start + .seconds(60)
        #expect(arrivals.add("one", at: start))
        arrivals.noteAnswer(to: "one", at: answered)
        #expect(!arrivals.lacks("one", at: answered) && arrivals.lacks("two", at: answered))
        #expect(arrivals.lacks("one", at: answered + ArrivedRequests.memory))

        let small = ArrivedRequests(limit: 1)
        #expect(small.add("one", at: start) && !small.add("two", at: start) && !small.lacks("two", at: start))
    }

    @Test("a page learns whether its request has arrived, but not through a proxy")
    func question() async throws {
        try await withServer { client in
            let waiting = try await client.connect()
            let headers = Self.script.merging(["X-Request-Id": "one"]) { old, _ in old }
            try await waiting.send(RawClient.head("GET", "/live?list=everyone", headers: headers, body: nil))
            _ = try #require(await waiting.read(until: "\r\n\r\n"))
            #expect(try await client.get("/arrived?id=one").body == "maybe")
            #expect(try await client.get("/arrived?id=two").body == "no")
            #expect(try await client.get("/arrived?id=two", headers: ["Via": "1.1 proxy"]).body == "maybe")
            #expect(try await client.get("/arrived").status == 400)
            try await waiting.close()
        }
    }
}
