import Testing

@testable import TestGateway

@Suite("The page of a remote post")
struct RemotePostPageTests {
    @Test("has a video's player first, then its title as a link, and its text in paragraphs")
    func video() async throws {
        try await Exchange.use { both in
            let file = #""attachment":{"mediaType":"video/mp4","url":"https://b.example/v"}"#
            let id = try await both.create(
                1, #""name":"Moss","url":"https://b.example/a","content":"<p>One</p><p>Two</p>",\#(file)"#,
                type: "Video")
            let page = try await both.site.ada.get("/posts/\(id)").body
            let title = #"<a href="https://b.example/a" rel="nofollow noopener noreferrer">Moss</a>"#
            let text = try #require(page.firstRange(of: "<p><strong>\(title)</strong></p><p>One</p><p>Two</p>"))
            #expect(page[..<text.lowerBound].contains("<video") && !page[text.upperBound...].contains("<video"))
        }
    }
}
