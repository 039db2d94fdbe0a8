import Testing

@testable import TestGateway

@Suite("Old and unsupported routes of the Mastodon API")
struct MastodonAnswersTests {
    /// Gives the body an application of alice's with this name.
    private func withApplication(
        named name: String = "an app", _ body: (Application) async throws -> Void
    ) async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            try await body(try await alice.application(named: name))
        }
    }

    private func id(_ reply: RawClient.Reply) throws -> String {
        String(try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    private func post(_ app: Application, _ more: String = "") async throws -> String {
        try id(try await app.ask("POST", "/api/v1/statuses", #"{"status":"a pot of #Tea"\#(more)}"#))
    }

    @Test("routes of before Mastodon 3 answer as they did, and a link without a preview has no timeline")
    func formerRoutes() async throws {
        try await withApplication { app in
            let post = try await post(app)
            try await eventually("one can search") {
                let found = try await app.ask("GET", "/api/v1/search?q=tea").body
                return found.contains(#""hashtags":["Tea"]}"#) && found.contains(post)
            }
            #expect(try await app.client.get("/api/v1/search?q=tea").status == 401)
            #expect(try await app.ask("GET", "/api/v1/statuses/\(post)/card").body == "{}\n")
            #expect(try await app.ask("GET", "/api/v1/statuses/7/card").status == 404)
            let link = try await app.ask("GET", "/api/v1/timelines/link?url=https://example.org/")
            #expect(link.status == 404 && link.body.contains("Record not found"))
        }
    }

    @Test("a plain post names the app that made it, and counts in this week's activity")
    func made() async throws {
        try await withApplication(named: "Tusky") { app in
            let made = try await app.ask("POST", "/api/v1/statuses", #"{"status":"hello","spoiler_text":" "}"#)
            #expect(made.body.contains(#""sensitive":false,"spoiler_text":"""#), "\(made)")
            #expect(made.body.contains(#""application":{"name":"Tusky""#), "\(made)")
            let weeks = try await app.client.get("/api/v1/instance/activity").body
            #expect(weeks.contains(#/^\[\{"week":"\d+","statuses":"1","logins":"1","registrations":"1"\}/#), "\(weeks)")
            #expect(weeks.matches(of: #/"statuses":"0"/#).count == 11, "\(weeks)")
        }
    }

    @Test("there is always a language, as in Mastodon: the chosen one, that of the device, or English")
    func languages() async throws {
        try await withApplication { app in
            func answers(_ headers: [String: String] = [:]) async throws -> [String] {
                let preferences = try await app.ask("GET", "/api/v1/preferences", headers: headers).body
                let own = try await app.ask("GET", "/api/v1/accounts/verify_credentials", headers: headers).body
                let post = try await app.ask("POST", "/api/v1/statuses", #"{"status":"hello"}"#, headers: headers).body
                return [
                    preferences.firstMatch(of: #/"posting:default:language":"(\w+)"/#)?.1,
                    own.firstMatch(of: #/"sensitive":false,"language":"(\w+)"/#)?.1,
                    post.firstMatch(of: #/"language":"(\w+)"/#)?.1,
                ].map { String($0 ?? "none") }
            }
            let device = ["Accept-Language": "pt-BR,de;q=0.5"]
            var found = try await answers()
            #expect(found == ["en", "en", "en"])
            found = try await answers(device)
            #expect(found == ["pt", "pt", "pt"])
            let chosen = #"{"source":{"language":"fr"}}"#
            #expect(try await app.ask("PATCH", "/api/v1/accounts/update_credentials", chosen).status == 200)
            found = try await answers(device)
            #expect(found == ["fr", "fr", "fr"])
        }
    }

    @Test("a profile with too many fields is refused, and nothing of it is kept")
    func fields() async throws {
        try await withApplication { app in
            let field = #"{"name":"a","value":"b"}"#
            let path = "/api/v1/accounts/update_credentials"
            let refused = try await app.ask(
                "PATCH", path,
                #"{"bot":true,"source":{"sensitive":true},"fields_attributes":[\#(Array(repeating: field, count: 5).joined(separator: ","))]}"#
            )
            #expect(refused.status == 422 && refused.body.contains("at most 4 fields; this one has 5"), "\(refused)")
            let own = try await app.ask("PATCH", path, "{}").body
            #expect(own.contains(#""bot":false"#) && own.contains(#""sensitive":false"#), "\(own)")
        }
    }

    @Test("a user who posts for followers by default can boost only by asking for public visibility")
    func boosts() async throws {
        try await withApplication { app in
            let path = "/api/v1/statuses/\(try await post(app))/reblog"
            _ = try await app.ask(
                "PATCH", "/api/v1/accounts/update_credentials", #"{"source":{"privacy":"private"}}"#)
            let refused = try await app.ask("POST", path)
            #expect(refused.status == 422 && refused.body.contains("you post as 'private'"), "\(refused)")
            #expect(try await app.ask("POST", path, #"{"visibility":"public"}"#).status == 200)
        }
    }

    @Test(
        "an app that does not support blur filters gets them as warn filters", arguments: ["IceCubesApp", "an app"])
    func filters(name: String) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let app = try await alice.application(named: name)
            let made = try await alice.application().ask(
                "POST", "/api/v2/filters",
                #"{"title":"Tea","context":["home"],"filter_action":"blur","keywords_attributes":[{"keyword":"tea"}]}"#)
            #expect(made.body.contains(#""filter_action":"blur""#), "\(made)")
            let told = name == "an app" ? #""filter_action":"blur""# : #""filter_action":"warn""#
            #expect(try await app.ask("GET", "/api/v2/filters").body.contains(told))
            let socket = try await TestSocket.open(client, "/api/v1/streaming?stream=public&access_token=\(app.token)")
            try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
            _ = try #require(await socket.text(with: "Unknown stream type"))
            let post = try await post(try await bob.application())
            #expect(try await app.ask("GET", "/api/v1/statuses/\(post)").body.contains(told))
            #expect(await socket.text(with: "update")?.contains(told.replacing("\"", with: "\\\"")) == true)
            try await socket.hangUp()
        }
    }

    @Test("nobody registers an app before there is an account: it would be unknown afterwards")
    func early() async throws {
        try await withServer { client in
            let form = [("client_name", "x"), ("redirect_uris", "app://x")]
            let early = try await client.form("/api/v1/apps", form)
            #expect(early.status == 422 && early.body.contains("Nobody has an account here yet"), "\(early)")
            try await TestBrowser(client, "alice").setUp()
            #expect(try await client.form("/api/v1/apps", form).status == 200)
        }
    }
}
