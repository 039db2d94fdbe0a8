import RecordCoding
import BlogIndexing
@testable import BlogModel
@testable import BlogOperations
import BlogStore
import HTTPServer
import Localization
@testable import Microblog
import SMTP
import Synchronization
@testable import TestGateway
import Testing
import TupleSpace

@Suite("E-mail")
struct MailTests {
    private let password = ("password", TestBrowser.password)

    @Test("An address needs the password, and a link that only its own user can use")
    func confirmation() async throws {
        try await MailingSite.use { site in
            let address = ("address", "bob@example.org")
            try await site.send("/account/email", [address, ("password", "wrong")], as: site.bob)
            #expect(try await site.mails().isEmpty)
            try await site.send("/account/email", [address, password], as: site.bob)
            let code = try await site.code()
            #expect(try await site.bob.get("/account/email/confirm?code=\(code)").body.contains("bob@example.org"))
            #expect(try await site.send("/account/email/confirm", [("code", code)], as: site.ada).status == 422)
            try await site.askForLink("bob")
            #expect(try await site.mails().isEmpty)
            try await site.send("/account/email/confirm", [("code", code)], as: site.bob)
            #expect(try await site.bob.get("/account/email").body.contains("Your confirmed address"))
            #expect(try await site.bob.get("/account/data").body.contains("bob@example.org"))
            try await site.send("/account/delete", [password], as: site.bob)
            #expect(try await site.queue.count(.strings(nil, "bob", nil, nil)) == 0)
        }
    }

    @Test("A confirmed address signs in")
    func signingIn() async throws {
        try await MailingSite.use { site in
            let fields = [("name", "Bob@example.org"), password]
            #expect(try await site.visitor.send("/login", fields).body.contains("the password is wrong"))
            try await site.addAddress(of: site.bob)
            #expect(try await site.visitor.send("/login", fields).headers["location"] == "/home")
        }
    }

