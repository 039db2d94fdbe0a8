import HTTPServer
import Microblog
import Synchronization
import Testing
import TupleSpace

import WebPages
@testable import TestGateway

@Suite("The web page")
struct WebTests {
    private let store = InMemoryTupleStore()
    private var blog: PostStore { PostStore(store: store) }

    private func fields(_ message: String, key: String = "0123456789abcdef", back: String = "/") -> [(String, String)] {
        [("key", key), ("back", back), ("user", "alice"), ("topic", "tea"), ("message", message)]
    }

    @Test("shows posts of all, of a topic and of a user")
    func timelines() async throws {
        _ = try await blog.post(user: "alice", topic: "tea", message: "Earl & Grey\nsecond line")
        _ = try await blog.post(user: "bob", topic: "rain", message: "wet")
        try await withServer(store: store) { client in
            let all = try await client.get("/")
            #expect(all.status == 200 && all.headers["content-type"] == "text/html; charset=utf-8")
            #expect(all.body.contains("Earl &amp; Grey\nsecond line") && all.body.contains(">wet</p>"))
            #expect(all.body.contains(#"href="/tags/tea""#) && all.body.contains(#"href="/@bob""#))
            #expect(all.body.contains("id=\"message\""))
            let topic = try await client.get("/topics/tea")
            #expect(
                topic.body.contains("Earl") && !topic.body.contains(">wet</p>") && topic.body.contains(#"value="tea""#))
            let user = try await client.get("/users/bob")
            #expect(
                user.body.contains(">wet</p>") && !user.body.contains("Earl") && !user.body.contains("id=\"message\""))
            #expect(try await client.get("/topics/none").body.contains("You could be the first."))
        }
    }

