import RecordCoding
import BlogIndexing
import MicroblogHTTP
@testable import BlogModel
@testable import BlogOperations
import BlogStore
@testable import Microblog
import SMTP
import Synchronization
@testable import TestGateway
import Testing
import TupleSpace

@Suite("News by mail")
struct NewsMailTests {
    /// Ada is an owner of all members. The body gets a second server, which reads the same store and sends no mail.
    private func use(_ body: (MailingSite, Microblog, _ ada: SignedInUser) async throws -> Void) async throws {
        try await MailingSite.use { site in
            try await site.addAddress(of: site.bob)
            let blog = Microblog(store: site.queue.database.store)
            let following = Task { await blog.database.index.follow(blog.database.store) }
            defer { following.cancel() }
            try await eventually("it serves") { blog.view.isServing }
            let ada = try await blog.sessions.signIn(name: "ada", password: TestBrowser.password, application: "a test")
            try await body(site, blog, ada.user)
        }
    }

    private func post(_ text: String, _ site: MailingSite, warning: String = "") async throws {
        let reply = try await site.send(
            "/posts", [("message", "!everybody \(text)"), ("warning", warning)], as: site.ada)
        try #require(reply.status < 400)
    }

    private func event(_ title: String, _ site: MailingSite) async throws -> TupleID {
        let start = EventTime(site.queue.clock.now + .days(9), offsetMinutes: 0).localText
        let fields = [
            ("title", title), ("start", start), ("zone", "UTC"), ("audience", "group-\(GroupID.everybody.topic)"),
        ]
        let location = try await site.send("/events/new", fields, as: site.ada).headers["location"] ?? ""
        return TupleID(try #require(location.firstMatch(of: #/\d{10,}/#).flatMap { UInt64($0.0) }))
    }

    private func waitForQueue(of count: Int, _ site: MailingSite) async throws {
        try await eventually("the mails wait") { try await site.queue.count(QueuedMail.waitingNews) == count }
    }

    @Test("An owner's post is mailed once with its text, unless a warning hides that")
    func texts() async throws {
        try await use { site, blog, _ in
            try await post("Bring the scores, @bob", site)
            let first = try await site.mails(until: "Bring the scores")
            #expect(first.count == 1 && first[0].contains("List-Unsubscribe: <https://blog.example/stop-mail?"))
            try await NewsCollector(blog.mail.news).collect()
            // An hour passes.
            try await blog.database.takeAll(MailMarker.layout.template(), BlogSpaces.credentials)
            try await post("a secret", site, warning: "Surprise")
            let second = try await site.mails(until: "Surprise")
            #expect(second.count == 1 && !second[0].contains("secret"))
        }
    }

    @Test("A mail keeps the paragraphs of a post, and lists the options of its poll")
    func wholeText() async throws {
        try await use { site, blog, ada in
            var draft = Draft(message: "We need a day.\n\nWhich one?", topic: GroupID.everybody.topic)
            draft.details.question = .poll(
                try Poll(options: ["Monday", "Friday"], lasting: 3_600, from: blog.clock.now))
            _ = try await blog.posts.post(draft, as: ada)
            let mail = try await site.mails(until: "We need a day").joined().replacing("\r\n", with: "\n")
            #expect(mail.contains("\n\n@ada: We need a day.\n\nWhich one?\n- Monday\n- Friday\n"))
        }
    }

    @Test("Turning mail on mails no backlog", arguments: [true, false])
    func backlog(isSiteOff: Bool) async throws {
        try await use { site, _, _ in
            let (options, user) = ("/account/email/options", isSiteOff ? site.ada : site.bob)
            try await site.send(isSiteOff ? "/admin/mail/off" : options, [("missed", "no")], as: user)
            try await post("Earlier", site)
            try await site.send(
                isSiteOff ? "/admin/mail" : options, isSiteOff ? MailingSite.settings : [("missed", "yes")], as: user)
            try await post("Later", site)
            #expect(try await site.mails(until: "Later").count == 1)
        }
    }

    @Test("A cancellation replaces a waiting invitation, and says what it is although texts were turned off meanwhile")
    func waiting() async throws {
        try await use { site, blog, ada in
            site.outbox.isBusy.withLock { $0 = true }
            let id = try await event("Rehearsal", site)
            try await waitForQueue(of: 1, site)
            try await blog.events.setCancelled(true, id, as: ada)
            try await blog.mail.setTexts(.off, by: .operator("a test"))
            // An attempt that began before these changes must end first.
            func waiting() async throws -> [QueuedMail] { try await site.queue.waiting(.linearizable) }
            try await eventually("the cancellation waits") { try await waiting().contains(where: \.isCancellation) }
            let before = try await site.queue.pause()?.attempts ?? 0
            try await eventually("it is tried again") { try await site.queue.pause()?.attempts ?? 0 > before + 1 }
            for (user, sees) in [(site.ada, true), (site.bob, false)] {
                let page = try await user.get(PagePath.post(id, by: "ada")).body
                #expect(page.contains("Mails that still wait: 1. The mail server takes none") == sees)
            }
            site.outbox.isBusy.withLock { $0 = false }
            let mails = try await site.mails(until: "An event was cancelled")
            #expect(mails.count == 1 && !mails[0].contains("Rehearsal"))
        }
    }

    @Test(
        "An owner sees that a cancellation was refused, whether it was given up or set aside",
        arguments: [SMTPFailure(.refused, "552 5.2.2 full"), SMTPFailure(.recipient, "452 4.2.2 full")])
    func refused(failure: SMTPFailure) async throws {
        try await use { site, blog, ada in
            let id = try await event("Rehearsal", site)
            let (path, line) = (PagePath.post(id, by: "ada"), "Mails that could not be sent so far: 1.")
            _ = try await site.mails(until: "Rehearsal")
            #expect(try await !site.ada.get(path).body.contains(line))
            site.outbox.failures.withLock { $0 = Array(repeating: failure, count: 10_000) }
            try await blog.events.setCancelled(true, id, as: ada)
            try await eventually("she is told") { try await site.ada.get(path).body.contains(line) }
            #expect(try await site.queue.pause() == nil)
            #expect(try await !site.bob.get(path).body.contains(line))
        }
    }

    @Test("An owner sees that her second post waits for the end of the hour")
    func held() async throws {
        try await use { site, blog, ada in
            try await post("First", site)
            _ = try await site.mails(until: "First")
            let id = try await blog.posts.post(Draft(message: "Second", topic: GroupID.everybody.topic), as: ada)
            let path = PagePath.post(id, by: "ada")
            try await eventually("it waits") {
                try await site.ada.get(path).body.contains("Mails that still wait: 1. Each")
            }
            _ = try await site.bob.get(path)
            #expect(try await !site.ada.get(path).body.contains("Mails that still wait"))
        }
    }

    @Test("A waiting mail goes when its recipient unsubscribes")
    func unsubscribing() async throws {
        try await use { site, _, _ in
            site.outbox.isBusy.withLock { $0 = true }
            try await post("News", site)
            try await waitForQueue(of: 1, site)
            try await site.send("/account/email/options", [("missed", "no")], as: site.bob)
            try await waitForQueue(of: 0, site)
            #expect(try await site.queue.count(QueuedMail.failed()) == 0)
        }
    }

    @Test("A mail's link answers its one event by POST, and ends with the address")
    func answering() async throws {
        try await use { site, _, _ in
            let id = try await event("Rehearsal", site)
            #expect(try await site.bob.get(PagePath.post(id, by: "ada")).body.contains("<title>Rehearsal · "))
            let mail = try await site.mails(until: "Rehearsal").joined()
            let path = String(try #require(mail.firstMatch(of: #//events/\d+/answer\S+/#)).0)
            let page = try await site.visitor.get(path)
            #expect(page.body.contains("has not answered") && page.headers["referrer-policy"] == "strict-origin")
            let sent = try await site.visitor.send(path, [("answer", "1")])
            #expect(sent.body.contains("has answered: Maybe") && sent.headers["set-cookie"] == nil)
            #expect(sent.body.contains(#"class="occasion""#) && sent.body.contains(#"aria-pressed="true">Maybe"#))
            let other = try await event("Concert", site)
            for wrong in [path + "x", path.replacing("\(id)", with: "\(other)")] {
                #expect(try await site.visitor.send(wrong, [("answer", "0")]).status == 404)
            }
            try await site.send("/account/email/remove", [("password", TestBrowser.password)], as: site.bob)
            #expect(try await site.visitor.get(path).status == 404)
        }
    }

    @Test("Only owners see who has neither mail nor push")
    func reach() async throws {
        try await use { site, blog, _ in
            #expect(try await blog.mail.unreachable(among: ["ada", "bob"]) == ["ada"])
            for (user, sees) in [(site.ada, true), (site.bob, false)] {
                let page = try await user.get(PagePath.group(.everybody) + "/members")
                #expect(page.status == 200 && page.body.contains("Neither mail nor push") == sees)
                #expect(!page.body.contains("bob@example.org"))
            }
        }
    }

    @Test("An address from the sign-up gets its link once the account exists", arguments: [SignUpRule.open, .approval])
    func signingUp(rule: SignUpRule) async throws {
        try await use { site, blog, _ in
            try await blog.accounts.setSignUp(rule, by: "a test")
            let fields = [("name", "cleo"), ("password", TestBrowser.password)]
            #expect(try await site.visitor.send("/signup", fields + [("email", "cleo")]).status == 422)
            #expect(try await site.visitor.send("/signup", fields + [("email", "cleo@example.org")]).status == 303)
            for applicant in try await blog.accounts.applicants() {
                #expect(try await site.mails().isEmpty)
                try await blog.accounts.approve(applicant, by: .operator("a test"))
            }
            let cleo = try await blog.sessions.signIn(
                name: "cleo", password: TestBrowser.password, application: "a test")
            try await blog.mail.claims.confirm(link: site.code(), for: cleo.user)
            #expect(try await blog.mail.unreachable(among: ["cleo"]).isEmpty)
        }
    }

    @Test("Several accounts together cannot flood an address with confirmations")
    func confirmations() async throws {
        try await MailingSite.use { site in
            for number in 0...BlogLimits.mailedLinksPerDay {
                let fields = [("address", "eve+\(number)@example.org"), ("password", TestBrowser.password)]
                try await site.send("/account/email", fields, as: number % 2 == 0 ? site.ada : site.bob)
            }
            #expect(try await site.mails().count == BlogLimits.mailedLinksPerDay)
        }
    }

    @Test("A member's quota lets the cancellation of a mailed event pass once, and ends after a day")
    func quota() {
        var (record, id) = (MailedNews(of: "bob", nil), TupleID(1_000))
        func admits(_ event: Int, cancels: Bool = false, from sender: AccountName = "eve", at time: WallTime = .epoch)
            -> Bool
        {
            id = id.next
            var item = MailedNews.Item(.init(id: NotificationID(id), kind: .groupNews, from: sender), .event, at: time)
            (item.event, item.isCancellation) = (TupleID(UInt64(event)), cancels)
            return record.admit(item, at: time)
        }
        let mailed = (1...100).filter { admits($0) }
        #expect(mailed.count == BlogLimits.eventMailsPerSender && record.excess.count == 100 - mailed.count)
        let cancellations = [1, 1, 100].map { admits($0, cancels: true) }
        #expect(cancellations == [true, false, false])
        let others = [admits(101, from: "ann"), admits(102, at: .epoch + .days(1))]
        #expect(others == [true, true])
    }
}
