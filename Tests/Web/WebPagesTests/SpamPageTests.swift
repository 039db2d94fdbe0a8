import Federation
import Gateways
import Testing
import TestReceiver
import TupleJSON

@testable import TestGateway

@Suite("The pages about spam")
struct SpamPageTests {
    @Test("an author is told why and keeps the text, which stays text on the admin's page")
    func refusing() async throws {
        try await Club.use { club in
            let (alice, bob) = (club.alice.browser, club.bob.browser)
            _ = try await alice.send("/admin/spam/rules", [("words", "coins"), ("token", try await alice.token())])
            let page = try await bob.send("/posts", [("message", "<b>Coins"), ("token", try await bob.token())])
            #expect(
                page.status == 422 && page.body.contains("not allow “coins”") && page.body.contains("Coins</textarea>"))
            let reply = try await club.bob.app.ask("POST", "/api/v1/statuses", #"{"status":"coins"}"#)
            #expect(reply.status == 422 && reply.body.contains("does not allow"))
            #expect(try await club.alice.page("/admin/spam/rules").contains("&lt;b&gt;Coins"))
            for path in ["", "/held", "/rules", "/blocklists"] {
                #expect(try await bob.get("/admin/spam\(path)").status == 403)
            }
        }
    }

    @Test("a moderator selects all posts and accounts that were found")
    func selecting() async throws {
        try await Club.use { club in
            let (alice, token) = (club.alice.browser, ("token", try await club.alice.browser.token()))
            let posts = [try await club.bob.post("coins"), try await club.carol.post("<b>coins")].map { ("post", $0) }
            try await club.carol.post("hello")
            let page = try await club.alice.page("/admin/spam?q=coins&all=yes")
            #expect(page.matches(of: #/" checked>/#).count == 4 && !page.contains("<b>coins"))
            #expect(try await alice.send("/admin/spam/delete", posts + [token]).body.contains("Posts to delete: 2"))
            let deleted = try await alice.send("/admin/spam/delete", posts + [("confirmed", "yes"), token]).body
            #expect(deleted.contains("Posts deleted: 2") && deleted.contains("Accounts found: 1"))
            let names = ["alice", "bob", "carol"].map { ("name", $0) } + [token]
            let question = try await alice.send("/admin/spam/suspend", names).body
            #expect(question.contains("Accounts to suspend: 3. Members of this site among them: 3."))
            let suspended = try await alice.send("/admin/spam/suspend", names + [("confirmed", "yes")]).body
            #expect(suspended.contains("Accounts suspended: 2") && suspended.contains("Unchanged: 1"))
            let undone = try #require(
                suspended.firstMatch(of: #/action="/admin/spam/restore">.*?name="names" value="([^"]*)"/#)
            ).1
            #expect(
                try await alice.send("/admin/spam/restore", [("names", String(undone)), token]).body.contains(
                    "Suspensions lifted: 2"))
        }
    }

    @Test("Undo lifts more suspensions than a cookie could name")
    func undoingMany() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer, configured: { $0.limitsRequests = false }) { site in
            let names = (1...48).map { String(repeating: "x", count: 55) + "\($0)" }
            for name in names { try await peer.follow("ada", by: name, site.client) }
            let token = ("token", try await site.ada.token())
            let form = names.map { ("name", "\($0)@b.example") } + [("confirmed", "yes"), token]
            let page = try await site.ada.send("/admin/spam/suspend", form).body
            #expect(page.contains("Accounts suspended: 48"))
            let undo = page.matches(of: #/name="names" value="([^"]*)"/#).map { ("names", String($0.1)) }
            #expect(try await site.ada.send("/admin/spam/restore", undo + [token]).body.contains("lifted: 48"))
        }
    }

    @Test("apps list, approve and reject held accounts, and a member's follow releases one")
    func held() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            _ = try await site.ada.send("/admin/spam/rules", [("hold", "all"), ("token", try await site.ada.token())])
            for name in ["bea", "carl", "dan"] { try await peer.follow("ada", by: name, site.client) }
            #expect(try await site.ada.get("/moderation").body.contains(#"Spam <strong class="badge">3"#))
            let asked = try await site.ada.send(
                "/admin/spam/suspend", [("name", "bea@b.example"), ("token", try await site.ada.token())]
            ).body
            #expect(asked.contains("lose follows: 1") && asked.contains(#"name="name" value="bea@b.example""#))
            let app = try await site.ada.application(scopes: "admin:read admin:write")
            let list = try await app.ask("GET", "/api/v2/admin/accounts?by_domain=b.example&status=pending").body
            let ids = try JSONParser.parse(Array(list.utf8)).elements.compactMap { $0["id"]?.string }
            try #require(ids.count == 3 && list.contains(#""approved":false"#))
            #expect(
                try await app.ask("POST", "/api/v1/admin/accounts/\(ids[0])/approve").body.contains(#""approved":true"#)
            )
            #expect(
                try await app.ask("POST", "/api/v1/admin/accounts/\(ids[1])/reject").body.contains(#""suspended":true"#)
            )
            _ = try await site.ask("POST", "/api/v1/accounts/\(ids[2])/follow")
            #expect(try await site.ada.wait(for: "found: 0", at: "/admin/spam/held").contains("found: 0"))
        }
    }

    @Test("a blocklist is shown before it applies, and one that is too long is refused")
    func blocklists() async throws {
        let peer = try await TestPeer.start { request, _ in
            let padding = [UInt8](repeating: 10, count: request.target == "/long" ? 9 << 20 : 0)
            return .init(200, headers: [], body: Array("c.example".utf8) + padding)
        }
        try await FederatedSite.use(peer) { site in
            let (ada, path, token) = (site.ada, "/admin/spam/blocklists", ("token", try await site.ada.token()))
            let fields = [("address", "https://b.example/list"), token]
            _ = try await ada.send(path, fields)
            let preview = try await ada.wait(for: "Instances to block: 1", at: path)
            let version = try #require(preview.firstMatch(of: #/name="version" value="([^"]+)"/#)?.1)
            #expect(try await ada.get("/admin").body.contains("Blocklists to check"))
            _ = try await ada.send("\(path)/accept", fields + [("version", String(version))])
            #expect(try await ada.get("/admin/federation").body.contains("from a blocklist"))
            _ = try await ada.send("\(path)/remove", fields)
            #expect(try await ada.get("/admin/federation").body.contains("There are no such rules"))
            _ = try await ada.send(path, [("address", "https://b.example/long"), token])
            #expect(try await ada.wait(for: "download failed", at: path).contains("download failed"))
        }
    }
}
