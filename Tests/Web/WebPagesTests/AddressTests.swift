import HTTPServer
import MicroblogHTTP
import Testing

@testable import TestGateway

@Suite("Addresses as on other sites")
struct AddressTests {
    private static let browser = ["Accept": "text/html,*/*;q=0.8"]

    /// With a post of alice's.
    private func withPost(_ body: (RawClient, String) async throws -> Void) async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application()
            let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"Earl Grey, @ALICE #tea"}"#)
            try await body(client, String(try #require(reply.body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(reply)")))
        }
    }

    @Test("browsers are redirected from former URLs and other spellings to the canonical one, and programs are not")
    func former() async throws {
        try await withPost { client, id in
            for (path, own) in [
                ("/users/alice", "/@alice"), ("/@ALICE", "/@alice"), ("/%40alice", "/@alice"),
                ("/users/ALICE?before=9", "/@alice?before=9"), ("/topics/tea", "/tags/tea"),
                ("/posts/\(id)", "/@alice/\(id)"), ("/@bob/\(id)", "/@alice/\(id)"),
            ] {
                let moved = try await client.get(path, headers: Self.browser)
                #expect(moved.status == 301 && moved.headers["location"] == own, "\(path): \(moved)")
                #expect(moved.headers["vary"] == "Accept")
                #expect(try await client.get(own, headers: Self.browser).status == 200, "\(own)")
                #expect(try await client.get(path).status == 200, "\(path)")
            }
            // An address does not reveal who wrote a post.
            #expect(try await client.get("/posts/7", headers: Self.browser).status == 404)
        }
    }

    @Test("apps get one address for one person, whatever capitals somebody typed")
    func entities() async throws {
        try await withPost { client, id in
            let status = try await client.get("/api/v1/statuses/\(id)").body
            let host = "http://localhost"
            for part in [
                #""url":"\#(host)/@alice/\#(id)""#, #""uri":"\#(host)/posts/\#(id)""#, #""url":"\#(host)/@alice""#,
                #""url":"\#(host)/tags/tea""#, #"href=\"\#(host)/@alice\""#, #"href=\"\#(host)/tags/tea\""#,
            ] { #expect(status.replacing("\\/", with: "/").contains(part), "\(part) in \(status)") }
            #expect(!status.contains("@ALICE\\\"") && !status.contains("/users/ALICE"))
        }
    }

    @Test("a feed suffix gives the feed, 304 if unchanged, or 404 for an unknown user", arguments: FeedKind.allCases)
    func feeds(kind: FeedKind) async throws {
        try await withPost { client, id in
            for path in ["/@alice", "/users/alice", "/tags/tea"] {
                let feed = try await client.get(path + kind.suffix)
                #expect(
                    feed.status == 200 && feed.headers["content-type"]?.hasPrefix(kind.mediaType) == true, "\(feed)")
                #expect(feed.body.contains("/@alice/\(id)") && feed.body.contains("Earl Grey"), "\(feed)")
                for (known, told) in [("If-None-Match", "etag"), ("If-Modified-Since", "last-modified")] {
                    let again = try await client.get(
                        path + kind.suffix, headers: [known: try #require(feed.headers[told])])
                    #expect(again.status == 304 && again.body.isEmpty, "\(again)")
                }
            }
            #expect(try await client.get("/@nobody" + kind.suffix).status == 404)
            #expect(try await client.get("/users/nobody" + kind.suffix).status == 404)
        }
    }

    @Test("the pages to which apps send people are there")
    func appLinks() async throws {
        try await withServer { client in
            for path in ["/auth/edit", "/settings/profile", "/settings/delete", "/privacy-policy", "/terms"] {
                let reply = try await client.get(path)
                let location = try #require(reply.headers["location"])
                #expect(location.hasPrefix("/account") || location == "/about", "\(path): \(reply)")
            }
            #expect(try await client.get("/about").body.contains("This server stores your user name"))
        }
    }
}
