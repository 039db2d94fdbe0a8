import Testing

@testable import TestGateway

@Suite("Help for newcomers and moderators")
struct GuidanceTests {
    @Test("sign-up takes a display name, and creates no account if that is too long")
    func displayName() async throws {
        try await Club.use { club in
            let maria = TestBrowser(club.visitor, "maria")
            let form = [
                ("name", "maria"), ("password", "wet paper boats 77"),
                ("invitation", try await club.alice.browser.invitation()),
            ]
            let long = String(repeating: "m", count: 31)
            let refused = try await maria.send("/signup", form + [("display_name", long)])
            #expect(refused.status == 422 && refused.body.contains("value=\"\(long)\""))
            _ = try await maria.send("/signup", form + [("display_name", "Maria Gómez")])
            #expect(try await club.bob.page("/@maria").contains("<h1><bdi>Maria Gómez</bdi>"))
        }
    }

    @Test("the pages say who invites, who resets a password, and who can read messages")
    func contacts() async throws {
        try await Club.use { club in
            let admin = club.alice.browser
            _ = try await admin.send(
                "/admin/site", [("name", "Club"), ("contact", "help@club.example"), ("token", try await admin.token())])
            #expect(try await club.visitor.get("/login").body.contains("<a href=\"mailto:help@club.example\">"))
            #expect(try await club.visitor.get("/about").body.contains("Ask an admin or a moderator."))
            for path in ["/messages", "/messages/new"] {
                #expect(try await club.bob.page(path).contains("The people who run"), "\(path)")
            }
        }
    }

    @Test("only staff get a link from a profile to its moderation page, and only such pages have the style of settings")
    func moderation() async throws {
        try await Club.use { club in
            let (path, rule) = ("/admin/people/bob", ".sections{")
            let profile = try await club.alice.page("/@bob")
            #expect(profile.contains("href=\"\(path)\"") && !profile.contains(rule))
            #expect(try await !club.carol.page("/@bob").contains(path))
            for path in [
                path, "/moderation", "/account/filters/new", "/account/blocked", "/cluster/figures", "/spaces",
            ] {
                #expect(try await club.alice.page(path).contains(rule), "\(path)")
            }
        }
    }
}
