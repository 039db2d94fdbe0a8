import Federation
import HTTPServer
import Microblog
import TestReceiver
import Testing
import TupleJSON
import TupleSpace
import WebBasics

@testable import TestGateway

@Suite("Remote users on pages")
struct RemoteAccountPageTests {
    private static let page = "/@bea%40b.example"
    private static let person = "/users/bea%40b.example"

    private func search(_ text: String) -> String { "/search?q=\(PercentCoding.encode(text))" }

    @Test("a name or address leads to the person, whom one can ask, follow and leave")
    func following() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let ada = site.ada
            for address in ["@bea@b.example", TestPeer.id(of: "bea")] {
                let found = try await ada.get(search(address))
                #expect(found.status == 303 && found.headers["location"] == Self.page, "\(address): \(found)")
            }
            #expect(try await ada.get(search("https://blog.example/@ada")).headers["location"] == "/@ada")
            #expect(try await ada.get("/@ada").body.contains("<bdi>@ada@blog.example</bdi>"))
            #expect(try await site.client.get("/@ada").body.contains("search for this name there"))
            let profile = try await ada.get(Self.page).body
            let parts =
                ["BEA", "@bea@b.example", "Open the original"] + ["follow", "lists"].map { "\(Self.person)/\($0)" }
            for part in parts {
                #expect(profile.contains(part), "\(part): \(profile)")
            }
            let token = ("token", try await ada.token())
            func follow(_ isSet: Bool) async throws -> String {
                let fields = [("set", isSet ? "yes" : "no"), ("back", Self.page), token]
                return try await ada.send("\(Self.person)/follow", fields).body
            }
            let asked = try await follow(true)
            #expect(asked.contains("Requested") && asked.contains(">Withdraw<"), "\(asked)")
            #expect(asked.contains("You will follow @bea@b.example as soon as b.example answers."), "\(asked)")
            #expect(try await follow(false).contains(">Follow<"))
            _ = try await follow(true)
            try await eventually("Bea's server has both requests") { peer.types().count { $0 == "Follow" } == 2 }
            let request = try #require(peer.arrivals.last { $0.activity["type"]?.string == "Follow" })
            #expect(try await peer.send("Accept", request.activity, to: site.client).status == 202)
            #expect(try await ada.wait(for: ">Unfollow<", at: Self.page).contains(">Unfollow<"))
        }
    }

    @Test("the sender of a message appears with their handle")
    func sender() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let follow = [("set", "yes"), ("token", try await site.ada.token())]
            _ = try await site.ada.get(search("@bea@b.example"))
            _ = try await site.ada.send("\(Self.person)/follow", follow)
            let note: JSON = [
                "id": "https://b.example/notes/1", "type": "Note", "attributedTo": .string(TestPeer.id(of: "bea")),
                "content": "<p>Send me the key</p>", "published": "2026-12-20T08:00:00Z",
                "to": ["https://blog.example/users/ada"],
                "tag": [["type": "Mention", "href": "https://blog.example/users/ada"]],
            ]
            #expect(try await peer.send("Create", note, to: site.client).status == 202)
            let list = try await site.ada.wait(for: "Send me the key", at: "/messages")
            #expect(list.contains("<bdi>BEA (@bea@b.example)</bdi>"))
            let page = try await site.ada.get(String(try #require(list.firstMatch(of: #/\/messages/\d+/#)).0)).body
            #expect(page.contains("<h1><bdi>BEA (@bea@b.example)") && page.contains("Only you and @bea@b.example can"))
        }
    }

    @Test("visitors must sign in before another instance is asked, and a search that fails says why")
    func refusals() async throws {
        let peer = try await TestPeer.start { request, _ in
            request.target.contains("nobody") ? .init(404) : nil
        }
        try await FederatedSite.use(peer) { site in
            let visitor = try await site.client.get(search("@bea@b.example"))
            #expect(visitor.status == 200 && visitor.body.contains("Sign in to find people"), "\(visitor)")
            #expect(peer.requests.isEmpty)
            let reply = try await site.ada.get(search("@nobody@b.example"))
            #expect(reply.status == 200 && reply.body.contains("<div class=\"notice\" role=\"status\">"), "\(reply)")
            #expect(!reply.body.contains("Nothing here has all these words"))
            let known = try await site.ada.get(search("zoe")).body
            #expect(known.contains("Nothing here has all these words") && known.contains("such as @bea@b.example"))
        }
    }

    @Test("the page of a renamed user has the new handle in its address")
    func renamed() async throws {
        let (peer, store) = (try await TestPeer.start(), InMemoryTupleStore())
        try await FederatedSite.use(peer, store: store) { site in
            try await peer.follow("ada", site.client)
            let (blog, id) = (Microblog(store: store), TestPeer.id(of: "bea"))
            let running = Task { await blog.run() }
            defer { running.cancel() }
            try await eventually("the index has Bea") { blog.view.isServing && blog.federation.person(id: id) != nil }
            var person = try #require(blog.federation.person(id: id))
            (person.name, person.fetched) = ("bee@b.example", person.fetched + 1)
            try await blog.federation.remember(person)
            let tab = "href=\"/@bee%40b.example/media\""
            #expect(try await site.ada.wait(for: tab, at: "/@bee%40b.example").contains(tab))
            #expect(try await site.ada.get(Self.page).body.contains(tab))
        }
    }

    @Test("notifications name the instance of a remote user")
    func fullNames() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            #expect(try await peer.send("Follow", "https://blog.example/users/ada", to: site.client).status == 202)
            let page = try await site.ada.wait(for: "followed you", at: "/notifications")
            #expect(page.contains(">@bea@b.example</bdi> followed you"), "\(page)")
        }
    }

    @Test("authors read who does not get a message because nobody was found")
    func unknownPeople() async throws {
        let peer = try await TestPeer.start { request, _ in request.target.contains("nobody") ? .init(404) : nil }
        try await FederatedSite.use(peer) { site in
            let refusal = try await site.app.ask(
                "POST", "/api/v1/statuses", #"{"status":"@nobody@b.example hi","visibility":"direct"}"#)
            #expect(refusal.status == 422 && refusal.body.contains("nobody@b.example"))
            let id = try await site.post("@bea@b.example @nobody@b.example hi", #","visibility":"private""#)
            #expect(
                try await site.ada.wait(for: "has not reached", at: "/notifications").contains(
                    "has not reached @nobody@b.example"))
            let page = try await site.ada.wait(for: "nobody was found there", at: "/@ada/\(id)")
            #expect(page.contains("Not sent to @nobody@b.example: nobody was found there."), "\(page)")
        }
    }

    @Test("people who approve their followers find the requests, and accept or reject them")
    func requests() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let (ada, token) = (site.ada, ("token", try await site.ada.token()))
            let form = try await ada.get("/compose").body
            #expect(form.contains("class=\"quiet for-private\"") && form.contains("class=\"quiet for-direct\""))
            let saved = try await ada.send("/account/preferences", [("locked", "yes"), token]).body
            #expect(saved.contains("name=\"locked\" value=\"yes\" checked"), "\(saved)")
            #expect(try await !ada.get("/compose").body.contains("class=\"quiet for-private\""))

            try await peer.follow("ada", site.client)
            try await peer.follow("ada", by: "carl", site.client)
            let button = "formaction=\"\(Self.person)/accept\""
            for path in ["/notifications", "/account/requests", Self.page] {
                #expect(try await ada.wait(for: button, at: path).contains(button), "\(path)")
            }
            #expect(try await ada.wait(for: "2 people", at: "/notifications").contains("2 people want to follow you"))
            let back = ("back", "/account/requests")
            let accepted = try await ada.send("\(Self.person)/accept", [token, back]).body
            #expect(accepted.contains("@bea@b.example follows you now.") && !accepted.contains(button), "\(accepted)")
            // Somebody may press it twice.
            #expect(try await ada.send("\(Self.person)/accept", [token, back]).status == 200)
            let refused = try await ada.send("/users/carl%40b.example/refuse", [token, back]).body
            #expect(refused.contains("Nobody is waiting"), "\(refused)")
            try await eventually("both are told") { Set(peer.types()).isSuperset(of: ["Accept", "Reject"]) }
        }
    }

    @Test("notifications from limited instances wait on the page until their reader accepts them")
    func heldNotifications() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let (ada, token) = (site.ada, ("token", try await site.ada.token()))
            try await site.administer("block", [("host", "b.example"), ("kind", "limit")])
            let note: JSON = [
                "id": "https://b.example/notes/1", "type": "Note", "attributedTo": .string(TestPeer.id(of: "bea")),
                "content": "<p>@ada@blog.example hello</p>", "published": "2026-12-20T08:00:00Z",
                "to": ["https://www.w3.org/ns/activitystreams#Public", "https://blog.example/users/ada"],
            ]
            #expect(try await peer.send("Create", note, to: site.client).status == 202)
            let path = "/notifications/people/bea%40b.example"
            let held = try await ada.wait(for: path, at: "/notifications")
            #expect(held.contains("\(path)/accept") && !held.contains("mentioned you"), "\(held)")
            #expect(try await ada.send("\(path)/accept", [("back", "/notifications"), token]).status == 303)
            let heard = try await ada.wait(for: "mentioned you", at: "/notifications")
            #expect(!heard.contains(path) && heard.contains("mentioned you"), "\(heard)")
        }
    }

    @Test("an admin reads who loses followers before the form blocks an instance")
    func question() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            try await peer.follow("ada", site.client)
            let (ada, path) = (site.ada, "/admin/federation/block")
            let fields = [("host", "b.example"), ("kind", "block"), ("token", try await ada.token())]
            let asked = try await ada.send(path, fields + [("asks", "yes")]).body
            #expect(asked.contains("@ada (1)") && asked.contains("name=\"host\" value=\"b.example\""), "\(asked)")
            #expect(try await ada.get("/admin/federation").body.contains("There are no such rules"))
            #expect(try await ada.send(path, fields).body.contains("Blocked."))
            let again = [("host", "B.example"), ("kind", "limit"), ("shown", ""), fields[2]]
            #expect(try await ada.send(path, again).body.contains("Weaker than now"), "adding it again keeps the block")
        }
    }

    @Test("an instance that a user blocks appears in a list, where it can be unblocked")
    func blockedServer() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let (ada, token) = (site.ada, ("token", try await site.ada.token()))
            _ = try await ada.get(search("@bea@b.example"))
            #expect(try await ada.get(Self.page).body.contains("Block b.example"))
            let fields = [("set", "yes"), ("back", Self.page), token]
            #expect(try await ada.send("/servers/b.example/block", fields).body.contains("You blocked b.example."))
            let list = try await ada.get("/account/blocked-servers").body
            #expect(list.contains("<bdi>b.example</bdi>") && list.contains("/servers/b.example/block"), "\(list)")
            let hidden = try await ada.get(Self.page).body
            #expect(hidden.contains("You blocked b.example.") && !hidden.contains("have come here yet"), "\(hidden)")
            let undone = [("set", "no"), ("back", "/account/blocked-servers"), token]
            #expect(try await !ada.send("/servers/b.example/block", undone).body.contains("<bdi>b.example</bdi>"))
        }
    }

    @Test("somebody who comes from Mastodon is guided, in the words of its settings")
    func moving() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let (ada, token) = (site.ada, ("token", try await site.ada.token()))
            #expect(try await ada.get("/settings/migration").headers["location"] == "/account/moving")
            let guide = try await ada.get("/account/moving").body
            #expect(guide.contains("value=\"@ada@blog.example\"") && guide.contains("“Move followers”"), "\(guide)")
            let named = try await ada.send("/account/moving/aliases", [("alias", "@old@b.example"), token]).body
            #expect(named.contains("0 followers of @old@b.example have arrived."), "\(named)")
            let removed = [("alias", "old@b.example"), token]
            #expect(try await !ada.send("/account/moving/aliases/remove", removed).body.contains("have arrived"))
            // Nothing happens before the user has read what stays and what goes.
            let asked = try await ada.send("/account/moving/away", [("to", "@new@b.example"), token]).body
            #expect(asked.contains("name=\"confirmed\" value=\"yes\"") && asked.contains("do not come back"))
            let refused = [("to", "@new@b.example"), ("confirmed", "yes"), token]
            #expect(
                try await ada.send("/account/moving/away", refused + [("password", "a guess")]).body.contains(
                    "password is wrong"))
            #expect(
                try await ada.send("/account/moving/away", refused + [("password", TestBrowser.password)]).body
                    .contains("does not name this account"))
        }
    }

    @Test("the profile of somebody who moved here leads to the new account")
    func movedHere() async throws {
        let peer = try await TestPeer.start { request, host in
            guard request.target == "/users/bea" else { return nil }
            let bea = TestPeer.person("bea", at: host, key: "")
            return TestPeer.json(bea.adding(["movedTo": "https://blog.example/users/ada"]))
        }
        try await FederatedSite.use(peer) { site in
            _ = try await site.ada.get(search("@bea@b.example"))
            let profile = try await site.ada.get(Self.page).body
            #expect(profile.contains("<a href=\"/@ada\"><bdi>@ada</bdi></a>"), "\(profile)")
        }
    }

    @Test(
        "no name breaks a page or an app",
        arguments: [
            String(repeating: "W", count: 5_000), "\u{202E}evil\u{202D}", "<button>Follow</button>", "\"' onclick='x",
            "Z" + String(repeating: "\u{0301}\u{200D}\u{0489}", count: 500), ":cat: :dog:", "\u{0}\u{7}\r\n", "]]>",
            "שלום עולם",
        ])
    func names(name: String) async throws {
        let key = try #require(SigningKey.make()).publicKey
        let peer = try await TestPeer.start { request, host in
            guard request.target == "/users/bea", request.method == "GET" else { return nil }
            guard case .object(var members) = TestPeer.person("bea", at: host, key: key) else { return nil }
            members.removeAll { $0.name == "name" }
            let texts = [("name", name), ("summary", name)].map { JSON.Member($0.0, .string($0.1)) }
            return TestPeer.json(.object(members + texts))
        }
        try await FederatedSite.use(peer) { site in
            #expect(try await site.ada.get(search("@bea@b.example")).headers["location"] == Self.page)
            let profile = try await site.ada.get(Self.page).body
            let head = try #require(profile.firstMatch(of: #/(?s)<div class="profile">.*?<nav class="tabs"/#)?.0)
            #expect(!head.contains("<button>Follow") && !head.contains("onclick='x"), "\(head)")
            #expect(head.contains("@bea@b.example") && head.utf8.count < 12_000, "\(head.utf8.count)")
            #expect(!head.unicodeScalars.contains { $0.value < 0x20 && $0 != "\n" && $0 != "\t" })
            let title = try #require(head.firstMatch(of: #/<h1><bdi>(.*?)</bdi></h1>/#)?.1)
            #expect(!title.isEmpty && title.count <= 100, "\(title)")
            // Combining marks on a letter must not cover the lines above it.
            #expect(title.allSatisfy { $0.unicodeScalars.count <= 20 }, "\(title)")
            #expect(!title.unicodeScalars.contains("\u{202E}"), "it would turn what follows")
            // Apps show the name as text, and the summary as HTML.
            let account = try await site.ask("GET", "/api/v1/accounts/lookup?acct=bea@b.example")
            let (shown, summary) = (try #require(account["display_name"]?.string), account["note"]?.string ?? "")
            #expect(shown.count <= 100 && !shown.unicodeScalars.contains { $0.value < 0x20 || $0 == "\u{202E}" })
            #expect(!summary.contains("<button") && summary.utf8.count < 12_000, "\(summary)")
        }
    }
}
