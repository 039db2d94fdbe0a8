import Federation
import Testing
import TupleJSON

@testable import TestGateway

@Suite("An import of Mastodon's files")
struct MovingInTests {
    private func bring(_ name: String, _ text: String, to both: Exchange) async throws -> String {
        let reply = try await both.site.app.ask("POST", "/api/starling/data?name=\(name)", text, type: "text/plain")
        try #require(reply.status == 200 && reply.body.contains("result"), "\(reply)")
        return reply.body
    }

    @Test("links replies to this site's posts and quotes of own posts, once, and reports the other links")
    func links() async throws {
        try await Exchange.use { both in
            let parent = try await both.site.post("hello")
            let link = #"<p>RE: <a href='https://b.example/@bea/2'>https://b.example/@bea/2</a></p>"#
            let notes = [
                #""content":"\#(link)<p>again</p>","quote":"https://b.example/notes/2""#, #""content":"first""#,
                #""content":"reply","inReplyTo":"https://blog.example/posts/\#(parent)""#,
                #""content":"far","inReplyTo":"https://c.example/1","quote":"https://c.example/2""#,
            ]
            let items = zip(1..., notes).map { number, members in
                let note = Exchange.note(number, #""published":"2025-01-01T00:00:0\#(9 - number)Z",\#(members)"#)
                return #"{"type":"Create","object":\#(note)}"#
            }
            let outbox = #"{"@context":"c","orderedItems":[\#(items.joined(separator: ","))]}"#
            let report = try await bring("outbox.json", outbox, to: both)
            #expect(report.contains("Links from replies to posts") && report.contains("Quoted posts, whose"))
            _ = try await bring("outbox.json", outbox, to: both)
            let ada = try await both.site.ask("GET", "/api/v1/accounts/verify_credentials").value(at: "id")
            let posts = try await both.site.ask("GET", "/api/v1/accounts/\(ada)/statuses").elements
            #expect(posts.count == 5)
            #expect(posts.contains { $0.has(["content": "<p>reply</p>", "in_reply_to_id": parent]) })
            let quote = try #require(posts.first { $0.has(["quote.quoted_status.content": "<p>first</p>"]) })
            #expect(!quote.value(at: "content").contains("b.example"))
        }
    }

    @Test("keeps both of two posts with the same text and time")
    func twins() async throws {
        try await Exchange.use { both in
            let items = [1, 2, 2].map { number in
                let note = Exchange.note(number, #""published":"2025-01-01T00:00:00Z","content":"again""#)
                return #"{"type":"Create","object":\#(note)}"#
            }
            for count in [1, 3, 3] {
                let list = items.prefix(count).joined(separator: ",")
                _ = try await bring("outbox.json", #"{"@context":"c","orderedItems":[\#(list)]}"#, to: both)
            }
            try await both.expect("accounts/verify_credentials", ["statuses_count": "2"])
        }
    }

    @Test("reports each row that it does not take")
    func rows() async throws {
        try await Exchange.use { both in
            _ = try await bring("blocked_accounts.csv", "cy@c.example\n", to: both)
            let lists = try await bring("lists.csv", "Crew,bea@b.example\nCrew,cy@c.example\nAlone,\n", to: both)
            #expect(lists.contains("Crew: cy@c.example") && lists.contains("Alone") && !lists.contains("bea@"))
            let rows = "#domain,#severity\nspam.example,suspend\nloud.example,silence\n"
            let domains = try await bring("domain_blocks.csv", rows, to: both)
            #expect(domains.contains("loud.example") && !domains.contains("spam.example"))
        }
    }
}
