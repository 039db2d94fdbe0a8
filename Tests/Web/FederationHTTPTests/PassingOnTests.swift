import Federation
import TestReceiver
import TestPlan
import Testing
import TupleJSON

@testable import TestGateway

@Suite("What instances pass on, and compare")
struct PassingOnTests {
    @Test("A signed reply to a local post goes to the author's followers at other instances, and so does its deletion")
    func forwarding() async throws {
        try await Exchange.use { both in
            try await both.peer.follow("ada", by: "cy", at: "c.example", both.site.client)
            let parent =
                #""inReplyTo":"https://blog.example/posts/\#(try await both.site.post("hello"))","content":"hi""#
            let signature = #","signature":{"type":"RsaSignature2017"}"#
            try await both.send("Create", Exchange.note(1, parent))
            try await both.send("Create", Exchange.note(2, parent), signature)
            try await both.arrival("Create", ["object.id": "https://b.example/notes/2"], at: "c.example")
            try await both.send("Delete", "https://b.example/notes/2", signature)
            try await both.arrival("Delete", ["object": "https://b.example/notes/2"], at: "c.example")
            let forwarded = both.peer.arrivals.filter { $0.activity.has(["actor": TestPeer.id(of: "bea")]) }
            #expect(forwarded.map(\.host) == ["c.example", "c.example"])
        }
    }

    @Test(
        "A followers-only post reaches followers whom nobody has approved, with the digest of a list that only their instance gets"
    )
    func followersOnly() async throws {
        try await Exchange.use { both in
            try await both.peer.follow("ada", by: "cy", at: "c.example", both.site.client)
            _ = try await both.site.post("quiet", #","visibility":"private""#)
            try await both.arrival("Create", ["to.0": "https://blog.example/users/ada/followers"])
            let request = try #require(both.peer.arrivals.last { $0.host == "b.example" }?.request)
            let site = try #require(SiteAddress("https://blog.example"))
            #expect(
                request.header(FollowerDigest.header)
                    == FollowerDigest(of: "ada", followers: [TestPeer.id(of: "bea")], at: site).field)
            #expect(request.header("Signature")?.contains("collection-synchronization") == true)
            let path = "/users/ada/followers_synchronization"
            #expect(try await both.site.client.get(path, headers: documentHeaders).status == 401)
            let list = try JSONText.parse(try await both.peer.ask(path, both.site.client).body)
            #expect(list["orderedItems"]?.ids == [TestPeer.id(of: "bea")])
        }
    }

