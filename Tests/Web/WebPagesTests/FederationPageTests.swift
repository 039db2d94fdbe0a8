import Federation
import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("Federation on pages and in apps")
struct FederationPageTests {
    private static let address = "https://blog.example"

    private static func person(_ name: String) -> RemotePerson {
        var person = RemotePerson(
            id: "https://b.example/\(name)", name: "\(name)@b.example", inbox: "https://b.example/inbox")
        (person.displayName, person.url) = ("Bea <3", "https://b.example/@\(name)")
        (person.avatar, person.note) = ("https://b.example/bea.png", "I like @alice")
        return person
    }

    /// Gives the body an admin, and another server of the same cluster, which has a public address.
    private func withSite(_ body: (RawClient, TestBrowser, Microblog) async throws -> Void) async throws {
        let store = InMemoryTupleStore()
        try await withServer(store: store) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let settings = Microblog.Settings()
            let blog = Microblog(store: store, settings: settings)
            let running = Task { await blog.run() }
            defer { running.cancel() }
            try await body(client, alice, blog)
        }
    }

    private func turnOn(_ alice: TestBrowser, _ blog: Microblog) async throws {
        try await eventually("the address is stored") { try await blog.site.remember(address: Self.address, of: "a") }
        let on = try await alice.send("/admin/federation/on", [("token", try await alice.token())])
        #expect(on.status == 200 && on.body.contains("Federation is on"), "\(on)")
    }

    @Test("admins see what is missing, turn it on, and block instances")
    func admin() async throws {
        try await withSite { client, alice, blog in
            let bob = TestBrowser(client, "bob")
            try await bob.signUp(invitedBy: alice)
            #expect(try await bob.get("/admin/federation").status == 403)
            let path = "/admin/federation"
            let before = try await alice.get(path).body
            #expect(before.contains("No server has a public address") && !before.contains("\(path)/on"))
            let early = try await alice.send("\(path)/on", [("token", try await alice.token())])
            #expect(early.status == 422 && early.body.contains("No server has a public address"))
            try await turnOn(alice, blog)
            let page = try await alice.get(path).body
            #expect(page.contains("\(path)/off") && page.contains("There are no such rules"))
            // Nobody loses the followers of all people by one press.
            #expect(page.contains("<details><summary>Turn off</summary>") && page.contains("lose their followers"))
            #expect(!page.contains("0 rules"), "it would be beside each tab")
            func send(_ name: String, _ host: String) async throws -> String {
                let fields = [("host", host), ("comment", "<spam>"), ("token", try await alice.token())]
                return try await alice.send("\(path)/\(name)", fields).body
            }
            #expect(try await send("block", "no server").contains("Enter the name of an instance"))
            #expect(try await send("block", "spam.example").contains("&lt;spam&gt;"))
            #expect(try await send("unblock", "spam.example").contains("There are no such rules"))
            let log = try await alice.get("/admin/log").body
            #expect(log.contains("alice turned federation on") && log.contains("alice blocked spam.example"))
            _ = try await alice.send("\(path)/off", [("token", try await alice.token())])
            #expect(try await alice.get(path).body.contains("\(path)/on"))
        }
    }

    @Test("admins import and export rules, look for them and change them")
    func rules() async throws {
        try await withSite { client, alice, blog in
            try await turnOn(alice, blog)
            let path = "/admin/federation"
            func choose(_ text: String) async throws -> RawClient.Reply {
                let parts = [
                    "name=\"token\"\r\n\r\n\(try await alice.token())",
                    "name=\"file\"; filename=\"list.csv\"\r\nContent-Type: text/csv\r\n\r\n\(text)",
                ]
                let form = parts.map { "--xyz\r\nContent-Disposition: form-data; \($0)\r\n" }.joined() + "--xyz--\r\n"
                let headers = ["Cookie": alice.cookie, "Content-Type": "multipart/form-data; boundary=xyz"]
                return try await client.request("POST", "\(path)/import", headers: headers, body: form)
            }
            #expect(try await choose("").body.contains("Choose a file first"))
            let hosts = (10..<80).map { "s\($0).example,suspend" }.joined(separator: "\r\n")
            let shown = try await choose("#domain,#severity\r\nloud.example,silence\r\nex***.example,noop\r\n\(hosts)")
            for part in ["New rules: 71", "ex***.example", "Apply"] { #expect(shown.body.contains(part), "\(shown)") }
            #expect(try await alice.get(path).body.contains("There are no such rules"))
            let id = try #require(shown.body.firstMatch(of: #/name="id" value="([^"]+)"/#)?.1)
            func send(_ name: String, _ fields: [(String, String)]) async throws -> String {
                try await alice.send("\(path)/\(name)", fields + [("token", try await alice.token())]).body
            }
            #expect(try await send("import/apply", [("id", String(id))]).contains("The rules are in force"))
            _ = try await alice.wait(for: "71 rules", at: path)
            let next = try await alice.get("\(path)?after=s59.example").body
            #expect(next.contains("s60.example") && !next.contains("s59.example</bdi>"))
            let found = try await alice.get("\(path)?q=LOUD").body
            #expect(found.contains("limited") && !found.contains("s60.example"))
            #expect(
                try await alice.get("\(path)/rules.csv").body.contains("\nloud.example,silence,false,false,,false\n"))
            // The form shows the whole rule, so that an empty field means something.
            _ = try await send("block", [("host", "loud.example"), ("kind", "limit"), ("comment", "<b>")])
            let form = try await alice.get("\(path)?rule=loud.example").body
            #expect(form.contains(#"name="shown" value="loud.example""#) && form.contains(#"value="&lt;b&gt;""#))
            let fields = [("host", "loud.example"), ("kind", "accept"), ("shown", "loud.example"), ("reports", "no")]
            _ = try await send("block", fields + [("comment", "")])
            let changed = try await blog.federationAdmin.rule(for: "loud.example")?.rule
            #expect(changed?.kind == .accept && changed?.refusesReports == true && changed?.comment == "")
            _ = try await send("settings", [("allowed", "yes"), ("published", "yes")])
            #expect(try await client.get("/api/v1/instance/domain_blocks").body.contains(#""domain":"s10.example""#))
            #expect(try await alice.get("/admin/log").body.contains("alice imported rules for other instances: 71"))
        }
    }

    @Test("admins change rules in apps as on Mastodon")
    func apps() async throws {
        try await withSite { _, alice, blog in
            try await turnOn(alice, blog)
            let app = try await alice.application(scopes: "read write admin:read admin:write")
            func ask(_ method: String, _ path: String, _ body: String? = nil) async throws -> RawClient.Reply {
                try await app.ask(method, "/api/v1/admin/\(path)", body)
            }
            let made = try await ask("POST", "domain_blocks", #"{"domain":"B.example","private_comment":"loud"}"#)
            #expect(made.body.contains(#""domain":"b.example""#) && made.body.contains(#""severity":"silence""#))
            let id = try #require(made.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(made)")
            let changed = try await ask("PUT", "domain_blocks/\(id)", #"{"severity":"suspend"}"#)
            #expect(changed.body.contains(#""private_comment":"loud""#) && changed.body.contains(#""id":"\#(id)""#))
            #expect(try await ask("POST", "domain_allows", #"{"domain":"c.example"}"#).status == 200)
            #expect(try await !ask("GET", "domain_allows").body.contains("b.example"))
            #expect(try await ask("DELETE", "domain_blocks/\(id)").status == 200)
            #expect(try await ask("GET", "domain_blocks/\(id)").status == 404)
        }
    }

    @Test("a remote reply shows its author's full name, avatar and page")
    func people() async throws {
        try await withSite { client, alice, blog in
            try await turnOn(alice, blog)
            let app = try await alice.application()
            let posted = try await app.ask(
                "POST", "/api/v1/statuses", "status=hello", type: "application/x-www-form-urlencoded")
            let id = String(try #require(posted.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(posted)"))
            var post: KnownPost?
            while post == nil { post = blog.federation.post(uri: "\(Self.address)/posts/\(id)") }
            let note = try #require(
                Note(in: [
                    "object": [
                        "id": "https://b.example/p/1", "url": "https://b.example/@bea/1", "content": "<p>hi there</p>",
                        "to": ["as:Public"],
                        "attachment": [["type": "Image", "mediaType": "image/png", "url": "https://b.example/p.png"]],
                    ]
                ]))
            let act = VerifiedActivity(
                .post(note, answers: post), by: Self.person("bea"), id: "https://b.example/a/1", digest: [1])
            #expect(await blog.inbox.apply(act) == .done)

            let thread = try await alice.wait(for: "hi there", at: "/posts/\(id)")
            for part in ["Bea &lt;3", "/@bea%40b.example", "src=\"/proxy/", "/users/bea%40b.example/block"] {
                #expect(thread.contains(part), "\(part): \(thread)")
            }
            let signedOut = try await client.get("/posts/\(id)").body
            #expect(signedOut.contains(#"<img class="avatar" src="/proxy/"#), "\(signedOut)")
            let context = try await app.ask("GET", "/api/v1/statuses/\(id)/context").body
            for part in [
                #""username":"bea","acct":"bea@b.example""#, #""url":"https://b.example/@bea/1""#,
                #""uri":"https://b.example/p/1""#, #""uri":"https://b.example/bea""#, "/proxy/",
            ] { #expect(context.contains(part), "\(part): \(context)") }
            let profile = try await alice.get("/@bea%40b.example").body
            #expect(profile.contains("https://b.example/@bea") && profile.contains("/users/bea%40b.example/follow"))
            #expect(profile.contains("@alice@b.example"), "a bare name means somebody at that server")
            let visitor = try await client.get("/@bea%40b.example")
            #expect(visitor.status == 303 && visitor.headers["location"] == "https://b.example/@bea")

            let reply = try #require(blog.federation.post(uri: "https://b.example/p/1"))
            let own = try await alice.get("/posts/\(reply.id)").body
            #expect(own.contains("rel=\"nofollow noopener noreferrer\" href=\"https://b.example/@bea/1\">"), "\(own)")
            let token = ("token", try await alice.token())
            _ = try await alice.send("/posts/\(reply.id)/report", [("category", "spam"), token])
            #expect(try await alice.get("/moderation").body.contains("/moderation/users/bea@b.example/suspend"))
            let choice = try await alice.get("/posts/\(reply.id)/report").body
            #expect(choice.contains("Also tell the moderators of b.example?"))
            let suspended = try await alice.send(
                "/moderation/users/bea%40b.example/suspend", [("reason", "ads"), token])
            #expect(suspended.body.contains("bea@b.example is suspended."), "\(suspended)")
            #expect(try await alice.get("/admin/federation").body.contains("bea@b.example"))
            #expect(try await !alice.get("/posts/\(id)").body.contains("hi there"))
        }
    }
}
