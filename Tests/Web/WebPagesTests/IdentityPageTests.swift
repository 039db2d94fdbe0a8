@testable import TestGateway
import Testing

@Suite("The one page that asks for a proof of identity")
struct IdentityPageTests {
    /// Those of the cluster and the backups are in their own suites.
    private static let actions: [(path: String, fields: [(String, String)])] = [
        ("/account/password", [("password", "quite another horse")]), ("/account/delete", []),
        ("/account/email", [("address", "new@example.org")]), ("/account/email/remove", []),
        ("/account/keys", [("application", "a script")]), ("/account/security/passkey", []),
        ("/account/security/app", []), ("/account/security/codes", [("confirmed", "yes")]),
        ("/account/security/remove", [("confirmed", "yes")]),
        ("/account/moving/away", [("to", "ada@other.example"), ("confirmed", "yes")]),
        ("/admin/accounts/delete", [("name", "bob"), ("confirmed", "yes")]), ("/admin/people/bob/data", []),
        ("/admin/people/bob/password", []), ("/admin/users/bob", [("role", "admin"), ("confirmed", "yes")]),
        ("/admin/invitations", [("role", "admin")]), ("/admin/second-factors/reset", [("name", "bob")]),
    ]

    @Test("Without a recent sign-in, every sensitive action leads to it, and a wrong password stays there")
    func everyAction() async throws {
        try await MailingSite.use { site in
            try await site.ada.becomeStale()
            for (path, fields) in Self.actions {
                #expect(try await site.send(path, fields, as: site.ada).headers["location"] == "/confirm", "\(path)")
                #expect(try await site.ada.page("/confirm").form(to: path)?["password"] == "", "\(path)")
            }
            let form = try await site.ada.page("/confirm").form(to: "/admin/second-factors/reset")
            let refused = try await site.ada.submit(form, ["password": "a wrong guess"])
            #expect(refused.status == 403 && refused.page.text.contains("Your current password is wrong."))
            #expect(try await site.ada.submit(form).status == 403)
            #expect(try await site.bob.isSignedIn)
        }
    }

    @Test("No other page of a signed-in user asks for their password")
    func noOtherFields() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.ada)
            let paths = [
                "/account/password", "/account/email", "/account/devices", "/admin/invitations",
                "/admin/second-factors",
                "/admin/people/bob/data", "/admin/people/bob/password",
            ]
            for path in paths {
                let reply = try await site.ada.get(path)
                #expect(
                    reply.status == 200
                        && !reply.page.root.all("input").contains { $0["autocomplete"] == "current-password" },
                    "\(path)")
            }
        }
    }

    @Test("The password runs the held form once, for its own action and browser, and counts for the next action")
    func password() async throws {
        try await MailingSite.use { site in
            let (bob, other) = (site.bob, TestBrowser(site.bob.client, "bob"))
            _ = try await other.send("/login", [("name", "bob"), ("password", TestBrowser.password)])
            try await site.send("/account/email", [("address", "bob@example.org")], as: bob)
            let form = try await bob.page("/confirm").form(to: "/account/email")
            let held = [("held", form?["held"] ?? "")]
            #expect(try await site.send("/account/email", held, as: other).status == 409)
            #expect(
                try await site.send("/account/delete", held + [("password", TestBrowser.password)], as: bob).status
                    == 409)
            #expect(try await site.mails().isEmpty)

            try await bob.submit(form, ["password": TestBrowser.password])
            #expect(try await site.mails().map { $0.contains("bob@example.org") } == [true])
            #expect(try await bob.submit(form, ["password": TestBrowser.password]).status == 409)
            let key = try await site.send("/account/keys", [("application", "a script")], as: bob)
            #expect(key.page.text.contains("Key for programs: a script"))
        }
    }

    @Test("A mailed code returns to the form with everything typed, and the browser keeps its session")
    func code() async throws {
        try await MailingSite.use { site in
            let bob = site.bob
            try await site.addAddress(of: bob)
            try await bob.becomeStale()
            let token = try await bob.token()
            try await site.send("/account/password", [("password", "quite another horse")], as: bob)
            let question = try await bob.get("/confirm")
            #expect(!question.body.contains("quite another horse"))
            let asked = try await bob.submit(question.page.form(to: "/forgot-password"))
            let entry = try await bob.page(asked.headers["location"] ?? "").form(to: "/login/code")
            let (digits, link) = try await site.secrets()
            #expect(try await site.visitor.page(link).text.contains("You began this in another browser."))
            #expect(try await bob.submit(entry, ["digits": digits]).headers["location"] == "/confirm")
            #expect(try await bob.send("/account/push/end", [("token", token)]).status == 200)
            try await bob.submit(bob.page("/confirm").form(to: "/account/password"))
            #expect(try await site.send("/account/security/app", as: bob).status == 200)
            #expect(
                try await site.visitor.send("/login", [("name", "bob"), ("password", "quite another horse")]).status
                    == 303)
        }
    }
}
