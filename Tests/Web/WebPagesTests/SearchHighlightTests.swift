import HTMLTemplates
import Microblog
import Testing

@testable import TestGateway
@testable import WebPages

@Suite("Words that a search has found")
struct SearchHighlightTests {
    @Test(
        "are marked in the text, and never in its HTML",
        arguments: [
            ("tea", "Teapot, steam, TEA", "<mark>Teapot</mark>, steam, <mark>TEA</mark>"),
            ("cafe strasse", "Café Straße", "<mark>Café</mark> <mark>Straße</mark>"),
            ("lodz ガン", "🧵Łódź ｶﾞﾝﾀﾞﾑ", "🧵<mark>Łódź</mark> <mark>ｶﾞﾝ</mark>ﾀﾞﾑ"), ("👍", "yes👍🏽", "yes<mark>👍🏽</mark>"),
            ("花見", "東京で花見をした", "東京で<mark>花見</mark>をした"),
            ("\"two cups\" -milk from:ann", "two cups, milk, ann", "<mark>two</mark> <mark>cups</mark>, milk, ann"),
            ("a amp", "<a href=\"/a\">\u{301}x &amp; a</a>", "<a href=\"/a\">\u{301}x &amp; <mark>a</mark></a>"),
        ])
    func marking(query: String, html: String, marked: String) {
        #expect(SearchHighlight(PostQuery(query)).marked(HTML(trusted: html)).markup == marked)
    }

    @Test("are marked on the search page only; links there have no https://")
    func page() async throws {
        try await Club.use { club in
            try await club.bob.post("Green tea https://b.example/cup")
            let page = try await club.bob.browser.wait(for: "Green <mark>tea</mark>", at: "/search?q=tea")
            #expect(page.contains("href=\"https://b.example/cup\"") && page.contains(">b.example/cup</a>"))
            #expect(try await !club.bob.page("/home").contains("<mark>"))
        }
    }
}
