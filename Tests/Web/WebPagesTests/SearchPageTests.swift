import Testing

@testable import TestGateway

@Suite("The search of the page and of apps")
struct SearchPageTests {
    private func withPeople(
        _ body: (_ alice: TestBrowser, _ bob: TestBrowser, _ apps: (Application, Application)) async throws -> Void
    ) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob, (try await alice.application(), try await bob.application()))
        }
    }

    private func post(_ text: String, _ more: String = "", by app: Application) async throws {
        let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#)
        #expect(reply.status == 200, "\(reply)")
    }

    @Test("the page and apps find the same by the same conditions")
    func conditions() async throws {
        try await withPeople { alice, bob, apps in
            try await post("green tea", #","language":"pt-BR""#, by: apps.0)
            try await post("black tea", #","sensitive":true"#, by: apps.0)
            try await post("no tea", by: apps.1)
            func found(_ query: String) async throws -> (page: [String], app: [String]) {
                let query = RawClient.encode(query)
                let page = try await alice.get("/search?q=\(query)").body.matches(
                    of: #/>(\w+)(?:</mark>)? (?:<mark>)?tea</#
                ).map {
                    String($0.1)
                }
                let app = try await apps.0.ask("GET", "/api/v2/search?type=statuses&q=\(query)").body
                return (page, app.matches(of: #/"message":"(\w+) tea"/#).map { String($0.1) })
            }
            try await eventually("all are found") { try await found("tea").app.count == 3 }
            for (query, words) in [
                ("from:me", ["black", "green"]), ("from:bob", ["no"]),
                ("tea from:@alice@localhost", ["black", "green"]),
                ("green from:alice", ["green"]), ("green from:bob", []), ("from:nobody tea", []),
                ("from:alice@elsewhere.example", []), ("from:me before:2001-01-01", []),
                ("tea -green", ["no", "black"]),
                ("from:me -Black", ["green"]), ("tea language:pt", ["green"]), ("tea -from:me", ["no"]),
                ("\"green tea\"", ["green"]), ("\"tea green\"", []), ("alice tea", []),
            ] {
                let results = try await found(query)
                #expect(results.page == words && results.app == words, "\(query): \(results)")
            }
        }
    }

    @Test("a mistyped condition gets advice, and each condition has a link that removes it")
    func advice() async throws {
        try await withPeople { alice, _, apps in
            try await eventually("the posts are indexed") { try await alice.get("/search?q=tea").status == 200 }
            let page = try await alice.get("/search?q=tea+form:bob+-green").body
            #expect(
                page.contains("<a href=\"/search?q=tea%20from%3Abob%20-green\">Did you mean from:bob?</a>"), "\(page)")
            #expect(page.contains("href=\"/search?q=tea%20form%3Abob\" aria-label=\"Remove -green\""))
            #expect(try await alice.get("/search?q=from:bbo").body.contains("There is no account bbo."))
            for (query, advice) in [("cup+form:bob", "Did you mean from:bob?"), ("before:lunch", "needs a year")] {
                try await eventually("an app is told") {
                    let reply = try await apps.0.ask("GET", "/api/v2/search?q=\(query)")
                    return reply.status == 422 && reply.body.contains(advice)
                }
            }
        }
    }

    @Test("the form adds conditions to the address, without a script")
    func form() async throws {
        try await withPeople { alice, _, _ in
            for (fields, query) in [
                ("q=tea&add=has:media&from=", "tea%20has%3Amedia"),
                ("q=tea+has:media&add=has:media", "tea%20has%3Amedia"),
                ("q=&from=+@bob&topic=tea&newer=2026-05-01&older=", "from%3A%40bob%20in%3Atea%20after%3A2026-05-01"),
            ] {
                let reply = try await alice.get("/search?\(fields)")
                #expect(reply.status == 303 && reply.headers["location"] == "/search?q=\(query)")
            }
            let plain = try await alice.get("/search?q=tea&from=&topic=&newer=&older=")
            #expect(plain.status == 200)
        }
    }

    @Test("a few people and topics come before the posts, with a link to more, and whom one blocks can be unblocked")
    func names() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let others = ["tea1", "tea2", "tea3", "tea4"].map { TestBrowser(client, $0) }
            for other in others { try await other.signUp(invitedBy: alice) }
            try await eventually("the posts are indexed") { try await alice.get("/search?q=tea").status == 200 }
            let page = try await alice.get("/search?q=tea").body
            #expect(page.contains("href=\"/@tea3\"") && !page.contains("href=\"/@tea4\""))
            #expect(page.contains("<a href=\"/search?q=tea&amp;only=people\">More people</a>"), "\(page)")
            #expect(try await alice.get("/search?q=tea&only=people").body.contains("href=\"/@tea4\""))
            #expect(try await others[0].get("/search?q=alice").body.contains("href=\"/@alice\""))
            let form = [("set", "yes"), ("token", try await alice.token())]
            #expect(try await alice.send("/users/tea1/block", form).body.contains("You blocked @tea1."))
            #expect(try await alice.get("/search?q=tea1").body.contains("action=\"/users/tea1/block\""))
            let app = try await alice.application()
            for path in ["v1/accounts/search?q=tea1", "v2/search?q=tea1&type=accounts"] {
                #expect(try await app.ask("GET", "/api/\(path)").body.contains(#""username":"tea1""#), "\(path)")
            }
            #expect(try await !others[0].get("/search?q=alice").body.contains("href=\"/@alice\""))
        }
    }

    @Test("before anything is searched, the page has topics and people to follow, also for visitors")
    func start() async throws {
        try await withPeople { alice, bob, apps in
            try await post("a cup of #tea", by: apps.1)
            for browser in [alice, TestBrowser(bob.client, "x")] {
                let page = try await browser.get("/search").body
                #expect(page.contains("href=\"/@bob\"") && page.contains("href=\"/tags/tea\""), "\(page)")
                #expect(page.contains("name=\"add\" value=\"has:media\"") && page.contains("from:ann"))
            }
            #expect(try await alice.get("/search").body.contains("action=\"/topics/tea/follow\""))
        }
    }
}
