import Microblog
import Testing
import TupleSpace

@testable import TestGateway

/// No list, address or stream reveals private data to strangers.
@Suite("Private data and strangers")
struct PrivateThingsTests {
    private func withBoard(
        _ store: InMemoryTupleStore = InMemoryTupleStore(), _ body: (TestBrowser, Application) async throws -> Void
    ) async throws {
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let rights = [("topic", "board"), ("readers", "alice"), ("token", try await alice.token())]
            #expect(try await alice.send("/admin/topics", rights).status == 200)
            try await body(alice, try await alice.application())
        }
    }

    private func id(_ reply: RawClient.Reply) throws -> String {
        String(try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    /// As much of an image of one pixel as is looked at, all of it text.
    private static let dot = smallGIF()

    private func upload(_ app: Application) async throws -> (id: String, path: String) {
        let body =
            "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.gif\"\r\n\r\n\(Self.dot)\r\n--b--\r\n"
        let reply = try await app.ask("POST", "/api/v2/media", body, type: "multipart/form-data; boundary=b")
        return (try id(reply), try path(reply))
    }

    /// The path of the first image in a response.
    private func path(_ reply: RawClient.Reply) throws -> String {
        String(
            try #require(reply.body.firstMatch(of: #/"preview_url":"http:\/\/[^\/]+(\/media\/[^"]+)"/#)?.1, "\(reply)"))
    }

    @Test("a picture that is unposted or in a private topic needs the URL with its key, or its owner's token")
    func pictures() async throws {
        try await withBoard { alice, app in
            let picture = try await upload(app)
            let plain = "/media/\(picture.id)"
            #expect(picture.path.hasPrefix("\(plain)?key="))
            #expect(try await app.client.get(plain).status == 404)
            #expect(try await app.client.get(picture.path).body == Self.dot)
            #expect(try await app.ask("GET", plain).status == 200)

            let draft = #"{"status":"look","topic":"Board","media_ids":["\#(picture.id)"]}"#
            let posted = try await app.ask("POST", "/api/v1/statuses", draft)
            #expect(try path(posted) == picture.path)
            #expect(try await alice.get("/posts/\(id(posted))").body.contains("src=\"\(plain)\""))
            #expect(try await alice.get(plain).body == Self.dot)
            #expect(try await app.client.get(plain).status == 404)
            #expect(try await app.client.get(picture.path).headers["cache-control"]?.contains("private") == true)
        }
    }

    @Test("a picture that everybody may see has a plain address, until its post goes")
    func publicPictures() async throws {
        try await withBoard { _, app in
            let picture = try await upload(app)
            let draft = #"{"status":"look","topic":"tea","media_ids":["\#(picture.id)"]}"#
            let posted = try await app.ask("POST", "/api/v1/statuses", draft)
            #expect(try path(posted) == "/media/\(picture.id)")
            let shown = try await app.client.get("/media/\(picture.id)")
            #expect(shown.body == Self.dot && shown.headers["content-type"] == "image/gif")
            // A client that has the picture must soon ask whether it still exists.
            #expect(shown.headers["cache-control"] == "public, max-age=600, must-revalidate")
            let known = ["If-None-Match": try #require(shown.headers["etag"])]
            #expect(try await app.client.get("/media/\(picture.id)", headers: known).status == 304)
            // The deleted post keeps its picture, so that its author can write it anew.
            let deleted = try await app.ask("DELETE", "/api/v1/statuses/\(id(posted))")
            #expect(try path(deleted) == picture.path)
            #expect(try await app.client.get("/media/\(picture.id)", headers: known).status == 404)
        }
    }

    @Test("a stored attachment that is not a picture is served as a download, never as a page")
    func noPicture() async throws {
        let store = InMemoryTupleStore()
        try await withBoard(store) { _, app in
            let page = Tuple([
                .string("alice"), .string("text/html"), .string(""), .int(1), .int(1), .bytes(Array("<h1>Pay".utf8)),
            ])
            let id = try await store.acting(as: .user(BlogSpaces.server)).write(page, to: BlogSpaces.media, key: nil).id
            let reply = try await app.ask("GET", "/media/\(id)")
            #expect(reply.headers["content-type"] == "application/octet-stream", "\(reply)")
            #expect(reply.headers["content-disposition"] == "attachment")
        }
    }

    @Test("the public stream does not report the deletion of a private post", .timeLimit(.minutes(5)))
    func deletions() async throws {
        try await withBoard { _, app in
            let secret = try id(try await app.ask("POST", "/api/v1/statuses", #"{"status":"x","topic":"board"}"#))
            let open = try id(try await app.ask("POST", "/api/v1/statuses", #"{"status":"x","topic":"tea"}"#))
            let connection = try await app.client.connect()
            try await connection.send(
                RawClient.head("GET", "/api/v1/streaming/public", headers: [:], body: nil))
            _ = try #require(await connection.read(until: ":thump"))
            for id in [secret, open] { #expect(try await app.ask("DELETE", "/api/v1/statuses/\(id)").status == 200) }
            let told = try #require(await connection.read(until: "event: delete\ndata: \(open)"))
            #expect(!told.contains(secret), "\(told)")
            try await connection.close()
        }
    }

    @Test("admins see a waiting request only if they may read the tuples that it waits for")
    func waiting() async throws {
        var cluster = FakeCluster()
        cluster.waiting["own"] = ["bob", "alice"].map {
            .init(caller: $0, template: Template([.literal(.string("wish of \($0)"))]), timeLeft: nil)
        }
        try await withServer(cluster: cluster) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let page = try await alice.get("/spaces/own").body
            #expect(page.contains("wish of alice") && !page.contains("wish of bob"), "\(page)")
        }
    }

    @Test("reports about one person are grouped in order of arrival, each with its reporter")
    func reports() async throws {
        try await withServer { client in
            let (alice, bob, carol) = (
                TestBrowser(client, "alice"), TestBrowser(client, "bob"), TestBrowser(client, "carol")
            )
            try await alice.setUp()
            for somebody in [bob, carol] { try await somebody.signUp(invitedBy: alice) }
            let app = try await alice.application()
            let posts = [
                try id(try await app.ask("POST", "/api/v1/statuses", #"{"status":"one"}"#)),
                try id(try await app.ask("POST", "/api/v1/statuses", #"{"status":"two"}"#)),
            ]
            for (somebody, post) in [(bob, 0), (carol, 0), (bob, 1)] {
                let form = [("category", "spam"), ("comment", "\(somebody.name) on \(post)")]
                let reply = try await somebody.send(
                    "/posts/\(posts[post])/report", form + [("token", try await somebody.token())])
                #expect(reply.body.contains("The moderators will see it."), "\(reply)")
            }
            let page = try await alice.get("/moderation").body
            // Together, as they are about one person, in the order in which they came.
            let told = page.matches(of: #/from (\w+) · |<span dir="auto">(\w+ on \d)<\/span>/#).compactMap {
                ($0.1 ?? $0.2).map(String.init)
            }
            #expect(told == ["bob", "bob on 0", "carol", "carol on 0", "bob", "bob on 1"], "\(page)")
            #expect(page.matches(of: #/Mark all as resolved/#).count == 1)
        }
    }
}
