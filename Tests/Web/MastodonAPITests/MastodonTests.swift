@testable import HTTPServer
@testable import TupleJSON
import Microblog
import Synchronization
import Testing
import TupleSpace

@testable import TestGateway

@Suite("The Mastodon API, given bad input")
struct MastodonTests {
    private func withApplication(
        scopes: String = "read write follow", _ body: (Application) async throws -> Void
    ) async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            try await body(try await alice.application(scopes: scopes))
        }
    }

    @Test("lists what the server has, or on request only what is up to date")
    func consistency() async throws {
        let store = BreakableStore()
        try await withServer(store: store) { client in
            try await TestBrowser(client, "alice").setUp()
            let path = "/api/v1/timelines/public"
            #expect(try await client.get("\(path)?consistency=linearizable").status == 200)
            store.isBroken.withLock { $0 = true }
            #expect(try await client.get(path).status == 200)
            #expect(try await client.get("\(path)?consistency=linearizable").status == 503)
        }
    }

    @Test("responds with an error message that names the problem and the limit, and posts nothing")
    func badInput() async throws {
        try await withApplication { app in
            let long = String(repeating: "ä", count: 501)
            let cases: [(String, String, String?, Int, String)] = [
                ("POST", "/api/v1/statuses", "{}", 422, "The text is missing"),
                (
                    "POST", "/api/v1/statuses", #"{"status":"\#(long)"}"#, 422,
                    "at most 500 characters; this one has 501"
                ),
                (
                    "POST", "/api/v1/statuses", #"{"status":"x","visibility":"limited"}"#, 422,
                    "public, unlisted, private, direct, and not 'limited'"
                ),
                ("POST", "/api/v1/statuses", #"{"status":"x","in_reply_to_id":"99"}"#, 404, "does not exist"),
                ("POST", "/api/v1/statuses", #"{"status":"x","media_ids":["99"]}"#, 422, "no picture 99"),
                ("POST", "/api/v1/statuses", #"{"status":"x","topic":"a b"}"#, 422, "no spaces"),
                ("POST", "/api/v1/statuses", "{", 400, "malformed JSON"),
                ("GET", "/api/v1/statuses/99", nil, 404, "no such post"),
                ("GET", "/api/v1/statuses/x", nil, 404, "not found"),
                ("GET", "/api/v1/statuses/99999999999999999999", nil, 404, "not found"),
                ("GET", "/api/v1/accounts/7", nil, 404, "not found"),
                ("GET", "/api/v1/statuses/18446744073709551615", nil, 404, "no such post"),
                ("GET", "/api/v1/statuses/0", nil, 404, "no such post"),
                ("GET", "/api/v1/notifications/18446744073709551615", nil, 404, "not found"),
                ("GET", "/api/v1/notifications/0", nil, 404, "not found"),
                ("GET", "/api/v1/media/18446744073709551615", nil, 404, "not found"),
                (
                    "POST", "/api/v1/statuses", #"{"status":"x","media_ids":["18446744073709551615"]}"#, 422,
                    "no picture"
                ),
                ("GET", "/api/v1/none", nil, 404, "nothing at this address"),
                ("PATCH", "/api/v1/statuses", "{}", 405, "takes"),
                ("POST", "/api/v1/media", "{}", 422, "a file is missing"),
            ]
            for (method, path, body, status, words) in cases {
                let reply = try await app.ask(method, path, body)
                #expect(reply.status == status && reply.body.hasPrefix(#"{"error":""#), "\(method) \(path): \(reply)")
                #expect(reply.body.lowercased().contains(words.lowercased()), "\(method) \(path): \(reply.body)")
            }
            #expect(try await app.ask("GET", "/api/v1/timelines/public").body == "[]\n")
        }
    }

    @Test("an app can do only what its scopes allow")
    func scopes() async throws {
        try await withApplication(scopes: "read") { app in
            #expect(try await app.ask("GET", "/api/v1/timelines/home").status == 200)
            for (method, path) in [
                ("POST", "/api/v1/statuses"), ("POST", "/api/v1/accounts/1/follow"), ("DELETE", "/api/v1/statuses/1"),
                ("PATCH", "/api/v1/accounts/update_credentials"), ("POST", "/api/v1/media"),
                ("POST", "/api/v1/notifications/clear"),
            ] {
                let reply = try await app.ask(method, path, "{\"status\":\"x\"}")
                #expect(
                    reply.status == 403 && reply.body.contains("outside the authorized scopes"),
                    "\(method) \(path): \(reply)")
            }
            // Nor is its token valid at the tuplespace's own interfaces.
            let raw = try await app.client.json(
                "/v1/spaces/blog/tuples", #"{"tuple":["alice","t","x"]}"#,
                headers: ["Authorization": "Bearer \(app.token)"])
            #expect(raw.status == 401, "\(raw)")
            #expect(
                try await app.client.get(
                    "/api/v1/timelines/home", headers: ["Authorization": "Bearer nonsense-of-some-length"]
                ).status == 401)
            #expect(try await app.client.get("/api/v1/timelines/home").status == 401)
        }
    }

    @Test("an application that may not read sees what everybody sees")
    func scopeToRead() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let server = store.acting(as: .user(BlogSpaces.server))
            for fields in [["private", "board"], ["reader", "board", "alice"]] {
                _ = try await server.write(Tuple(fields.map { .string($0) }), to: BlogSpaces.topics, key: nil)
            }
            _ = try await store.acting(as: .operator).write(
                PostTuple.plain(user: "bob", topic: "board", message: "between us"), to: "blog", key: nil)
            let (reads, writes) = (
                try await alice.application(scopes: "read"), try await alice.application(scopes: "write")
            )
            try await eventually("alice sees it") {
                try await reads.ask("GET", "/api/v1/timelines/tag/board").body.contains("between us")
            }
            for path in ["timelines/tag/board", "timelines/public"] {
                let reply = try await writes.ask("GET", "/api/v1/\(path)")
                #expect(reply.status == 200 && reply.body == "[]\n", "\(path): \(reply)")
            }
        }
    }

    @Test("a post's address is a page that shows it within its conversation")
    func addresses() async throws {
        try await withApplication { app in
            var answers = ""
            var urls: [String] = []
            for word in ["one", "two", "three"] {
                let reply = try await app.ask(
                    "POST", "/api/v1/statuses", #"{"status":"\#(word)"\#(answers)}"#)
                let id = try #require(reply.body.firstMatch(of: #/"id":"(\d+)"/#)?.1)
                answers = #","in_reply_to_id":"\#(id)""#
                urls.append(
                    String(try #require(reply.body.firstMatch(of: #/"url":"http:\/\/[^\/]+(\/@alice\/\d+)"/#)?.1)))
            }
            let page = try await app.client.get(urls[1])
            let words = page.body.matches(of: #/<p class="message" dir="auto">(\w+)<\/p>/#).map { String($0.1) }
            #expect(page.status == 200 && words == ["one", "two", "three"], "\(page)")
            for path in ["/posts/0", "/@alice/0", "/@alice/x", "/posts/18446744073709551615"] {
                let reply = try await app.client.get(path)
                let heading = path == "/@alice/x" ? "There is nothing here" : "Sign in to continue"
                #expect(reply.status == 404 && reply.body.contains(heading), "\(path): \(reply.status)")
            }
        }
    }

    @Test(
        "a stream ends soon after its reader has signed out everywhere, and is open to pages of other sites",
        .timeLimit(.minutes(5)))
    func signedOutStreams() async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store, heartbeat: .milliseconds(50)) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application(scopes: "read")
            let connection = try await client.connect()
            try await connection.send(
                RawClient.head(
                    "GET", "/api/v1/streaming/user", headers: ["Authorization": "Bearer \(app.token)"], body: ""))
            let head = try #require(await connection.read(until: ":thump"))
            #expect(head.lowercased().matches(of: #/access-control-allow-origin/#).count == 1, "\(head)")
            let template = Template(Array(repeating: .any, count: 6))
            let server = store.acting(as: .user(BlogSpaces.server))
            #expect(
                try await server.takeAll(template, from: BlogSpaces.sessions, page: Page(limit: 9)).tuples.count == 2)
            // The last chunk.
            _ = try #require(await connection.read(until: "\r\n0\r\n\r\n"))
            try await connection.close()
        }
    }

    @Test("authorization codes go only to the registered redirect URI, which cannot be a javascript: or data: URI")
    func redirects() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            for bad in ["javascript:alert(1)", "data:text/html,x", "app://x#y", "no address", ""] {
                let reply = try await client.form("/api/v1/apps", [("client_name", "x"), ("redirect_uris", bad)])
                #expect(reply.status == 422, "\(bad): \(reply)")
            }
            let app = try await alice.application(scopes: "read")
            func wish(_ id: String, _ redirect: String, _ scope: String) async throws -> RawClient.Reply {
                try await alice.get(
                    "/oauth/authorize?response_type=code&client_id=\(id)&redirect_uri=\(redirect)&scope=\(scope)")
            }
            #expect(try await wish(app.id, "app://callback", "read").status == 200)
            #expect(try await wish(app.id, "app://callback%3Fserver=here", "read").status == 200)
            #expect(try await wish(app.id, "app://callback/", "read").status == 400)
            #expect(try await wish(app.id, "https://evil.example", "read").status == 400)
            #expect(try await wish(app.id, "app://callback", "write").status == 400)
            #expect(try await wish(String(app.id.dropLast()) + "x", "app://callback", "read").status == 400)
            let password = try await client.form(
                "/oauth/token",
                [
                    ("grant_type", "password"), ("client_id", app.id), ("username", "alice"),
                    ("password", TestBrowser.password),
                ])
            #expect(password.status == 400 && password.body.contains("unsupported_grant_type"))
            let forged = try await client.form(
                "/oauth/token", [("grant_type", "client_credentials"), ("client_id", app.id), ("client_secret", "x")])
            #expect(forged.status == 401 && forged.body.contains("invalid_client"))
        }
    }

    @Test("the API allows cross-origin requests, and sends rate limit headers")
    func sharing() async throws {
        try await withApplication { app in
            let before = try await app.client.request(
                "OPTIONS", "/api/v1/statuses", headers: ["Origin": "https://app.example"])
            #expect(before.status == 204 && before.headers["access-control-allow-origin"] == "*")
            let any = try await app.client.request(
                "OPTIONS", "/oauth/userinfo", headers: ["Access-Control-Request-Headers": "x-anything"])
            #expect(any.headers["access-control-allow-headers"] == "x-anything")
            #expect(before.headers["access-control-allow-headers"]?.contains("Authorization") == true)
            #expect(try await app.client.request("OPTIONS", "/posts").headers["access-control-allow-origin"] == nil)
            let reply = try await app.client.get("/api/v1/instance")
            #expect(
                reply.headers["x-ratelimit-limit"] == "300"
                    && reply.headers["x-ratelimit-reset"]?.hasSuffix("Z") == true)
            #expect(try await app.client.request("HEAD", "/api/v1/instance/").status == 200)
        }
    }

    @Test("requests over the rate limit are refused until the period ends")
    func limits() throws {
        let limits = RequestLimits()
        for number in 0..<300 { #expect(try limits.count(.any, of: "a", now: 1_000).remaining == 299 - number) }
        #expect(throws: APIError.self) { try limits.count(.any, of: "a", now: 300_000) }
        #expect(try limits.count(.any, of: "b", now: 300_000).remaining == 299)
        #expect(try limits.count(.any, of: "a", now: 301_000).remaining == 299)
        #expect(try RequestLimits(isOn: false).count(.any, of: "a").limit == 300)
    }

    @Test("multipart bodies are read as their grammar has them, and not only as browsers write them")
    func multipartGrammar() throws {
        let body = """
            For people whose program cannot read this.\r
            --x \t\r
            content-disposition: form-data; name=file; filename=cat.png; filename*=utf-8''cat.png\r
            \r
            1\r
            --x\r
            Content-Disposition:form-data;filename="a; name=\\"no\\" C:\\b" ; Name = "the \\\\ name"\r
            \r
            2\r
            --x-- \r
            And more for them.
            """
        let parts = try Multipart(Array(body.utf8), boundary: "x").parts
        #expect(parts.map(\.name) == ["file", "the \\ name"])
        #expect(parts.map(\.fileName) == ["cat.png", #"a; name="no" C:\b"#])
        #expect(parts.map { Array($0.content) } == [[0x31], [0x32]])
        #expect(Multipart.boundary("multipart/form-data; Boundary=\"a;b\"; charset=x") == "a;b")
    }

    @Test("multipart bodies are read to the letter, or refused")
    func multipart() throws {
        let good =
            "--x\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n1\r\n--x\r\nContent-Disposition: form-data; name=\"f\"; filename=\"p.gif\"\r\nContent-Type: image/gif\r\n\r\n\r\n--y\r\n\r\n--x--\r\n"
        let parts = try Multipart(Array(good.utf8), boundary: "x").parts
        #expect(
            parts.map(\.name) == ["a", "f"] && parts[1].fileName == "p.gif"
                && Array(parts[1].content) == Array("\r\n--y\r\n".utf8))
        for end in 1..<(good.utf8.count - 4) {
            #expect(throws: APIError.self, "\(end)") { try Multipart(Array(good.utf8.prefix(end)), boundary: "x") }
        }
        #expect(
            Multipart.boundary("multipart/form-data; charset=x; boundary=\"a b\"") == "a b"
                && Multipart.boundary("multipart/form-data") == nil)
    }
}
