@testable import BlogSignIn
import Foundation
import HTTPServer
import Microblog
@testable import TestGateway
import Testing
import TupleSpace

extension TestBrowser {
    fileprivate func confirm(_ path: String, _ fields: [(String, String)] = []) async throws -> RawClient.Reply {
        try await send(path, fields + [("token", try await token()), ("password", Self.password)])
    }

    fileprivate func enterPassword() async throws -> RawClient.Reply {
        try await send("/login", [("name", name), ("password", Self.password)])
    }

    func enter(
        _ code: String, on page: RawClient.Reply, at path: String = "/login/second-step",
        _ more: [(String, String)] = []
    ) async throws -> RawClient.Reply {
        let ticket = try #require(page.body.firstMatch(of: #/name="ticket" value="([^"]+)"/#)?.1)
        return try await send(path, [("name", name), ("ticket", String(ticket)), ("code", code)] + more)
    }

    fileprivate func requestKey(code: String = "") async throws -> RawClient.Reply {
        try await client.form("/api/starling/keys", [("name", name), ("password", Self.password), ("code", code)])
    }

    /// - Returns: the app's key and the recovery codes.
    func addApp() async throws -> (key: String, codes: [String]) {
        let page = try await confirm("/account/security/app")
        let key = try #require(page.body.firstMatch(of: #/secret=([A-Z2-7]{32})/#)?.1)
        let bits = key.utf8.flatMap { letter -> [UInt8] in
            let value = letter >= 65 ? letter - 65 : letter - 24
            return (0..<5).reversed().map { (value >> $0) & 1 }
        }
        let bytes = stride(from: 0, to: 160, by: 8).map { start in
            bits[start..<start + 8].reduce(UInt8(0)) { $0 << 1 | $1 }
        }
        let code = AuthenticatorKey(bytes: bytes).code(at: UInt64(Date().timeIntervalSince1970) / 30) ?? ""
        let (path, token) = ("/account/security/app/add", [("token", try await token())])
        let refused = try await enter("wrong", on: page, at: path, token)
        #expect(refused.status == 422 && refused.body.contains(key))
        let saved = try await enter(code, on: refused, at: path, token)
        #expect(page.headers["cache-control"] == "no-store" && saved.headers["cache-control"] == "no-store")
        let codes = saved.body.matches(of: #/((?:[A-Z2-7]{4}-){5}[A-Z2-7]{4})\n/#).map { String($0.1) }
        try #require(codes.count == BlogLimits.recoveryCodes)
        return (String(key), codes)
    }
}

@Suite("Second factors on the page")
struct SecondFactorPageTests {
    private func withPeople(
        store: InMemoryTupleStore = InMemoryTupleStore(),
        _ body: (_ alice: TestBrowser, _ bob: TestBrowser) async throws -> Void
    ) async throws {
        try await withServer(store: store) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob)
        }
    }

    @Test("Neither a password nor a password link is enough, and apps stay signed in")
    func everyWayIn() async throws {
        try await withPeople { alice, bob in
            let (app, other) = (try await bob.application(), TestBrowser(bob.client, "bob"))
            #expect(try await other.enterPassword().status == 303)
            let codes = try await bob.addApp().codes
            #expect(try await app.ask("GET", "/api/v1/accounts/verify_credentials").status == 200)
            #expect(try await bob.requestKey().status == 401)
            #expect(try await bob.requestKey(code: codes[0]).status == 200)
            let page = try await other.enterPassword()
            // A repeated sign-up signs the owner in, too.
            _ = try await other.send("/signup", [("name", "bob"), ("password", TestBrowser.password)])
            #expect(try await other.enter(codes[0], on: page).status == 403)
            #expect(try await other.get("/account").status == 303)
            #expect(try await other.enter(codes[1], on: page).status == 303)
            #expect(try await other.get("/account").status == 200)

            let made = try await alice.confirm("/admin/people/bob/password")
            let link = try #require(made.body.firstMatch(of: #/new-password\?code=([\w-]+)/#)?.1)
            let chosen = try await other.send(
                "/new-password", [("code", String(link)), ("password", "four other unrelated words")])
            #expect(try await other.get("/account").status == 303)
            #expect(try await other.enter(codes[2], on: chosen).status == 303)
        }
    }

    @Test("Wrong codes count as wrong passwords, and a right password does not reset the count")
    func limit() async throws {
        try await withPeople { _, bob in
            let (codes, other) = (try await bob.addApp().codes, TestBrowser(bob.client, "bob"))
            let page = try await other.enterPassword()
            #expect(try await other.requestKey(code: "12345").status == 403)
            for _ in 1..<GatewayLimits.wrongPasswords {
                #expect(try await other.enter("12345", on: try await other.enterPassword()).status == 403)
            }
            #expect(try await other.enter(codes[0], on: page).status == 429)
            #expect(try await other.requestKey(code: codes[0]).status == 429)
        }
    }

    @Test("Every change needs the password, and only admins reset others")
    func changes() async throws {
        try await withPeople { alice, bob in
            _ = try await bob.addApp()
            for action in ["app", "passkey", "codes", "remove"] {
                let reply = try await bob.send(
                    "/account/security/\(action)", [("token", try await bob.token()), ("password", "wrong")])
                #expect(reply.status == 403)
            }
            let reset = "/admin/second-factors/reset"
            #expect(try await bob.confirm(reset, [("name", "alice")]).status == 403)
            #expect(
                try await alice.send(
                    reset, [("name", "bob"), ("token", try await alice.token()), ("password", "a guess")]
                ).status == 422)
            #expect(try await bob.requestKey().status == 401)
            #expect(try await alice.confirm(reset, [("name", "bob")]).status == 200)
            #expect(try await bob.get("/account").status == 303)
            #expect(try await bob.enterPassword().status == 303)
            #expect(try await alice.get("/admin/log").body.contains("removed the second factors of"))
            _ = try await bob.addApp()
            _ = try await bob.confirm("/account/security/remove")
            #expect(try await bob.requestKey().status == 200)
        }
    }

    @Test("Staff without a required factor have a member's rights, and get no new tokens")
    func staff() async throws {
        try await withPeople { alice, bob in
            _ = try await alice.confirm("/admin/users/bob", [("role", "moderator")])
            let app = try await bob.application(scopes: "read admin")
            #expect(try await alice.confirm("/admin/second-factors", [("required", "true")]).status == 422)
            _ = try await alice.addApp()
            #expect(try await alice.confirm("/admin/second-factors", [("required", "true")]).status == 200)
            #expect(try await alice.confirm("/account/security/remove").status == 422)

            #expect(try await bob.get("/moderation").headers["location"] == "/account/security")
            #expect(try await bob.get("/home").body.contains("need a second factor"))
            #expect(try await bob.requestKey().status == 422)
            let wish = [
                ("client_id", app.id), ("redirect_uri", "app://callback"), ("scope", "read admin"),
                ("response_type", "code"),
            ]
            #expect(try await bob.confirm("/oauth/authorize", wish).status == 422)
            let cookie = try #require(bob.cookie.firstMatch(of: #/=(starling_[\w-]+)/#)?.1)
            let reports = "/api/v1/admin/reports"
            #expect(try await bob.client.get(reports, headers: ["Authorization": "Bearer \(cookie)"]).status == 403)
            #expect(try await app.ask("GET", reports).status == 200)
            _ = try await bob.addApp()
            #expect(try await bob.get("/moderation").status == 200)
        }
    }

    @Test("Exports and the activity log have no secrets, and an admin's token reads none even without the policy")
    func secrets() async throws {
        let store = InMemoryTupleStore()
        try await withPeople(store: store) { alice, _ in
            let (key, codes) = try await alice.addApp()
            let reply = try await alice.requestKey(code: codes[0])
            let token = try #require(reply.body.firstMatch(of: #/"token":"([^"]+)"/#)?.1)
            for path in ["/account/data", "/admin/log", "/account/security"] {
                let page = try await alice.get(path)
                #expect(page.status == 200 && !(codes + [key]).contains { page.body.contains($0) })
            }
            let (admin, space) = (
                Application(client: alice.client, id: "", token: String(token)), "/v1/spaces/credentials"
            )
            #expect(try await admin.ask("DELETE", "\(space)/policy").status == 403)
            _ = try await store.acting(as: .operator).setPolicy(nil, of: "credentials")
            let template = #""template":[null,null,null,null]"#
            let read = #"{"read":{"space":"credentials",\#(template)}}"#
            for (path, body) in [
                ("\(space)/read-all", "{\(template)}"), ("/v1/spaces/%63redentials/take", "{\(template)}"),
                ("/v1/statements", #"{"alternatives":[{"guard":\#(read),"steps":[]}]}"#),
                ("/v1/statements", #"{"alternatives":[{"steps":[\#(read)]}]}"#),
            ] {
                #expect(try await admin.ask("POST", path, body).body.contains("whatever its policy"))
            }
        }
    }
}
