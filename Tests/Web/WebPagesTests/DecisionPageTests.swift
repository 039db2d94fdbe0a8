@testable import TestGateway
import Testing

@Suite("Warnings, appeals and approvals, on the page and in apps")
struct DecisionPageTests {
    private static let staffScopes = "read write admin:read admin:write"

    /// Alice is the admin of a site with two rules.
    private func withClub(_ body: (_ alice: TestBrowser, _ bob: TestBrowser) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await setRules("Be kind.\nNo adverts.", alice)
            try await body(alice, bob)
        }
    }

    private func setRules(_ rules: String, _ admin: TestBrowser) async throws {
        try await send(admin, "/admin/site", ["name": "Club", "contact": "help@club.example", "rules": rules])
    }

    @discardableResult
    private func send(_ browser: TestBrowser, _ path: String, _ fields: [String: String] = [:]) async throws
        -> RawClient.Reply
    {
        try await browser.send(path, fields.map { ($0.key, $0.value) } + [("token", try await browser.token())])
    }

    private func signIn(_ browser: TestBrowser, _ password: String = TestBrowser.password) async throws
        -> RawClient.Reply
    {
        try await browser.send("/login", [("name", browser.name), ("password", password)])
    }

    private func expect(
        _ reply: RawClient.Reply, has parts: String..., sourceLocation: SourceLocation = #_sourceLocation
    ) {
        let missing = parts.filter { !reply.body.contains($0) }
        #expect(missing.isEmpty, "\(reply.status) \(reply.body.suffix(2_000))", sourceLocation: sourceLocation)
    }

    private func id(_ reply: RawClient.Reply, after text: String = #""id":""#) throws -> String {
        let ids = reply.body.split(separator: text).dropFirst().map { $0.prefix(while: \.isNumber) }
        return String(try #require(ids.first { !$0.isEmpty }, "\(text)"))
    }

    @Test("a report and a warning keep their rule as it read, and the person can appeal")
    func warning() async throws {
        try await withClub { alice, bob in
            let (hers, his) = (try await alice.application(scopes: Self.staffScopes), try await bob.application())
            let account = try id(try await hers.ask("GET", "/api/v1/accounts/lookup?acct=bob"))
            func report(rule: String) async throws -> RawClient.Reply {
                try await hers.ask("POST", "/api/v1/reports", #"{"account_id":"\#(account)","rule_ids":["\#(rule)"]}"#)
            }
            for rule in ["0", "3", "x"] { #expect(try await report(rule: rule).status == 422) }
            let filed = try await report(rule: "2")
            expect(filed, has: #""rule_ids":["2"]"#, "violation")
            expect(try await alice.get("/moderation"), has: "Rule: No adverts.", #"value="2" selected"#)
            let action = #"{"type":"none","text":"<b>Stop</b>","report_id":"\#(try id(filed))"}"#
            #expect(try await hers.ask("POST", "/api/v1/admin/accounts/\(account)/action", action).status == 200)
            try await setRules("Anything goes.", alice)
            expect(
                try await alice.get("/moderation/resolved"), has: "Rule: No adverts.", "Resolved by alice", "/reopen")
            expect(try await hers.ask("GET", "/api/v1/admin/reports?resolved=true"), has: #""text":"No adverts.""#)
            for version in ["v1", "v2"] {
                let told = try await his.ask("GET", "/api/\(version)/notifications")
                expect(
                    told, has: #""type":"moderation_warning""#, #""action":"none""#, "No adverts.", "help@club.example")
                #expect(!told.body.contains("alice"))
            }
            expect(try await bob.get("/notifications"), has: "sent you a warning")
            let own = try await bob.get("/account/moderation")
            expect(own, has: "&lt;b&gt;Stop", "Rule: No adverts.", "mailto:help@club.example")
            #expect(!own.body.contains("alice"))

            let warning = try id(own, after: "/account/moderation/")
            #expect(try await send(bob, "/account/moderation/\(warning)/appeal", ["comment": " "]).status == 422)
            try await send(bob, "/account/moderation/\(warning)/appeal", ["comment": "<i>A gift"])
            expect(try await alice.get("/moderation/appeals"), has: "&lt;i&gt;A gift")
            try await send(alice, "/moderation/appeals/\(warning)/reject", ["reason": "It had a price."])
            expect(try await bob.get("/notifications"), has: "Your appeal was rejected.", #"class="new""#)
            try await send(alice, "/admin/users/bob/warnings/\(warning)/withdraw")
            expect(try await bob.get("/account/moderation"), has: "It had a price.", "Withdrawn:")
        }
    }

    @Test("a suspended person learns why and until when, and appeals with their password")
    func suspension() async throws {
        try await withClub { alice, bob in
            for days in ["0", "366", "soon"] {
                #expect(try await send(alice, "/admin/users/bob/suspend", ["days": days]).status == 422)
            }
            try await send(alice, "/admin/users/bob/suspend", ["days": "7", "rule_ids": "1", "reason": "Insults"])
            // Undoing a lift brings back the rule and the end.
            let lifted = try id(try await send(alice, "/admin/users/bob/restore"), after: #"name="lifted" value=""#)
            try await send(alice, "/admin/users/bob/suspend", ["lifted": lifted])
            expect(
                try await signIn(bob), has: "Insults.", "Rule: Be kind.", "It ends on 20", "ask: help@club.example",
                "/login/appeal")
            func appeal(_ password: String) async throws -> Int {
                try await bob.send("/login/appeal", [("name", "bob"), ("password", password), ("comment", "Sorry")])
                    .status
            }
            #expect(try await appeal("another password") == 403)
            #expect(try await appeal(TestBrowser.password) == 303)
            expect(try await signIn(bob), has: "Your appeal is waiting")
            let decision = try id(try await alice.get("/moderation/appeals"), after: "/moderation/appeals/")
            try await send(alice, "/moderation/appeals/\(decision)/approve")
            #expect(try await signIn(bob).status == 303)
            var statuses: Set<Int> = []
            for _ in 1...12 { statuses.insert(try await appeal("a guess")) }
            #expect(statuses == [403, 429])
        }
    }

    @Test("a suspended person gets a mail, and the staff gets one about the appeal")
    func mail() async throws {
        try await MailingSite.use { site in
            for user in [site.ada, site.bob] { try await site.addAddress(of: user) }
            try await send(site.ada, "/admin/users/bob/suspend", ["days": "3", "reason": "Insults"])
            #expect(try await site.mails().contains { $0.contains("Insults") && $0.contains("It ends on") })
            _ = try await site.visitor.send(
                "/login/appeal", [("name", "bob"), ("password", TestBrowser.password), ("comment", "Sorry")])
            #expect(try await site.mails().contains { $0.contains("ada@") && $0.contains("/moderation/appeals") })
        }
    }

    @Test("an approved appeal leaves a later suspension in force, and both sides are told so")
    func replacedSuspension() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            try await send(site.ada, "/admin/users/bob/suspend", ["reason": "Insults"])
            _ = try await site.visitor.send(
                "/login/appeal", [("name", "bob"), ("password", TestBrowser.password), ("comment", "Sorry")])
            try await send(site.ada, "/admin/users/bob/suspend", ["reason": "Threats"])
            let decision = try id(try await site.ada.get("/moderation/appeals"), after: "/moderation/appeals/")
            let notice = "A later decision is still in force."
            expect(try await send(site.ada, "/moderation/appeals/\(decision)/approve"), has: notice)
            #expect(try await site.mails().contains { $0.contains(notice) && $0.contains("/login") })
            expect(try await signIn(site.bob), has: "Threats.", "/login/appeal")
        }
    }

    @Test("apps limit accounts, notes stay with the staff, and authors learn of deleted posts")
    func limitsAndNotes() async throws {
        try await withClub { alice, bob in
            let (hers, his) = (try await alice.application(scopes: Self.staffScopes), try await bob.application())
            let post = try id(try await his.ask("POST", "/api/v1/statuses", #"{"status":"Cheap pills"}"#))
            let path =
                "/api/v1/admin/accounts/" + (try id(try await hers.ask("GET", "/api/v1/accounts/lookup?acct=bob")))
            _ = try await hers.ask("POST", "\(path)/action", #"{"type":"silence"}"#)
            #expect(try await hers.ask("GET", "/api/v1/timelines/public").body == "[]\n")
            expect(
                try await hers.ask("GET", "/api/v2/admin/accounts?status=silenced"), has: #""silenced":true"#,
                #""limited":true"#)
            expect(try await hers.ask("POST", "\(path)/unsilence"), has: #""silenced":false"#)

            let noted = try await send(alice, "/admin/users/bob/notes", ["note": "<u>Phoned"])
            expect(noted, has: "&lt;u&gt;Phoned")
            try await send(alice, "/moderation/posts/\(post)/delete", ["rule_ids": "2"])
            let own = try await bob.get("/account/moderation")
            expect(own, has: "Cheap pills", "Rule: No adverts.")
            #expect(!own.body.contains("Phoned"))
            let page = try await send(alice, "/admin/users/bob/notes/\(try id(noted, after: "/notes/"))/delete").body
            #expect(!page.contains("Phoned") && !page.contains("Cheap pills"))
            try await send(alice, "/posts/\(post)/restore")
            #expect(try await !bob.get("/account/moderation").body.contains("Cheap pills"))
        }
    }

    @Test("an applicant has no account until a moderator approves, and an invitation needs no approval")
    func approval() async throws {
        try await withClub { alice, _ in
            try await send(alice, "/admin/sign-up", ["rule": "approval"])
            try await TestBrowser(alice.client, "carol").signUp(invitedBy: alice)
            let dora = TestBrowser(alice.client, "dora")
            expect(try await dora.get("/signup"), has: "Why do you want to join?")
            for answer in ["reject", "approve"] {
                let sent = try await dora.send(
                    "/signup", [("name", "dora"), ("password", TestBrowser.password), ("reason", "<b>I sing")])
                #expect(sent.headers["location"] == "/signup/sent")
                expect(try await signIn(dora), has: "waiting for approval")
                #expect(try await dora.get("/api/v1/accounts/lookup?acct=dora").status == 404)
                let queue = try await alice.get("/moderation/sign-ups")
                expect(queue, has: "&lt;b&gt;I sing")
                try await send(
                    alice, "/moderation/sign-ups/\(answer)", ["id": try id(queue, after: #"name="id" value=""#)])
                guard answer == "reject" else { continue }
                expect(try await signIn(dora), has: "was not approved")
                expect(try await signIn(dora, "a guess"), has: "password is wrong")
            }
            #expect(try await signIn(dora).status == 303)
        }
    }

    @Test("the token of somebody who signs up in an app works after the approval")
    func approvalInApps() async throws {
        try await withClub { alice, _ in
            let (client, hers) = (alice.client, try await alice.application(scopes: Self.staffScopes))
            try await send(alice, "/admin/sign-up", ["rule": "approval"])
            for version in ["v1", "v2"] {
                expect(try await client.get("/api/\(version)/instance"), has: #""approval_required":true"#)
            }
            func value(_ name: String, _ reply: RawClient.Reply) -> String {
                String((reply.body.split(separator: "\"\(name)\":\"").last ?? "").prefix { $0 != "\"" })
            }
            let app = try await client.form(
                "/api/v1/apps", [("client_name", "app"), ("redirect_uris", "app://x"), ("scopes", "read write")])
            let secrets = ["client_id", "client_secret"].map { ($0, value($0, app)) }
            let grant = try await client.form(
                "/oauth/token", secrets + [("grant_type", "client_credentials"), ("scope", "read write")])
            let made = try await Application(client: client, id: "", token: value("access_token", grant)).ask(
                "POST", "/api/v1/accounts",
                #"{"username":"emil","password":"\#(TestBrowser.password)","agreement":true,"reason":"Bass"}"#)
            let his = Application(client: client, id: "", token: value("access_token", made))
            #expect(try await his.ask("GET", "/api/v1/accounts/verify_credentials").status == 403)
            let pending = try await hers.ask("GET", "/api/v2/admin/accounts?status=pending")
            expect(pending, has: #""approved":false"#, #""invite_request":"Bass""#)
            expect(
                try await hers.ask("POST", "/api/v1/admin/accounts/\(try id(pending))/approve"),
                has: #""approved":true"#)
            expect(try await his.ask("GET", "/api/v1/accounts/verify_credentials"), has: #""username":"emil""#)
        }
    }
}
