import Testing

@testable import TestGateway

@Suite("The pages about somebody who has left")
struct FormerMemberPageTests {
    private func markBobAsLeft(_ club: Club) async throws {
        let admin = club.alice.browser
        let link = try #require(try await admin.page("/admin/people/bob").links.first { $0.text == "Has left…" })
        try await admin.submit(admin.page(link.address).form(to: link.address))
    }

    private func signInAsBob(_ club: Club) async throws -> RawClient.Reply {
        try await club.bob.browser.send("/login", [("name", "bob"), ("password", TestBrowser.password)])
    }

    @Test("An admin ends their access, others still read their posts, and the admin brings them back")
    func leaving() async throws {
        try await Club.use { club in
            let post = try await club.bob.post("The minutes")
            #expect(try await club.carol.browser.get("/admin/people/bob/left").status == 403)
            try await markBobAsLeft(club)
            #expect(try await club.bob.app.ask("GET", "/api/v1/accounts/verify_credentials").status == 401)
            #expect(try await signInAsBob(club).body.contains("You have left this site"))
            let profile = try await club.carol.page("/users/bob")
            #expect(profile.contains("has left") && Club.posts(on: profile) == [post])

            let admin = club.alice.browser
            try await admin.submit(admin.page("/admin/people/bob").form(to: "/admin/people/bob/bring-back"))
            #expect(try await signInAsBob(club).status == 303)
        }
    }

    @Test("A conversation with them says so, and has no form")
    func conversation() async throws {
        try await Club.use { club in
            let carol = club.carol.browser
            let fields = [("to", "bob"), ("message", "Hello"), ("token", try await carol.token())]
            let path = String(
                try #require(try await carol.send("/posts", fields).headers["location"]).prefix { $0 != "#" })
            #expect(try await carol.get(path).body.contains("<textarea"))
            try await markBobAsLeft(club)
            let page = try await carol.get(path).body
            #expect(page.contains("@bob has left this site.") && !page.contains("<textarea"))
        }
    }

    @Test("They download their data and delete their account without a session")
    func deletion() async throws {
        try await Club.use { club in
            let (post, bob) = (try await club.bob.post("The minutes"), club.bob.browser)
            try await markBobAsLeft(club)
            let links = try await signInAsBob(club).page.links
            let download = try #require(links.first { $0.text == "Download your data" })
            #expect(try await bob.submit(bob.page(download.address).form(to: "/login/data")).status == 200)
            #expect(try await bob.send("/login/delete", [("pass", "made up")]).status == 403)
            #expect(try await club.carol.app.ask("GET", "/api/v1/statuses/\(post)").status == 200)
            let deletion = try #require(links.first { $0.text == "Delete my account" })
            try await bob.submit(bob.page(deletion.address).form(to: "/login/delete"))
            #expect(try await club.carol.app.ask("GET", "/api/v1/statuses/\(post)").status == 404)
        }
    }

    @Test("The pass of a suspended person deletes nothing")
    func suspended() async throws {
        try await Club.use { club in
            let admin = club.alice.browser
            try await admin.submit(admin.page("/admin/people/bob").form(to: "/admin/users/bob/suspend"))
            let download = try #require(
                try await signInAsBob(club).page.links.first { $0.text == "Download your data" })
            let pass = try #require(download.address.split(separator: "=").last)
            #expect(try await club.bob.browser.send("/login/delete", [("pass", String(pass))]).status == 409)
        }
    }
}
