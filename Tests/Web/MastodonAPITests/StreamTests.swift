import Testing
import TupleSpace

@testable import TestGateway

@Suite("Streaming", .timeLimit(.minutes(5)))
struct StreamTests {
    private struct People {
        var alice: Application
        var bob: Application

        func id(_ reply: RawClient.Reply) throws -> String {
            String(try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
        }

        /// - Returns: the post's id.
        func post(_ text: String, _ more: String = "", by app: Application) async throws -> String {
            try id(try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#))
        }

        func relate(_ app: Application, _ verb: String, _ name: String) async throws {
            let other = try id(try await app.ask("GET", "/api/v1/accounts/lookup?acct=\(name)"))
            #expect(try await app.ask("POST", "/api/v1/accounts/\(other)/\(verb)").status == 200)
        }

        /// Everything that the stream has to say before a post of alice's own.
        func events(of socket: TestSocket) async throws -> [String] {
            _ = try await post("the end", by: alice)
            var events: [String] = []
            while let frame = await socket.next(), !frame.text.contains("the end") {
                if frame.opcode == TestSocket.textual { events.append(frame.text) }
            }
            return events
        }
    }

    private func withPeople(
        _ store: InMemoryTupleStore = InMemoryTupleStore(), _ body: (People) async throws -> Void
    ) async throws {
        try await withServer(store: store) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(People(alice: try await alice.application(), bob: try await bob.application()))
        }
    }

    /// - Parameter app: nil for a visitor.
    private func follow(_ client: RawClient, _ app: Application?, _ query: String) async throws -> TestSocket {
        let token = app.map { "&access_token=\($0.token)" } ?? ""
        let socket = try await TestSocket.open(client, "/api/v1/streaming?stream=\(query)\(token)")
        // It responds when it has begun.
        try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
        _ = try #require(await socket.text(with: "Unknown stream type"))
        return socket
    }

    private func follow(_ app: Application, _ query: String) async throws -> TestSocket {
        try await follow(app.client, app, query)
    }

    /// Posts, and waits for the event. Events follow the response, so a stream that begins right after it could still get this one.
    /// - Returns: the post's id.
    private func postAndAwaitEvent(_ text: String, by app: Application, _ people: People) async throws -> String {
        let socket = try await follow(app, "public")
        let id = try await people.post(text, by: app)
        _ = try #require(await socket.text(with: id))
        try await socket.hangUp()
        return id
    }

