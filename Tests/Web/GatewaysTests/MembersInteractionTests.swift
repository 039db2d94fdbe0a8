import Microblog
import Testing
import TupleJSON

@testable import TestGateway

@Suite("Members-only posts with other features")
struct MembersInteractionTests {
    @Test("an import keeps Hometown's local-only posts from visitors", arguments: [true, false])
    func hometown(isLocal: Bool) async throws {
        try await Club.use { club in
            // The text is too long for one post, so it becomes a thread.
            let text = String(repeating: "gooseberry ", count: 80)
            let file = """
                {"type":"OrderedCollection","orderedItems":[{"type":"Create","object":{"type":"Note",
                "id":"https://b.example/notes/1","attributedTo":"https://b.example/users/bob","localOnly":\(isLocal),
                "published":"2024-05-01T10:00:00Z","to":["https://www.w3.org/ns/activitystreams#Public"],
                "content":"<p>\(text)</p>"}}]}
                """
            let reply = try await club.membersApp.ask("POST", "/api/starling/data", file)
            #expect(reply.status == 200)
            #expect(try await club.admin.get("/@bob").body.contains("gooseberry"))
            #expect(try await club.client.get("/@bob/with_replies").body.contains("gooseberry") == !isLocal)
        }
    }

    @Test("the author of a poll cannot remove a vote by blocking the voter")
    func poll() async throws {
        try await Club.use { club in
            let id = try await club.post(["local_only": true, "poll": ["options": ["a", "b"], "expires_in": 600]])
            _ = try await club.ask("POST", "polls/\(id)/votes", ["choices": [0]], by: club.membersApp)
            let bob = try await club.ask("GET", "accounts/lookup?acct=bob")["id"]?.string ?? ""
            _ = try await club.ask("POST", "accounts/\(bob)/block")
            #expect(try await club.ask("GET", "polls/\(id)")["votes_count"]?.text == "1")
        }
    }

    @Test("an edit on a closed site can name a remote person, as a new post can")
    func edit() async throws {
        try await Club.use { club in
            try await club.admin.setAccess(.closed)
            let id = try await club.post()
            _ = try await club.ask("PUT", "statuses/\(id)", ["status": "I am also @bea@b.example"])
            #expect(try await club.isForMembers(id))
        }
    }

    @Test("their topics are suggested for the profile only on a closed site")
    func featured() async throws {
        try await Club.use { club in
            _ = try await club.post(["local_only": true, "topic": "jam"])
            #expect(try await club.ask("GET", "featured_tags/suggestions").elements.isEmpty)
            try await club.admin.setAccess(.closed)
            let topics = try await club.ask("GET", "featured_tags/suggestions").elements
            #expect(topics.map { $0["name"]?.string } == ["jam"])
        }
    }
}
