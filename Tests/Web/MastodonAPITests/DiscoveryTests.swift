import Testing

@testable import TestGateway

@Suite("Discovery of the site and its users")
struct DiscoveryTests {
    @Test("NodeInfo names Starling as the software and Mastodon as its upstream")
    func nodeInfo() async throws {
        try await withServer { client in
            let links = try await client.get("/.well-known/nodeinfo").body
            let found = links.matches(of: #/ns\/schema\/(2\.\d)","href":"http:\/\/localhost(\/[^"]+)"/#)
            #expect(found.map(\.1) == ["2.1", "2.0"], "\(links)")
            for link in found {
                let info = try await client.get(String(link.2))
                #expect(info.body.contains(#"{"version":"\#(link.1)""#))
                // Phanpy would read version 2.0, and hide what we have and Mastodon has too.
                #expect(info.headers["access-control-allow-origin"] == (link.1 == "2.1" ? "*" : nil))
                // At least one protocol of the schema's list.
                #expect(info.body.contains(#""protocols":["activitypub"]"#), "\(info.body)")
                #expect(info.body.contains(#""software":{"name":"starling""#), "\(info.body)")
                #expect(info.body.contains(#""upstream":{"name":"mastodon"}"#), "\(info.body)")
            }
        }
    }

    @Test("people are found by their full names and by their pages, and those of other instances are not")
    func webFinger() async throws {
        try await withServer { client in
            try await TestBrowser(client, "alice").setUp()
            let meta = try await client.get("/.well-known/host-meta")
            #expect(meta.headers["content-type"]?.hasPrefix("application/xrd+xml") == true)
            let template = try #require(meta.body.firstMatch(of: #/template="http:\/\/localhost([^"]+)\{uri\}"/#)?.1)
            for resource in [
                "acct:alice@localhost", "ALICE@localhost", "http://localhost/@alice", "http://localhost/users/alice",
            ] {
                let found = try await client.get(template + resource)
                #expect(found.status == 200 && found.headers["content-type"]?.hasPrefix("application/jrd+json") == true)
                #expect(found.body.contains(#""subject":"acct:alice@localhost""#), "\(resource): \(found.body)")
            }
            for resource in ["acct:bob@localhost", "acct:alice@elsewhere.example", "alice", "acct:a@b@localhost"] {
                #expect(try await client.get(template + resource).status == 404, "\(resource)")
            }
            #expect(try await client.get("/.well-known/webfinger").status == 400)
        }
    }

    @Test("public instance endpoints respond even to a request with an expired token")
    func anyToken() async throws {
        try await withServer { client in
            try await TestBrowser(client, "alice").setUp()
            let old = ["Authorization": "Bearer of-a-session-that-is-over"]
            for path in [
                "v1/instance", "v2/instance", "v1/instance/rules", "v1/instance/extended_description",
                "v1/instance/privacy_policy", "v1/instance/languages", "v1/instance/translation_languages",
                "v1/instance/peers", "v1/instance/domain_blocks", "v1/instance/activity", "v1/custom_emojis",
            ] { #expect(try await client.get("/api/\(path)", headers: old).status == 200, "\(path)") }
            let app = try await client.form(
                "/api/v1/apps", [("client_name", "x"), ("redirect_uris", "app://x")], headers: old)
            #expect(app.status == 200, "\(app)")
            // A request that reads as a user learns that its token is no longer valid.
            #expect(try await client.get("/api/v1/timelines/public", headers: old).status == 401)
            #expect(try await client.get("/api/v1/instance/terms_of_service").status == 404)
        }
    }
}
