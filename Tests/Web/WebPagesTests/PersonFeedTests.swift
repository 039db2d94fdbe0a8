import Testing

@testable import TestGateway

@Suite("Parts of somebody's posts")
struct PersonFeedTests {
    @Test(
        "have a page and feeds each: those with a hashtag, with pictures, and with replies", arguments: ["atom", "rss"])
    func feeds(kind: String) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let (hers, his) = (try await alice.application(), try await bob.application())
            func post(_ app: Application, _ text: String, _ more: String = "") async throws -> Substring {
                let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#)
                return try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)")
            }
            let question = try await post(his, "a question #blog")
            _ = try await post(hers, "an answer", #","in_reply_to_id":"\#(question)""#)
            _ = try await post(hers, "for the #Blog")
            _ = try await post(hers, "for friends #blog", #","visibility":"private""#)
            _ = try await post(hers, "something #blogger would say")
            func posts(_ path: String) async throws -> [String] {
                let reply = try await client.get(path)
                #expect(reply.status == 200, "\(path): \(reply)")
                let texts = ["a question", "an answer", "for the", "for friends", "something"]
                return texts.filter { reply.body.contains($0) }
            }
            #expect(try await posts("/@alice/tagged/blog.\(kind)") == ["for the"])
            #expect(try await posts("/@alice/tagged/blog") == ["for the"])
            #expect(try await posts("/@alice/with_replies.\(kind)") == ["an answer", "for the", "something"])
            #expect(try await posts("/@alice/media.\(kind)").isEmpty)
            #expect(try await client.get("/@nobody/tagged/blog.\(kind)").status == 404)
            let feed = try await client.get("/@alice/tagged/blog.\(kind)").body
            #expect(feed.contains("http://localhost/@alice/tagged/blog.\(kind)"), "\(feed)")
            // The page tells feed readers of it.
            #expect(try await client.get("/@alice/tagged/blog").body.contains(#"href="/@alice/tagged/blog.atom""#))
        }
    }

    @Test("the full name of a local user leads to the page")
    func fullName() async throws {
        try await withServer { client in
            try await TestBrowser(client, "alice").setUp()
            let reply = try await client.get("/@alice@localhost", headers: ["Accept": "text/html"])
            #expect(reply.status == 301 && reply.headers["location"] == "/@alice", "\(reply)")
            #expect(try await client.get("/@alice@elsewhere.example").status == 404)
        }
    }
}
