import Testing

@testable import TestGateway

@Suite("The language of posts")
struct PostLanguageTests {
    @Test("is the browser's, even if the pages lack it, unless the author chose one for the pages")
    func browser() async throws {
        try await withServer { client in
            let bia = TestBrowser(client, "bia", headers: ["Accept-Language": "pt-BR,pt;q=0.9"])
            try await bia.setUp()
            #expect(try await bia.get("/compose").body.contains("<option value=\"pt\" selected>"))
            _ = try await bia.send("/language", [("language", "es")])
            #expect(try await bia.get("/compose").body.contains("<option value=\"es\" selected>"))
        }
    }

    @Test("comes from the page, the preferences or the form, and is marked on the text in pages and feeds")
    func languages() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice", headers: ["Accept-Language": "de"])
            try await alice.setUp()
            func form() async throws -> String { try await alice.get("/latest").body }
            #expect(try await form().contains("<option value=\"de\" selected>Deutsch</option>"))
            let token = ("token", try await alice.token())
            _ = try await alice.send("/account/preferences", [("source[language]", "eo"), token])
            #expect(try await form().contains("<option value=\"eo\" selected>Esperanto</option>"))

            func post(_ message: String, _ language: String) async throws -> RawClient.Reply {
                try await alice.send("/posts", [("message", message), ("language", language), token])
            }
            #expect(try await post("花見 #hanami", "ja").status == 303)
            let page = try await alice.get("/@alice").body
            #expect(page.contains("<div class=\"content\" lang=\"ja\""))
            let id = try #require(page.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            let feed = try await alice.get("/@alice.atom").body
            #expect(feed.contains("<entry xml:lang=\"ja\">") && feed.contains("lang=&quot;ja&quot;&gt;花見"))
            #expect(try await alice.get("/@alice.rss").body.contains("lang=&quot;ja&quot;&gt;花見"))
            let refused = try await post("again", "not a language")
            #expect(refused.status == 422 && refused.body.contains("again</textarea>"), "\(refused)")

            _ = try await alice.send("/posts/\(id)/edit", [("message", "Hanami"), ("language", "de"), token])
            #expect(try await alice.get("/@alice").body.contains("<div class=\"content\" lang=\"de\""))
            #expect(
                try await alice.get("/posts/\(id)/history").body.contains(
                    "<div class=\"message\" dir=\"auto\" lang=\"ja\">"))
        }
    }
}
