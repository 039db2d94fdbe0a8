import Testing

@testable import TestGateway

@Suite("Previews of shared links")
struct LinkPreviewTests {
    private func said(_ name: String, on page: String) -> String? {
        for sign in ["property", "name"] {
            let halves = page.split(separator: "<meta \(sign)=\"\(name)\" content=\"", maxSplits: 1)
            if halves.count == 2 { return String(halves[1].prefix { $0 != "\"" }) }
        }
        return nil
    }

    @Test("show the author and the start of the post, and nothing that a content warning hides")
    func previews() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let token = ("token", try await alice.token())
            _ = try await alice.send("/posts", [("message", "The butler did it"), ("warning", "A film"), token])
            _ = try await alice.send("/posts", [("message", "Earl <Grey>"), ("topic", "tea"), token])
            let list = try await client.get("/@alice").body
            let ids = list.matches(of: /id="post-(\d+)"/).map { String($0.1) }
            try #require(ids.count == 2)
            let (tea, film) = (
                try await client.get("/@alice/\(ids[0])").body, try await client.get("/@alice/\(ids[1])").body
            )
            #expect(said("og:title", on: tea) == "alice" && said("og:description", on: tea) == "Earl &lt;Grey&gt;")
            #expect(said("og:description", on: film) == "Content warning: A film")
            #expect(film.contains("<title>alice: “Content warning: A film”"))
            #expect(said("og:type", on: list) == "profile" && said("og:url", on: list)?.hasSuffix("/@alice") ?? false)
            #expect(said("description", on: try await client.get("/").body)?.contains("no single machine") ?? false)
        }
    }

    @Test("a user who opts out of search engines gets noindex on their profile")
    func robots() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            _ = try await alice.send("/posts", [("message", "x"), ("token", try await alice.token())])
            #expect(try await !client.get("/@alice").body.contains("noindex"))
            let app = try await alice.application()
            #expect(
                try await app.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"indexable":false}"#).status == 200
            )
            #expect(try await client.get("/@alice").body.contains("<meta name=\"robots\" content=\"noindex\">"))
            #expect(try await client.get("/robots.txt").body.contains("Disallow: /search"))
        }
    }
}