    @Test(
        "Wrong passwords do not show whose address was typed, and the address gives no further guesses",
        arguments: [("bob@example.org", "bob", "alice"), ("bob", "bob@example.org", "other@example.org")])
    func lockout(guessed: String, same: String, other: String) async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            func statuses(_ name: String) async throws -> [Int] {
                var found: [Int] = []
                for _ in 0..<6 {
                    // The right password is refused, too.
                    let fields = [("name", name), name == same ? password : ("password", "a wrong guess")]
                    found.append(try await site.visitor.send("/login", fields).status)
                }
                return found
            }
            for name in [guessed, same, other] {
                #expect(try await statuses(name) == [403, 403, 403, 403, 403, 429], "\(name)")
            }
        }
    }

    @Test("One request stops the mails with news")
    func stopping() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            try await site.send("/posts", [("message", "!everybody Hello")], as: site.ada)
            let mail = try await site.mails(until: "Hello").joined()
            let path = String(try #require(mail.firstMatch(of: #/List-Unsubscribe: <https://blog.example([^>]*)>/#)).1)
            #expect(try await site.visitor.get(path).status == 200)
            #expect(try await site.visitor.send(path + "x", [("List-Unsubscribe", "One-Click")]).status == 422)
            #expect(try await site.queue.mailbox(Mailbox.template())?.getsMissedMail == true)
            #expect(try await site.visitor.send(path, [("List-Unsubscribe", "One-Click")]).status == 200)
            #expect(try await site.queue.mailbox(Mailbox.template())?.getsMissedMail == false)
        }
    }

    @Test("A password link works once, has the configured address, and reveals no account")
    func reset() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            #expect(try await site.visitor.get("/login").body.contains("/forgot-password"))
            for name in ["nobody", "ada", "nobody@example.org", " Bob@Example.org "] {
                #expect(try await site.askForLink(name).headers["location"] == "/forgot-password?sent=yes")
            }
            let first = try await site.code()
            try await site.askForLink("@Bob")
            let second = try await site.code()
            for (code, status) in [(first, 403), (second, 303), (second, 403)] {
                #expect(try await site.choosePassword(by: code) == status)
            }
            #expect(try await site.bob.get("/account").status == 303)
        }
    }

    @Test("A mailed link still needs the second factor")
    func secondFactor() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            let (codes, visitor) = (try await site.bob.addApp().codes, TestBrowser(site.bob.client, "bob"))
            try await site.askForLink("bob")
            let page = try await visitor.send(
                "/new-password", [("code", try await site.code()), ("password", "quite another horse")])
            #expect(try await visitor.get("/account").status == 303)
            #expect(try await visitor.enter(codes[0], on: page).status == 303)
        }
    }

    @Test("A link for signing in overtakes an older mail that waits")
    func linkFirst() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            let bob = try #require(try await site.queue.mailbox(Mailbox.template()))
            let link = Letter(subject: "Newer", path: "/new-password?code=secret", placeholder: "secret")
            var steps = try await site.queue.steps(toSend: Letter(subject: "Older"), to: bob)
            steps += try await site.queue.steps(toSend: link, to: bob)
            try await site.queue.database.commit(BlogTransaction(steps))
            #expect(try await site.mails().map { $0.contains("code=") } == [true, false])
        }
    }

    @Test("Requests for links are limited for each account and each network address")
    func limits() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            for _ in 0..<GatewayLimits.passwordLinks { #expect(try await site.askForLink("bob").status == 303) }
            #expect(try await site.askForLink("nobody").status == 429)
            #expect(try await site.mails().count == BlogLimits.mailedLinksPerDay)
        }
    }

    @Test("A removed address gets a notice, and its link expires")
    func removal() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            try await site.askForLink("bob")
            let code = try await site.code()
            try await site.send("/account/email/remove", [password], as: site.bob)
            #expect(try await site.mails().first?.contains("no longer uses this address") == true)
            #expect(try await site.choosePassword(by: code) == 403)
        }
    }

    @Test("Only admins set the server, and its password is neither shown nor sent to another one")
    func serverPassword() async throws {
        try await MailingSite.use { site in
            #expect(try await site.send("/admin/mail", MailingSite.settings, as: site.bob).status == 403)
            let kept = Array(MailingSite.settings.dropLast())
            #expect(try await site.send("/admin/mail", kept, as: site.ada).status < 400)
            #expect(try await site.send("/admin/mail", kept + [("host", "other.example")], as: site.ada).status == 422)
            for wrong in [("security", "none"), ("host", "a.example/x"), ("port", "0"), ("authority", "x")] {
                let reply = try await site.send("/admin/mail", MailingSite.settings + [wrong], as: site.ada)
                #expect(reply.status == 422 && !reply.body.contains("postman"))
            }
            for path in ["/admin/mail", "/admin/log"] {
                #expect(try await !site.ada.get(path).body.contains("postman"))
            }
            let stored = try #require(try await site.queue.storedSettings())
            #expect(!"\(stored.tuple.fields)".contains("postman"))
            // The description has bytes as numbers.
            let password = Array("postman".utf8)
            #expect(!"\(stored.tuple.fields)".contains("\(password)".dropFirst().dropLast()))
            #expect(try await site.visitor.get("/login").body.contains("/forgot-password"))
            #expect(try await site.bob.get("/account").body.contains("/account/email"))
            try await site.send("/admin/mail/off", as: site.ada)
            #expect(try await !site.visitor.get("/login").body.contains("/forgot-password"))
            #expect(try await !site.bob.get("/account").body.contains("/account/email"))
        }
    }

    @Test("The page asks an admin for an address until one can be reached")
    func adminAddress() async throws {
        try await MailingSite.use { site in
            let page = try await site.ada.page("/admin/mail")
            #expect(page.text.contains("No admin can be reached"))
            #expect(page.links.contains { $0.address == "/account/email" })
            try await site.addAddress(of: site.ada)
            #expect(try await !site.ada.page("/admin/mail").text.contains("No admin can be reached"))
        }
    }

    @Test("Admins see a pause, and a mail that was given up")
    func trouble() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            site.outbox.isBusy.withLock { $0 = true }
            try await site.askForLink("bob")
            try await eventually("it is a problem") { try await site.ada.get("/admin").body.contains("Mail is paused") }
            #expect(try await site.ada.get("/admin/mail").body.contains("451 &lt;later&gt;"))
            #expect(try await site.visitor.get("/forgot-password?sent=yes").body.contains("may come late"))
            site.outbox.isBusy.withLock { $0 = false }
            #expect(try await site.mails().count == 1)
            try await eventually("it works") { try await !site.ada.get("/admin/mail").body.contains("Mail is paused") }
            site.outbox.failures.withLock { $0 = [SMTPFailure(.refused, "552 5.2.2 full")] }
            try await site.askForLink("bob")
            #expect(try await site.mails().isEmpty)
            #expect(try await site.ada.get("/admin").body.contains("Unsent mails"))
            try await site.send("/admin/mail/clear", as: site.ada)
            #expect(try await !site.ada.get("/admin").body.contains("Unsent mails"))
        }
    }

    @Test("The page explains a refused login, and keeps the former settings")
    func refusedLogin() async throws {
        try await MailingSite.use { site in
            #expect(try await site.ada.get("/admin/mail").body.contains("Next step: Create a group"))
            let former = try await site.queue.storedSettings()?.id
            site.outbox.failures.withLock { $0 = [SMTPFailure(.login, "535 no")] }
            let reply = try await site.send("/admin/mail", MailingSite.settings, as: site.ada)
            #expect(reply.status == 422 && reply.body.contains("app password") && reply.body.contains("535 no"))
            #expect(try await site.queue.storedSettings()?.id == former)
        }
    }

    @Test("A member without a password replaces an address that has died")
    func deadAddress() async throws {
        try await MailingSite.use { site in
            let hilde = try await site.newcomer()
            try await site.send("/account/email/confirm", [("code", try await site.code())], as: hilde)
            site.outbox.failures.withLock { $0 = [SMTPFailure(.deadAddress, "550 5.1.1 unknown")] }
            try await site.askForLink("hilde@example.org")
            #expect(try await site.mails().isEmpty)
            for path in ["/home", "/notifications"] {
                #expect(try await hilde.get(path).body.contains("The mail server refuses your"))
            }
            #expect(try await site.queue.mailbox(Mailbox.template()) == nil)
            #expect(try await site.queue.count(PasswordLink.layout.template()) == 0)
            try await site.send("/account/email", [("address", "hilde@example.net")], as: hilde)
            try await site.send("/account/email/confirm", [("code", try await site.code())], as: hilde)
            #expect(try await site.queue.mailbox(Mailbox.template())?.address == "hilde@example.net")
            #expect(try await !hilde.get("/home").body.contains("The mail server refuses your"))
        }
    }

    @Test("Moderators get one mail an hour about reports, and then hear of the later ones")
    func reports() async throws {
        try await MailingSite.use { site in
            for user in [site.ada, site.bob] { try await site.addAddress(of: user) }
            try await site.send(
                "/users/ada/report", [("category", "spam"), ("comment", "private words")], as: site.bob)
            try await eventually("a mail is sent") { site.outbox.mails.withLock { !$0.isEmpty } }
            let mails = try await site.mails()
            #expect(mails.count == 1 && mails.allSatisfy { $0.contains("To: <ada@") && !$0.contains("private words") })
            try await site.send("/users/bob/report", [("category", "spam")], as: site.ada)
            let database = site.queue.database
            let following = Task { await database.index.follow(database.store) }
            defer { following.cancel() }
            try await eventually("both are known") { database.index.read { $0.moderation.openReports.count } == 2 }
            for _ in 0..<2 { await database.mailStaff(subject: "An appeal is waiting", path: "/moderation/appeals") }
            #expect(try await site.mails().count == 1)
            for expected in [0, 1, 0] {
                var reports = ReportMails(database: database)
                try await reports.announce()
                #expect(try await site.mails().count == expected)
                // An hour passes.
                try await database.takeAll(.strings("mail quota", nil, nil, nil), BlogSpaces.credentials)
            }
        }
    }

    @Test("Mails are in the recipient's language")
    func language() async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            try await site.send("/account/email/options", [("language", "de")], as: site.bob)
            try await site.askForLink("bob")
            #expect(try await site.mails().first?.contains("Hallo @bob") == true)
        }
    }

    @Test("Nobody's text becomes a header")
    func headers() async throws {
        let text = "x\r\nBcc: eve@example.org"
        for address in ["a@example.org\r\nBcc: e", "a@b, c@d", "A <a@b>", "a b@c", "a@", "ä@b", "=?x?=@b"] {
            #expect(MailAddress(address) == nil)
        }
        let address = try #require(MailAddress("o'neil+club@example.org"))
        let subject = text + String(repeating: "日本語", count: 30)
        let message = MailMessage(
            from: address, named: subject, to: address, subject: subject, body: subject, id: 1, seconds: 1
        ).text
        #expect(!message.contains("Bcc") && message.split(separator: "\r\n").allSatisfy { $0.utf8.count <= 76 })
        let quoted = MailMessage(
            from: address, named: #"A" <e@f>, \"#, to: address, subject: "", body: "", id: 1, seconds: 1)
        #expect(quoted.text.hasPrefix(#"From: "A\" <e@f>, \\" <o'neil"#))
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            await site.queue.database.mail(to: "bob", subject: "About \(text)", ["A warning."], quoting: text)
            let mail = try await site.mails().joined()
            #expect(mail.contains("Subject: blog.example\r\n") && mail.contains("> Bcc: eve"))
        }
    }
}
