import Testing

@testable import TestGateway

@Suite("Signing in and up by an app")
struct AppSignInTests {
    private static let redirect = "app://callback"

    /// An application that nobody has let in, and its own token.
    private func register(_ client: RawClient, scopes: String = "read write") async throws -> (
        id: String, secret: String, token: String
    ) {
        let app = try await client.form(
            "/api/v1/apps", [("client_name", "an app"), ("redirect_uris", Self.redirect), ("scopes", scopes)])
        let id = String(try #require(app.body.firstMatch(of: #/"client_id":"([^"]+)"/#)?.1))
        let secret = String(try #require(app.body.firstMatch(of: #/"client_secret":"([^"]+)"/#)?.1))
        let reply = try await client.form(
            "/oauth/token",
            [("grant_type", "client_credentials"), ("client_id", id), ("client_secret", secret)])
        return (id, secret, String(try #require(reply.body.firstMatch(of: #/"access_token":"([^"]+)"/#)?.1)))
    }

    private func question(_ id: String, _ more: String = "") -> String {
        "/oauth/authorize?response_type=code&client_id=\(id)&redirect_uri=app%3A%2F%2Fcallback&state=s%20t\(more)"
    }

    @Test("a user can switch accounts while authorizing an app, and Cancel sends the app access_denied")
    func anotherAccount() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            try await TestBrowser(client, "bob").signUp(invitedBy: alice)
            let id = try await register(client).id
            let page = try await alice.get(question(id)).body
            #expect(page.contains("signed in as alice"))
            let no = try #require(page.firstMatch(of: #/<a href="([^"]+)">Cancel/#)?.1)
            #expect(
                no.hasPrefix("app://callback?error=access_denied&amp;") && no.hasSuffix("&amp;state=s%20t"), "\(no)")
            let other = String(try #require(page.firstMatch(of: #/<a href="([^"]+)">Use another account/#)?.1))
                .replacing("&amp;", with: "&")
            // An app may ask for that by itself.
            #expect(try await alice.get(question(id, "&force_login=true")).headers["location"] == other)
            #expect(try await alice.get(question(id, "&force_login=false")).status == 200)
            let form = try await alice.get(other).body
            #expect(form.contains("You are signed in as alice."), "\(form)")
            let back = String(try #require(form.firstMatch(of: #/name="back" value="([^"]+)"/#)?.1))
                .replacing("&amp;", with: "&")
            let signedIn = try await alice.send(
                "/login", [("name", "bob"), ("password", TestBrowser.password), ("back", back)])
            let next = try #require(signedIn.headers["location"])
            #expect(try await alice.get(next).body.contains("signed in as bob"), "\(next)")
        }
    }

    @Test("an app's own token reads public data, and is refused where a user is required")
    func ownToken() async throws {
        try await withServer { client in
            try await TestBrowser(client, "alice").setUp()
            let (id, secret, token) = try await register(client)
            let app = Application(client: client, id: id, token: token)
            let nobody = try await app.ask("GET", "/api/v1/accounts/verify_credentials")
            #expect(nobody.status == 422 && nobody.body.contains("requires an authenticated user"), "\(nobody)")
            let itself = try await app.ask("GET", "/api/v1/apps/verify_credentials").body
            #expect(itself.contains(#""name":"an app""#) && itself.contains(#""redirect_uris":["app://callback"]"#))
            #expect(try await app.ask("GET", "/api/v1/timelines/public").status == 200)
            let revoked = try await client.form(
                "/oauth/revoke", [("client_id", id), ("client_secret", secret), ("token", token)])
            #expect(revoked.status == 400 && revoked.body.contains("unsupported_token_type"), "\(revoked)")
            #expect(
                try await client.form("/oauth/revoke", [("client_id", id), ("client_secret", secret)]).status == 403)
        }
    }

    @Test("people sign up in an app with an invitation, and each mistake is told beside its field")
    func signUp() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let (id, _, token) = try await register(client)
            let app = Application(client: client, id: id, token: token)
            func signUp(
                _ name: String, _ password: String = TestBrowser.password, _ more: String = #","agreement":true"#
            ) async throws -> RawClient.Reply {
                try await app.ask(
                    "POST", "/api/v1/accounts",
                    #"{"username":"\#(name)","password":"\#(password)","email":"x@y.example","locale":"en"\#(more)}"#)
            }
            let wrong = try await signUp("a b", "short", #","agreement":false"#)
            #expect(wrong.status == 422, "\(wrong)")
            for part in [
                #""username":[{"error":"ERR_INVALID""#, #""password":[{"error":"ERR_TOO_SHORT""#,
                #""agreement":[{"error":"ERR_ACCEPTED""#,
            ] { #expect(wrong.body.contains(part), "\(wrong.body)") }
            #expect(try await signUp("carol").status == 403)
            let invitation = try await alice.invitation()
            let invited = #","agreement":true,"invite_code":"\#(invitation)""#
            #expect(try await signUp("Alice", TestBrowser.password, invited).body.contains("ERR_TAKEN"))
            // As phones write what they complete.
            let made = try await signUp("carol ", TestBrowser.password, invited)
            let own = String(try #require(made.body.firstMatch(of: #/"access_token":"([^"]+)"/#)?.1, "\(made)"))
            let carol = Application(client: client, id: id, token: own)
            #expect(
                try await carol.ask("GET", "/api/v1/accounts/verify_credentials").body.contains(#""username":"carol""#))
            // An app that acts for somebody makes nobody else.
            #expect(try await carol.ask("POST", "/api/v1/accounts", "{}").status == 401)
        }
    }

    @Test("an app with only the profile scope reads the user's identity, and no home timeline")
    func profile() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application(scopes: "profile")
            for path in ["/oauth/userinfo", "/api/v1/accounts/verify_credentials"] {
                let reply = try await app.ask("GET", path)
                #expect(reply.status == 200 && reply.body.contains("http://localhost/@alice"), "\(reply)")
            }
            #expect(try await app.ask("GET", "/api/v1/timelines/home").status == 403)
            #expect(try await client.get("/oauth/userinfo").status == 401)
        }
    }
}
