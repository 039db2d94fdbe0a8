@testable import OutgoingHTTP
import AsyncHTTPClient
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
            reach: reach, authority: nil, proxy: OutgoingProxy(proxy),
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
        let configuration = open.configuration(for: url.host, at: try await open.place(of: url, last: nil))
        #expect(configuration.proxy?.port == 3_128 && configuration.dnsOverride == ["peer.example": "11.0.0.1"])
        for addresses in [["11.0.0.1", "127.0.0.1"], ["10.0.0.1"], []] {
            await #expect(throws: OutgoingFailure.self) {
                try await client(.publicHosts(and: []), finding: addresses).place(of: url, last: nil)
            }
        }
    }

    @Test("is left out for hosts in the operator's network")
    func ownNetwork() async throws {
        let (url, named) = try (
            #require(OutgoingURL("https://own.example/")), #require(OutgoingHost("own.example=10.0.0.1"))
        )
        #expect(try await !client(.publicHosts(and: [named]), finding: []).place(of: url, last: nil).usesProxy)
        #expect(try await !client(.anywhere, finding: ["10.0.0.1"]).place(of: url, last: nil).usesProxy)
        #expect(try await client(.anywhere, finding: ["11.0.0.1"]).place(of: url, last: nil).usesProxy)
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
}
