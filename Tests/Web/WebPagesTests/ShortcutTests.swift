import Testing

@testable import TestGateway

@Suite("Links that save steps")
struct ShortcutTests {
    @Test("an empty server's front page leads to the first account")
    func setup() async throws {
        try await withServer { client in
            #expect(try await client.get("/").body.contains("href=\"/setup\""))
            try await TestBrowser(client, "alice").setUp()
            #expect(try await !client.get("/").body.contains("href=\"/setup\""))
        }
    }

    @Test("Home and lists are each other's tabs")
    func lists() async throws {
        try await Club.use { club in
            #expect(try await !club.bob.page("/home").contains("class=\"tabs\""))
            #expect(try await club.bob.app.ask("POST", "/api/v1/lists", #"{"title":"Rowers"}"#).status == 200)
            #expect(try await club.bob.page("/home").contains("class=\"tabs\""))
            let path = try #require(try await club.bob.page("/home").firstMatch(of: #/href="([^"]+)">Rowers</#)?.1)
            let page = try await club.bob.page(String(path))
            #expect(page.contains("<a href=\"/home\">Home</a>") && page.contains("aria-current=\"page\">Rowers<"))
        }
    }
}
