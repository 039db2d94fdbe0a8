import Federation
import FederationHTTP
import Gateways
import Microblog
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("Activities that must not get lost")
struct NothingLostTests {
    private static func note(_ id: String, by author: String, _ more: JSON = [:]) -> JSON {
        let note: JSON = [
            "id": .string(id), "type": "Note", "attributedTo": .string(author), "content": "hi",
            "to": ["as:Public", "https://blog.example/users/ada"],
        ]
        return note.adding(more)
    }

    @Test("an Undo that has only an id ends a like, a boost or a follow, but only the actor's own")
    func undoByID() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let post = try await site.post("hello")
            func counts() async throws -> [Int64?] {
                let status = try await site.ask("GET", "/api/v1/statuses/\(post)")
                return [status["favourites_count"], status["reblogs_count"], status["account"]?["followers_count"]].map
                { $0?.integer }
            }
            try await peer.follow("ada", by: "ben", site.client)
            let objects = ["Like": "posts/\(post)", "Announce": "posts/\(post)", "Follow": "users/ada"]
            for (type, path) in objects {
                _ = try await peer.send(
                    type, .string("https://blog.example/\(path)"), id: "https://b.example/\(type)", to: site.client)
            }
            for (name, left): (String, [Int64?]) in [("ben", [1, 1, 2]), ("bea", [0, 0, 1])] {
                for type in objects.keys {
                    _ = try await peer.send("Undo", .string("https://b.example/\(type)"), by: name, to: site.client)
                }
                #expect(try await counts() == left)
            }
        }
    }

    @Test("a forwarded post is accepted while its instance is down, and arrives later", .timeLimit(.minutes(2)))
    func thirdInstance() async throws {
        let cy = TestPeer.id(of: "cy", at: "c.example")
        let note = Self.note("https://c.example/p/1", by: cy)
        let isDown = Mutex(true)
        let peer = try await TestPeer.start { request, _ in
            request.target != "/p/1" ? nil : isDown.withLock { $0 } ? .init(502) : TestPeer.json(note)
        }
        // The result of a fetch is remembered for ten seconds.
        let pauses = Array(repeating: Duration.seconds(1), count: 60)
        try await FederatedSite.use(
            peer, hosts: ["b.example", "c.example"], configured: { $0.federationTimes.thirdInstance = pauses }
        ) { site in
            try await peer.follow("ada", site.client)
            let activity: JSON = ["type": "Create", "actor": .string(cy), "object": note]
            #expect(try await peer.send(activity, by: TestPeer.id(of: "bea"), to: site.client).status == 202)
            isDown.withLock { $0 = false }
            while try await site.ask("GET", "/api/v1/notifications").elements.count < 2 {
                // The failed fetch is remembered for ten seconds, and faster polling would use up the app's requests.
                try await Task.sleep(for: .seconds(1))
            }
        }
    }

    @Test("another server retries a forwarded and a relayed post after the first one has stopped")
    func retriesAfterRestart() async throws {
        let (cy, store) = (TestPeer.id(of: "cy", at: "c.example"), InMemoryTupleStore())
        let (hosts, inbox) = (["b.example", "c.example"], Microblog(store: store).inbox)
        let isDown = Mutex(true)
        let peer = try await TestPeer.start { request, _ in
            guard request.target.hasPrefix("/p/") else { return nil }
            return isDown.withLock { $0 }
                ? .init(502) : TestPeer.json(Self.note("https://c.example\(request.target)", by: cy))
        }
        try await FederatedSite.use(peer, hosts: hosts, store: store) { site in
            let both = Exchange(peer: peer, site: site)
            try await peer.follow("ada", site.client)
            let activity: JSON = [
                "type": "Create", "actor": .string(cy), "object": Self.note("https://c.example/p/1", by: cy),
            ]
            #expect(try await peer.send(activity, by: TestPeer.id(of: "bea"), to: site.client).status == 202)
            try await both.submit("/admin/relays", [("address", "https://b.example/inbox")])
            try await both.send("Accept", try await both.arrival("Follow", [:]).value(at: "id"), by: "relay")
            try await both.send("Announce", "https://c.example/p/2", by: "relay")
            try await eventually("both wait") { try await inbox.deferredActivities().count == 2 }
        }
        isDown.withLock { $0 = false }
        try await withServer(
            store: store,
            configured: {
                FederatedSite.configure(&$0, peer, hosts)
                $0.federationTimes.thirdInstance = [.zero, .seconds(5), .seconds(5)]
            }
        ) { _ in
            try await eventually("both are done") { try await inbox.deferredActivities().isEmpty }
            let posts = Template([.literal(.string("cy@c.example")), .any, .any, .any, .any])
            #expect(
                try await store.acting(as: .user(BlogSpaces.server)).count(posts, in: BlogSpaces.limited).count == 2)
        }
    }

    @Test("a person is found by host-meta if WebFinger has another address")
    func hostMeta() async throws {
        let peer = try await TestPeer.start { request, _ in
            if request.target.hasPrefix("/.well-known/webfinger") { return .init(404) }
            if request.target == "/.well-known/host-meta" {
                return .init(
                    200, body: Array(#"<XRD><Link rel="lrdd" template="https://b.example/who?is={uri}"/></XRD>"#.utf8))
            }
            let found =
                #"{"subject":"acct:bea@b.example","links":[{"rel":"self","type":"application/activity+json","href":"https://b.example/users/bea"}]}"#
            return request.target == "/who?is=acct:bea@b.example" ? .init(200, body: Array(found.utf8)) : nil
        }
        try await FederatedSite.use(peer) { site in
            let found = try await site.ask("GET", "/api/v2/search?resolve=true&q=@bea@b.example")
            #expect(found.value(at: "accounts.0.acct") == "bea@b.example")
        }
    }

    @Test(
        "a forwarded deletion counts after 404, but not after 403, and ends the picture's address",
        arguments: [404, 403])
    func forwardedDeletion(_ status: Int) async throws {
        let (cy, picture) = (TestPeer.id(of: "cy", at: "c.example"), Array(smallGIF().utf8))
        let peer = try await TestPeer.start { request, _ in
            request.target == "/p/1"
                ? .init(status) : request.target == "/a.gif" ? .init(200, headers: [], body: picture) : nil
        }
        try await FederatedSite.use(peer, hosts: ["b.example", "c.example"]) { site in
            try await peer.follow("ada", site.client)
            let note = Self.note(
                "https://c.example/p/1", by: cy, ["attachment": [["type": "Image", "url": "https://c.example/a.gif"]]])
            _ = try await peer.send("Create", note, by: "cy", at: "c.example", to: site.client)
            let post = try await site.ask("GET", "/api/v1/notifications").elements.first?["status"]
            let url = try #require(post?["media_attachments"]?.elements.first?["url"]?.string)
            let path = String(url.dropFirst(8).drop { $0 != "/" })
            #expect(try await site.client.get(path).status == 200)
            let deletion: JSON = ["type": "Delete", "actor": .string(cy), "object": "https://c.example/p/1"]
            _ = try await peer.send(deletion, by: TestPeer.id(of: "bea"), to: site.client)
            try await eventually("the deletion is decided") {
                try await site.client.get(path).status == (status == 404 ? 404 : 200)
            }
        }
    }

    @Test("a followers-only post goes to the followers and the mentioned actor, and its author learns of a refusal")
    func refusedMessage() async throws {
        let peer = try await TestPeer.start { request, _ in request.method == "POST" ? .init(403) : nil }
        try await FederatedSite.use(peer) { site in
            try await peer.follow("ada", site.client)
            _ = try await site.post("@bea@b.example psst", #","visibility":"private""#)
            try await eventually("Ada is told") {
                try await site.ask("GET", "/api/v1/notifications?types[]=undelivered").elements.first?["type"]?.string
                    == "undelivered"
            }
            let note = try #require(peer.arrivals.last?.activity["object"])
            #expect(note["to"]?.ids == ["https://blog.example/users/ada/followers"])
            #expect(note["cc"]?.ids == [TestPeer.id(of: "bea")])
            #expect(try await site.ada.get("/notifications").body.contains("Your post has not reached b.example."))
        }
    }

    @Test("handles can have another domain than the site, which then never changes")
    func accountDomain() async throws {
        let store = InMemoryTupleStore()
        let keepsQuery = Mutex(false)
        let peer = try await TestPeer.start { request, _ in
            let target = keepsQuery.withLock { $0 } ? request.target : "/.well-known/webfinger"
            return .init(301, headers: [("Location", "https://blog.example\(target)")])
        }
        try await withServer(
            store: store,
            configured: {
                FederatedSite.configure(&$0, peer, ["club.example"])
                $0.federationTimes.redirect.broken = .milliseconds(100)
            }
        ) { client in
            try await TestBrowser(client, "ada").setUp()
            let admin = Microblog(store: store).federationAdmin
            try await eventually("the server's address is known") { try await admin.overview().problems.isEmpty }
            try await admin.turnOn(byOperator: "olga", accountDomain: "Club.example")
            try await eventually("the admin is told of the wrong redirect") {
                try await admin.overview().problems == [.noRedirect(from: "club.example", to: "https://blog.example")]
            }
            keepsQuery.withLock { $0 = true }
            try await eventually("the redirect works") { try await admin.overview().problems.isEmpty }
            for domain in ["club.example", "blog.example"] {
                try await eventually("WebFinger names the domain") {
                    try await client.get("/.well-known/webfinger?resource=acct:ada@\(domain)").body.contains(
                        #""acct:ada@club.example""#)
                }
            }
            #expect(try await client.get("/@ada").body.contains("ada@club.example"))
            #expect(try await client.get("/api/v1/accounts/lookup?acct=ada@club.example").status == 200)
            await #expect(throws: BlogError.self) {
                try await admin.turnOn(byOperator: "olga", accountDomain: "other.example")
            }
        }
    }
}
