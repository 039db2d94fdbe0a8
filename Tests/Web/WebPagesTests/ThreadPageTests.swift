import HTTPServer
import Testing

@testable import TestGateway

@Suite("The page of a post in a thread")
struct ThreadPageTests {
    private static let browser = ["Accept": "text/html"]

    /// Posts each message as a reply to the post at the given place of the list, and returns the ids.
    private func thread(_ app: Application, _ posts: [(message: String, answers: Int?)]) async throws -> [String] {
        var ids: [String] = []
        for (message, answered) in posts {
            let parent = answered.map { #","in_reply_to_id":"\#(ids[$0])""# } ?? ""
            let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(message)"\#(parent)}"#)
            ids.append(String(try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)")))
        }
        return ids
    }

    /// The text between two others, or nil if they do not follow each other.
    private func part(of page: String, from start: String, to end: String) -> Substring? {
        guard let start = page.firstRange(of: start) else { return nil }
        let rest = page[start.upperBound...]
        return rest.firstRange(of: end).map { rest[..<$0.lowerBound] }
    }

    @Test("begins with the post's ancestors, marks the post, and leads to earlier and later parts")
    func middle() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let count = 2 * GatewayLimits.postsPerPage + GatewayLimits.repliesPerPage
            let ids = try await thread(
                try await alice.application(), (0..<count).map { ("number\($0).", $0 == 0 ? nil : $0 - 1) })
            let place = 2 * GatewayLimits.postsPerPage - 10
            let page = try await client.get("/@alice/\(ids[place])").body
            // Everything before the parent post is folded.
            let folded = try #require(part(of: page, from: "<details><summary", to: "</details>"))
            let earlier = ids[(place - GatewayLimits.postsPerPage)..<(place - 1)]
            #expect(folded.contains(">\(earlier.count) earlier posts</summary>"))
            #expect(folded.matches(of: #/id="post-(\d+)"/#).map { String($0.1) } == Array(earlier))
            let above = try #require(part(of: page, from: "</details>", to: "class=\"post main\""))
            #expect(above.matches(of: #/id="post-(\d+)"/#).map { String($0.1) } == [ids[place - 1]])
            #expect(page.contains(" of-\(ids[place])\" aria-current=\"true\">"))
            #expect(page.contains("href=\"/posts/\(ids[0])\">Start of the conversation</a>"))
            #expect(page.contains("href=\"/@alice/\(earlier[earlier.startIndex])\">Earlier posts</a>"))

            // More replies begin where this page ends.
            let start = try await client.get("/@alice/\(ids[0])").body
            let link = try #require(start.firstMatch(of: #/href="(/@alice/\d+)">More replies/#)?.1)
            let last = try #require(start.matches(of: #/id="post-(\d+)"/#).last?.1)
            #expect(link == "/@alice/\(last)")
            let more = try await client.get(String(link)).body
            #expect(more.contains("number\(count - 1).") && !more.contains("More replies"))
        }
    }

    @Test("indents and folds only where it branches, and says who replies to whom where the indentation ends")
    func branches() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let ids = try await thread(
                try await alice.application(),
                [("root", nil), ("a", 0), ("a1", 1), ("a2", 1), ("b", 0), ("b1", 4)]
                    + [5, 6, 6, 8, 8, 10, 10, 12, 12].map { ("deep", $0) })
            let page = try await client.get("/@alice/\(ids[0])").body
            let folds = page.matches(of: #/<details open><summary class="quiet">(\d) replies</#).map(\.1)
            #expect(folds == ["2", "8", "6", "4"])
            #expect(page.ranges(of: "<ol>").count == page.ranges(of: "</ol>").count - 1)
            #expect(Club.posts(on: page) == ids)
            // The two single replies stay in the item of their parent.
            #expect(page.ranges(of: "</article><article").count == 2)
            for (place, isUnseen) in [(5, true), (7, true), (12, true), (13, false), (14, false)] {
                let article = try #require(part(of: page, from: "id=\"post-\(ids[place])\"", to: "</article>"))
                #expect(article.contains("Replying to") && article.contains("contexts unseen") == isUnseen, "\(place)")
            }
        }
    }

    @Test("has the full time of its post, the people who like it, and no boosts of what is not for everybody")
    func own() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let (hers, his) = (try await alice.application(), try await bob.application())
            let id = try await thread(hers, [("for all", nil)])[0]
            for mark in ["favourite", "reblog"] { _ = try await his.ask("POST", "/api/v1/statuses/\(id)/\(mark)") }
            let page = try await alice.get("/@alice/\(id)").body
            #expect(page.contains(#/<time class="full" datetime="[^"]+">\d{4}-\d\d-\d\d \d\d:\d\d/#))
            #expect(page.contains("/boost\""))
            for (path, label) in [("favourites", "Liked once"), ("reblogs", "Boosted once")] {
                #expect(page.contains("<a href=\"/@alice/\(id)/\(path)\">\(label)</a>"))
                #expect(try await client.get("/@alice/\(id)/\(path)").body.contains("<a href=\"/@bob\">"))
            }
            let some = try await hers.ask(
                "POST", "/api/v1/statuses", #"{"status":"for some","visibility":"private"}"#)
            let secret = try #require(some.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1)
            #expect(try await !alice.get("/@alice/\(secret)").body.contains("/boost\""))
            #expect(try await client.get("/@alice/\(secret)/favourites").status == 404)

            // The address of a boost leads to the post.
            let boosts = try await his.ask("GET", "/api/v1/timelines/home?limit=1").body
            let boost = try #require(boosts.firstMatch(of: #/^\[\{"id":"(\d+)"/#)?.1)
            let moved = try await client.get("/@bob/\(boost)", headers: Self.browser)
            #expect(moved.headers["location"] == "/@alice/\(id)", "\(moved)")
        }
    }

    @Test("opens after posting, with the new post's parent")
    func answering() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let id = try await thread(try await alice.application(), [("hello", nil)])[0]
            let form = [("message", "welcome"), ("answers", id), ("back", "/@alice/\(id)")]
            _ = try await alice.send("/posts", form + [("token", try await alice.token())])
            let answer = try #require(
                alice.ledTo.wholeMatch(of: try Regex("/@alice/\(id)#post-(\\d+)", as: (Substring, Substring).self)))
            let own = try await alice.get("/@alice/\(answer.1)").body
            let above = part(of: own, from: "class=\"above parent\"", to: "post main")
            #expect(above?.contains(">hello</p>") == true)
        }
    }

    @Test("shows a mention of nobody as text, until somebody has the name")
    func mentions() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            let id = try await thread(try await alice.application(), [("hello @alice and @bob", nil)])[0]
            func mentions() async throws -> [String] {
                let pages = [
                    try await client.get("/@alice/\(id)").body, try await client.get("/").body,
                    try await client.get("/api/v1/statuses/\(id)").body.replacing("\\", with: ""),
                ]
                return pages.map { page in
                    let names = page.matches(of: #/<a href="(?:http://localhost)?/@(\w+)"[^>]*>@/#).map { String($0.1) }
                    return names.joined(separator: " ")
                }
            }
            #expect(try await mentions() == ["alice", "alice", "alice"])
            try await bob.signUp(invitedBy: alice)
            #expect(try await mentions() == ["alice bob", "alice bob", "alice bob"])
        }
    }
}