    private func kinds(_ events: [String]) -> [String] {
        events.compactMap { $0.firstMatch(of: #/"event":"([\w.]+)"/#).map { String($0.1) } }
    }

    @Test("Listeners learn whether they may quote a new post")
    func quotable() async throws {
        try await withPeople { people in
            let socket = try await follow(people.bob, "public")
            _ = try await people.post("open", by: people.alice)
            _ = try await people.post("closed", #","quote_approval_policy":"nobody""#, by: people.alice)
            let events = try await people.events(of: socket)
            #expect(events.map { $0.contains(#"\"current_user\":\"denied\""#) } == [false, true])
        }
    }

    @Test("a user whom a reply also names twice is notified once, and the reply has its parent from the start")
    func toldOnce() async throws {
        try await withPeople { people in
            let first = try await postAndAwaitEvent("hello", by: people.alice, people)
            let socket = try await follow(people.alice, "user")
            let answer = #","in_reply_to_id":"\#(first)""#
            _ = try await people.post("@alice @ALICE hi", answer, by: people.bob)
            let events = try await people.events(of: socket)
            #expect(kinds(events) == ["notification"])
            #expect(events.first?.contains(#"\"in_reply_to_id\":\"\#(first)\""#) == true, "\(events)")
        }
    }

    @Test(
        "a blocked user gets no events about the author's posts, even with a follow tuple of their own"
    )
    func blocked() async throws {
        let store = InMemoryTupleStore()
        try await withPeople(store) { people in
            try await people.relate(people.alice, "block", "bob")
            let follow = Tuple(["follow", "bob", "alice"].map { .string($0) })
            _ = try await store.acting(as: .user("bob")).write(follow, to: "relations", key: nil)
            let sockets = [
                try await self.follow(people.bob, "user"), try await self.follow(people.bob, "public"),
            ]
            for visibility in ["public", "unlisted", "private", "direct"] {
                let post = try await people.post("for some", #","visibility":"\#(visibility)""#, by: people.alice)
                let change = #"{"status":"for some others"}"#
                #expect(try await people.alice.ask("PUT", "/api/v1/statuses/\(post)", change).status == 200)
                #expect(try await people.alice.ask("DELETE", "/api/v1/statuses/\(post)").status == 200)
            }
            _ = try await people.post("the end", by: people.bob)
            for socket in sockets {
                var events: [String] = []
                while let frame = await socket.next(), !frame.text.contains("the end") {
                    if frame.opcode == TestSocket.textual { events.append(frame.text) }
                }
                #expect(events.isEmpty, "\(events)")
            }
        }
    }

    @Test("adding a content warning is streamed as an edit, never as a deletion")
    func warned() async throws {
        try await withPeople { people in
            let socket = try await follow(people.alice, "public")
            for _ in 0..<5 {
                let post = try await people.post("spiders", by: people.bob)
                let change = #"{"status":"spiders","spoiler_text":"Animals"}"#
                #expect(try await people.bob.ask("PUT", "/api/v1/statuses/\(post)", change).status == 200)
            }
            let kinds = kinds(try await people.events(of: socket))
            #expect(kinds.filter { $0 == "update" }.count == 5 && kinds.filter { $0 == "status.update" }.count == 5)
            #expect(!kinds.contains("delete"), "\(kinds)")
        }
    }

    @Test("the home stream reports new posts, edits and deletions")
    func home() async throws {
        try await withPeople { people in
            try await people.relate(people.alice, "follow", "bob")
            let socket = try await follow(people.alice, "user")
            let post = try await people.post("one", by: people.bob)
            #expect(try await people.bob.ask("PUT", "/api/v1/statuses/\(post)", #"{"status":"two"}"#).status == 200)
            let boost = try people.id(try await people.bob.ask("POST", "/api/v1/statuses/\(post)/reblog"))
            // The post has just arrived, so the boost does not show it again. Deleting it now would overtake its events.
            #expect(kinds(try await people.events(of: socket)) == ["update", "status.update"])
            #expect(try await people.bob.ask("POST", "/api/v1/statuses/\(post)/unreblog").status == 200)
            #expect(try await people.bob.ask("DELETE", "/api/v1/statuses/\(post)").status == 200)
            let events = try await people.events(of: socket)
            #expect(kinds(events) == ["delete", "delete"])
            #expect(events.map { $0.contains(boost) } == [true, false], "\(events)")
        }
    }

    @Test("nobody hears of those whom they mute or block, on any stream")
    func mutedPeople() async throws {
        for verb in ["mute", "block"] {
            try await withPeople { people in
                let post = try await postAndAwaitEvent("mine", by: people.alice, people)
                try await people.relate(people.alice, verb, "bob")
                let sockets = try await [
                    follow(people.alice, "public"), follow(people.alice, "hashtag&tag=tea"),
                    follow(people.alice, "user"),
                ]
                let stranger = try await follow(people.alice.client, nil, "public")
                _ = try await people.post("@alice, some #tea", by: people.bob)
                _ = try await people.bob.ask("POST", "/api/v1/statuses/\(post)/favourite")
                _ = try await people.post("the end #tea", by: people.alice)
                for socket in sockets { #expect(await socket.text(with: "event")?.contains("the end") == true) }
                #expect(await stranger.text(with: "event")?.contains("some") == true)
            }
        }
    }

    @Test("the deletion of a direct post is streamed only to users who could see it")
    func privateDeletions() async throws {
        try await withPeople { people in
            let (named, stranger) = (
                try await follow(people.alice, "user"),
                try await follow(people.alice.client, nil, "public")
            )
            let talks = try await follow(people.alice, "direct")
            let post = try await people.post("@alice only", #","visibility":"direct""#, by: people.bob)
            let talk = try #require(await talks.text(with: "event"))
            #expect(talk.contains(#""event":"conversation""#) && talk.contains(post), "\(talk)")
            // A stream sends no notification for a post that is already deleted.
            #expect(kinds([try #require(await named.text(with: "event"))]) == ["notification"])
            #expect(try await people.bob.ask("DELETE", "/api/v1/statuses/\(post)").status == 200)
            #expect(kinds(try await people.events(of: named)) == ["delete"])
            #expect(await stranger.text(with: "event")?.contains("the end") == true)
        }
    }

    @Test("posts with pictures alone, and those of other instances, have streams of their own")
    func kindsOfPublicStreams() async throws {
        try await withPeople { people in
            let sockets = try await [follow(people.alice, "public:media"), follow(people.alice, "public:remote")]
            _ = try await postAndAwaitEvent("words", by: people.bob, people)
            for socket in sockets {
                try await socket.say(#"{"type":"subscribe","stream":"public"}"#)
                try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
                #expect(await socket.text(with: "{")?.contains("Unknown stream type") == true)
            }
            _ = try await people.post("more words", by: people.bob)
            for socket in sockets {
                #expect(await socket.text(with: "event")?.hasPrefix(#"{"stream":["public"],"#) == true)
            }
        }
    }

    @Test("somebody who approves followers hears of a request at once")
    func followRequest() async throws {
        try await withPeople { people in
            _ = try await people.alice.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"locked":true}"#)
            let socket = try await follow(people.alice, "user:notification")
            try await people.relate(people.bob, "follow", "alice")
            let event = try #require(await socket.text(with: "follow_request"))
            #expect(event.contains(#""event":"notification""#) && event.contains(#"\"username\":\"bob\""#), "\(event)")
        }
    }

    @Test("an application that may not read notifications gets none")
    func scopes() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let (reader, other) = (
                try await alice.application(scopes: "read:statuses"),
                try await alice.application(scopes: "read:notifications")
            )
            let socket = try await TestSocket.open(client, "/api/v1/streaming?access_token=\(reader.token)")
            try await socket.say(#"{"type":"subscribe","stream":"user:notification"}"#)
            #expect(await socket.next()?.text.contains("outside the authorized scopes") == true)
            let second = try await TestSocket.open(client, "/api/v1/streaming?access_token=\(other.token)&stream=user")
            #expect(await second.next()?.text.contains("outside the authorized scopes") == true)
        }
    }
}
