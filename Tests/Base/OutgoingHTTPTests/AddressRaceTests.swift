import TestReceiver
import Testing
import WebBasics

@testable import OutgoingHTTP

@Suite("A name with several addresses")
struct AddressRaceTests {
    @Test("is reached at a living machine, although a dead one comes first")
    func deadMachine() async throws {
        let receiver = try await Receiver.start()
        let dead = try SilentPort(host: 2, port: receiver.port, isDead: true)
        defer { withExtendedLifetime(dead) {} }
        let client = OutgoingHTTP.own(["site.example": ["127.0.0.2", "127.0.0.1"]])
        let url = "http://site.example:\(receiver.port)/"
        let route = try await client.route(to: try #require(OutgoingURL(url)))
        try #require(route.destination == .named(["127.0.0.1", "127.0.0.2"].compactMap { IPAddress($0) }))
        try await client.ask("POST", url, body: "x")
        #expect(receiver.requests.count == 1)
    }
}
