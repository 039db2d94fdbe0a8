import Testing

@testable import TestGateway

/// Boxes for web sites and programs for archives follow `next` until there is none.
@Suite("The ends of lists in the Mastodon API")
struct ListEndTests {
    private struct Links {
        var next: String?
        var previous: String?

        init(_ reply: RawClient.Reply) {
            let field = reply.headers["link"] ?? ""
            next = field.firstMatch(of: #/<http:\/\/[^\/]+([^>]+)>; rel="next"/#).map { String($0.1) }
            previous = field.firstMatch(of: #/<http:\/\/[^\/]+([^>]+)>; rel="prev"/#).map { String($0.1) }
        }
    }

    private func id(_ reply: RawClient.Reply) throws -> String {
        String(try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    /// The number of entries on each page, from the first to the last.
    private func pages(_ app: Application, _ path: String) async throws -> [Int] {
        var (counts, path) = ([Int](), String?(path))
        while let address = path, counts.count < 9 {
            let reply = try await app.ask("GET", address)
            #expect(reply.status == 200, "\(address): \(reply)")
            counts.append(reply.body.matches(of: #/[\[,]\{"id":"\d+","(created_at|username|scheduled_at)"/#).count)
            path = Links(reply).next
        }
        return counts
    }

    @Test("the last page names no next one, whether it is full or not")
    func ends() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let (hers, his) = (try await alice.application(), try await bob.application())
            let (alicesID, bobsID) = (
                try id(try await hers.ask("GET", "/api/v1/accounts/lookup?acct=alice")),
                try id(try await hers.ask("GET", "/api/v1/accounts/lookup?acct=bob"))
            )
            var posts: [String] = []
            for word in ["one", "two", "three"] {
                posts.append(try id(try await hers.ask("POST", "/api/v1/statuses", #"{"status":"\#(word)"}"#)))
                for mark in ["favourite", "bookmark"] {
                    _ = try await hers.ask("POST", "/api/v1/statuses/\(posts[posts.count - 1])/\(mark)")
                }
            }
            _ = try await his.ask("POST", "/api/v1/accounts/\(alicesID)/follow")
            _ = try await hers.ask("POST", "/api/v1/accounts/\(bobsID)/mute")
            let lists = [
                "accounts/\(alicesID)/statuses", "timelines/home", "timelines/public", "favourites", "bookmarks",
                "trends/statuses",
            ]
            for list in lists {
                for (limit, counts) in [(40, [3]), (3, [3]), (2, [2, 1]), (1, [1, 1, 1])] {
                    #expect(try await pages(hers, "/api/v1/\(list)?limit=\(limit)") == counts, "\(list), \(limit)")
                }
            }
            for list in ["accounts/\(alicesID)/followers", "accounts/\(bobsID)/following", "mutes"] {
                #expect(try await pages(hers, "/api/v1/\(list)?limit=1") == [1], "\(list)")
            }
            #expect(try await pages(hers, "/api/v1/statuses/\(posts[0])/favourited_by?limit=1") == [1])
            #expect(try await pages(hers, "/api/v1/blocks") == [0])
            _ = try await hers.ask("POST", "/api/v1/accounts/\(bobsID)/unmute")
            for word in ["four", "five"] {
                let message = #"{"status":"@alice \#(word)","visibility":"direct"}"#
                _ = try await his.ask("POST", "/api/v1/statuses", message)
            }
            // Alice has a notification of the follow and of both messages, and a conversation for each message.
            for (list, count) in [("v1/notifications", 3), ("v2/notifications", 3), ("v1/conversations", 2)] {
                for limit in [1, count, 40] {
                    var (path, number) = (String?("/api/\(list)?limit=\(limit)"), 0)
                    while let address = path, number < 9 {
                        path = Links(try await hers.ask("GET", address)).next
                        number += 1
                    }
                    #expect(number == (limit == 1 ? count : 1), "\(list), \(limit)")
                }
            }
        }
    }

    @Test("a page that begins at an old post says truly whether there are older and newer ones")
    func upwards() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application()
            for word in ["one", "two", "three"] {
                _ = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(word)"}"#)
            }
            let first = try await app.ask("GET", "/api/v1/timelines/home?min_id=1&limit=2")
            #expect(first.body.contains("one<") && !first.body.contains("three<") && Links(first).next == nil)
            let second = try await app.ask("GET", try #require(Links(first).previous))
            #expect(second.body.contains("three<") && !second.body.contains("two<") && Links(second).next != nil)
            // Apps ask there for what is new.
            let third = try await app.ask("GET", try #require(Links(second).previous))
            #expect(third.body == "[]\n" && third.headers["link"] == nil)
        }
    }
}
