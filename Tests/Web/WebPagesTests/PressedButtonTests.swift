import Testing

@testable import TestGateway

extension Club.Member {
    /// Sends a form as the page's script does.
    fileprivate func tap(_ path: String, _ fields: [String: String], on page: String = "/home") async throws
        -> RawClient.Reply
    {
        let hidden = [("token", try await browser.token()), ("back", page)]
        return try await browser.client.form(
            path, fields.map { ($0, $1) } + hidden, headers: ["Prefer": "return=minimal", "Cookie": browser.cookie])
    }

    fileprivate func publish(_ json: String) async throws -> String {
        let reply = try await app.ask("POST", "/api/v1/statuses", json)
        return String(try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
    }
}

extension ParsedPage {
    fileprivate var pressed: [String] {
        root.all("button").filter { $0["aria-pressed"] == "true" }.compactMap { $0["id"] }
    }

    fileprivate var guests: String? { root.all("div").first { $0["id"] == "answers" }?.text }
    fileprivate var dates: [String] { root.all("aside").flatMap { $0.all("li") }.flatMap { $0.all("a") }.map(\.text) }
}

@Suite("The script's forms get only what changed", .timeLimit(.minutes(5)))
struct PressedButtonTests {
    @Test("a mark gets its post as the page has it, and counts once", arguments: ["favourite", "boost", "bookmark"])
    func mark(_ name: String) async throws {
        try await Club.use { club in
            let id = try await club.alice.post("Tea")
            try await club.alice.post("Coffee")
            let path = "/posts/\(id)/\(name)"
            for _ in 1...2 {
                let reply = try await club.bob.tap(path, ["set": "yes"])
                #expect(reply.status == 200 && reply.cookies.isEmpty && reply.page.root.all("nav").isEmpty)
                #expect(reply.page.posts.map(\.id) == [id] && reply.page.pressed == [path])
                let own = try await club.bob.browser.page("/posts/\(id)")
                #expect(
                    reply.page.forms.map(\.element.text)
                        == own.root.all("article").flatMap { $0.all("form") }.map(\.text))
            }
            let undone = try await club.bob.tap(path, ["set": "no"]).page
            #expect(undone.posts.count == 1 && undone.pressed.isEmpty && undone.text.contains("no longer"))
        }
    }

    @Test("a post that is deleted or closed to the reader is not shown, and nobody gets it without a session")
    func unreadable() async throws {
        try await Club.use { club in
            let id = try await club.alice.publish(#"{"status":"@bob Psst","visibility":"direct"}"#)
            let path = "/posts/\(id)/favourite"
            #expect(try await club.bob.tap(path, ["set": "yes"]).body.contains("Psst"))
            let closed = try await club.carol.tap(path, ["set": "no"])
            #expect(closed.status == 404 && !closed.body.contains("Psst"))
            let visitor = try await club.visitor.form(path, [("set", "yes")], headers: ["Prefer": "return=minimal"])
            #expect(visitor.headers["location"]?.hasPrefix("/login") == true && !visitor.body.contains("Psst"))
            #expect(try await club.alice.app.ask("DELETE", "/api/v1/statuses/\(id)").status == 200)
            let deleted = try await club.bob.tap(path, ["set": "no"])
            #expect(deleted.status == 404 && !deleted.body.contains("Psst"))
        }
    }

    @Test("a repeated vote gets the results and counts once, but another choice is refused")
    func vote() async throws {
        try await Club.use { club in
            let id = try await club.alice.publish(#"{"status":"Tea?","poll":{"options":["a","b"],"expires_in":3600}}"#)
            for _ in 1...2 {
                let reply = try await club.bob.tap("/posts/\(id)/vote", ["choice": "1"])
                #expect(reply.status == 200 && reply.page.text.contains("1 voter ·"))
            }
            let other = try await club.bob.tap("/posts/\(id)/vote", ["choice": "0"])
            #expect(other.status == 422 && other.page.text.contains("You have already voted"))
        }
    }

    @Test("an answer gets the event and the next dates, and on the event's page its guests")
    func answer() async throws {
        try await Club.use { club in
            #expect(try await club.alice.tap("/admin/access", ["access": "members"]).status == 303)
            let group = try await club.alice.found("Choir", with: "bob")
            let id = try await club.alice.plan("Concert", inDays: 2, in: group)
            let (path, page) = ("/posts/\(id)/vote", "/events/\(id)")
            let coming = try await club.bob.tap(path, ["choice": "0"]).page
            #expect(coming.pressed == ["answer-\(id)-0"] && coming.dates == ["Concert"] && coming.guests == nil)
            let declined = try await club.bob.tap(path, ["choice": "2"], on: page).page
            #expect(declined.pressed == ["answer-\(id)-2"] && declined.dates.isEmpty)
            let whole = try await club.bob.browser.page(page)
            #expect(declined.guests?.contains("bob") == true && declined.guests == whole.guests)
            let outsider = try await club.carol.tap(path, ["choice": "0"], on: page)
            #expect(outsider.status == 404 && outsider.page.guests == nil)
        }
    }

    @Test("a message gets the end of its conversation, and is posted once")
    func message() async throws {
        try await Club.use { club in
            let first = try await club.alice.publish(#"{"status":"@bob Hello","visibility":"direct"}"#)
            let address = try #require(try await club.bob.browser.get("/messages/post/\(first)").headers["location"])
            let path = String(address.prefix { $0 != "#" })
            let form = try #require(try await club.bob.browser.page(path).form(to: "/posts"))
            var fields = Dictionary(form.fields.filter { !["token", "back"].contains($0.0) }) { $1 }
            fields["message"] = "Hello to you"
            for _ in 1...2 {
                let reply = try await club.bob.tap("/posts", fields, on: path)
                let ids = reply.page.posts.map(\.id)
                #expect(reply.status == 201 && ids.count == 2 && reply.page.root.all("nav").isEmpty)
                #expect(reply.headers["location"] == "\(path)#post-\(ids.last ?? "")")
                #expect(try await club.bob.browser.page(path).posts.map(\.id) == ids)
            }
        }
    }
}
