import Testing

@testable import TestGateway

@Suite("The page of scheduled posts")
struct ScheduledPageTests {
    @Test("lets their author publish or delete them without the app, and nobody else")
    func page() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let link = "href=\"/scheduled\""
            #expect(try await !bob.get("/home").body.contains(link))
            #expect(try await bob.get("/scheduled").body.contains("Nothing here."))
            let app = try await bob.application()
            for text in ["one <b>", "two"] {
                let post = "{\"status\":\"\(text)\",\"scheduled_at\":\"2099-01-31T08:00:00Z\"}"
                #expect(try await app.ask("POST", "/api/v1/statuses", post).status == 200)
            }
            #expect(try await bob.get("/home").body.contains(link))
            let page = try await bob.get("/scheduled").body
            #expect(page.contains("one &lt;b&gt;") && page.contains("2099-01-31") && !page.contains("Not published"))
            let ids = page.matches(of: #/\/scheduled\/(\d+)\/cancel/#).map { String($0.1) }
            try #require(ids.count == 2)

            let (own, foreign) = (("token", try await bob.token()), ("token", try await alice.token()))
            #expect(try await !alice.get("/scheduled").body.contains("one &lt;b&gt;"))
            for action in ["cancel", "publish"] {
                #expect(try await alice.send("/scheduled/\(ids[0])/\(action)", [foreign]).status == 422)
            }
            let rest = try await bob.send("/scheduled/\(ids[0])/cancel", [own]).body
            #expect(rest.contains("Deleted. It will not be published.") && !rest.contains("one &lt;b&gt;"))
            let post = try await bob.send("/scheduled/\(ids[1])/publish", [own]).body
            #expect(post.contains("Published.") && post.contains(">two</p>"), "\(post)")
            try await eventually("nothing is left") { try await bob.get("/scheduled").body.contains("Nothing here.") }
        }
    }

    @Test("the number of new notifications leaves out those that a filter hides")
    func badge() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let filter = #"""
                {"title":"x","context":["notifications"],"filter_action":"hide","keywords_attributes":[{"keyword":"spoiler"}]}
                """#
            #expect(try await bob.application().ask("POST", "/api/v2/filters", filter).status == 200)
            func hasBadge() async throws -> Bool {
                let page = try await bob.get("/home").body
                return try #require(page.firstMatch(of: #/id="news".*?</a>/#)).0.contains("badge")
            }
            let app = try await alice.application()
            _ = try await app.ask("POST", "/api/v1/statuses", #"{"status":"a spoiler for @bob"}"#)
            #expect(try await !hasBadge())
            _ = try await app.ask("POST", "/api/v1/statuses", #"{"status":"tea, @bob?"}"#)
            #expect(try await hasBadge())
        }
    }
}
