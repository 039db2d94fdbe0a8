import RecordCoding
import BlogStore
@testable import Microblog
@testable import TestGateway
import Testing
import TupleSpace

@Suite("Signing up with a name and an address")
struct NewcomerAddressTests {
    private static let confirm = "/account/email/confirm"

    private func getsLink(_ address: String, _ site: MailingSite) async throws -> Bool {
        try await site.askForLink(address)
        return try await site.mails().contains { $0.contains("/new-password?code=") }
    }

    @Test("Home shows the address until its code is typed, and only the newest code works")
    func code() async throws {
        try await MailingSite.use { site in
            let hilde = try await site.newcomer()
            let first = try await site.secrets().digits
            #expect(
                try await hilde.page("/home").form(to: Self.confirm)?.element.text.contains("hilde@example.org") == true
            )
            #expect(try await !getsLink("hilde@example.org", site))
            try await site.send("/account/email/again", as: hilde)
            let (form, second) = (try await hilde.page("/home").form(to: Self.confirm), try await site.secrets().digits)
            #expect(try await hilde.submit(form, ["digits": first]).status == 422)
            #expect(try await hilde.submit(form, ["digits": second]).page.form(to: Self.confirm) == nil)
            #expect(try await getsLink("hilde@example.org", site))
            #expect(
                try await site.send("/account/email/remove", as: hilde).page.text.contains("Choose a password first"))
        }
    }

    @Test("The guesses of a confirmation's code are limited")
    func guesses() async throws {
        try await MailingSite.use { site in
            let hilde = try await site.newcomer()
            let digits = try await site.secrets().digits
            for _ in 0..<BlogLimits.confirmationGuessesPerDay {
                try await site.send(Self.confirm, [("digits", "1")], as: hilde)
            }
            #expect(
                try await site.send(Self.confirm, [("digits", digits)], as: hilde).page.text.contains("10 codes a day"))
        }
    }

    @Test("In another browser the link starts the mails, and the address signs in once the owner has typed its code")
    func otherBrowser() async throws {
        try await MailingSite.use { site in
            let (hilde, mailApp) = (try await site.newcomer(), site.visitor)
            let (digits, link) = try await site.secrets()
            let form = try await mailApp.page(link).form(to: Self.confirm)
            #expect(try await site.queue.mailbox(Mailbox.template()) == nil)
            #expect(try await mailApp.submit(form).page.text.contains(digits))
            #expect(try await site.queue.mailbox(Mailbox.template())?.getsMissedMail == true)
            #expect(try await !mailApp.isSignedIn)
            for text in ["hilde@example.org", "hilde_muller"] { #expect(try await !getsLink(text, site)) }
            try await site.send(Self.confirm, [("digits", digits)], as: hilde)
            #expect(try await getsLink("hilde@example.org", site))
        }
    }

    @Test("A member who opens the link of somebody else's account still signs in with the address")
    func sharedAddress() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            _ = try await site.newcomer("Hilde", "bob@example.org")
            #expect(try await site.bob.submit(site.bob.page(site.secrets().link).form(to: Self.confirm)).status == 200)
            #expect(
                try await site.visitor.send(
                    "/login", [("name", "bob@example.org"), ("password", TestBrowser.password)]
                ).status == 303)
        }
    }

    @Test("The owner corrects a mistyped address without a proof, which ends the stranger's mails and link")
    func mistyped() async throws {
        try await MailingSite.use { site in
            let (hilde, stranger) = (try await site.newcomer("Hilde", "hlide@example.org"), site.visitor)
            let form = try await stranger.page(site.secrets().link).form(to: Self.confirm)
            try await stranger.submit(form)
            try await site.queue.database.takeAll(RecentSignIn.layout.template(), BlogSpaces.credentials)
            try await site.send("/account/email", [("address", "hilde@example.org")], as: hilde)
            #expect(try await site.queue.mailbox(Mailbox.template()) == nil)
            #expect(try await stranger.submit(form).status == 422)
            try await hilde.submit(hilde.page(site.secrets().link).form(to: Self.confirm))
            #expect(try await getsLink("hilde@example.org", site))
            #expect(try await !getsLink("hlide@example.org", site))
        }
    }

    @Test("With a password, the link asks for it in another browser, and the waiting address is a name for signing in")
    func password() async throws {
        try await MailingSite.use { site in
            try await site.send("/account/email", [("address", "bob@example.org")], as: site.bob)
            let (link, mailApp) = (try await site.secrets().link, site.visitor)
            #expect(
                try await site.visitor.send(
                    "/login", [("name", "bob@example.org"), ("password", TestBrowser.password)]
                ).status == 303)
            let form = try await mailApp.page(link).form(to: Self.confirm)
            #expect(try await mailApp.send(Self.confirm, [("code", form?["code"] ?? "")]).status == 422)
            #expect(try await mailApp.submit(form, ["password": "a wrong guess"]).status == 403)
            #expect(
                try await mailApp.submit(form, ["password": TestBrowser.password]).page.text.contains(
                    "Your address is confirmed."))
            #expect(try await getsLink("bob@example.org", site))
        }
    }

    @Test(
        "A form that is sent again makes one account, which lasts a year in its only browser and warns before signing out"
    )
    func repeated() async throws {
        try await MailingSite.use { site in
            try await site.send("/admin/sign-up", [("rule", "open")], as: site.ada)
            let (browser, typed) = (site.visitor, ["display_name": "Bob", "email": "b@example.org"])
            let form = try await browser.page("/signup").form(to: "/signup")
            // The response to the first attempt is lost.
            _ = try await browser.client.form("/signup", typed.map { ($0, $1) }, headers: ["Cookie": browser.cookie])
            try await browser.submit(form, typed)
            #expect(try await browser.page("/account/password").text.contains("Signed in as bob2"))
            #expect(try await site.mails().count == 1)
            let sessions = Microblog(store: site.queue.database.store).sessions
            #expect(
                try await [sessions.browserLifetime(of: "bob"), sessions.browserLifetime(of: "bob2")] == [
                    .days(30), .days(365),
                ])
            #expect(
                try await site.visitor.send("/signup", [("name", "bob2"), ("email", "b@example.org")]).status == 409)
            #expect(try await site.visitor.send("/login", [("name", "bob2"), ("password", "")]).status == 403)
            #expect(try await browser.submit(form, typed).page.text.contains("You have signed up as @bob2 already."))
            try await browser.submit(site.send("/logout", as: browser).page.forms.first { $0["confirmed"] != nil })
            #expect(try await !browser.isSignedIn)
            try await browser.submit(form, typed)
            #expect(try await browser.page("/account/password").text.contains("Signed in as bob3"))
        }
    }

    @Test(
        "An applicant's browser is signed in after the approval, and a rejection is mailed", arguments: [true, false])
    func approval(isApproved: Bool) async throws {
        try await MailingSite.use { site in
            try await site.send("/admin/sign-up", [("rule", "approval")], as: site.ada)
            let (hilde, accounts) = (site.visitor, Microblog(store: site.queue.database.store).accounts)
            let (form, typed) = (
                try await hilde.page("/signup").form(to: "/signup"),
                ["display_name": "Hilde", "email": "h@example.org"]
            )
            _ = try await hilde.client.form("/signup", typed.map { ($0, $1) }, headers: ["Cookie": hilde.cookie])
            try await hilde.submit(form, typed)
            #expect(try await accounts.applicants().count == 1)
            #expect(try await hilde.get("/login").status == 200)
            let applicant = try #require(await accounts.applicants().first)
            if isApproved {
                try await accounts.approve(applicant, by: .operator("a test"))
            } else {
                try await accounts.reject(applicant, by: .operator("a test"))
            }
            #expect(try await hilde.isSignedIn == isApproved)
            #expect(try await site.mails().map { $0.contains("was not approved") } == [!isApproved])
        }
    }

    @Test(
        "A user name follows from a person's name",
        arguments: [
            ("Hilde Müller", "hilde_muller"), (" Seán  O'Weiß-Li ", "sean_oweiss_li"),
            ("ann.lee@example.org", "ann_lee"),
            ("Søren Łukasz", "soren_lukasz"), ("山田 花子", nil), ("The Admin", nil), ("", nil),
            (String(repeating: "a", count: 99), String(repeating: "a", count: 26)),
        ] as [(String, String?)])
    func names(text: String, name: String?) { #expect(UserNames.derived(from: text)?.text == name) }
}
