import BlogStore
@testable import Microblog
@testable import TestGateway
import TupleSpace
import Testing

@Suite("Signing in by a mailed link or code")
struct MailedLinkTests {
    private func signIn(_ name: String, digits: String, _ site: MailingSite) async throws -> RawClient.Reply {
        try await site.visitor.send("/login/code", [("name", name), ("digits", digits)])
    }

    @Test("Opening the link changes nothing. Its button signs in once, leads back, and offers a password")
    func link() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            _ = try await site.visitor.send("/forgot-password", [("name", "BOB@example.org "), ("back", "/bookmarks")])
            let ((digits, link), scanner, phone) = (try await site.secrets(), site.visitor, site.visitor)
            let form = try await scanner.page(link).form(to: "/login/link")
            #expect(try await !scanner.isSignedIn)
            let page = try await phone.submit(form).page
            #expect(
                phone.ledTo == "/bookmarks"
                    && page.links.contains(.init(address: "/account/password", text: "Choose a password")))
            #expect(try await site.bob.isSignedIn)
            #expect(try await scanner.submit(form).status == 403)
            #expect(try await signIn("bob", digits: digits, site).status == 403)
        }
    }

    @Test("A code takes five guesses, and its refusal does not tell whether the address is known", arguments: [4, 5])
    func guesses(wrong: Int) async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            try await site.askForLink("bob")
            let digits = try await site.secrets().digits
            let unknown = try await signIn("nobody@example.org", digits: digits, site)
            #expect(try await signIn("ada", digits: digits, site).status == 403)
            for number in 0..<wrong {
                let refused = try await signIn(number % 2 == 0 ? "bob" : "bob@example.org", digits: "1", site)
                #expect(refused.status == unknown.status && refused.page.text == unknown.page.text)
            }
            let spaced = "\(digits.prefix(4)) \(digits.suffix(4))"
            #expect(try await signIn("bob@example.org", digits: spaced, site).status == (wrong == 4 ? 200 : 403))
        }
    }

    @Test("A link never leads to the linking of a provider's identity, whoever has asked for it")
    func linking() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            _ = try await site.visitor.send("/forgot-password", [("name", "bob"), ("back", "/login/provider/link")])
            let link = try await site.secrets().link
            #expect(!link.contains("back"))
            #expect(
                try await site.visitor.page(link + "&back=/login/provider/link").form(to: "/login/link")?["back"] == "/"
            )
        }
    }

    @Test("An admin's link does not sign in")
    func adminsLink() async throws {
        try await MailingSite.use { site in
            let page = try await site.send("/admin/people/bob/password", as: site.ada).body
            let code = String(try #require(page.firstMatch(of: #/code=([\w-]+)/#)?.1))
            #expect(try await site.visitor.send("/login/link", [("code", code)]).status == 403)
            #expect(try await site.choosePassword(by: code) == 303)
        }
    }

    @Test("A second factor still applies")
    func secondFactor() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            var factors = SecondFactors(key: "bob")
            factors.sealedKey = [1]
            try await site.queue.database.submit(BlogTransaction(factors.steps(at: site.queue.clock.now)))
            try await site.askForLink("bob")
            let phone = site.visitor
            let reply = try await phone.send("/login/link", [("code", try await site.code())])
            #expect(reply.page.form(to: "/login/second-step") != nil)
            #expect(try await !phone.isSignedIn)
        }
    }

    @Test("A suspended member without a password appeals after a mailed link")
    func suspended() async throws {
        try await MailingSite.use { site in
            let hilde = try await site.newcomer()
            try await site.send("/account/email/confirm", [("digits", try await site.secrets().digits)], as: hilde)
            _ = try await Microblog(store: site.queue.database.store).accounts.change(
                "hilde_muller", byOperator: "a test", standing: .suspended)
            _ = try await site.mails()
            try await site.askForLink("hilde@example.org")
            let refusal = try await hilde.send("/login/link", [("code", try await site.code())]).page
            let appeal = try #require(refusal.links.first { $0.text == "Appeal the suspension" }).address
            let sent = try await hilde.submit(
                hilde.page(appeal).form(to: "/login/appeal"), ["comment": "It was not me."])
            #expect(sent.headers["location"] == "/login/appeal/sent")
            #expect(try await hilde.send("/login/data", [("pass", "made up")]).status == 403)
            #expect(try await !hilde.isSignedIn)
        }
    }
}