    @Test("The pin of a followers-only post is sent, and only instances with a follower can fetch it")
    func closedPin() async throws {
        try await Exchange.use { both in
            let (post, other) = try await (
                both.site.post("quiet", #","visibility":"private""#), both.site.post("too", #","visibility":"private""#)
            )
            _ = try await both.site.ask("POST", "/api/v1/statuses/\(post)/pin")
            let address = "https://blog.example/posts/\(post)"
            try await both.arrival("Add", ["object": address])
            for (host, ids, status) in [("b.example", [address], 200), ("c.example", [], 404)] {
                let featured = try await both.peer.ask("/users/ada/featured", at: host, both.site.client)
                #expect(try JSONText.parse(featured.body)["orderedItems"]?.ids == ids)
                let reply = try await both.peer.ask("/posts/\(post)", at: host, both.site.client)
                #expect(reply.status == status)
                if status == 200 {
                    #expect([reply, featured].allSatisfy { $0.headers["cache-control"] == "private, no-store" })
                }
            }
            #expect(try await both.peer.ask("/posts/\(other)", both.site.client).status == 404)
            let unproven =
                #"keyId="\#(TestPeer.id(of: "bea"))#main-key",headers="(request-target) date",signature="AAAA""#
            for headers in [documentHeaders, documentHeaders.merging(["Signature": unproven]) { $1 }] {
                for path in ["/posts/\(post)", "/users/ada/featured"] {
                    let body = try await both.site.client.get(path, headers: headers).body
                    #expect(!body.contains("quiet") && !body.contains(address))
                }
            }
        }
    }

    @Test("An instance whose only known actor is blocked gets edits of older posts, and changes of the profile")
    func despiteBlock() async throws {
        try await Exchange.use { both in
            let old = try await both.site.post("old")
            let bea = try await both.site.ask("GET", "/api/v1/accounts/lookup?acct=bea@b.example").value(at: "id")
            _ = try await both.site.ask("POST", "/api/v1/accounts/\(bea)/block")
            for post in [try await both.site.post("new"), old] {
                _ = try await both.site.ask("PUT", "/api/v1/statuses/\(post)", #"{"status":"edited"}"#)
            }
            _ = try await both.site.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"display_name":"A"}"#)
            try await both.arrival("Update", ["object.name": "A"])
            try await both.arrival("Update", ["object.id": "https://blog.example/posts/\(old)"])
            #expect(both.peer.types().count { $0 == "Update" } == 2)
        }
    }

    @Test("A suspension that arrives while its instance is blocked applies after the block")
    func suspensionDuringBlock() async throws {
        try await Exchange.use { both in
            let bea = try await both.site.ask("GET", "/api/v1/accounts/lookup?acct=bea@b.example").value(at: "id")
            let person = TestPeer.person("bea", at: "b.example", key: both.peer.publicKey)
            try await both.site.administer("block", [("host", "b.example"), ("confirmed", "yes")])
            #expect(try await both.peer.send("Update", person, to: both.site.client).status == 403)
            try await both.send("Update", person.adding(["suspended": true]).text)
            try await both.site.administer("unblock", [("host", "b.example")])
            try await both.expect("accounts/\(bea)", ["suspended": "true"])
        }
    }

    @Test("A forwarded deletion applies while the post's author is suspended")
    func deletionDuringSuspension() async throws {
        try await Exchange.use { both in
            try await both.peer.follow("ada", by: "cy", at: "c.example", both.site.client)
            let id = try await both.create(1, #""content":"spam""#)
            let person = TestPeer.person("bea", at: "b.example", key: both.peer.publicKey)
            try await both.send("Update", person.adding(["suspended": true]).text)
            let deletion: JSON = [
                "type": "Delete", "actor": .string(TestPeer.id(of: "bea")), "object": "https://b.example/notes/1",
            ]
            _ = try await both.peer.send(deletion, by: TestPeer.id(of: "cy", at: "c.example"), to: both.site.client)
            try await both.send("Update", person.text)
            try await eventually("the post is gone") {
                try await both.site.app.ask("GET", "/api/v1/statuses/\(id)").status == 404
            }
        }
    }

    @Test("Edits and profiles reach an instance without followers, and an app's deletion does so at once", .timed)
    func changes() async throws {
        try await Exchange.use { both in
            _ = try await both.site.ask("GET", "/api/v2/search?resolve=true&q=@cy@c.example")
            let post = try await both.site.post("one")
            _ = try await both.site.ask("PUT", "/api/v1/statuses/\(post)", #"{"status":"two"}"#)
            try await both.arrival("Update", ["object.content": "<p>two</p>"], at: "c.example")
            _ = try await both.site.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"display_name":"A"}"#)
            try await both.arrival("Update", ["object.name": "A"], at: "c.example")
            let start = ContinuousClock.now
            _ = try await both.site.ask("DELETE", "/api/v1/statuses/\(post)")
            try await both.arrival("Delete", [:], at: "c.example")
            #expect(ContinuousClock.now - start < .milliseconds(FederationLimits.deletionMilliseconds))
        }
    }

    @Test("Two relays on one host are two subscriptions, whose Follow is not addressed to the public")
    func relays() async throws {
        try await Exchange.use { both in
            for tag in ["birds", "bikes"] {
                try await both.submit("/admin/relays", [("address", "https://c.example/\(tag)/inbox")])
            }
            try await both.arrival("Follow", ["to": "null"], at: "c.example")
            #expect(try await both.site.ada.get("/admin/relays").body.contains("birds"))
            try await both.submit("/admin/relays/remove", [("host", "https://c.example/birds/inbox")])
            let page = try await both.site.ada.get("/admin/relays").body
            #expect(page.contains("bikes") && !page.contains("birds"))
        }
    }

    @Test("A hashtag counts as it is written, a picture without a size gets none, and a fetched edit is applied")
    func reading() async throws {
        try await Exchange.use { both in
            let words =
                ##""content":"<a href='https://b.example/tags/x' class='mention hashtag'>#<span>Łódź</span></a>""##
            let rest =
                ##","tag":{"type":"Hashtag","name":"#lodz"},"attachment":{"type":"Image","url":"https://b.example/a.png"}"##
            let id = try await both.create(1, words + rest)
            try await both.expect(
                "statuses/\(id)", ["tags.1": "null", "media_attachments.0.meta.original.width": "null"])
            try await both.expect("timelines/tag/%C5%82%C3%B3d%C5%BA", ["0.id": id])
            both.serve("/notes/1", Exchange.note(1, #""content":"new","updated":"2026-01-01T00:00:00Z""#))
            _ = try await both.site.ask("GET", "/api/v1/statuses/\(id)/context")
            try await both.expect("statuses/\(id)", ["content": "<p>new</p>"], waits: true)
        }
    }
}
