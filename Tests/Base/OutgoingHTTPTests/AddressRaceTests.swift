import Synchronization
import TestReceiver
import Testing
import WebBasics

@testable import OutgoingHTTP

/// These tests contact only receivers in this process.
@Suite("A name with several addresses")
struct AddressRaceTests {
    private func client(
        _ addresses: [String], headStart: Duration = .milliseconds(10), trusting authority: TestAuthority? = nil,
        proxy: Int? = nil
    ) -> OutgoingHTTP {
        var limits = OutgoingHTTP.Limits.patient
        (limits.headStart, limits.connecting) = (headStart, .seconds(600))
        return OutgoingHTTP(
            reach: proxy == nil ? .anywhere : .publicPages(and: []), limits: limits, authorities: .init(authority),
            proxy: proxy.flatMap { OutgoingProxy("http://127.0.0.1:\($0)") },
            lookup: NameLookup { _ in addresses.compactMap { IPAddress($0) } })
    }

    private func order(of address: String, in client: OutgoingHTTP) async throws -> [String] {
        try await client.routes(to: #require(OutgoingURL(address))).compactMap(\.address).map { "\($0)" }
    }

    @Test(
        "is reached although a dead or frozen machine comes first, which is then tried last", arguments: [true, false])
    func deadMachine(isDead: Bool) async throws {
        let authority = try TestAuthority()
        let identity = try authority.issue(for: "site.example")
        let receiver = try await Receiver.start(certificate: identity.certificate, key: identity.key)
        let silent = try SilentPort(host: 2, port: receiver.port, isDead: isDead)
        defer { withExtendedLifetime(silent) {} }
        let client = client(["127.0.0.2", "127.0.0.1"], trusting: authority)
        let url = "https://site.example:\(receiver.port)/"
        try await client.ask("POST", url, body: "x")
        #expect(receiver.requests.count == 1)
        #expect(try await order(of: url, in: client) == ["127.0.0.1", "127.0.0.2"])
    }

    @Test("is also reached if a stranger has named it, and through a proxy")
    func stranger() async throws {
        // The proxy plays the host, too.
        let proxy = try LoopbackListener { connection in
            guard connection.readRequest()?.target == "[3ffe::2]:80" else {
                _ = connection.waitForClose(within: .seconds(600))
                return
            }
            connection.write("HTTP/1.1 200 Connected\r\n\r\n")
            if connection.readRequest() != nil { connection.write("HTTP/1.1 204 No Content\r\n\r\n") }
        }
        defer { withExtendedLifetime(proxy) {} }
        let client = client(["3ffe::1", "3ffe::2"], proxy: proxy.port)
        #expect(try await client.ask("GET", "http://site.example/").status == 204)
    }

    @Test("costs no pause for an address that refuses, and no further connection once one answers")
    func cost() async throws {
        let receiver = try await Receiver.start()
        let spare = try SilentPort(host: 3, port: receiver.port, isDead: false)
        let client = client(["127.0.0.2", "127.0.0.1", "127.0.0.3"], headStart: .seconds(600))
        for _ in 0..<3 { try await client.ask("GET", "http://site.example:\(receiver.port)/") }
        #expect(receiver.connectionCount == 1 && spare.firstBytes() == nil)
    }

    @Test("gets each request once, although all its addresses connect at the same time")
    func once() async throws {
        let receiver = try await Receiver.start()
        let client = client(Array(repeating: "127.0.0.1", count: 4), headStart: .zero)
        for _ in 0..<20 { try await client.ask("POST", "http://site.example:\(receiver.port)/", body: "x") }
        #expect(receiver.requests.count == 20)
    }

    @Test("does not get a failed request again, but the next one begins at another address")
    func failure() async throws {
        let listener = try LoopbackListener { _ = $0.readRequest() }
        let spare = try SilentPort(host: 2, port: listener.port, isDead: false)
        let client = client(["127.0.0.1", "127.0.0.2"], headStart: .seconds(600))
        let url = "http://site.example:\(listener.port)/"
        await #expect(throws: OutgoingFailure(.unanswered, "site.example does not answer: it closed the connection")) {
            try await client.ask("POST", url, body: "x")
        }
        #expect(listener.connectionCount == 1 && spare.firstBytes() == nil)
        #expect(try await order(of: url, in: client) == ["127.0.0.2", "127.0.0.1"])
    }

    @Test("is tried at eight addresses, of both families in turn, and the most telling failure is reported")
    func limit() async throws {
        let addresses = ((1...20).map { "127.0.0.\($0)" } + ["::1"]).compactMap { IPAddress($0) }
        let ordered = AddressRace.interleaved(addresses)
        #expect(ordered.count == 21 && ordered[1] == addresses[20])
        let count = Mutex(0)
        let race = await AddressRace.run(Array(1...20), headStart: .seconds(600), preferring: { $0 == 3 }) {
            number, _ in
            count.withLock { $0 += 1 }
            return number
        }
        #expect(race.result == 3 && race.winner == nil)
        #expect(count.withLock { $0 } == 8)
    }
}
