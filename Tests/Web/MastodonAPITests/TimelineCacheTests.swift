import Testing

@testable import TestGateway

/// Servers cache the text of a post for the next request. Nobody must notice.
@Suite("A cached timeline")
struct TimelineCacheTests {
    private static let timeline = "/api/v1/timelines/public"

    /// Alice, an admin, and bob. Everybody has asked for the timeline, so that it is kept, and does so before and after each step.
    private func withPeople(
        _ body: (_ alice: TestBrowser, _ apps: (alice: Application, bob: Application), _ post: String) async throws ->
            Void
    ) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let apps = (alice: try await alice.application(), bob: try await bob.application())
            let post = try await Self.post("Good morning, @carol", by: apps.alice)
            for app in [apps.alice, apps.bob] { _ = try await app.ask("GET", Self.timeline) }
            _ = try await client.get(Self.timeline)
            try await body(alice, apps, post)
        }
    }

    /// - Returns: its id.
    private static func post(_ text: String, _ more: String = "", by app: Application) async throws -> String {
        let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#)
        return String(try #require(reply.body.firstMatch(of: /^\{"id":"(\d+)"/)?.1, "\(reply)"))
    }

    private static func account(_ name: String, _ app: Application) async throws -> String {
        let reply = try await app.ask("GET", "/api/v1/accounts/lookup?acct=\(name)")
        return String(try #require(reply.body.firstMatch(of: /^\{"id":"(\d+)"/)?.1, "\(reply)"))
    }

    @Test("shows at once what changed of a post and of its author")
    func changes() async throws {
        try await withPeople { alice, apps, post in
            let path = "/api/v1/statuses/\(post)"
            let steps: [(method: String, path: String, body: String?, shows: String)] = [
                ("PUT", path, #"{"status":"Good evening, @carol"}"#, "Good evening"),
                ("PUT", path, #"{"status":"Good evening, @carol","spoiler_text":"late"}"#, #""spoiler_text":"late""#),
                ("POST", path + "/favourite", nil, #""favourites_count":1"#),
                ("POST", path + "/unfavourite", nil, #""favourites_count":0"#),
                ("POST", path + "/reblog", nil, #""reblogs_count":1"#),
                ("POST", "/api/v1/statuses", #"{"status":"yes","in_reply_to_id":"\#(post)"}"#, #""replies_count":1"#),
                ("PATCH", "/api/v1/accounts/update_credentials", #"{"display_name":"Dr. A"}"#, "Dr. A"),
                ("PATCH", "/api/v1/accounts/update_credentials", #"{"note":"a doctor"}"#, "a doctor"),
                (
                    "POST", "/api/v1/accounts/\(try await Self.account("bob", apps.alice))/follow", nil,
                    #""following_count":1"#
                ),
            ]
            /// Whether it is there for somebody with an account, and for a visitor.
            func shows(_ text: String) async throws -> [Bool] {
                let known = try await apps.bob.ask("GET", Self.timeline).body.contains(text)
                return [known, try await alice.client.get(Self.timeline).body.contains(text)]
            }
            for step in steps {
                #expect(try await shows(step.shows) == [false, false], "\(step)")
                let reply = try await apps.alice.ask(step.method, step.path, step.body)
                #expect(reply.status == 200, "\(step): \(reply)")
                #expect(try await shows(step.shows) == [true, true], "\(step)")
            }
            // Now there is somebody of the name in it.
            try await TestBrowser(alice.client, "carol").signUp(invitedBy: alice)
            #expect(try await shows(#""mentions":[{"id""#) == [true, true])
            #expect(try await apps.alice.ask("DELETE", path).status == 200)
            #expect(try await shows("Good evening") == [false, false])
        }
    }

    @Test("shows no reader the likes, bookmarks or boosts of another reader as their own")
    func marks() async throws {
        try await withPeople { alice, apps, post in
            for (path, mark) in [("favourite", "favourited"), ("bookmark", "bookmarked"), ("reblog", "reblogged")] {
                #expect(try await apps.bob.ask("POST", "/api/v1/statuses/\(post)/\(path)").status == 200)
                let own = try await apps.bob.ask("GET", Self.timeline).body
                #expect(own.contains("\"\(mark)\":true"), "\(mark)")
                for others in [
                    try await apps.alice.ask("GET", Self.timeline), try await alice.client.get(Self.timeline),
                ] {
                    #expect(!others.body.contains("\"\(mark)\":true"), "\(mark)")
                }
            }
        }
    }

    @Test("hides a post from a reader who has lost access to it")
    func rights() async throws {
        try await withPeople { alice, apps, _ in
            let bob = try await Self.account("bob", apps.alice)
            let own = "/api/v1/accounts/\(try await Self.account("alice", apps.bob))"
            _ = try await apps.bob.ask("POST", own + "/follow")
            _ = try await Self.post("for those who follow me", #","visibility":"private""#, by: apps.alice)
            let statuses = own + "/statuses"
            func sees(_ text: String) async throws -> (bob: Bool, stranger: Bool) {
                let stranger = try await alice.client.get(statuses)
                return (try await apps.bob.ask("GET", statuses).body.contains(text), stranger.body.contains(text))
            }
            #expect(try await sees("for those") == (true, false))
            _ = try await apps.bob.ask("POST", own + "/unfollow")
            #expect(try await sees("for those") == (false, false))

            _ = try await Self.post("of the board", #","topic":"board""#, by: apps.alice)
            #expect(try await sees("of the board") == (true, true))
            let form = [
                ("topic", "board"), ("posting", "all"), ("posters", ""), ("reading", "some"), ("readers", "bob"),
                ("posters-shown", ""), ("readers-shown", ""), ("token", try await alice.token()),
            ]
            _ = try await alice.send("/admin/topics", form)
            #expect(try await sees("of the board") == (true, false))

            #expect(try await sees("Good morning") == (true, true))
            #expect(try await apps.alice.ask("POST", "/api/v1/accounts/\(bob)/block").status == 200)
            #expect(try await sees("Good morning") == (false, true))
        }
    }

    @Test("shows at home at once what one did, what others did, and what one may no longer see")
    func home() async throws {
        try await withPeople { _, apps, post in
            let (alice, bob) = (
                "/api/v1/accounts/\(try await Self.account("alice", apps.bob))",
                "/api/v1/accounts/\(try await Self.account("bob", apps.alice))"
            )
            _ = try await apps.bob.ask("POST", alice + "/follow")
            let filter = #"{"title":"f","context":["home"],"keywords_attributes":[{"keyword":"evening"}]}"#
            let steps: [(by: Application, method: String, path: String, body: String?, text: String, isShown: Bool)] = [
                (apps.alice, "PUT", "/api/v1/statuses/\(post)", #"{"status":"Good evening"}"#, "Good evening", true),
                (apps.bob, "POST", "/api/v1/statuses/\(post)/bookmark", nil, #""bookmarked":true"#, true),
                (apps.bob, "POST", "/api/v2/filters", filter, #""keyword_matches":["#, true),
                (apps.bob, "POST", alice + "/mute", nil, "Good evening", false),
                (apps.bob, "POST", alice + "/unmute", nil, "Good evening", true),
                (apps.alice, "POST", bob + "/block", nil, "Good evening", false),
            ]
            func shows(_ text: String, to app: Application) async throws -> Bool {
                let reply = try await app.ask("GET", "/api/v1/timelines/home")
                #expect(reply.status == 200)
                return reply.body.contains(text)
            }
            for step in steps {
                #expect(try await shows(step.text, to: apps.bob) != step.isShown, "\(step)")
                let reply = try await step.by.ask(step.method, step.path, step.body)
                #expect(reply.status == 200, "\(step): \(reply)")
                #expect(try await shows(step.text, to: apps.bob) == step.isShown, "\(step)")
            }
            for text in [#""bookmarked":true"#, #""keyword_matches":["#] {
                #expect(try await !shows(text, to: apps.alice), "\(text)")
            }
            #expect(try await shows("Good evening", to: apps.alice))
        }
    }

    @Test("has URLs with the host name of each request")
    func origins() async throws {
        try await withPeople { alice, apps, _ in
            for host in ["localhost", "127.0.0.1:\(alice.client.port)", "localhost:\(alice.client.port)"] {
                let reply = try await apps.bob.ask("GET", Self.timeline, headers: ["Host": host])
                let addresses = reply.body.matches(of: #/"url":"http://([^/]+)//#).map(\.1)
                #expect(!addresses.isEmpty && addresses.allSatisfy { $0 == host }, "\(host): \(addresses)")
            }
        }
    }
}
