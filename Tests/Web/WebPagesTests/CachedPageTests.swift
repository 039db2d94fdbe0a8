import Testing

@testable import TestGateway

/// Pages are cached for some seconds for visitors who are not signed in. Each of these tests asks again at once.
@Suite("Cached pages")
struct CachedPageTests {
    @Test("show what was written, edited, deleted or closed a moment ago")
    func changes() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let token = ("token", try await alice.token())
            func page(_ path: String = "/") async throws -> String { try await client.get(path).body }
            #expect(try await !page().contains("Earl Grey"))
            _ = try await alice.send("/posts", [("message", "Earl Grey"), ("topic", "tea"), token])
            let shown = try await page()
            #expect(shown.contains(">Earl Grey</p>"))
            #expect(try await page("/tags/tea").contains(">Earl Grey</p>"))
            let id = try #require(shown.firstMatch(of: /id="post-(\d+)"/)?.1)
            _ = try await alice.send("/posts/\(id)/edit", [("message", "Oolong"), token])
            for path in ["/", "/tags/tea", "/@alice"] {
                #expect(try await page(path).contains(">Oolong</p>"), "\(path)")
            }
            // A topic that is for some from now on.
            _ = try await alice.send(
                "/admin/topics", [("topic", "tea"), ("reading", "some"), ("readers", "alice"), token])
            for path in ["/", "/tags/tea", "/@alice"] { #expect(try await !page(path).contains("Oolong"), "\(path)") }
            _ = try await alice.send("/admin/topics", [("topic", "tea"), ("reading", "all"), token])
            #expect(try await page("/@alice").contains("Oolong"))
            _ = try await alice.send("/posts/\(id)/delete", [token])
            #expect(try await !page("/@alice").contains("Oolong"))
            // A signed-in user never gets a cached page.
            #expect(try await alice.get("/latest").body.contains("name=\"message\""))
            #expect(try await !page().contains("name=\"message\""))
        }
    }

    @Test("are never served for another URL, however long their own is")
    func addresses() async throws {
        try await withServer { client in
            _ = try await client.form("/posts", [("user", "ann"), ("topic", "tea"), ("message", "Earl Grey")])
            let zeros = String(repeating: "0", count: 8_000)
            #expect(try await client.get("/tags/tea?before=\(zeros)\(UInt64.max)").body.contains("<title>tea "))
            #expect(try await client.get("/").body.contains("<title>Latest posts "))
        }
    }

    @Test("are in the language of whoever asks, and each form on them is a new one")
    func readers() async throws {
        try await withServer { client in
            func key() async throws -> Substring? {
                let page = try await client.get("/")
                #expect(page.headers["content-length"] == String(page.body.utf8.count))
                return page.body.firstMatch(of: /name="key" value="([0-9a-f]{20,})"/)?.1
            }
            let (first, second) = (try await key(), try await key())
            #expect(first != nil && second != nil && first != second)
            let arabic = try await client.get("/", headers: ["Accept-Language": "ar"]).body
            #expect(arabic.contains("<html lang=\"ar\" dir=\"rtl\">"))
            #expect(try await client.get("/").body.contains("<html lang=\"en\" dir=\"ltr\">"))
        }
    }
}
