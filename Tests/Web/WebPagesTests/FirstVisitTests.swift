import HTMLTemplates
import HTTPServer
@testable import Microblog
@testable import MicroblogHTTP
@testable import TestGateway
import Testing
import TupleSpace
import WebPages

/// People on slow lines see the site only if little has to come first. `BrowserTests` weighs a whole visit in a
/// browser.
@Suite("A first visit")
struct FirstVisitTests {
    private static let limit = 40_000
    /// A member's first visit misses the limit by at most this much. The number may only fall.
    private static let knownExcess = 17_000

    private let packed = ["Accept-Encoding": "gzip"]

    private func weight(of path: String, _ client: RawClient, headers: [String: String] = [:]) async throws -> Int {
        let reply = try await client.get(path, headers: packed.merging(headers) { own, _ in own })
        #expect(reply.status == 200, "\(path)")
        return try #require(reply.headers["content-length"].flatMap { Int($0) })
    }

    /// The files that a page, a stylesheet or a script makes the browser load, apart from photos and avatars.
    private func files(namedIn text: String) -> [String] {
        let patterns = [
            #/<link rel="(?:stylesheet|icon|manifest|preload|modulepreload)"[^>]* href="(/[^"]+)"/#,
            #/<script[^>]* src="(/[^"]+)"/#, #/url\("?(/[^")]+)/#, #/(?:register|import)\("(/[^"]+)"/#,
        ]
        // Only an installed app loads the script for PDFs, and nobody has one before the first visit.
        return patterns.flatMap { pattern in text.matches(of: pattern).map { String($0.1) } }
            .filter { $0 != Asset.fileScript.url }
    }

    /// The compressed sizes of a page and of all files that it needs, by their paths.
    private func weights(ofVisitTo page: String, _ client: RawClient, headers: [String: String] = [:]) async throws
        -> [String: Int]
    {
        var (weights, waiting) = ([String: Int](), [page])
        while let path = waiting.popLast() {
            guard weights[path] == nil else { continue }
            weights[path] = try await weight(of: path, client, headers: headers)
            waiting += files(namedIn: try await client.get(path, headers: headers).body)
        }
        return weights
    }

    /// The newest posts of the demo, as many as fill a page.
    private func sample() throws -> [DemoSample.Post] {
        func all(_ post: DemoSample.Post) -> [DemoSample.Post] { [post] + (post.replies ?? []).flatMap { all($0) } }
        return Array(try DemoSample().threads.flatMap { all($0) }.suffix(GatewayLimits.postsPerTimeline))
    }

    private func isFull(_ page: String) -> Bool {
        page.matches(of: #/id="post-\d+"/#).count == GatewayLimits.postsPerTimeline
    }

    @Test("takes at most 40 KB for a visitor, with a full page of text and all files that it needs")
    func size() async throws {
        let store = InMemoryTupleStore()
        for post in try sample() {
            _ = try await PostStore(store: store).post(user: post.user, topic: "tea", message: post.message)
        }
        try await withServer(store: store) { client in
            // Until a site has accounts, visitors get the post form.
            try await TestBrowser(client, "alice").setUp()
            #expect(isFull(try await client.get("/").body))
            let found = try await weights(ofVisitTo: "/", client)
            for path in [Asset.script.url, Asset.bird.url, "/manifest.webmanifest", "/worker.js"] {
                #expect(found[path] != nil, "\(path)")
            }
            let sum = found.values.reduce(0, +)
            #expect(sum <= Self.limit, "\(found)")
        }
    }

    @Test("takes more for a member, whose Home also needs a stylesheet and the post form's script")
    func sizeForMember() async throws {
        let texts = try sample().map(\.message)
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let token = ("token", try await alice.token())
            for text in texts { _ = try await alice.send("/posts", [("message", text), token]) }
            #expect(isFull(try await alice.get("/home").body))
            // A member's page is compressed only if the browser says that no other site asked for it.
            let headers = ["Cookie": alice.cookie, "Sec-Fetch-Site": "same-origin"]
            let found = try await weights(ofVisitTo: "/home", client, headers: headers)
            for path in [Asset.script.url, Asset.composerScript.url, Asset.styleFile.url] {
                #expect(found[path] != nil, "\(path)")
            }
            let sum = found.values.reduce(0, +)
            withKnownIssue("A member's first visit misses the limit.") { #expect(sum <= Self.limit) }
            #expect(sum <= Self.limit + Self.knownExcess, "\(found)")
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
            #expect(try await alice.get("/latest").body.contains("src=\"/avatars/alice.png\""))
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