    @Test("escapes whatever anyone wrote, and survives tuples that are no posts")
    func escaping() async throws {
        let wild = #"<script>alert("x")</script>'&"#
        _ = try await store.write(
            PostTuple.plain(user: wild, topic: wild + "/ ..", message: wild + "\u{0}\u{7}"), to: "blog", key: nil)
        _ = try await store.write(PostTuple.plain(user: "", topic: ".", message: ""), to: "blog", key: nil)
        _ = try await store.write(Tuple([.int(1), .null, .bytes([0xff])]), to: "blog", key: nil)
        _ = try await store.write(
            PostTuple.plain(user: "a", topic: "b", message: String(repeating: "z", count: 900_000)), to: "blog",
            key: nil)
        try await withServer(store: store) { client in
            let page = try await client.get("/")
            #expect(
                page.status == 200 && !page.body.contains("<script>alert") && page.body.contains("&lt;script&gt;alert"))
            #expect(page.body.utf8.count < 56_000 && page.body.contains("too long to show in full"))
            #expect(
                try await client.get("/users/%3Cscript%3Ealert(%22x%22)%3C%2Fscript%3E%27%26").body.contains(
                    "&lt;script&gt;"))
        }
    }

    @Test("has no control character of anybody's in it, whatever they wrote and wherever it stands")
    func controlCharacters() async throws {
        let wild = "t\u{0}\u{1b}\u{9b}\r\u{7f}"
        _ = try await store.write(PostTuple.plain(user: wild, topic: wild, message: wild), to: "blog", key: nil)
        try await withServer(store: store) { client in
            for path in ["/", "/topics/t%00%1B%C2%9B%0D%7F", "/users/t%00%1B%C2%9B%0D%7F", "/topics/%07"] {
                let page = try await client.get(path)
                let controls = page.body.unicodeScalars.filter {
                    $0.properties.generalCategory == .control && $0 != "\n" && $0 != "\t"
                }
                #expect(page.status == 200 && page.body.contains("\u{fffd}") && controls.isEmpty, "\(path)")
            }
        }
    }

    @Test("finds a topic given with #, and also older posts whose topic includes the #")
    func signs() async throws {
        _ = try await blog.post(user: "alice", topic: "tea", message: "Earl Grey")
        try await withServer(store: store) { client in
            #expect(try await client.get("/topics/%23tea").body.contains("Earl Grey"))
            _ = try await store.write(
                PostTuple.plain(user: "bob", topic: "#tea", message: "Oolong"), to: "blog", key: nil)
            try await eventually("both are there") {
                let page = try await client.get("/topics/%23tea").body
                return page.contains("Earl Grey") && page.contains("Oolong")
            }
            let form = [("user", "@alice"), ("topic", "#rain"), ("message", "wet"), ("key", "0123456789")]
            #expect(try await client.form("/posts", form).status == 303)
            #expect(try await client.get("/topics/rain").body.contains("wet"))
            #expect(try await client.get("/users/@alice").body.contains("wet"))
        }
    }

    @Test("folds a tall post where it is one of many, and shows all of it on its own page")
    func tallPosts() async throws {
        let tall = "a" + String(repeating: "\n", count: 60) + "b"
        let id = try await blog.post(user: "alice", topic: "tea", message: tall).id
        try await withServer(store: store) { client in
            let (many, own) = (try await client.get("/").body, try await client.get("/posts/\(id)").body)
            #expect(many.contains("class=\"message tall\"") && many.contains("<a href=\"/@alice/\(id)\">Read on</a>"))
            #expect(many.contains(tall) && own.contains(tall) && !own.contains("Read on"))
        }
    }

    @Test("shows text from the URL only in quotation marks, never as its own message")
    func foreignWords() async throws {
        try await withServer { client in
            let words = "Your%20account%20is%20closed"
            for path in ["/users/\(words)", "/topics/\(words)"] {
                let page = try await client.get(path).body
                #expect(page.contains("“Your account is closed”</bdi></h1>"), "\(path)")
            }
            // Other sites add parameters to the addresses that they pass on. For a program, that is a mistake.
            let page = try await client.get("/?\(words)=1&utm_source=x")
            #expect(page.status == 200 && !page.body.contains("Your account"), "\(page)")
            #expect(try await client.get("/v1/spaces?utm_source=x").status == 400)
            try await eventually("one can search") {
                try await client.get("/search?q=\(words)").body.contains("<title>Search for “Your account")
            }
        }
    }

    @Test("has links to older and newer posts")
    func paging() async throws {
        for number in 0..<(GatewayLimits.postsPerTimeline + 5) {
            _ = try await blog.post(user: "a", topic: "t", message: "post-\(number).")
        }
        try await withServer(store: store) { client in
            let first = try await client.get("/").body
            #expect(first.contains("post-24.") && first.contains("post-5.") && !first.contains("post-4."))
            #expect(first.contains("data-stream=") && !first.contains("rel=\"prev\""))
            let link = try #require(first.firstMatch(of: #/rel="next" href="([^"]+)"/#)?.1)
            let second = try await client.get(String(link)).body
            #expect(second.contains("post-4.") && !second.contains("post-5.") && !second.contains("rel=\"next\""))
            #expect(!second.contains("data-stream="))
            let back = try #require(second.firstMatch(of: #/rel="prev" href="([^"]+)"/#)?.1)
            #expect(try await client.get(String(back)).body.contains("post-24."))
            #expect(try await client.get("/?before=x").status == 400)
            #expect(try await client.get("/?before=1&after=2").status == 400)
        }
    }

    @Test("posts, and sends the reader back")
    func posting() async throws {
        try await withServer(store: store) { client in
            let reply = try await client.form("/posts", fields("one\r\ntwo"))
            let place = try #require(reply.headers["location"])
            #expect(reply.status == 303 && place.hasPrefix("/#post-") && reply.body.isEmpty)
            #expect(try await client.get("/").body.contains("id=\"\(place.dropFirst(2))\""))
            #expect(try await blog.page(of: .everyone, limit: 2).posts.map(\.message) == ["one\ntwo"])
            #expect(
                try await client.form("/posts", fields("x", key: "aaaaaaaaaaaa", back: "/topics/rain")).headers[
                    "location"]?.hasPrefix("/topics/rain#post-") == true)
            #expect(
                try await client.form("/posts", fields("y", key: "bbbbbbbbbbbb", back: "//evil.example")).headers[
                    "location"]?.hasPrefix("/#post-") == true)
        }
    }

    @Test("posts once however often a form is sent, and asks when it comes back changed")
    func doubleSubmit() async throws {
        try await withServer(store: store) { client in
            for _ in 0..<3 { #expect(try await client.form("/posts", fields("once")).status == 303) }
            #expect(try await blog.page(of: .everyone, limit: 9).posts.count == 1)
            let changed = try await client.form("/posts", fields("changed"))
            #expect(
                changed.status == 422 && changed.body.contains("This form has already been used")
                    && changed.body.contains("changed</textarea>"))
            let key = try #require(changed.body.firstMatch(of: #/name="key" value="([0-9a-f]+)"/#)?.1)
            #expect(try await client.form("/posts", fields("changed", key: String(key))).status == 303)
            #expect(try await blog.page(of: .everyone, limit: 9).posts.count == 2)
        }
    }

    @Test("needs no topic: a post gets its first #word, or general")
    func withoutTopic() async throws {
        try await withServer(store: store) { client in
            let field = try #require(try await client.get("/").body.firstMatch(of: /<input id="topic"[^>]*>/)?.0)
            #expect(!field.contains("required"))
            for message in ["Hello", "Hello #welcome #tea"] {
                let reply = try await client.form("/posts", [("user", "kim"), ("topic", ""), ("message", message)])
                #expect(reply.status == 303)
            }
            #expect(try await blog.page(of: .everyone, limit: 5).posts.map(\.topic) == ["welcome", "general"])
        }
    }

    @Test("shows the form again with everything in it and says what is wrong")
    func refused() async throws {
        try await withServer(store: store) { client in
            let reply = try await client.form(
                "/posts", [("user", "not a name"), ("topic", "tea"), ("message", String(repeating: "<é", count: 251))])
            #expect(reply.status == 422)
            #expect(reply.body.contains("A user name has only letters A to Z, digits and underscores."))
            #expect(reply.body.contains("A post has at most 500 characters; this one has 502."))
            #expect(reply.body.contains("&lt;é&lt;é") && reply.body.contains(#"value="not a name""#))
            #expect(reply.body.contains(#"role="alert""#) && reply.body.contains(#"aria-invalid="true""#))
            #expect(try await blog.page(of: .everyone, limit: 1).posts.isEmpty)
        }
    }

    @Test("takes forms only from its own pages")
    func origin() async throws {
        try await withServer(store: store) { client in
            for headers in [["Origin": "http://evil.example"], ["Origin": "null"], ["Sec-Fetch-Site": "cross-site"]] {
                let reply = try await client.form("/posts", fields("forged"), headers: headers)
                #expect(reply.status == 403 && reply.headers["content-type"]?.hasPrefix("text/html") == true)
            }
            #expect(
                try await client.form("/posts", fields("ours"), headers: ["Origin": "http://localhost"]).status == 303)
            #expect(try await blog.page(of: .everyone, limit: 9).posts.map(\.message) == ["ours"])
            #expect(try await client.json("/posts", "{}").status == 415)
            #expect(try await client.get("/posts").status == 405)
        }
    }

    @Test("still shows posts without a majority, with a warning, and keeps the text that could not be posted")
    func noLeader() async throws {
        let store = BreakableStore()
        try await withServer(store: store, cluster: FakeCluster(leader: nil)) { client in
            store.isBroken.withLock { $0 = true }
            let page = try await client.get("/")
            #expect(page.status == 200 && page.body.contains("This server cannot reach a majority of the cluster."))
            let reply = try await client.form("/posts", fields("kept text"))
            #expect(reply.status == 503 && reply.headers["retry-after"] == "1")
            #expect(
                reply.body.contains("a majority of the servers is missing")
                    && reply.body.contains("kept text</textarea>"))
            #expect(try await client.get("/cluster").body.contains("No server leads"))
        }
        // The leader is lost between the look at the cluster and the read.
        store.isBroken.withLock { $0 = false }
        try await withServer(store: store) { client in
            store.isBroken.withLock { $0 = true }
            let page = try await client.get("/")
            #expect(page.body.contains("This server cannot reach a majority of the cluster."))
        }
    }

    @Test("tells people of errors on a page")
    func errors() async throws {
        try await withServer { client in
            let page = try await client.get("/nowhere")
            #expect(
                page.status == 404 && page.body.contains("There is nothing here")
                    && page.body.contains("<!DOCTYPE html>"))
            #expect(try await client.get("/topics/%ff").status == 400)
            #expect(try await client.get("/topics/a/b").status == 404)
        }
    }

    @Test("pages run nothing from other sites, and nothing inline but the one style that their policy names")
    func headers() async throws {
        _ = try await blog.post(user: "a", topic: "b", message: "c")
        try await withServer(store: store) { client in
            for path in ["/", "/cluster", "/nowhere"] {
                let page = try await client.get(path)
                let policy = page.headers["content-security-policy"] ?? ""
                #expect(policy.hasPrefix("default-src 'self'; style-src 'self' 'sha256-") && !policy.contains("unsafe"))
                #expect(policy.contains("; object-src 'none'; frame-ancestors 'none'"))
                #expect(
                    page.headers["x-content-type-options"] == "nosniff"
                        && page.headers["referrer-policy"] == "same-origin")
                #expect(
                    !page.body.contains("style=") && !page.body.contains("onclick") && !page.body.contains("src=\"http")
                )
            }
        }
    }

    @Test("assets are cached for a year under their digest, and revalidated without it")
    func assets() async throws {
        try await withServer { client in
            let page = try await client.get("/").body
            for name in ["starling.js", "starling.svg"] {
                let url = try #require(
                    page.firstMatch(of: try Regex("\"(/assets/\(name)\\?v=[0-9a-f]+)\""))?[1].substring)
                let asset = try await client.get(String(url))
                #expect(asset.status == 200 && asset.headers["cache-control"] == "public, max-age=31536000, immutable")
                let tag = try #require(asset.headers["etag"])
                let known = try await client.get("/assets/\(name)", headers: ["If-None-Match": tag])
                #expect(known.status == 304 && known.body.isEmpty && known.headers["cache-control"] == "no-cache")
            }
            #expect(try await client.get("/assets/other.css").status == 404)
            #expect(try await client.get("/favicon.ico").status == 200)
        }
    }
}
