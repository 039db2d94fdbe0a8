import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("A post with a club's limits, on the page and in apps")
struct ClubPostTests {
    /// Sends all files in one field, as a browser without the script does.
    private func post(pictures: Int, by author: TestBrowser) async throws -> RawClient.Reply {
        let head = "--xyz\r\nContent-Disposition: form-data; name="
        let fields = [("token", try await author.token()), ("message", "Concert"), ("visibility", "members-public")]
        var body = fields.map { "\(head)\"\($0)\"\r\n\r\n\($1)\r\n" }.joined()
        for number in 1...pictures {
            body += "\(head)\"picture1\"; filename=\"\(number).gif\"\r\n\r\n\(smallGIF())\r\n"
        }
        let headers = ["Cookie": author.cookie, "Content-Type": "multipart/form-data; boundary=xyz"]
        return try await author.client.request("POST", "/posts", headers: headers, body: body + "--xyz--\r\n")
    }

    private func newest(of app: Application) async throws -> JSON {
        try #require(try await app.json("GET", "v1/accounts/\(app.accountID())/statuses").elements.first)
    }

    private func pictures(of id: String, _ reader: TestBrowser) async throws -> Int {
        let path = try #require(try await reader.get("/posts/\(id)/pictures").headers["location"])
        return try await reader.page(path).root.all("a").count { $0["class"]?.hasPrefix("picture") == true }
    }

    @Test("too many files are one problem, and the form keeps the first 20")
    func tooMany() async throws {
        try await Crew.use { crew in
            let refused = try await post(pictures: 23, by: crew.browser)
            let form = try #require(refused.page.form(to: "/posts"))
            #expect(form.element.all("li").map(\.text) == ["A post has at most 20 attachments. Files left out: 3."])
            #expect(form.fields.count { $0.0 == "media" } == 20)
            #expect(try await post(pictures: 201, by: crew.browser).status == 413)
        }
    }

    @Test("an app gets four pictures and a link, and neither its edit nor its copy loses the others")
    func album() async throws {
        try await Crew.use { crew in
            #expect(try await post(pictures: 20, by: crew.browser).status == 303)
            let status = try await newest(of: crew.ada)
            let id = try #require(status["id"]?.string)
            let shown = status["media_attachments"]?.elements.compactMap { $0["id"] } ?? []
            let content = try #require(status["content"]?.string)
            #expect(shown.count == 4 && content.contains("🖼 +16") && content.contains("/posts/\(id)/pictures"))
            #expect(try await pictures(of: id, crew.browser) == 20)

            let visible = content.replacing("</p>", with: "\n").replacing(/<[^>]*>/, with: "")
            let fewer: JSON = ["status": .string(visible), "media_ids": .array(Array(shown.dropFirst()))]
            let edited = try await crew.ada.json("PUT", "v1/statuses/\(id)", fewer)
            #expect(edited["message"]?.string == "Concert")
            #expect(try await pictures(of: id, crew.browser) == 19)
            try await crew.ada.json("POST", "v1/statuses", fewer, status: 422)

            let deleted = try await crew.ada.json("DELETE", "v1/statuses/\(id)")
            let ids = deleted["media_attachments"]?.elements.compactMap { $0["id"] } ?? []
            let copy = try await crew.ada.say(try #require(deleted["text"]?.string), ["media_ids": .array(ids)])
            #expect(try await pictures(of: copy, crew.browser) == 19)
        }
    }

    @Test("a poll lasts a week, tells voters that it shows names, and keeps them in an app's edit and copy")
    func poll() async throws {
        try await Crew.use { crew in
            let options = (1...10).map { ("option\($0)", "Day \($0)") }
            let fields = [("message", "When?"), ("visibility", "members-public"), ("names", "yes")] + options
            #expect(try await crew.browser.page("/compose").form(to: "/posts")?["duration"] == "604800")
            _ = try await crew.browser.send("/posts", fields + [("token", try await crew.browser.token())])
            let status = try await newest(of: crew.ada)
            let (id, notice) = (try #require(status["id"]?.string), "Readers of this poll see your name")
            #expect(status["content"]?.string?.contains(notice) == true)
            let dee = TestBrowser(crew.browser.client, "dee")
            try await dee.signUp(invitedBy: crew.browser)
            let form = try await dee.page("/posts/\(id)/votes").form(to: "/posts/\(id)/vote")
            #expect(form?.element.text.contains(notice) == true)
            try await crew.bob.json("POST", "v1/polls/\(id)/votes", ["choices": [9]])

            let source = try #require(try await crew.ada.json("GET", "v1/statuses/\(id)/source")["text"]?.string)
            let poll: JSON = ["poll": ["options": .array(options.map { .string($0.1) }), "expires_in": 600]]
            let edited = try await crew.ada.json("PUT", "v1/statuses/\(id)", poll.adding(["status": .string(source)]))
            #expect(edited["content"] == status["content"])
            let page = try await dee.page("/posts/\(id)/votes")
            #expect(page.text.contains("Day 10 (1)") && page.links.contains { $0.text.hasPrefix("bob") })
            let copy = try await crew.ada.say(source, poll)
            #expect(try await dee.get("/posts/\(copy)/votes").status == 200)
            let secret = try await crew.ada.say("When?", poll.adding(["local_only": true]))
            #expect(try await dee.get("/posts/\(secret)/votes").status == 404)
        }
    }

    @Test("a new site for members takes a letter", arguments: [("open", 422), ("members", 303), ("closed", 303)])
    func letter(access: String, status: Int) async throws {
        try await withServer { client in
            let ada = TestBrowser(client, "ada")
            _ = try await ada.send(
                "/setup",
                [("secret", "the secret"), ("name", "ada"), ("password", TestBrowser.password), ("access", access)])
            let fields = [("message", String(repeating: "word ", count: 1_000)), ("token", try await ada.token())]
            #expect(try await ada.send("/posts", fields).status == status)
        }
    }
}
