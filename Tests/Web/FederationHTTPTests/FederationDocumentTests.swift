import Federation
import Gateways
import HTTPServer
import Microblog
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import FederationHTTP
@testable import TestGateway

@Suite("Documents for other instances")
struct FederationDocumentTests {
    @Test(
        "are for clients that prefer them to pages",
        arguments: [
            ("application/activity+json", true), ("text/html", false), ("*/*", false),
            ("application/ld+json; profile=\"https://www.w3.org/ns/activitystreams\"", true),
            ("text/html, application/activity+json", false), ("application/activity+json, text/html;q=0.1", true),
            ("text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8", false),
            ("text/html, application/activity+json;q=0.9", false),
        ])
    func wanted(accept: String, isWanted: Bool) { #expect(FederationHTTP.wantsDocument(accept: accept) == isWanted) }

    @Test("share their URLs with pages, and both say on what the response depends")
    func sharedAddresses() async throws {
        try await FederatedSite.use(TestPeer.start()) { site in
            let client = site.client
            let post = try await site.post("A wet day #rain")
            for path in ["/users/ada", "/@ada", "/posts/\(post)", "/@ada/\(post)"] {
                let document = try await client.get(path, headers: documentHeaders)
                #expect(document.headers["content-type"] == "application/activity+json", "\(path): \(document)")
                let page = try await client.get(path, headers: ["Accept": "text/html"])
                #expect(page.status != 301 ? page.headers["content-type"]?.hasPrefix("text/html") == true : true)
                #expect([document, page].allSatisfy { $0.headers["vary"]?.contains("Accept") == true }, "\(path)")
            }
            let note = try await client.document("/posts/\(post)")
            #expect(note["id"]?.string == "https://blog.example/posts/\(post)" && note["type"]?.string == "Note")
            #expect(note["attributedTo"]?.string == "https://blog.example/users/ada")
            #expect(note["content"]?.string?.contains("A wet day") == true, "\(note)")
            #expect(note["tag"]?.elements.first?["name"]?.string == "#rain", "\(note)")
        }
    }

    @Test("describe people, their posts and the site, and WebFinger leads to them")
    func people() async throws {
        try await FederatedSite.use(TestPeer.start()) { site in
            let client = site.client
            let person = try await client.document("/users/ada")
            #expect(person["inbox"]?.string == "https://blog.example/users/ada/inbox", "\(person)")
            #expect(person["publicKey"]?["publicKeyPem"]?.string?.contains("PUBLIC KEY") == true)
            let actor = try await client.document("/actor")
            #expect(actor["preferredUsername"]?.string == "blog.example")
            let names = [
                "acct:ada@blog.example": "https://blog.example/users/ada",
                "https://blog.example/actor": "https://blog.example/actor",
                "https://blog.example/users/ada": "https://blog.example/users/ada",
                "acct:blog.example@blog.example": "https://blog.example/actor",
            ]
            for (name, id) in names {
                let found = try await client.get(
                    "/.well-known/webfinger?resource=\(name)", headers: ["Host": "blog.example"])
                #expect(
                    found.body.contains(#""rel":"self","type":"application/activity+json","href":"\#(id)""#), "\(found)"
                )
            }
            for number in 1...3 { _ = try await site.post("number \(number)") }
            let outbox = try await client.document("/users/ada/outbox")
            #expect(outbox["totalItems"]?.integer == 3)
            let page = try await client.document("/users/ada/outbox?page=1")
            let texts = page["orderedItems"]?.elements.compactMap { $0["object"]?["content"]?.string }
            #expect(texts == ["<p>number 3</p>", "<p>number 2</p>", "<p>number 1</p>"], "\(page)")
            #expect(try await client.document("/users/ada/followers")["totalItems"]?.integer == 0)
            // Somebody else's name, or none, has no document.
            for path in ["/users/nobody", "/users/nobody/outbox", "/posts/7"] {
                #expect(try await client.get(path, headers: documentHeaders).status == 404, "\(path)")
            }
        }
    }

    @Test("are not for instances that an admin blocks, but everybody may have the site's own key")
    func blockedServers() async throws {
        try await FederatedSite.use(TestPeer.start()) { site in
            let client = site.client
            try await site.administer("block", [("host", "b.example"), ("comment", "spam")])
            let signed = #"keyId="https://www.b.example/x#main-key",headers="date",signature="eA==""#
            let headers = documentHeaders.merging(["Signature": signed]) { own, _ in own }
            try await eventually("it is blocked") { try await client.get("/users/ada", headers: headers).status == 403 }
            #expect(try await client.get("/users/ada/outbox", headers: headers).status == 403)
            #expect(try await client.get("/actor", headers: headers).status == 200)
            #expect(try await client.get("/users/ada", headers: documentHeaders).status == 200)
        }
    }

    @Test("are only for instances that sign their requests, if the site demands that")
    func signatures() async throws {
        let (peer, store) = (try await TestPeer.start(), InMemoryTupleStore())
        try await FederatedSite.use(peer, hosts: ["b.example", "c.example"], store: store) { site in
            let client = site.client
            let server = store.acting(as: .user(BlogSpaces.server))
            let template = Template([.literal(.string("federation")), .type(.map)])
            let taken = try await server.takeAll(template, from: BlogSpaces.settings, page: Page(limit: 1)).tuples
            guard case .map(let entries)? = taken.first?.tuple.fields[1] else {
                Issue.record("there is no setting")
                return
            }
            let signed = (entries + [.init(key: "signed", value: .bool(true))]).sorted { $0.key < $1.key }
            _ = try await server.write(
                Tuple([.string("federation"), .map(signed)]), to: BlogSpaces.settings, lease: nil)
            try await eventually("nobody gets documents without a signature") {
                try await client.get("/users/ada", headers: documentHeaders).status == 401
            }
            for path in ["/users/ada", "/users/ada/outbox", "/users/ada/followers"] {
                #expect(try await peer.ask(path, client).status == 200, "\(path)")
                #expect(try await client.get(path, headers: documentHeaders).status == 401, "\(path)")
            }
            #expect(peer.requests.count { $0.target == "/users/bea" } == 1)
            // Otherwise, two such instances would wait for each other's key.
            #expect(try await client.get("/actor", headers: documentHeaders).status == 200)
            #expect(try await client.get("/.well-known/webfinger?resource=acct:ada@blog.example").status == 200)
            try await site.administer("block", [("host", "c.example")])
            try await eventually("a blocked server gets nothing") {
                try await peer.ask("/users/ada", at: "c.example", client).status == 403
            }
        }
    }

    @Test("name the public replies to a post, so that other instances can show the whole thread")
    func answers() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let post = try await site.post("Is it raining?")
            let own = try await site.post("Yes", #","in_reply_to_id":"\#(post)""#)
            _ = try await site.post("No", #","in_reply_to_id":"\#(post)","visibility":"direct""#)
            let reply: JSON = [
                "id": "https://b.example/notes/1", "type": "Note", "attributedTo": "https://b.example/users/bea",
                "content": "<p>A little</p>", "inReplyTo": .string("https://blog.example/posts/\(post)"),
                "to": ["https://www.w3.org/ns/activitystreams#Public"], "published": "2026-12-20T08:00:00Z",
            ]
            #expect(try await peer.send("Create", reply, to: site.client).status == 202)
            let list = try #require(try await site.client.document("/posts/\(post)")["replies"]?["id"]?.string)
            let path = String(list.dropFirst("https://blog.example".utf8.count))
            let answers = ["https://blog.example/posts/\(own)", "https://b.example/notes/1"]
            try await eventually("both are there") {
                try await site.client.document(path)["items"]?.elements.compactMap(\.string) == answers
            }
            let next = try await site.client.document("/posts/\(post)").path(at: "replies.first.next")
            #expect(try await site.client.document(next).has(["type": "CollectionPage", "items.1": answers[1]]))
            #expect(try await site.client.get("/posts/7/replies", headers: documentHeaders).status == 404)
        }
    }

    @Test("lead to quoted posts on other instances, whose authors are notified")
    func quotes() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let note: JSON = [
                "id": "https://b.example/notes/1", "type": "Note", "attributedTo": "https://b.example/users/bea",
                "url": "https://b.example/@bea/1", "content": "<p>It rains, @ada</p>",
                "to": ["https://www.w3.org/ns/activitystreams#Public", "https://blog.example/users/ada"],
                "published": "2026-12-20T08:00:00Z",
            ]
            #expect(try await peer.send("Create", note, to: site.client).status == 202)
            func quoted() async throws -> String? {
                let path = "/api/v2/search?resolve=true&q=https%3A%2F%2Fb.example%2Fnotes%2F1"
                return try await site.ask("GET", path)["statuses"]?.elements.first?["id"]?.string
            }
            try await eventually("the post is here") { try await quoted() != nil }
            let id = try #require(try await quoted())
            let quote = try await site.post("Bring umbrellas", #","quoted_status_id":"\#(id)""#)
            let document = try await site.client.document("/posts/\(quote)")
            let content = document["content"]?.string ?? ""
            #expect(
                content.contains(#"href="https://b.example/@bea/1""#) && content.contains("umbrellas"), "\(content)")
            #expect(document["tag"]?.elements.first?["name"]?.string == "@bea@b.example", "\(document)")
            try await eventually("Bea's server gets it") { peer.types().contains("Create") }

            _ = try await site.post(
                "@bea@b.example Only for you", #","visibility":"direct","quoted_status_id":"\#(id)""#)
            func direct() -> String? {
                peer.arrivals.compactMap { $0.activity["object"]?["content"]?.string }.first { $0.contains("Only for") }
            }
            try await eventually("Bea's server gets the direct post") { direct() != nil }
            #expect(direct()?.contains(#"href="https://b.example/@bea/1""#) == true, "\(direct() ?? "")")
        }
    }

    @Test("get 503 instead of 404 from WebFinger while a server cannot read its data yet")
    func startingServer() async throws {
        let store = BreakableStore()
        store.isBroken.withLock { $0 = true }
        try await withServer(store: store, configured: { $0.microblog.viewPatience = .zero }) { client in
            let name = "/.well-known/webfinger?resource=acct:ada@127.0.0.1"
            let answer = try await client.get(name)
            #expect(answer.status == 503)
        }
    }

    @Test("do not exist before an admin turns federation on, and end with it")
    func turningOff() async throws {
        try await withServer(configured: { $0.publicAddress = PublicAddress("https://blog.example") }) { client in
            let ada = TestBrowser(client, "ada")
            try await ada.setUp()
            #expect(
                try await client.get("/users/ada", headers: documentHeaders).headers["content-type"]?.hasPrefix(
                    "text/html") == true)
            #expect(try await client.get("/actor", headers: documentHeaders).status == 404)
            #expect(try await client.json("/inbox", "{}").status == 404)
            let name = try await client.get("/.well-known/webfinger?resource=acct:ada@blog.example")
            #expect(name.status == 200 && !name.body.contains("activity+json"))
        }
        try await FederatedSite.use(TestPeer.start()) { site in
            let client = site.client
            let post = try await site.post("still here")
            try await site.administer("off")
            try await eventually("the inbox is closed") { try await client.json("/inbox", "{}").status == 404 }
            // Other instances need the key to believe that the follows have ended.
            _ = try await client.document("/users/ada")
            let page = try await client.get("/posts/\(post)", headers: documentHeaders)
            #expect(page.headers["content-type"]?.hasPrefix("text/html") == true)
        }
    }
}
