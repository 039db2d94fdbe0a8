import Testing

@testable import TestGateway

@Suite("Filters on the page")
struct FilterPageTests {
    /// Alice, who reads, and bob, who has posted this message.
    private func withPost(
        _ message: String, _ body: (_ alice: TestBrowser, _ bob: TestBrowser, _ post: String) async throws -> Void
    ) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let form = [("message", message), ("token", try await bob.token())]
            #expect(try await bob.send("/posts", form).status == 303)
            let id = try #require(try await bob.get("/@bob").body.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            try await body(alice, bob, String(id))
        }
    }

    private func filter(_ words: [String], _ action: String, in places: [String]) -> [(String, String)] {
        // The form always has some empty fields.
        (words + [""]).enumerated().flatMap { place, word in
            [
                ("keywords_attributes[\(place)][keyword]", word), ("keywords_attributes[\(place)][id]", ""),
                ("keywords_attributes[\(place)][whole_word]", "no"),
                ("keywords_attributes[\(place)][whole_word]", "yes"),
            ]
        } + places.map { ("context[]", $0) } + [("filter_action", action), ("expires_in", ""), ("title", "")]
    }

    @Test("are made, changed and deleted, and cover posts on all pages")
    func pages() async throws {
        try await withPost("AI is everywhere, @alice") { alice, _, id in
            let token = ("token", try await alice.token())
            let everywhere = ["home", "notifications", "public", "thread", "account"]
            let made = try await alice.send("/account/filters", filter(["AI"], "warn", in: everywhere) + [token]).body
            let path = String(try #require(made.firstMatch(of: #/\/account\/filters\/\d+/#)?.0, "\(made)"))
            try await eventually("the word is indexed") {
                try await alice.get("/search?q=everywhere").body.contains("post-\(id)")
            }
            for page in ["/latest", "/@bob", "/@bob/\(id)", "/search?q=everywhere", "/notifications"] {
                #expect(try await alice.get(page).body.contains("Filtered: AI"), "\(page)")
            }
            #expect(try await !alice.get("/notifications").body.contains("AI is everywhere"))

            #expect(try await alice.get("/latest").body.contains("post-\(id)"))
            let form = try await alice.get(path).body
            let word = try #require(form.firstMatch(of: #/\[0\]\[id\]" value="(\d+)"/#)?.1, "\(form)")
            #expect(form.contains("value=\"AI\"") && form.contains("value=\"home\" checked"))
            var change = filter(["everywhere"], "hide", in: ["public", "thread"]).filter { $0.0 != "expires_in" }
            change[1].1 = String(word)
            change += [("expires_in", "3600"), token]
            let changed = try await alice.send(path, change).body
            #expect(
                changed.contains("everywhere") && changed.contains("Hide completely") && changed.contains("Ends in"))
            for page in ["/latest", "/search?q=everywhere"] {
                #expect(try await !alice.get(page).body.contains("post-\(id)"), "\(page)")
            }
            // The post's own page still shows it.
            #expect(try await alice.get("/@bob/\(id)").body.contains("<summary>Filtered: everywhere</summary>"))
            #expect(try await alice.get("/@bob").body.contains("post-\(id)"))
            #expect(try await alice.send("\(path)/delete", [token]).body.contains("No filters yet."))
            #expect(try await alice.get("/latest").body.contains("post-\(id)"))
        }
    }

    @Test("need a keyword and a context, and a refused form keeps its input")
    func problems() async throws {
        try await withPost("hello") { alice, bob, _ in
            let token = ("token", try await alice.token())
            let wordless = try await alice.send("/account/filters", filter([], "warn", in: ["home"]) + [token])
            #expect(wordless.status == 422 && wordless.body.contains("at least one word"))
            let nowhere = try await alice.send("/account/filters", filter(["tea"], "hide", in: []) + [token])
            #expect(nowhere.status == 422 && nowhere.body.contains("value=\"tea\""))
            #expect(nowhere.body.contains("<option value=\"hide\" selected>"))
            _ = try await alice.send("/account/filters", filter(["tea"], "hide", in: ["home"]) + [token])
            let path = try #require(
                try await alice.get("/account/filters").body.firstMatch(of: #/\/account\/filters\/\d+/#)?.0)
            #expect(try await bob.get(String(path)).status == 404)
        }
    }
}
