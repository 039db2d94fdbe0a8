import HTTPServer
import MicroblogHTTP
import TestPlan
import Testing

@testable import TestGateway

@Suite("Live updates of an open page", .timeLimit(.minutes(5)))
struct LivePageTests {
    private func withPeople(
        heartbeat: Duration = .seconds(15), _ body: (TestBrowser, TestBrowser) async throws -> Void
    ) async throws {
        try await withServer(heartbeat: heartbeat) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob)
        }
    }

    /// - Parameter somebody: nil for a visitor.
    private func open(_ client: RawClient, _ path: String, as somebody: TestBrowser? = nil) async throws
        -> RawConnection
    {
        let connection = try await client.connect()
        let headers = somebody.map { ["Cookie": $0.cookie] } ?? [:]
        try await connection.send(RawClient.head("GET", path, headers: headers, body: nil))
        let head = try #require(await connection.read(until: "\r\n\r\n"))
        #expect(head.hasPrefix("HTTP/1.1 200") && head.lowercased().contains("content-type: text/event-stream"))
        return connection
    }

    /// The address of the stream that a list's page names.
    private func stream(of path: String, for somebody: TestBrowser) async throws -> String {
        let page = try await somebody.get(path).body
        let address = try #require(page.firstMatch(of: #/data-stream="([^"]+)"/#)?.1)
        return String(address).replacing("&amp;", with: "&")
    }

    private func post(_ message: String, _ more: [(String, String)] = [], by somebody: TestBrowser) async throws {
        let fields = [("topic", "tea"), ("message", message), ("token", try await somebody.token())]
        #expect(try await somebody.send("/posts", fields + more).status == 303)
    }

    @Test("each list counts the new posts that it would show, and a mention updates the notification count")
    func lists() async throws {
        try await withPeople { alice, bob in
            try await post("the first", by: bob)
            let client = alice.client
            let everyone = try await open(client, try await stream(of: "/latest", for: alice), as: alice)
            let home = try await open(client, try await stream(of: "/home", for: alice), as: alice)
            let topic = try await open(client, try await stream(of: "/tags/tea", for: alice), as: alice)
            let person = try await open(client, try await stream(of: "/@alice", for: alice), as: alice)
            for connection in [everyone, home, topic, person] {
                _ = try #require(
                    await connection.read(until: #"data: {"posts":0,"notifications":0,"reports":0}"# + "\n\n"))
            }
            try await post("hello @alice", by: bob)
            for connection in [everyone, topic] {
                _ = try #require(await connection.read(until: #"{"posts":1,"notifications":1,"reports":0}"#))
            }
            // She does not follow him, and it is not hers.
            for connection in [home, person] {
                _ = try #require(await connection.read(until: #"{"posts":0,"notifications":1,"reports":0}"#))
            }
            // Notifications that she reads no longer count on her other pages.
            #expect(try await alice.get("/notifications").status == 200)
            _ = try #require(await home.read(until: #"{"posts":0,"notifications":0,"reports":0}"#))
        }
    }

    @Test("Home does not count one's own replies in a conversation, because it does not show them")
    func ownChat() async throws {
        try await withPeople { alice, bob in
            func write(_ message: String) async throws {
                let fields = [("to", "bob"), ("message", message), ("token", try await alice.token())]
                #expect(try await alice.send("/posts", fields).status == 303)
            }
            try await post("the first", by: alice)
            let home = try await open(alice.client, try await stream(of: "/home", for: alice), as: alice)
            try await write("Home shows this")
            try await write("and not this")
            // The notification shows that the count is from after both messages.
            try await post("hello @alice", by: bob)
            let events = try #require(await home.read(until: #""notifications":1,"#))
            #expect(events.contains(#"{"posts":1,"notifications":1,"#), "\(events)")
        }
    }

    @Test("a visitor gets no event for a followers-only post")
    func privatePosts() async throws {
        // A heartbeat would repeat the first event.
        try await withPeople(heartbeat: .seconds(3_600)) { alice, bob in
            let stranger = try await open(alice.client, "/live?list=everyone")
            _ = try #require(await stranger.read(until: "data: {\"posts\":0}\n\n"))
            for number in 1...8 { try await post("for followers \(number)", [("visibility", "private")], by: alice) }
            try await post("for all", by: alice)
            let heard = try #require(await stranger.read(until: "data: {\"posts\":1}\n\n"))
            // Not even that something happened.
            #expect(heard.ranges(of: "\n\n").count == 1, "\(heard)")
            #expect(try await alice.client.get("/live?list=home").status == 401)
            #expect(try await alice.client.get("/live?list=all").status == 400)
            #expect(try await alice.client.get("/live?list=home&topic=tea").status == 400)
        }
    }

    @Test("an open thread is notified of replies, and a moderator's page of reports")
    func answers() async throws {
        try await withPeople { alice, bob in
            try await post("who bakes?", by: alice)
            let path = try #require(try await alice.get("/latest").body.firstMatch(of: #/href="(/@alice/(\d+))"/#))
            let thread = try await open(
                alice.client, try await stream(of: String(path.1), for: alice), as: alice)
            _ = try #require(await thread.read(until: #"{"posts":0,"notifications":0,"reports":0}"#))
            try await post("something else", by: bob)
            try await post("I do", [("answers", String(path.2))], by: bob)
            _ = try #require(await thread.read(until: #"{"posts":1,"notifications":1,"reports":0}"#))
            let report = [("category", "spam"), ("comment", ""), ("token", try await bob.token())]
            #expect(try await bob.send("/posts/\(path.2)/report", report).status < 400)
            _ = try #require(await thread.read(until: #"{"posts":1,"notifications":2,"reports":1}"#))
        }
    }

    @Test("a notification that a filter hides is not counted, because the notifications page does not show it")
    func hiddenNews() async throws {
        try await withPeople { alice, bob in
            let words = #"[{"keyword":"ending"}]"#
            let filter =
                #"{"title":"Films","context":["notifications"],"filter_action":"hide","keywords_attributes":\#(words)}"#
            #expect(try await alice.application().ask("POST", "/api/v2/filters", filter).status == 200)
            let live = try await open(alice.client, "/live", as: alice)
            _ = try #require(await live.read(until: #"{"notifications":0,"reports":0}"#))
            for word in ["ending", "beginning"] { try await post("the \(word), @alice", by: bob) }
            _ = try #require(await live.read(until: #"{"notifications":1,"reports":0}"#))
            #expect(
                try await alice.application().ask("GET", "/api/v1/notifications/unread_count").body == "{\"count\":1}\n"
            )
            #expect(try await !alice.get("/notifications").body.contains("the ending"))
            _ = try #require(await live.read(until: #"{"notifications":0,"reports":0}"#))
        }
    }

    @Test("each heartbeat repeats the counts, so that silence means that the server is gone")
    func heartbeats() async throws {
        try await withPeople(heartbeat: .milliseconds(20)) { alice, _ in
            let connection = try await open(alice.client, "/live", as: alice)
            for _ in 0..<3 {
                _ = try #require(await connection.read(until: "data: {\"notifications\":0,\"reports\":0}\n\n"))
            }
        }
    }

    @Test("a page gets heartbeats more often than a program does", .timed)
    func frequentHeartbeats() async throws {
        // At a program's pace, four heartbeats would take 20 seconds.
        try await withPeople(heartbeat: .seconds(5)) { alice, _ in
            let connection = try await open(alice.client, "/live", as: alice)
            let start = ContinuousClock.now
            for _ in 0...4 { _ = try #require(await connection.read(until: "data: {")) }
            #expect(ContinuousClock.now - start < .seconds(19))
        }
    }

    @Test("the heartbeats of many pages are spread over their period", .timed)
    func spreadHeartbeats() async throws {
        try await withPeople(heartbeat: .seconds(10)) { alice, _ in
            let times = try await withThrowingTaskGroup(of: ContinuousClock.Instant.self) { group in
                for _ in 0..<16 {
                    let connection = try await open(alice.client, "/live", as: alice)
                    group.addTask {
                        // The first event has the numbers, and the first heartbeat may come early.
                        for _ in 0..<3 { _ = try #require(await connection.read(until: "data: {")) }
                        return .now
                    }
                }
                var times: [ContinuousClock.Instant] = []
                for try await time in group { times.append(time) }
                return times
            }
            let crowds = times.map { start in times.count { $0 >= start && $0 < start + .milliseconds(100) } }
            #expect(crowds.allSatisfy { $0 < 8 }, "\(crowds)")
        }
    }

    @Test("it ends when its reader is signed out")
    func signedOut() async throws {
        try await withPeople(heartbeat: .milliseconds(20)) { alice, _ in
            let connection = try await open(alice.client, "/live", as: alice)
            _ = try #require(await connection.read(until: "data: {\"notifications\":0,\"reports\":0}\n\n"))
            #expect(try await alice.send("/logout", [("token", try await alice.token())]).status == 303)
            _ = try #require(await connection.read(until: "\r\n0\r\n\r\n"))
        }
    }

    @Test("the offline page has no personal data, and links to the other servers")
    func offline() async throws {
        try await withPeople { alice, _ in
            #expect(try await alice.get("/worker.js").headers["content-type"] == "text/javascript; charset=utf-8")
            let page = try await alice.get("/offline").body
            #expect(page.contains("This server does not answer") && page.contains("href=\"http://127.0.0.1:2/\""))
            #expect(!page.contains("alice"))
        }
    }

    @Test(
        "a draft carried to another server keeps its text, audience, parent and idempotency key")
    func draft() async throws {
        try await withPeople { alice, bob in
            try await post("between us", [("visibility", "private")], by: alice)
            let id = try #require(try await alice.get("/@alice").body.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            let answer = try await alice.get("/compose?text=yes&answers=\(id)&key=0123456789").body
            #expect(
                answer.contains("<option value=\"private\" selected>")
                    && answer.contains("name=\"answers\" value=\"\(id)\""))
            // Bob may not know of it.
            let other = try await bob.get("/compose?text=yes&answers=\(id)&key=0123456789").body
            #expect(other.contains("yes</textarea>") && !other.contains("name=\"answers\""))

            // A user who posts for followers by default replies for them, too.
            try await post("for all", by: alice)
            let open = try #require(try await alice.get("/@alice").body.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            let rule = [("source[privacy]", "private"), ("token", try await bob.token())]
            _ = try await bob.send("/account/preferences", rule)
            for page in ["/posts/\(open)", "/compose?answers=\(open)"] {
                #expect(try await bob.get(page).body.contains("<option value=\"private\" selected>"), "\(page)")
            }

            let key = "0123456789abcdef"
            let page = try await alice.get("/compose?text=hi&warning=hot&visibility=unlisted&key=\(key)").body
            #expect(page.contains(#"name="unlisted" value="yes" checked"#) && page.contains("value=\"hot\""))
            #expect(page.contains("name=\"key\" value=\"\(key)\""))
            #expect(try await !alice.get("/compose?key=%22%3E").body.contains("value=\"&quot;"))
        }
    }

    @Test("the script is one file, small, in which no module takes another's names")
    func script() throws {
        let text = String(decoding: Asset.script.bytes, as: UTF8.self)
        #expect(text.utf8.count < 52_000 && !text.contains("import {") && !text.contains("export "))
        var names: Set<Substring> = []
        for module in PageScript.modules {
            let source = String(decoding: Resource.bytes("\(module).js"), as: UTF8.self)
            for declared in source.matches(of: #/(?m)^(?:export )?(?:const|let) (?:(\w+)|\{ ([^}]+) \})/#) {
                for name in declared.1.map({ [$0] }) ?? declared.2?.split(separator: ", ") ?? [] {
                    #expect(names.insert(name).inserted, "\(name) of \(module).js is taken")
                }
            }
        }
        #expect(names.contains("say"))
    }

    @Test("no text for people loses its spaces when the script is packed")
    func scriptTexts() {
        let packed = String(decoding: Asset.script.bytes, as: UTF8.self)
        let source = PageScript.modules.map { String(decoding: Resource.bytes("\($0).js"), as: UTF8.self) }.joined()
        let texts = source.matches(of: #/say\("[^"]+"/#).map(\.0)
        #expect(!texts.isEmpty)
        for text in texts { #expect(packed.contains(text), "\(text)") }
    }
}
