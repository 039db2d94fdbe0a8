import ByteCoding
import Federation
import HTTPServer
import Microblog
import TestReceiver
import Testing
import TupleJSON
import TupleSpace
import WebBasics

@testable import TestGateway

@Suite("Remote users and posts in apps")
struct RemoteAPITests {
    private static let bea = TestPeer.id(of: "bea")
    private static let everybody = "https://www.w3.org/ns/activitystreams#Public"

    /// A note by Bea as her instance sends it.
    /// - Parameters:
    ///   - audience: her followers or everybody, and the ids of mentioned people.
    ///   - published: milliseconds since 1970.
    private static func note(
        _ number: Int, _ html: String, to audience: [String] = [everybody],
        published: UInt64 = MachineClock.wallMilliseconds, _ more: JSON = [:]
    ) -> JSON {
        let note: JSON = [
            "id": .string("https://b.example/notes/\(number)"), "type": "Note", "attributedTo": .string(bea),
            "url": .string("https://b.example/@bea/\(number)"), "content": .string(html),
            "published": .string(Timestamp.precise(milliseconds: published)),
            "to": .array(audience.map { .string($0) }),
            "tag": .array(
                audience.filter { $0.hasPrefix("https://blog.example/") }.map { id in
                    let name = "@\(id.split(separator: "/").last ?? "")@blog.example"
                    return ["type": "Mention", "href": .string(id), "name": .string(name)]
                }),
        ]
        return note.adding(more)
    }

    /// Lets the owner of an app follow Bea, who agrees.
    /// - Returns: the path of her account.
    private func follow(_ site: FederatedSite, _ peer: TestPeer) async throws -> String {
        let found = try await site.ask("GET", "/api/v2/search?type=accounts&resolve=true&q=%40bea%40b.example")
        let id = try #require(found["accounts"]?.elements.first?["id"]?.string, "\(found)")
        let relation = "/api/v1/accounts/relationships?id[]=\(id)"
        let asked = try await site.ask("POST", "/api/v1/accounts/\(id)/follow")
        // Bea accepts everybody, so apps need not show a request for the moment until she does.
        #expect(asked["following"]?.isTrue == true && asked["requested"]?.isTrue == false, "\(asked)")
        #expect(try await site.ask("GET", relation).elements.first?["requested"]?.isTrue == true)
        try await eventually("the follow arrives") { peer.types().contains("Follow") }
        let sent = try #require(peer.arrivals.first { $0.activity["type"]?.string == "Follow" }?.activity)
        #expect(try await peer.send("Accept", sent, to: site.client).status == 202)
        #expect(try await site.ask("GET", relation).elements.first?["following"]?.isTrue == true)
        return "/api/v1/accounts/\(id)"
    }

    /// The posts on Ada's home timeline, the latest first.
    private func home(_ site: FederatedSite) async throws -> [JSON] {
        try await site.ask("GET", "/api/v1/timelines/home").elements
    }

    @Test("a person is found by name and URL, by local users only, and links that lead nowhere give an empty list")
    func finding() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let search = "/api/v2/search?resolve=true&q="
            _ = try await site.client.get("\(search)%40bea%40b.example")
            _ = try await site.client.get("/api/v1/accounts/lookup?acct=bea@b.example")
            _ = try await site.app.ask("GET", "/api/v2/search?q=%40bea%40b.example")
            #expect(peer.requests.isEmpty, "\(peer.requests.map(\.target))")

