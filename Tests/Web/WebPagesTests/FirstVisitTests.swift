import BlogIndexing
import HTMLTemplates
@testable import Microblog
@testable import MicroblogHTTP
@testable import TestGateway
import Testing
import TupleSpace

/// People on slow lines see the site only if little has to come first. `BrowserTests` weighs a whole visit in a
/// browser.
@Suite("A first visit")
struct FirstVisitTests {
    private let packed = ["Accept-Encoding": "gzip"]

    private func weight(of path: String, _ client: RawClient) async throws -> Int {
        let reply = try await client.get(path, headers: packed)
        #expect(reply.status == 200)
        return try #require(reply.headers["content-length"].flatMap { Int($0) })
    }

    /// Writes a sample post with its likes and replies, but without its picture or poll.
    private func writeText(of post: DemoSample.Post, replyingTo parent: TupleID?, to blog: Microblog) async throws {
        func user(_ name: String) async throws -> SignedInUser {
            let found = try await blog.demoAccounts.signIn(AccountName(name))
            return try #require(found)
        }
        let id = try await blog.posts.post(Draft(message: post.message, inReplyTo: parent), as: user(post.user))
        for name in post.likes ?? [] { try await blog.posts.mark(id, .favourite, true, as: user(name)) }
        for reply in post.replies ?? [] { try await writeText(of: reply, replyingTo: id, to: blog) }
    }

    @Test("takes at most 40 KB for a full page of text, its script and its icon")
    func size() async throws {
        let store = InMemoryTupleStore()
        let blog = Microblog(store: store)
        let running = Task { await blog.run() }
        defer { running.cancel() }
        try await eventually("the index is ready") { blog.index.isServing }
        for post in try DemoSample().threads.suffix(12) { try await writeText(of: post, replyingTo: nil, to: blog) }
        try await withServer(store: store) { client in
            var sum = 0
            for path in ["/", Asset.script.url, Asset.bird.url] { sum += try await weight(of: path, client) }
            #expect(sum <= 40_000)
        }
    }

    @Test("shows drawn avatars without a request for each, and the page is packed once for all")
    func pictures() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            _ = try await alice.send("/posts", [("message", "hello"), ("token", try await alice.token())])
            let (plain, short) = (try await client.get("/"), try await client.get("/", headers: packed))
            #expect(plain.body.contains("<svg class=\"avatar\"") && !plain.body.contains("/avatars/alice.png"))
            #expect(short.headers["content-encoding"] == "gzip" && short.headers["vary"] == "Accept-Encoding")
            #expect(try await weight(of: "/", client) < plain.body.utf8.count / 2)
            // Her browser knows the pictures already.
            #expect(try await alice.get("/").body.contains("src=\"/avatars/alice.png\""))
        }
    }

    @Test("the drawn avatars are small, and there is one for each name")
    func drawings() {
        for name in ["alice", "_", "8", "é", ""] {
            let drawing = Avatar.inline(for: name).markup
            #expect(drawing.utf8.count < 700 && drawing.hasSuffix("</svg>") && !drawing.contains("nan"), "\(name)")
        }
        #expect(Avatar.inline(for: "alice").markup != Avatar.inline(for: "alicf").markup)
        #expect(Avatar.inline(for: "o").markup.contains("A4.6 4.6 0 0 1"))
    }
}
