import Testing

@testable import TestGateway

@Suite("Moderation on the page")
struct ModerationPageTests {
    /// Alice, an admin; bob and carol.
    private func withPeople(
        _ body: (_ alice: TestBrowser, _ bob: TestBrowser, _ carol: TestBrowser) async throws -> Void
    ) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            let carol = TestBrowser(client, "carol")
            try await alice.setUp()
            for somebody in [bob, carol] { try await somebody.signUp(invitedBy: alice) }
            try await body(alice, bob, carol)
        }
    }

    private func post(_ message: String, by somebody: TestBrowser) async throws -> String {
        let key = String(UInt64.random(in: 1 << 60 ... .max), radix: 16)
        let form = [("topic", "tea"), ("message", message), ("key", key), ("token", try await somebody.token())]
        #expect(try await somebody.send("/posts", form).status == 303)
        let page = try await somebody.get("/@\(somebody.name)").body
        return String(try #require(page.firstMatch(of: #/id="post-(\d+)"/#)?.1))
    }

    @Test("a form redirects to a page that shows its result once, so that reloading repeats nothing")
    func notices() async throws {
        try await withPeople { alice, bob, _ in
            let token = try await alice.token()
            let reply = try await alice.client.form(
                "/admin/users/bob/suspend", [("token", token)], headers: ["Cookie": alice.cookie])
            #expect(reply.status == 303 && reply.headers["location"] == "/admin/people/bob")
            let notice = try #require(reply.cookies.first)
            let headers = ["Cookie": "\(alice.cookie); \(notice)"]
            let page = try await alice.client.get("/admin/people/bob", headers: headers)
            #expect(
                page.body.contains("bob is suspended,") && page.body.contains("action=\"/admin/users/bob/restore\""))
            #expect(page.body.contains("notice news"))
            #expect(page.cookies.contains { $0.hasSuffix("-notice=") })
            #expect(try await !alice.get("/admin/people/bob").body.contains("bob is suspended,"))
            // Nobody makes up what a page says.
            let name = notice.prefix { $0 != "=" }
            for forged in ["\(notice)x", "\(name)=Ym9v.Ym9v", "\(name)=", "\(name)=."] {
                let page = try await alice.client.get("/latest", headers: ["Cookie": "\(alice.cookie); \(forged)"])
                #expect(page.status == 200 && !page.body.contains("notice news"), "\(forged)")
            }
            // Loading the address of a form leads to its page.
            for (path, page) in [("/admin/users/bob/suspend", "/admin"), ("/moderation/reopen", "/moderation")] {
                let lost = try await alice.client.get(path, headers: ["Cookie": alice.cookie, "Accept": "text/html"])
                #expect(lost.status == 303 && lost.headers["location"] == page, "\(path)")
            }
        }
    }

    @Test("a suspended user sees the reason when they try to sign in")
    func reasons() async throws {
        try await withPeople { alice, bob, _ in
            let form = [("reason", "Spam, again & again"), ("token", try await alice.token())]
            let page = try await alice.send("/admin/users/bob/suspend", form).body
            #expect(page.contains("Spam, again &amp; again") && page.contains("Lift suspension"))
            func signIn(_ password: String) async throws -> RawClient.Reply {
                try await bob.send("/login", [("name", "bob"), ("password", password)])
            }
            #expect(try await signIn(TestBrowser.password).body.contains("The reason: Spam, again &amp; again."))
            // It is nobody else's business.
            #expect(try await !signIn("another password").body.contains("Spam"))
            _ = try await alice.send("/admin/users/bob/restore", [("token", try await alice.token())])
            #expect(try await signIn(TestBrowser.password).status == 303)
            let long = [("reason", String(repeating: "x", count: 501)), ("token", try await alice.token())]
            #expect(try await alice.send("/admin/users/bob/suspend", long).status == 422)
        }
    }

    @Test("a suspended user's profile is empty and says so, and moderators can clear a profile without a suspension")
    func profiles() async throws {
        try await withPeople { alice, bob, carol in
            let profile = [("display_name", "Cheap pills"), ("note", "at pills.example")]
            _ = try await bob.send("/account/profile", profile + [("token", try await bob.token())])
            _ = try await post("Buy them", by: bob)
            let (app, token) = (try await carol.application(), ("token", try await alice.token()))
            func account() async throws -> String {
                try await app.ask("GET", "/api/v1/accounts/lookup?acct=bob").body
            }
            let id = try #require(try await account().firstMatch(of: #/"id":"(\d+)"/#)?.1)
            let posts = "/api/v1/accounts/\(id)/statuses"
            #expect(try await account().contains("pills"))
            #expect(try await app.ask("GET", posts).body.contains("Buy them"))

            _ = try await alice.send("/admin/users/bob/suspend", [token])
            for path in ["/@bob", "/@bob/with_replies"] {
                let page = try await carol.get(path).body
                #expect(page.contains("This account is suspended.") && !page.contains("pills"), "\(page)")
                #expect(!page.contains("Buy them"))
                #expect(try await alice.get(path).body.contains("Buy them"))
            }
            let shown = try await account()
            #expect(shown.contains(#""suspended":true"#) && !shown.contains("pills"), "\(shown)")
            for which in ["", "?pinned=1"] { #expect(try await app.ask("GET", posts + which).body == "[]\n") }

            _ = try await alice.send("/admin/users/bob/restore", [token])
            #expect(try await carol.get("/@bob").body.contains("pills.example"))
            #expect(try await alice.get("/admin/people/bob/clear-profile").body.contains("at pills.example"))
            let cleared = try await alice.send("/admin/people/bob/clear-profile", [("what", "texts"), token]).body
            #expect(cleared.contains("The profile of bob has been cleared."), "\(cleared)")
            #expect(cleared.contains("alice cleared the profile of bob"))
            let page = try await carol.get("/@bob").body
            #expect(!page.contains("pills") && page.contains("Buy them"))
        }
    }

    @Test("an admin makes a link by which somebody chooses a new password, once")
    func passwordLink() async throws {
        try await withPeople { alice, bob, carol in
            func link() async throws -> String {
                let form = [("token", try await alice.token()), ("password", TestBrowser.password)]
                let page = try await alice.send("/admin/people/bob/password", form).body
                let code = page.firstMatch(of: #/new-password\?code=([\w-]+)/#)?.1
                return String(try #require(code, "\(page)"))
            }
            try await alice.becomeStale()
            for password in [[], [("password", "not her password")]] {
                let form = [("token", try await alice.token())] + password
                #expect(try await !alice.send("/admin/people/bob/password", form).body.contains("new-password?code"))
            }
            let (first, code) = (try await link(), try await link())
            #expect(try await carol.get("/new-password?code=\(first)").body.contains("This link has already been used"))
            let phone = TestBrowser(bob.client, "bob")
            #expect(try await phone.get("/new-password?code=\(code)").body.contains("@bob"))
            let weak = try await phone.send("/new-password", [("code", code), ("password", "bob")])
            #expect(weak.status == 422 && weak.body.contains(code))
            let form = [("code", code), ("password", "quite another horse")]
            #expect(try await phone.send("/new-password", form).status == 303)
            #expect(try await phone.get("/account").status == 200)
            // They are signed out where they were, and the link is used up.
            #expect(try await bob.get("/account").status == 303)
            #expect(try await TestBrowser(bob.client, "x").send("/new-password", form).status == 403)
            let other = try await carol.send("/admin/people/bob/password", [("token", try await carol.token())])
            #expect(other.status == 403)
        }
    }

    @Test("a link for a new password ends with the rights of whoever made it, and with the old password")
    func endOfPasswordLink() async throws {
        try await withPeople { alice, bob, carol in
            let token = ("token", try await alice.token())
            func link(by admin: TestBrowser) async throws -> String {
                let form = [("token", try await admin.token()), ("password", TestBrowser.password)]
                let page = try await admin.send("/admin/people/carol/password", form).body
                return String(try #require(page.firstMatch(of: #/\/new-password\?code=[\w-]+/#)?.0, "\(page)"))
            }
            #expect(try await alice.send("/admin/users/bob", [("role", "admin"), token]).status == 422)
            #expect(try await bob.get("/admin/backups").status == 403)
            _ = try await alice.send(
                "/admin/users/bob", [("role", "admin"), ("password", TestBrowser.password), token])
            let first = try await link(by: bob)
            #expect(try await alice.get(first).body.contains("For your account @carol"))
            _ = try await alice.send("/admin/users/bob", [("role", "user"), token])
            #expect(try await alice.get(first).body.contains("This link has already been used"))
            let second = try await link(by: alice)
            let change = [
                ("old", TestBrowser.password), ("password", "quite another horse"), ("token", try await carol.token()),
            ]
            _ = try await carol.send("/account/password", change)
            #expect(try await alice.get(second).body.contains("This link has already been used"))
        }
    }

    @Test("a moderator deletes any post from its menu and comes back, and all posts of somebody after a question")
    func deleting() async throws {
        try await withPeople { alice, bob, carol in
            _ = try await alice.send("/admin/users/carol", [("role", "moderator"), ("token", try await alice.token())])
            let id = try await post("Buy pills", by: bob)
            let path = "/moderation/posts/\(id)/delete"
            #expect(try await carol.get("/latest").body.contains("formaction=\"\(path)\""))
            let token = ("token", try await carol.token())
            let back = try await carol.send(path, [("back", "/tags/tea"), token]).body
            #expect(back.contains("The post is deleted.") && back.contains("action=\"/posts/\(id)/restore\""))
            _ = try await carol.send("/posts/\(id)/restore", [token])
            #expect(try await bob.get("/@bob").body.contains("Buy pills"))
            for number in 1...20 { _ = try await post("More pills \(number)", by: bob) }
            let question = try await carol.get("/admin/people/bob/delete-posts").body
            #expect(question.contains("21 posts and their pictures will be deleted from every server."), "\(question)")
            let done = try await carol.send("/admin/people/bob/delete-posts", [token]).body
            #expect(done.contains("All posts by bob have been deleted."), "\(done)")
            #expect(try await !carol.get("/@bob").body.contains("ills"))
            // Admins are for admins.
            let hello = try await post("Hello", by: alice)
            #expect(try await bob.get("/posts/\(hello)/report").body.contains("and alice is one of them."))
            #expect(try await carol.send("/admin/people/alice/delete-posts", [token]).status == 422)
            #expect(
                try await bob.send("/admin/people/carol/delete-posts", [("token", try await bob.token())]).status == 403
            )
            #expect(try await alice.get("/@alice").body.contains("Hello"))
        }
    }

    @Test("moderators are notified of a report until it is resolved, and see the number of earlier reports")
    func reports() async throws {
        try await withPeople { alice, bob, carol in
            func report(_ comment: String) async throws {
                let id = try await post("Pills for \(comment)", by: bob)
                let form = [("category", "spam"), ("comment", comment), ("token", try await carol.token())]
                _ = try await carol.send("/posts/\(id)/report", form)
            }
            try await report("nobody")
            let news = try await alice.get("/notifications").body
            #expect(news.contains("reported:") && news.contains("@bob nobody"), "\(news)")
            #expect(try await !bob.get("/notifications").body.contains("reported:"))
            #expect(try await alice.get("/moderation").body.contains("No earlier reports."))
            let app = try await alice.application()
            let told = try await app.ask("GET", "/api/v1/notifications?types[]=admin.report").body
            #expect(told.contains(#""type":"admin.report""#) && told.contains(#""comment":"nobody""#), "\(told)")
            let all = [("name", "bob"), ("token", try await alice.token())]
            let resolved = try await alice.send("/moderation/resolve", all).body
            #expect(resolved.contains("No open reports.") && resolved.contains("action=\"/moderation/reopen\""))
            #expect(try await !alice.get("/notifications").body.contains("reported:"))
            #expect(try await alice.send("/moderation/reopen", all).body.contains("nobody"))
            _ = try await alice.send("/moderation/resolve", all)
            try await report("everybody")
            #expect(try await alice.get("/moderation").body.contains("1 earlier report"))
        }
    }

    @Test(
        "moderators read a reported post after its author deleted it, and somebody who was blocked can still report one"
    )
    func deletedReport() async throws {
        try await withPeople { alice, bob, carol in
            let id = try await post("You pumpkin", by: bob)
            func report(_ id: String) async throws -> RawClient.Reply {
                let form = [("category", "violation"), ("comment", ""), ("token", try await carol.token())]
                return try await carol.send("/posts/\(id)/report", form)
            }
            _ = try await report(id)
            #expect(try await alice.get("/moderation").body.contains("/moderation/posts/\(id)/delete"))
            _ = try await bob.send("/posts/\(id)/delete", [("token", try await bob.token())])
            let page = try await alice.get("/moderation").body
            #expect(page.contains("You pumpkin") && page.contains("Deleted since then."), "\(page)")
            #expect(!page.contains("/moderation/posts/\(id)/delete"))
            #expect(try await carol.get("/posts/\(id)/report").status == 404)

            let other = try await post("You turnip", by: bob)
            _ = try await bob.send("/users/carol/block", [("set", "yes"), ("token", try await bob.token())])
            #expect(try await carol.get("/posts/\(other)").status == 404)
            let form = try await carol.get("/posts/\(other)/report")
            #expect(form.status == 200 && !form.body.contains("turnip"))
            #expect(try await report(other).headers["location"] != "/posts/\(other)")
            #expect(try await alice.get("/moderation").body.contains("You turnip"))
        }
    }

    @Test("suspending a user from a report resolves it, and a report still shows the post that a moderator deleted")
    func decidedReport() async throws {
        try await withPeople { alice, bob, carol in
            let id = try await post("You pumpkin", by: bob)
            let report = [("category", "violation"), ("comment", ""), ("token", try await carol.token())]
            _ = try await carol.send("/posts/\(id)/report", report)
            let token = ("token", try await alice.token())
            let deleted = try await alice.send("/moderation/posts/\(id)/delete", [token]).body
            #expect(deleted.contains("You pumpkin") && deleted.contains("Deleted since then."), "\(deleted)")
            let suspended = try await alice.send("/moderation/users/bob/suspend", [token]).body
            #expect(suspended.contains("All reports about bob have been resolved."), "\(suspended)")
            #expect(suspended.contains("No open reports.") && suspended.contains("name=\"reopen\" value=\"yes\""))
            let undone = try await alice.send("/moderation/users/bob/restore", [("reopen", "yes"), token]).body
            #expect(undone.contains("bob can sign in again.") && undone.contains("You pumpkin"), "\(undone)")
        }
    }

    @Test("on the page about a person, a new password comes before a suspension")
    func order() async throws {
        try await withPeople { alice, bob, _ in
            let page = try await alice.get("/admin/people/bob").body
            let places = ["/password\"", "/sign-out\"", "/suspend\"", "/delete-posts\""].map {
                page.firstRange(of: "/bob\($0)")?.lowerBound
            }
            #expect(!places.contains(nil) && places.compactMap(\.self) == places.compactMap(\.self).sorted())
        }
    }

    @Test("several people are suspended at once, and accounts are deleted with the admin's password")
    func severalAccounts() async throws {
        try await withPeople { alice, bob, carol in
            let (token, both) = (("token", try await alice.token()), [("name", "bob"), ("name", "carol")])
            let page = try await alice.get("/admin/people?q=&all=yes").body
            #expect(page.matches(of: #/type="checkbox"[^>]* checked/#).count == 2, "\(page)")
            #expect(try await alice.send("/admin/accounts/suspend", [token]).body.contains("Choose somebody first."))
            let suspended = try await alice.send("/admin/accounts/suspend", both + [("reason", "Spam"), token]).body
            #expect(suspended.contains("2 people are suspended"), "\(suspended)")
            #expect(try await bob.get("/account").status == 303)
            let restored = try await alice.send("/admin/accounts/restore", both + [token]).body
            #expect(restored.contains("2 people can sign in again."))

            #expect(try await alice.get("/admin/people/bob").body.contains("Delete the account"))
            let question = try await alice.send("/admin/accounts/delete", both + [token]).body
            #expect(question.contains("Delete 2 accounts?") && question.contains("@carol"), "\(question)")
            let wrong = both + [("password", "a wrong one"), token]
            #expect(try await alice.send("/admin/accounts/delete", wrong).status == 403)
            let right = both + [("password", TestBrowser.password), token]
            #expect(try await alice.send("/admin/accounts/delete", right).body.contains("2 accounts deleted."))
            #expect(try await alice.get("/@bob").status == 404)
            #expect(try await alice.get("/admin/log").body.contains("alice deleted the account of bob"))
        }
    }

    @Test("an admin downloads somebody's data with the own password, and the log says so")
    func dataOfOthers() async throws {
        try await withPeople { alice, bob, carol in
            _ = try await post("Hello", by: bob)
            let (path, token) = ("/admin/people/bob/data", ("token", try await alice.token()))
            #expect(try await alice.get(path).body.contains("but no direct messages."))
            #expect(try await alice.send(path, [("password", "a wrong one"), token]).status == 403)
            let file = try await alice.send(path, [("password", TestBrowser.password), token])
            #expect(file.status == 200 && file.headers["content-type"] == "application/zip", "\(file.status)")
            #expect(try await alice.get("/admin/log").body.contains("alice downloaded the data of bob"))
            let form = [("password", TestBrowser.password), ("token", try await carol.token())]
            #expect(try await carol.send(path, form).status == 403)
        }
    }

    @Test("a moderator sees no reports about themselves, whether open or resolved")
    func reportsAboutModerators() async throws {
        try await withPeople { alice, bob, carol in
            _ = try await alice.send("/admin/users/bob", [("role", "moderator"), ("token", try await alice.token())])
            let id = try await post("Do as I say", by: bob)
            #expect(try await carol.get("/posts/\(id)/report").body.contains("bob does not."))
            let report = [("category", "other"), ("comment", "he threatens us"), ("token", try await carol.token())]
            _ = try await carol.send("/posts/\(id)/report", report)
            #expect(try await alice.get("/moderation").body.contains("he threatens us"))
            #expect(try await alice.get("/moderation").body.contains("class=\"badge\""))
            for path in ["/moderation", "/notifications", "/admin/people/bob"] {
                let page = try await bob.get(path)
                #expect(
                    page.status == 200 && !page.body.contains("threatens") && !page.body.contains("carol"), "\(path)")
                #expect(!page.body.contains("class=\"badge\""), "\(path)")
            }
            let all = [("name", "bob"), ("token", try await bob.token())]
            #expect(try await bob.send("/moderation/resolve", all).status == 422)
            let told = try await bob.application().ask("GET", "/api/v1/notifications?types[]=admin.report").body
            #expect(told == "[]\n")
            _ = try await alice.send("/moderation/resolve", [("name", "bob"), ("token", try await alice.token())])
            #expect(try await alice.get("/admin/people/bob").body.contains("resolved"))
            #expect(try await !bob.get("/admin/people/bob").body.contains("resolved"))
        }
    }

    @Test("the activity log has a sentence for each action, with its actor and its target")
    func log() async throws {
        try await withPeople { alice, bob, carol in
            let token = ("token", try await alice.token())
            _ = try await alice.send("/admin/users/bob/suspend", [("reason", "Spam"), token])
            _ = try await alice.send("/admin/people/carol/sign-out", [token])
            #expect(try await carol.get("/account").status == 303)
            let page = try await alice.get("/admin/log").body
            for words in ["alice suspended bob: Spam", "alice signed carol out everywhere", "carol signed up"] {
                #expect(page.contains(words), "\(words): \(page)")
            }
            #expect(!page.contains("signed in") && page.contains("action=\"/admin/log\""))
            let some = try await alice.get("/admin/log?person=@BOB&sign-ins=yes").body
            #expect(some.contains("bob signed in") && some.contains("suspended bob") && !some.contains("signed carol"))
            #expect(try await alice.get("/admin/people/bob").body.contains("alice suspended bob: Spam"))
            #expect(try await bob.get("/admin/log").status == 303)
            // The log calls each sign-in by its kind.
            try await TestBrowser(alice.client, "browser").signUp(invitedBy: alice)
            #expect(try await !alice.get("/admin/people/browser").body.contains("bob signed in"))
        }
    }
}
