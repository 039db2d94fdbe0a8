import Testing

@testable import TestGateway

@Suite("Content warnings and sensitive pictures")
struct ContentWarningTests {
    /// Alice, an admin with an application, and bob.
    private func withPeople(_ body: (TestBrowser, Application, TestBrowser) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, try await alice.application(), bob)
        }
    }

    private func post(_ fields: String, by app: Application) async throws -> String {
        let reply = try await app.ask("POST", "/api/v1/statuses", fields)
        return String(try #require(reply.body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    /// Whether the page has it, and each time within something that opens on request.
    private func isCovered(_ pattern: String, _ page: RawClient.Reply) throws -> Bool {
        var (depth, places) = (0, 0)
        for match in page.body.matches(of: try Regex("<details|</details>|\(pattern)")) {
            switch page.body[match.range] {
            case "<details": depth += 1
            case "</details>": depth -= 1
            default:
                if depth == 0 { return false }
                places += 1
            }
        }
        return places > 0
    }

    @Test("text under a content warning is collapsed on pages, and absent from feeds and the report form")
    func warning() async throws {
        try await withPeople { alice, app, bob in
            let id = try await post(
                #"{"status":"@bob The gardener #novels","spoiler_text":"Who <did> it"}"#, by: app)
            for path in ["/users/alice/atom", "/topics/novels/atom"] {
                let feed = try await bob.get(path).body
                #expect(feed.contains("<title>Who &lt;did&gt; it</title>"), "\(feed)")
                #expect(feed.contains("<summary>Who &lt;did&gt; it</summary>") && !feed.contains("gardener"), "\(feed)")
            }
            #expect(try isCovered("gardener", try await bob.get("/notifications")))
            let form = try await bob.get("/posts/\(id)/report").body
            #expect(form.contains("Content warning: Who &lt;did&gt; it") && !form.contains("gardener"), "\(form)")
            let report = [("category", "spam"), ("token", try await bob.token())]
            #expect(try await bob.send("/posts/\(id)/report", report).status == 200)
            for path in ["/latest", "/users/alice", "/topics/novels", "/posts/\(id)", "/moderation"] {
                let page = try await alice.get(path)
                #expect(try isCovered("gardener", page), "\(path): \(page)")
            }
        }
    }

    @Test("a sensitive picture is hidden until requested, and the post's text stays visible")
    func picture() async throws {
        try await withPeople { alice, app, bob in
            let form = """
                --xyz\r\nContent-Disposition: form-data; name="file"; filename="a.gif"\r\n\
                Content-Type: image/gif\r\n\r\n\(smallGIF())\r\n--xyz--\r\n
                """
            let sent = try await app.ask("POST", "/api/v2/media", form, type: "multipart/form-data; boundary=xyz")
            let picture = try #require(sent.body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(sent)")
            let id = try await post(
                #"{"status":"From the life class","sensitive":true,"media_ids":["\#(picture)"]}"#, by: app)
            let report = [("category", "spam"), ("token", try await bob.token())]
            #expect(try await bob.send("/posts/\(id)/report", report).status == 200)
            for page in [try await bob.get("/posts/\(id)"), try await alice.get("/moderation")] {
                #expect(try isCovered("/media/\(picture)", page) && !isCovered("life class", page), "\(page)")
            }
        }
    }
}
