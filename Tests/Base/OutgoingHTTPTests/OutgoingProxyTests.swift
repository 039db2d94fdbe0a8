@testable import OutgoingHTTP
import Synchronization
import TestReceiver
import Testing
import WebBasics

/// These tests contact only receivers in this process. Tests/SmallSite uses tinyproxy.
@Suite("An outgoing proxy")
struct OutgoingProxyTests {
    private func client(
        _ reach: OutgoingHTTP.Reach, finding addresses: [String], proxy: String = "http://127.0.0.1:3128"
    ) -> OutgoingHTTP {
        OutgoingHTTP(
            reach: reach, authorities: .ofSystem, proxy: OutgoingProxy(proxy),
            lookup: NameLookup { _ in addresses.compactMap { IPAddress($0) } })
    }

    @Test("has an address whose password is never shown")
    func addresses() throws {
        let proxy = try #require(OutgoingProxy("http://ada:p%2Fa:s@s@[::1]:3128/"))
        #expect(proxy.credentials?.user == "ada" && proxy.credentials?.password == "p/a:s@s")
        #expect("\(proxy)" == "http://[::1]:3128")
        for wrong in [
            "proxy:3128", "socks5://proxy:1080", "https://proxy", "http://proxy/path", "http://ada@proxy",
            "http://proxy:70000", "http://",
        ] {
            #expect(OutgoingProxy(wrong) == nil)
        }
    }

    @Test("gets the address that was checked, and never a private one")
    func guards() async throws {
        let url = try #require(OutgoingURL("https://peer.example/"))
        let open = client(.publicHosts(and: []), finding: ["2a00::1", "11.0.0.1"])
        let route = try await open.routes(to: url)[0]
        #expect(route.proxyOrigin == "http://127.0.0.1:3128" && route.connectTo == "::11.0.0.1:443")
        for addresses in [["11.0.0.1", "127.0.0.1"], ["10.0.0.1"], []] {
            await #expect(throws: OutgoingFailure.self) {
                try await client(.publicHosts(and: []), finding: addresses).routes(to: url)
            }
        }
    }

    @Test("is left out for hosts in the operator's network")
    func ownNetwork() async throws {
        let (url, named) = try (
            #require(OutgoingURL("https://own.example/")), #require(OutgoingHost("own.example=10.0.0.1"))
        )
        #expect(try await client(.publicHosts(and: [named]), finding: []).routes(to: url)[0].proxy == nil)
        #expect(try await client(.anywhere, finding: ["10.0.0.1"]).routes(to: url)[0].proxy == nil)
        #expect(try await client(.anywhere, finding: ["11.0.0.1"]).routes(to: url)[0].proxy != nil)
    }

    @Test(
        "is named when it refuses, and the request may be repeated",
        arguments: [(407, "outgoing-proxy"), (403, "CONNECT to port 443")])
    func refusals(status: Int, hint: String) async throws {
        let proxy = try await Receiver.start { _, _ in .init(status) }
        let client = client(.anywhere, finding: [], proxy: "http://ada:secret@127.0.0.1:\(proxy.port)")
        let request = OutgoingRequest("GET", try #require(OutgoingURL("https://localhost/")))
        let failure = try await #require(throws: OutgoingFailure.self) { try await client.send(request) }
        #expect(
            failure.kind == .unanswered && failure.description.contains(hint) && !failure.description.contains("secret")
        )
        #expect(proxy.requests.first?.target == "localhost:443")
        #expect(proxy.requests.first?.header("Proxy-Authorization") == "Basic YWRhOnNlY3JldA==")
    }

    @Test("is asked for a tunnel to the checked address, and its own response is not the host's")
    func tunnels() async throws {
        let requests = Mutex<[Receiver.Request]>([])
        // The proxy plays the host, too.
        let proxy = try LoopbackListener { connection in
            for head in ["HTTP/1.1 200 Connected\r\nFrom: proxy", "HTTP/1.1 404 Not Found\r\nContent-Length: 0"] {
                guard let request = connection.readRequest() else { return }
                requests.withLock { $0.append(request) }
                connection.write(head + "\r\n\r\n")
            }
        }
        let client = OutgoingHTTP(
            reach: .publicPages(and: []), limits: .patient, authorities: .ofSystem,
            proxy: OutgoingProxy("http://ada:%2541@proxy.example:\(proxy.port)"),
            lookup: NameLookup { [IPAddress($0 == "proxy.example" ? "127.0.0.1" : "2a00::1")].compactMap { $0 } })
        let reply = try await client.ask("GET", "http://peer.example/page", headers: [("Signature", "secret")])
        #expect(reply.status == 404 && reply.header("From") == nil)
        let seen = requests.withLock { $0 }
        #expect(
            seen.map(\.target) == ["[2a00::1]:80", "/page"] && seen.map { $0.header("Signature") } == [nil, "secret"])
        // The password is `%41`.
        #expect(seen.map { $0.header("Proxy-Authorization") } == ["Basic YWRhOiU0MQ==", nil])
    }

    @Test("is named if its name is unknown, and has the port of http if it names none")
    func names() async throws {
        let reason = "a.example cannot be reached through the proxy http://proxy.example: its name cannot be resolved"
        await #expect(throws: OutgoingFailure(.unanswered, reason)) {
            try await OutgoingHTTP.own([:], proxy: "http://proxy.example").ask()
        }
        let client = OutgoingHTTP.own(["proxy.example": ["127.0.0.1", "::1"]], proxy: "http://proxy.example")
        let routes = try await client.routes(to: #require(OutgoingURL("https://a.example/")))
        #expect(routes.map(\.proxyOrigin) == ["http://127.0.0.1:80", "http://[::1]:80"])
    }
}
