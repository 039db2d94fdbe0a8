import Testing

@testable import TestGateway

@Suite("Moderation in apps")
struct AppModerationTests {
    /// Gives the body an app of alice, an admin, with these scopes, and one of bob.
    private func withApplications(
        scopes: String = "read write admin:read admin:write",
        _ body: (_ hers: Application, _ his: Application) async throws -> Void
    ) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(
                try await alice.application(scopes: scopes), try await bob.application(scopes: "read write admin:read"))
        }
    }

    private func id(_ reply: RawClient.Reply) throws -> String {
        String(try #require(reply.body.firstMatch(of: #/^\[?\{"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    private func report(_ name: String, by app: Application) async throws -> (account: String, report: String) {
        let account = try id(try await app.ask("GET", "/api/v1/accounts/lookup?acct=\(name)"))
        let body = #"{"account_id":"\#(account)","category":"spam","comment":"buy this"}"#
        return (account, try id(try await app.ask("POST", "/api/v1/reports", body)))
    }

    @Test("is for moderators, in apps that asked for it")
    func rights() async throws {
        try await withApplications(scopes: "read write admin:read:accounts") { hers, his in
            let path = "/api/v1/admin/accounts"
            #expect(try await hers.ask("GET", path).status == 200)
            let refused = try await his.ask("GET", path)
            #expect(refused.status == 403 && refused.body.contains("This action is not allowed"), "\(refused)")
            // Neither another scope nor the role alone is enough.
            #expect(try await hers.ask("GET", "/api/v1/admin/reports").status == 403)
            let bob = try id(try await hers.ask("GET", path + "?username=bob"))
            #expect(try await hers.ask("POST", "\(path)/\(bob)/action", #"{"type":"suspend"}"#).status == 403)
            // On other routes, the app has the rights of an ordinary user.
            let post = try id(try await his.ask("POST", "/api/v1/statuses", #"{"status":"mine"}"#))
            #expect(try await hers.ask("DELETE", "/api/v1/statuses/\(post)").status == 403)
            let own = try await hers.ask("GET", "/api/v1/accounts/verify_credentials").body
            let permissions = try #require(
                own.firstMatch(of: #/"permissions":"(\d+)","highlighted":true,"position"/#)?.1)
            #expect(try #require(Int(permissions)) & 0x410 == 0x410)
        }
    }

    @Test("a report is assigned, resolved and opened again, and shows what was reported")
    func reports() async throws {
        try await withApplications { hers, his in
            let (_, report) = try await report("alice", by: his)
            let path = "/api/v1/admin/reports"
            let list = try await hers.ask("GET", path)
            #expect(list.body.contains("buy this") && list.body.contains(#""target_account":{"id""#), "\(list)")
            #expect(list.headers["link"]?.contains("next") == false)
            let taken = try await hers.ask("POST", "\(path)/\(report)/assign_to_self")
            #expect(taken.body.contains(#""assigned_account":{"id""#), "\(taken)")
            #expect(try await hers.ask("POST", "\(path)/\(report)/unassign").body.contains(#""assigned_account":null"#))
            let changed = try await hers.ask("PUT", "\(path)/\(report)", #"{"category":"legal"}"#)
            #expect(changed.body.contains(#""category":"legal""#), "\(changed)")
            let resolved = try await hers.ask("POST", "\(path)/\(report)/resolve")
            #expect(resolved.status == 200 && resolved.body.contains(#""action_taken":true"#), "\(resolved)")
            #expect(try await hers.ask("GET", path).body == "[]\n")
            let former = try await hers.ask("GET", path + "?resolved=true").body
            #expect(former.contains("buy this") && former.contains(#""action_taken_by_account":{"id""#), "\(former)")
            let opened = try await hers.ask("POST", "\(path)/\(report)/reopen")
            #expect(opened.status == 200 && opened.body.contains(#""action_taken":false"#), "\(opened)")
            #expect(try await hers.ask("GET", path).body.contains("buy this"))
            #expect(try await hers.ask("POST", "\(path)/7/resolve").status == 404)
        }
    }

    @Test("somebody is suspended, which resolves the reports about them, and let in again")
    func accounts() async throws {
        try await withApplications { hers, his in
            let (bob, _) = try await report("bob", by: hers)
            let path = "/api/v1/admin/accounts"
            for body in ["{}", #"{"type":"sensitive"}"#, #"{"type":"none","rule_ids":["7"]}"#] {
                #expect(try await hers.ask("POST", "\(path)/\(bob)/action", body).status == 422, "\(body)")
            }
            _ = try await his.ask("POST", "/api/v1/statuses", #"{"status":"spam"}"#)
            let done = try await hers.ask("POST", "\(path)/\(bob)/action", #"{"type":"suspend","text":"spam"}"#)
            #expect(done.status == 200 && done.body == "{}\n", "\(done)")
            #expect(try await his.ask("GET", "/api/v1/timelines/home").status == 401)
            #expect(try await hers.ask("GET", "/api/v1/admin/reports").body == "[]\n")
            for query in ["v2/admin/accounts?status=suspended", "v1/admin/accounts?suspended=true&username=bo"] {
                let found = try await hers.ask("GET", "/api/\(query)").body
                #expect(found.contains(#""username":"bob""#) && !found.contains(#""username":"alice""#), "\(query)")
            }
            for query in ["remote=true", "email=bob@example.org", "pending=true", "display_name=nobody"] {
                #expect(try await hers.ask("GET", "\(path)?\(query)").body == "[]\n", "\(query)")
            }
            #expect(try await hers.ask("DELETE", "\(path)/\(bob)").status == 200)
            #expect(try await hers.ask("GET", "/api/v1/timelines/public").body == "[]\n")
            let back = try await hers.ask("POST", "\(path)/\(bob)/unsuspend")
            #expect(back.status == 200 && back.body.contains(#""suspended":false"#), "\(back)")
            for action in ["unsuspend", "approve", "reject"] {
                #expect(try await hers.ask("POST", "\(path)/\(bob)/\(action)").status == 403, "\(action)")
            }
            #expect(try await hers.ask("POST", "\(path)/\(bob)/unsilence").status == 200)
        }
    }

    @Test("only known measures are returned, and the list of IP blocks is empty and takes no entries")
    func site() async throws {
        try await withApplications { hers, _ in
            #expect(try await hers.ask("GET", "/api/v1/admin/ip_blocks").body == "[]\n")
            #expect(try await hers.ask("POST", "/api/v1/admin/ip_blocks", #"{"ip":"10.0.0.1"}"#).status == 422)
            let days = #""start_at":"2000-01-01","end_at":"2000-01-03""#
            let measures = try await hers.ask(
                "POST", "/api/v1/admin/measures", #"{"keys":["new_users","interactions"],\#(days)}"#)
            #expect(measures.body.contains(#"[{"key":"new_users","unit":null,"total":"0""#), "\(measures)")
            #expect(measures.body.matches(of: #/"date":/#).count == 3 && !measures.body.contains("interactions"))
        }
    }
}
