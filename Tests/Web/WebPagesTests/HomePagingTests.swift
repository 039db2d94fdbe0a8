@testable import TestGateway
import Testing

@Suite("The pages of Home")
struct HomePagingTests {
    private func posts(on page: String) -> [String] { page.matches(of: #/id="post-(\d+)"/#).map { String($0.1) } }

    @Test("join without a gap or an overlap, even at an empty page")
    func bounds() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let token = ("token", try await alice.token())
            for text in ["One", "Two", "Three"] { _ = try await alice.send("/posts", [("message", text), token]) }
            let ids = posts(on: try await alice.get("/home").body)
            try #require(ids.count == 3)

            let top = try await alice.get("/home?after=\(ids[1])").body
            #expect(posts(on: top) == [ids[0]] && top.contains("data-stream=") && !top.contains("rel=\"prev\""))
            let above = try await alice.get("/home?after=\(ids[0])").body
            let older = try #require(above.firstMatch(of: #/rel="next" href="([^"]+before=\d+)"/#)?.1)
            #expect(posts(on: try await alice.get(String(older)).body) == ids)
            let below = try await alice.get("/home?before=\(ids[2])").body
            let newer = try #require(below.firstMatch(of: #/rel="prev" href="([^"]+after=\d+)"/#)?.1)
            #expect(posts(on: try await alice.get(String(newer)).body) == ids)
            for query in ["before=0", "after=\(UInt64.max)"] {
                #expect(try await alice.get("/home?\(query)").status == 200)
            }
        }
    }
}
