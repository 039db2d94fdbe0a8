import Gateways
import HTTPServer
import Microblog
import OutgoingHTTP
import TestReceiver
import Testing
import TupleSpace
import Zlib

@testable import TestGateway

/// The other sites are receivers of this process.
@Suite("Previews of links", .timeLimit(.minutes(5)))
struct PreviewTests {
    private static let html = [(name: "Content-Type", value: "text/html; charset=utf-8")]
    private static let page = """
        <title>A page</title><meta property="og:description" content="It says\u{202E} &lt;this&gt;">
        <meta property="og:image" content="/a picture.png">
        """

    private static func reply(_ text: String) -> Receiver.Reply { .init(200, headers: html, body: Array(text.utf8)) }

    /// Calls the closure with alice, an admin, and her app, at a site that makes previews of links to `news.example`.
    private func withNews(
        _ news: Receiver, store: any SharedTupleStore = InMemoryTupleStore(),
        _ body: (TestBrowser, Application) async throws -> Void
    ) async throws {
        try await withServer(store: store, configured: { Self.configure(&$0, news) }) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            _ = try await alice.send("/admin/site", [("previews", "on"), ("token", try await alice.token())])
            try await body(alice, try await alice.application())
        }
    }

    private static func configure(_ configuration: inout GatewayConfiguration, _ news: Receiver) {
        configuration.previewHosts = ["news.example=http://127.0.0.1:\(news.port)"].compactMap { OutgoingHost($0) }
        configuration.previewTurn = .milliseconds(20)
    }

    /// - Returns: the post's id.
    private func post(_ text: String, _ more: String = "", by app: Application) async throws -> String {
        let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#)
        return String(try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    private func card(of post: String, _ app: Application) async throws -> String {
        try await app.ask("GET", "/api/v1/statuses/\(post)/card").body
    }

    /// Waits until so many previews are made or have failed.
    private func waitUntilDone(_ count: UInt64, _ store: InMemoryTupleStore) async throws {
        let done = Template([.literal(.string("link preview")), .any, .literal(.string("done")), .any])
        try await eventually("\(count) links are done") {
            try await store.acting(as: .user(BlogSpaces.server)).count(done, in: BlogSpaces.settings).count == count
        }
    }

    @Test("A page is fetched once, although the cluster is too busy at first to store its preview")
    func busyCluster() async throws {
        let (news, store) = (try await Receiver.start { _, _ in Self.reply("<title>A page</title>") }, BusyStore())
        try await withNews(news, store: store) { _, app in
            store.refuse(#""done""#, times: 2)
            let post = try await post("See https://news.example/a", by: app)
            try await eventually("the preview is there") { try await card(of: post, app) != "{}\n" }
            #expect(store.refused == 2 && news.requests.count == 1)
        }
    }

    @Test(
        "A post shows the title and the picture of its first link, on the page and in apps, and readers load nothing from other sites"
    )
    func preview() async throws {
        let picture = try samplePicture("photo.jpg")
        let news = try await Receiver.start { request, _ in
            request.target == "/a?b=c" ? Self.reply(Self.page) : .init(200, body: picture)
        }
        try await withNews(news) { alice, app in
            let post = try await post("See https://news.example/a?b=c#part and https://other.example/", by: app)
            try await eventually("the preview is there") { try await card(of: post, app) != "{}\n" }
            let shown = try await card(of: post, app)
            for part in [
                #""url":"https://news.example/a?b=c","title":"A page","description":"It says <this>""#,
                #""type":"link""#,
            ] { #expect(shown.contains(part), "\(shown)") }
            let image = try #require(
                shown.firstMatch(of: #/"image":"http:\/\/localhost(\/media\/[^"]+)"/#)?.1, "\(shown)")
            #expect(try await alice.client.get(String(image)).headers["content-type"] == "image/jpeg")
            // Without its key, nobody learns that there is such a preview.
            #expect(try await alice.client.get(String(image.prefix { $0 != "?" })).status == 404)
            let page = try await alice.client.get("/@alice/\(post)").body
            #expect(
                page.contains("<strong dir=\"auto\">A page</strong>") && page.contains("<img src=\"\(image)\""),
                "\(page)")
            let requests = news.requests
            #expect(requests.map(\.target) == ["/a?b=c", "/a%20picture.png"])
            #expect(requests.allSatisfy { $0.header("Host") == "news.example" && $0.header("Cookie") == nil })
            #expect(requests[0].header("User-Agent")?.hasPrefix("Starling") == true)
        }
    }

    @Test(
        "Only the links of public posts learn the site's address",
        arguments: [
            (#","local_only":false"#, true), (#","local_only":true"#, false), (#","visibility":"private""#, false),
        ])
    func siteName(audience: String, isNamed: Bool) async throws {
        let news = try await Receiver.start { _, _ in Self.reply(Self.page) }
        try await withServer(configured: {
            Self.configure(&$0, news)
            $0.publicAddress = PublicAddress("http://localhost")
        }) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            _ = try await alice.send("/admin/site", [("previews", "on"), ("token", try await alice.token())])
            _ = try await post("See https://news.example/a", audience, by: try await alice.application())
            try await eventually("the page and its picture are fetched") { news.requests.count == 2 }
            let agent = isNamed ? "Starling (link preview; +http://localhost/about)" : "Starling (link preview)"
            #expect(news.requests.allSatisfy { $0.header("User-Agent") == agent && $0.header("Referer") == nil })
        }
    }

    @Test("Servers fetch a page once for all posts and readers, and streams report the preview")
    func once() async throws {
        let (news, store) = (
            try await Receiver.start { _, _ in Self.reply("<title>A page</title>") }, InMemoryTupleStore()
        )
        try await withNews(news, store: store) { alice, app in
            try await withServer(store: store, configured: { Self.configure(&$0, news) }) { other in
                let socket = try await TestSocket.open(other, "/api/v1/streaming?stream=public")
                try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
                _ = try #require(await socket.text(with: "Unknown stream type"))
                var posts: [String] = []
                for number in 0..<5 { posts.append(try await post("\(number) http://news.example/", by: app)) }
                _ = try #require(await socket.text(with: "status.update"))
                for post in posts {
                    try await eventually("each shows it") { try await card(of: post, app).contains("A page") }
                }
                let trends = try await app.ask("GET", "/api/v1/trends/links").body
                #expect(trends.contains(#""accounts":"1","uses":"5""#), "\(trends)")
                let link = "/api/v1/timelines/link?url=http://news.example/"
                #expect(try await app.ask("GET", link).body.contains(#""id":"\#(posts[0])""#))
            }
            #expect(news.requests.count == 1)
        }
    }

    @Test("A link in a members-only post is popular among members only")
    func membersOnly() async throws {
        let news = try await Receiver.start { _, _ in Self.reply("<title>A page</title>") }
        try await withNews(news) { alice, app in
            let post = try await post("See http://news.example/", #","local_only":true"#, by: app)
            try await eventually("the preview is there") { try await card(of: post, app).contains("A page") }
            #expect(try await app.ask("GET", "/api/v1/trends/links").body.contains("A page"))
            #expect(try await alice.client.get("/api/v1/trends/links").body == "[]\n")
        }
    }

    @Test("A page to which only hidden posts link looks like one that nobody knows")
    func hidden() async throws {
        let news = try await Receiver.start { _, _ in Self.reply("<title>A page</title>") }
        let link = "http://news.example/"
        try await withNews(news) { alice, app in
            let hidden = try await post("See \(link)", #","visibility":"private""#, by: app)
            try await eventually("the preview is there") { try await card(of: hidden, app).contains("A page") }
            func answer(_ url: String) async throws -> RawClient.Reply {
                try await alice.client.get("/api/v1/timelines/link?url=\(url)")
            }
            let (known, unknown) = (try await answer(link), try await answer("http://news.example/other"))
            #expect(known.status == 404 && known.body == unknown.body)
            #expect(try await alice.client.get("/api/v1/trends/links").body == "[]\n")
            #expect(try await !alice.client.get("/explore/links").body.contains(link))
            let open = try await post("Look: \(link)", by: app)
            #expect(try await alice.client.get("/explore/links").body.contains("class=\"preview\" href=\"\(link)\""))
            #expect(try await answer(link).body.contains(#""id":"\#(open)""#))
        }
    }

    @Test("Redirects are followed to a limit, and nowhere but to public hosts")
    func redirects() async throws {
        let news = try await Receiver.start { request, _ in
            let place =
                switch request.target {
                case "/moved": "a/../page"
                case "/inside": "http://127.0.0.1/"
                case "/port": "https://news.example:8443/"
                case "/file": "file:///etc/passwd"
                default: "/round"
                }
            return request.target.hasSuffix("page")
                ? Self.reply("<title>A page</title>") : .init(302, headers: [("Location", place)])
        }
        let store = InMemoryTupleStore()
        try await withNews(news, store: store) { _, app in
            let moved = try await post("https://news.example/moved", by: app)
            try await eventually("it is there") { try await card(of: moved, app).contains("A page") }
            let before = news.requests.count
            var posts: [String] = []
            for path in ["inside", "port", "file", "round"] {
                posts.append(try await post("https://news.example/\(path)", by: app))
            }
            try await waitUntilDone(5, store)
            for post in posts { #expect(try await card(of: post, app) == "{}\n") }
            #expect(news.requests.count == before + 3 + 6)
        }
    }

    @Test("Only the beginning of long pages is read, packed or not, and other files are no pages")
    func sizes() async throws {
        let long = "<title>A page</title>" + String(repeating: "<p>more</p>", count: 200_000)
        let late = String(repeating: " ", count: 2 << 20) + "<title>late</title>"
        let news = try await Receiver.start { request, _ in
            switch request.target {
            case "/long": Self.reply(long)
            case "/packed":
                .init(200, headers: Self.html + [("Content-Encoding", "gzip")], body: gzipped(Array(long.utf8)))
            case "/bomb":
                .init(200, headers: Self.html + [("Content-Encoding", "gzip")], body: gzipped(Array(late.utf8)))
            case "/strange": .init(200, headers: Self.html + [("Content-Encoding", "br")], body: [1, 2, 3])
            case "/gone": .init(404, headers: Self.html, body: Array(long.utf8))
            default: .init(200, headers: [("Content-Type", "application/pdf")], body: Array(long.utf8))
            }
        }
        let store = InMemoryTupleStore()
        try await withNews(news, store: store) { _, app in
            let paths = ["long", "packed", "bomb", "strange", "gone", "file"]
            var posts: [String] = []
            for path in paths { posts.append(try await post("https://news.example/\(path)", by: app)) }
            try await waitUntilDone(UInt64(paths.count), store)
            for (path, post) in zip(paths, posts) {
                let hasCard = ["long", "packed"].contains(path)
                try await eventually("\(path)") { try await card(of: post, app).contains("A page") == hasCard }
            }
            #expect(news.requests.count == paths.count)
        }
    }

    @Test("An unreachable site is asked twice, and it never learns of links in direct posts")
    func silence() async throws {
        let news = try await Receiver.start { _, _ in .init(503) }
        let store = InMemoryTupleStore()
        try await withNews(news, store: store) { alice, app in
            _ = try await post("@alice https://news.example/secret", #","visibility":"direct""#, by: app)
            _ = try await post("https://news.example/busy", by: app)
            try await eventually("it is asked twice") { news.requests.count == 2 }
            _ = try await post("https://news.example/later", by: app)
            try await eventually("the next one is asked") { news.requests.last?.target == "/later" }
            #expect(Set(news.requests.map(\.target)) == ["/busy", "/later"])
        }
    }

    @Test("Nobody reads a private host that the operator named for push services")
    func privateHosts() async throws {
        let (inside, outside) = (
            try await Receiver.start { _, _ in Self.reply("<title>A secret</title>") },
            try await Receiver.start { _, _ in Self.reply("<title>A page</title>") }
        )
        try await withServer(configured: {
            $0.outgoingHosts = ["push.example=http://127.0.0.1:\(inside.port)"].compactMap { OutgoingHost($0) }
            // Without this, the test would ask for the address of the name.
            $0.previewHosts = ["push.example=http://127.0.0.1:\(outside.port)"].compactMap { OutgoingHost($0) }
            // Otherwise, the app below would ask more often than its limit allows.
            $0.previewTurn = .milliseconds(20)
        }) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            _ = try await alice.send("/admin/site", [("previews", "on"), ("token", try await alice.token())])
            let app = try await alice.application()
            let post = try await post("https://push.example/", by: app)
            try await eventually("the preview is there") { try await card(of: post, app).contains("A page") }
            #expect(inside.requests.isEmpty)
        }
    }
}