            for text in ["%40bea%40b.example", "bea%40b.example", "https%3A%2F%2Fb.example%2Fusers%2Fbea"] {
                let found = try await site.ask("GET", search + text)
                let bea = try #require(found["accounts"]?.elements.first, "\(text): \(found)")
                #expect(bea["acct"]?.string == "bea@b.example" && bea["username"]?.string == "bea", "\(bea)")
                #expect(bea["url"]?.string == Self.bea && bea["uri"]?.string == Self.bea)
                #expect(bea["created_at"]?.string?.hasPrefix("20") == true, "\(bea)")
                #expect(found["statuses"]?.elements.isEmpty == true && found["hashtags"]?.elements.isEmpty == true)
            }
            for path in ["search?resolve=true&q=", "lookup?acct="] {
                let found = try await site.ask("GET", "/api/v1/accounts/\(path)carl@b.example")
                #expect((found.elements.first ?? found)["acct"]?.string == "carl@b.example", "\(found)")
            }
            // Apps open such links in a browser.
            for text in ["https%3A%2F%2Fb.example%2Fnothing%2F7", "https%3A%2F%2Fb.example%2F%40nobody%2F7"] {
                let found = try await site.ask("GET", search + text)
                #expect(found["accounts"]?.elements.isEmpty == true && found["statuses"]?.elements.isEmpty == true)
            }
        }
    }

    @Test("a followed account's post keeps its original time, URL and text")
    func posts() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let person = try await follow(site, peer)
            let published = (MachineClock.wallMilliseconds - 3_600_000) / 1_000 * 1_000
            let note = Self.note(1, "<p>Wet :blobcat:</p>", published: published)
            #expect(try await peer.send("Create", note, to: site.client).status == 202)
            try await eventually("it is on the home timeline") { try await !home(site).isEmpty }
            let post = try #require(try await home(site).first)
            #expect(post["created_at"]?.string == Timestamp.precise(milliseconds: published), "\(post)")
            #expect(post["uri"]?.string == "https://b.example/notes/1")
            #expect(post["url"]?.string == "https://b.example/@bea/1")
            #expect(post["content"]?.string?.contains(":blobcat:") == true && post["emojis"]?.elements.isEmpty == true)
            #expect(post["account"]?["acct"]?.string == "bea@b.example" && post["visibility"]?.string == "public")
            for name in ["application", "poll", "reblog", "in_reply_to_id", "edited_at"] {
                #expect(post[name]?.kind == "null", "\(name): \(post)")
            }

            let id = try #require(post["id"]?.string)
            let path = "/api/v1/statuses/\(id)"
            for action in ["favourite", "bookmark", "reblog"] { _ = try await site.ask("POST", "\(path)/\(action)") }
            let answer = try await site.post("@bea@b.example so it is", #","in_reply_to_id":"\#(id)""#)
            let mention = try await site.ask("GET", "/api/v1/statuses/\(answer)")["mentions"]?.elements.first
            #expect(mention?["acct"]?.string == "bea@b.example" && mention?["url"]?.string == Self.bea)
            try await eventually("her server learns of all") {
                Set(["Like", "Announce", "Create"]).isSubset(of: peer.types())
            }
            let boost = try await home(site).first { $0["reblog"]?["id"]?.string == id }
            #expect(boost?["created_at"]?.string != post["created_at"]?.string, "a boost has its own time")

            let statuses = try await site.ask("GET", "\(person)/statuses").elements
            #expect(statuses.map { $0["id"]?.string } == [id])
            let followers = try await site.ask("GET", "\(person)/followers").elements
            #expect(followers.map { $0["acct"]?.string } == ["ada"])
        }
    }

    @Test("an app sees each post as it is now, and only as long as its owner may")
    func caches() async throws {
        let (peer, store) = (try await TestPeer.start(), InMemoryTupleStore())
        try await FederatedSite.use(peer, store: store) { site in
            let bob = TestBrowser(site.client, "bob")
            try await bob.signUp(invitedBy: site.ada)
            let his = try await bob.application()
            let person = try await follow(site, peer)
            let followers = "\(Self.bea)/followers"
            func send(_ type: String, _ note: JSON) async throws {
                #expect(try await peer.send(type, note, to: site.client).status == 202)
            }
            try await send("Create", Self.note(1, "<p>for friends</p>", to: [followers]))
            try await eventually("it is on the home timeline") { try await !home(site).isEmpty }
            let post = try #require(try await home(site).first)
            #expect(post["visibility"]?.string == "private", "\(post)")
            let path = "/api/v1/statuses/\(try #require(post["id"]?.string))"
            // Ada has read it, so its text is in the cache.
            for page in [path, "\(path)/context", "\(path)/history"] {
                #expect(try await his.ask("GET", page).status == 404, "\(page)")
                #expect(try await site.client.get(page).status == 404, "\(page)")
            }
            let shown = try await his.ask("GET", "\(person)/statuses")
            #expect(shown.status == 200 && !shown.body.contains("for friends"), "\(shown)")

            let later = Timestamp.precise(milliseconds: MachineClock.wallMilliseconds + 1_000)
            try await send(
                "Update", Self.note(1, "<p>for good friends</p>", to: [followers], ["updated": .string(later)]))
            let edited = try await site.ask("GET", path)
            #expect(edited["content"]?.string == "<p>for good friends</p>" && edited["edited_at"]?.string != nil)

            // Another server of the cluster learns of a new profile.
            let blog = Microblog(store: store)
            let running = Task { await blog.run() }
            defer { running.cancel() }
            try await eventually("the server knows her") { blog.federation.person("bea@b.example") != nil }
            var bea = try #require(blog.federation.person("bea@b.example"))
            (bea.displayName, bea.approvesFollowers) = ("Bea B.", true)
            try await blog.federation.remember(bea)
            try await eventually("the post shows the new name") {
                let account = try await site.ask("GET", path)["account"]
                return account?["display_name"]?.string == "Bea B." && account?["locked"]?.isTrue == true
            }

            _ = try await site.ask("POST", "\(person)/unfollow")
            #expect(try await site.app.ask("GET", path).status == 404)
        }
    }

    @Test("a block hides what was read before")
    func blocks() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let person = try await follow(site, peer)
            #expect(try await peer.send("Create", Self.note(1, "<p>hello</p>"), to: site.client).status == 202)
            try await eventually("it is on the home timeline") { try await !home(site).isEmpty }
            let path = "/api/v1/statuses/\(try #require(try await home(site).first?["id"]?.string))"
            #expect(try await site.ask("GET", path)["content"]?.string == "<p>hello</p>")
            _ = try await site.ask("POST", "\(person)/block")
            #expect(try await site.app.ask("GET", path).status == 404)
            _ = try await site.ask("POST", "\(person)/unblock")
            _ = try await site.ask("POST", "/api/v1/domain_blocks", #"{"domain":"b.example"}"#)
            #expect(try await home(site).isEmpty)
            let id = person.split(separator: "/").last ?? ""
            let relation = try await site.ask("GET", "/api/v1/accounts/relationships?id[]=\(id)").elements.first
            #expect(relation?["domain_blocking"]?.isTrue == true && relation?["following"]?.isTrue == false)

            let peers = try await site.ask("GET", "/api/v1/instance/peers").elements
            #expect(peers.map(\.string) == ["b.example"])
        }
    }
}
