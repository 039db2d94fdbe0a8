import HTTPServer
import Testing

@testable import Gateways
@testable import TestGateway

@Suite("What is refused is in the log")
struct RefusalTests {
    @Test("once each, with user and address, without secrets, and up to a limit per address")
    func lines() async throws {
        let lines = LogLines()
        let proxies = try TrustedProxies("127.0.0.1")
        try await withServer(
            logger: lines.logger, configured: { $0.trustedProxies = proxies }
        ) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let bob = TestBrowser(client, "bob", headers: ["X-Forwarded-For": "192.0.2.5"])
            try await bob.signUp(invitedBy: alice)
            #expect(lines.refusals.isEmpty, "\(lines.refusals)")

            _ = try await bob.send("/login", [("name", "alice"), ("password", "my secret guess")])
            // People type passwords into the wrong field.
            _ = try await bob.send("/login", [("name", "my secret guess"), ("password", "")])
            _ = try await bob.get("/admin")
            _ = try await client.json(
                "/v1/spaces/s/tuples", #"{"tuple":[1]}"#, headers: ["X-Forwarded-For": "192.0.2.6"])
            let told = lines.refusals
            try #require(told.count == 4, "\(told)")
            #expect(told[0].contains("from=192.0.2.5") && told[0].contains("who=alice"), "\(told[0])")
            #expect(told[1].contains("who=an unknown user name"), "\(told[1])")
            #expect(told[2].contains("who=bob") && told[2].contains("route=/admin"), "\(told[2])")
            #expect(told[3].contains("from=192.0.2.6") && told[3].contains("who=nobody"), "\(told[3])")
            #expect(!told.joined().contains("secret guess"))

            for _ in 0..<(GatewayLimits.refusalLines + 5) { _ = try await bob.get("/admin") }
            #expect(lines.refusals.count { $0.contains("192.0.2.5") } == GatewayLimits.refusalLines)
            #expect(lines.refusals.last?.contains("are not logged") == true)
        }
    }
}

extension LogLines {
    fileprivate var refusals: [String] { all.filter { $0.hasPrefix("notice refused") } }
}
