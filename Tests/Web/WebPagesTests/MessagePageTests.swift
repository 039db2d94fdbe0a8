import Testing

@testable import TestGateway

@Suite("Private messages on the page", .timeLimit(.minutes(5)))
struct MessagePageTests {
    private func withPeople(_ body: (TestBrowser, TestBrowser, TestBrowser) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob, carol) = (
                TestBrowser(client, "alice"), TestBrowser(client, "bob"), TestBrowser(client, "carol")
            )
            try await alice.setUp()
            for other in [bob, carol] { try await other.signUp(invitedBy: alice) }
            try await body(alice, bob, carol)
        }
    }

    private func write(
        _ message: String, to names: String, by somebody: TestBrowser, _ more: [(String, String)] = []
    ) async throws -> RawClient.Reply {
        let fields = [("to", names), ("message", message), ("token", try await somebody.token())]
        return try await somebody.send("/posts", fields + more)
    }

    /// The address of the conversation to which a form leads, and the message's id.
    private func place(_ reply: RawClient.Reply) throws -> (conversation: String, post: String) {
        let match = reply.headers["location"]?.firstMatch(of: #/^(/messages/\d+)#post-(\d+)$/#)
        let found = try #require(match, "\(reply)")
        return (String(found.1), String(found.2))
    }

    /// The number beside a link of the navigation; nil if there is none.
    private func badge(_ id: String, of somebody: TestBrowser) async throws -> String? {
        let page = try await somebody.get("/about").body
        let tab = try #require(page.firstMatch(of: try Regex("id=\"\(id)\">.*?</a>"))?.output[0].substring)
        return tab.firstMatch(of: #/class="badge">(\d+)/#).map { String($0.1) }
    }

    @Test("go from a profile to the people they are for, who read and reply to them without making them public")
    func journey() async throws {
        try await withPeople { alice, bob, carol in
            #expect(try await alice.get("/@bob").body.contains(#"href="/messages/new?to=bob""#))
            let form = try await alice.get("/messages/new?to=bob").body
            #expect(form.contains(#"name="to" value="bob""#) && !form.contains(#"name="topic""#))
            #expect(form.contains(" autofocus "))
            let sent = try place(try await write("are you free tonight?", to: "bob", by: alice))
            #expect(try await [badge("mail", of: bob), badge("news", of: bob)] == ["1", nil])
            #expect(try await !bob.get("/notifications").body.contains("tonight"))
            #expect(try await bob.application().ask("GET", "/api/v1/notifications").body.contains("tonight"))

            let list = try await bob.get("/messages").body
            #expect(list.contains(#"<li class="new">"#) && list.contains("<bdi>are you free tonight?</bdi>"), "\(list)")
            let reached = try await bob.get("/messages/post/\(sent.post)")
            let path = try place(reached).conversation
            let page = try await bob.get(path).body
            #expect(
                page.contains(">are you free tonight?</p>") && page.contains(#"name="to" value="alice""#), "\(page)")
            #expect(!page.contains("/boost\"") && !page.contains(#"<select id="visibility""#))
            #expect(try await badge("mail", of: bob) == nil)

            // The reply stays private, whatever the form says.
            let answers = try #require(page.firstMatch(of: #/name="answers" value="(\d+)"/#)?.1)
            let answer = try await write(
                "yes", to: "alice", by: bob, [("answers", String(answers)), ("visibility", "public")])
            #expect(try place(answer).conversation == path)
            let exchange = try await alice.get(sent.conversation).body
            #expect(exchange.contains(">yes</p>") && exchange.contains("A private conversation with:"))
            let plain = [("message", "no"), ("answers", String(answers)), ("token", try await bob.token())]
            #expect(try await bob.send("/posts", plain + [("visibility", "public")]).status == 303)
            #expect(try await !carol.get("/@bob/with_replies").body.contains("id=\"post-"))
            #expect(try await carol.get(path).status == 404)
        }
    }

    @Test("to one person continue the conversation with them, until they leave it")
    func oneConversation() async throws {
        try await withPeople { alice, bob, _ in
            let first = try place(try await write("one", to: "bob", by: alice))
            let group = try place(try await write("all", to: "bob carol", by: alice))
            #expect(group.conversation != first.conversation)
            #expect(try await alice.get("/messages/new?to=Bob").headers["location"] == "\(first.conversation)#message")
            #expect(try await alice.get("/messages/new?to=carol").status == 200)
            #expect(try place(try await write("two", to: "@bob", by: alice)).conversation == first.conversation)
            let his = try place(try await write("three", to: "alice", by: bob)).conversation
            #expect(try await alice.get(first.conversation).body.contains(">three</p>"))
            let home = try await alice.get("/home").body
            #expect([" one</p>", " two</p>", " three</p>"].map { home.contains($0) } == [true, false, false])
            let inApps = try await alice.application().ask("GET", "/api/v1/timelines/home").body
            #expect([" one<", " two<", " three<"].map { inApps.contains($0) } == [true, true, false])

            _ = try await bob.send("\(his)/leave", [("token", try await bob.token())])
            #expect(try place(try await write("four", to: "bob", by: alice)).conversation != first.conversation)
            #expect(try await bob.get("/messages").body.contains("<bdi>four</bdi>"))
        }
    }

    @Test("can name a group, because that adds no reader")
    func namingGroup() async throws {
        try await Club.use { club in
            _ = try await club.alice.found("Choir", with: "bob")
            let (alice, text) = (club.alice.browser, "I asked in !choir already")
            let path = try place(try await write("hello", to: "bob", by: alice)).conversation
            let sent = try await alice.submit(try await alice.page(path).form(to: "/posts"), ["message": text])
            #expect(try place(sent).conversation == path)
            let his = try place(try await club.bob.browser.get("/messages/post/\(place(sent).post)")).conversation
            #expect(try await club.bob.browser.page(his).posts.last?.text.contains("I asked in") == true)
        }
    }

    @Test("are read and unread on the page as in apps, and go from the list")
    func marks() async throws {
        try await withPeople { alice, bob, _ in
            let sent = try place(try await write("hello", to: "@bob, carol", by: alice))
            let app = try await bob.application()
            let found = try await app.ask("GET", "/api/v1/conversations")
            let id = try #require(found.body.firstMatch(of: #/^\[\{"id":"(\d+)","unread":true/#)?.1, "\(found)")
            #expect(try await bob.get("/messages/\(id)").body.contains("hello"))
            #expect(try await app.ask("GET", "/api/v1/conversations").body.contains(#""unread":false"#))
            #expect(try await app.ask("POST", "/api/v1/conversations/\(id)/unread").status == 200)
            #expect(try await badge("mail", of: bob) == "1")
            func press(_ action: String, _ more: [(String, String)] = []) async throws -> String {
                let reply = try await bob.send("/messages/\(action)", more + [("token", try await bob.token())])
                return reply.status == 303 ? try await bob.get("/messages").body : reply.body
            }
            #expect(try await bob.get("/messages").body.contains(#"<li class="new">"#))
            #expect(try await !press("read").contains(#"<li class="new">"#))
            #expect(try await press("\(id)/unread").contains(#"<li class="new">"#))
            for action in ["remove", "leave"] {
                let removed = try await press("\(id)/\(action)")
                #expect(removed.contains("/messages/\(id)/restore") && !removed.contains("#unread"), "\(removed)")
                #expect(removed.contains(#"name="left""#) == (action == "leave"))
                let left = action == "leave" ? [("left", "yes")] : []
                #expect(try await press("\(id)/restore", left).contains("/messages/\(id)#unread"))
            }
            // Undo must not end an earlier mute.
            #expect(try await app.ask("POST", "/api/v1/statuses/\(sent.post)/mute").status == 200)
            #expect(try await !press("\(id)/leave").contains(#"name="left""#))
            _ = try await press("\(id)/restore")
            // An app that does not say who may read the reply.
            let answer = #"{"status":"@alice hi","in_reply_to_id":"\#(sent.post)"}"#
            #expect(try await app.ask("POST", "/api/v1/statuses", answer).body.contains(#""visibility":"direct""#))
        }
    }

    @Test("are read up to the last that a browser reports, and their page reaches back to the first unread one")
    func seen() async throws {
        try await withPeople { alice, bob, carol in
            var posts: [String] = []
            for number in 0..<40 { posts.append(try place(try await write("n\(number)", to: "bob", by: alice)).post) }
            let path = try place(try await bob.get("/messages/post/\(posts[0])")).conversation
            func open(_ query: String = "") async throws -> String {
                let headers = ["Cookie": bob.cookie, "User-Agent": "Mozilla/5.0"]
                return try await bob.client.get(path + query, headers: headers).body
            }
            func firstUnread() async throws -> String? {
                try await open().firstMatch(of: #/(?s)<li id="unread">.*?id="post-(\d+)"/#).map { String($0.1) }
            }
            func report(_ post: String, by reader: TestBrowser) async throws -> Int {
                try await reader.client.form(
                    "\(path)/seen", [("post", post), ("token", try await reader.token())],
                    headers: ["Cookie": reader.cookie]
                ).status
            }
            #expect(try await bob.get("/messages").body.contains("\(path)#unread"))
            #expect(try await [firstUnread(), firstUnread()] == [posts[0], posts[0]])
            #expect(try await [report(posts[4], by: bob), report(posts[2], by: bob)] == [204, 204])
            #expect(try await [report(posts[9], by: carol), report("soon", by: bob)] == [404, 400])
            #expect(try await [firstUnread(), badge("mail", of: bob)] == [posts[5], "1"])
            #expect(try await [open(), open("?since=\(posts[1])")].map { $0.contains(">n1</p>") } == [false, true])

            let image = try #require(try await open().firstMatch(of: #/<noscript><img src="([^"]+)"/#)?.1)
            let later = try place(try await write("later", to: "bob", by: alice)).post
            #expect(try await bob.get(String(image)).status == 204)
            #expect(try await firstUnread() == later)
            // A report of a message that does not exist yet must not read the next ones.
            #expect(try await report(String(Int64.max), by: bob) == 204)
            let last = try place(try await write("last", to: "bob", by: alice)).post
            #expect(try await firstUnread() == last)
        }
    }

    @Test("lack the names of their recipients, but keep one with which the author addresses somebody")
    func names() async throws {
        try await withPeople { alice, _, _ in
            for text in ["keys?", "@carol keys?"] {
                let path = try place(try await write(text, to: "bob carol", by: alice)).conversation
                let message = try await alice.get(path).body.firstMatch(of: #/<p class="message"[^>]*>(.*?)</p>/#)
                #expect(message?.1.replacing(#/<[^>]+>/#, with: "") == text[...])
            }
        }
    }

    @Test("with a wrong name are not sent, and nothing that was typed is lost")
    func wrongNames() async throws {
        try await withPeople { alice, _, _ in
            for (names, problem) in [("bob annna", "There is no account annna."), (" ", "Enter at least one name.")] {
                let refused = try await write("a secret", to: names, by: alice)
                #expect(refused.status == 422 && refused.body.contains(problem), "\(refused)")
                #expect(refused.body.contains("a secret") && refused.body.contains("name=\"to\" value=\"\(names)\""))
            }
            #expect(try await write(" ", to: "bob", by: alice).status == 422)
            #expect(try await alice.get("/messages").body.contains("Your private messages will be here."))
        }
    }
}
