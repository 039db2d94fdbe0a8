import Localization
import BlogStore
import SMTP
import Synchronization
import Testing
import TupleSpace

@testable import BlogModel
@testable import BlogOperations
@testable import Microblog

@Suite("A mail server that refuses")
struct MailPauseTests {
    @Test(
        "loses no mail in a block, is seldom asked, and then gets the cancellations first",
        arguments: [SMTPFailure.Cause.login, .sender, .other, .recipient, .content])
    func block(cause: SMTPFailure.Cause) async throws {
        try await TestPostOffice.use { office, choir in
            office.refusal.withLock { $0 = { _ in SMTPFailure(cause, "550 no") } }
            try await office.post("Early", as: choir.bob)
            for _ in 0..<12 { try await office.mails(after: .seconds(10)) }
            #expect(office.attempts.withLock { $0 } <= (cause == .login ? 2 : 8))
            try await office.post("Late", as: choir.bob)
            try await office.mails(after: .hours(1))
            try await office.blog.events.setCancelled(true, choir.id, as: choir.bob)
            for _ in 0..<10 { try await office.mails(after: .hours(1)) }
            #expect(try await office.queue.pause()?.problem.detail == "550 no")
            office.refusal.withLock { $0 = { _ in nil } }
            let mails = try await office.mails(after: .minutes(15))
            #expect(mails.map { $0.subject.contains("Cancelled") } == [true, true, false, false])
            #expect(mails.suffix(2).allSatisfy { $0.body.contains("Early") && $0.body.contains("Late") })
            #expect(try await office.queue.pause() == nil)
            // The hour begins when a mail leaves.
            try await office.post("Next", as: choir.bob)
            #expect(try await office.mails(after: .minutes(30)).isEmpty)
            #expect(try await office.queue.count(QueuedMail.failed()) == 0)
        }
    }

    @Test("gets no news of an event that has ended meanwhile, and admins see that")
    func pastEvent() async throws {
        try await TestPostOffice.use { office, choir in
            office.refusal.withLock { $0 = { _ in SMTPFailure(.other, "421 no") } }
            try await office.blog.events.setCancelled(true, choir.id, as: choir.bob)
            try await office.mails()
            office.refusal.withLock { $0 = { _ in nil } }
            #expect(try await office.mails(after: .days(21)).filter { $0.subject.contains("Cancelled") }.isEmpty)
            #expect(try await office.queue.mails(QueuedMail.failed(), .local).map(\.problem) == [.tooLate, .tooLate])
        }
    }

    @Test("every address does not unconfirm them one by one") func wrongServer() async throws {
        try await TestPostOffice.use { office, _ in
            office.refusal.withLock { $0 = { _ in SMTPFailure(.deadAddress, "550 5.1.1 no") } }
            for name in ["alice", "bob", "carol", "mallory"] as [AccountName] {
                let mailbox = Mailbox(of: name, address: "\(name)@example.org", language: "en")
                try await office.blog.database.commit(
                    BlogTransaction(office.queue.steps(toSend: Letter(subject: "Hello"), to: mailbox)))
                try await office.mails()
            }
            #expect(try await office.queue.mailbox(Mailbox.template(of: "mallory")) != nil)
            #expect(try await office.queue.pause() != nil)
        }
    }

    @Test("one text holds up no later post")
    func badText() async throws {
        try await TestPostOffice.use { office, choir in
            office.refusal.withLock { $0 = { $0.body.contains("Spam") ? SMTPFailure(.content, "554 5.7.1 no") : nil } }
            try await office.post("Spam", as: choir.bob)
            try await office.mails()
            try await office.post("Side door", as: choir.bob)
            #expect(
                try await office.mails(after: .hours(1)).map(\.subject) == ["Choir: Side door", "Choir: Side door"])
            #expect(try await office.queue.pause() == nil)
            for _ in 0..<6 { try await office.mails(after: .hours(2)) }
            // Only another accepted mail shows that no block has begun meanwhile.
            #expect(try await office.queue.count(QueuedMail.failed()) == 0)
            for text in ["Third", "Fourth"] {
                try await office.post(text, as: choir.bob)
                #expect(try await office.mails(after: .hours(2)).count == 2)
            }
            #expect(try await office.queue.count(QueuedMail.failed()) == 2)
            #expect(try await office.queue.count(Mailbox.template()) == 3)
        }
    }

    @Test(
        "one address makes it unconfirmed",
        arguments: [SMTPFailure(.deadAddress, "550 5.1.1 no"), SMTPFailure(.recipient, "550 no")])
    func deadAddress(failure: SMTPFailure) async throws {
        try await TestPostOffice.use { office, choir in
            office.refusal.withLock { $0 = { $0.to == "carol" ? failure : nil } }
            for title in ["Party", "Concert", "Picnic", "Dance"] {
                _ = try await choir.post(title, in: choir.group.topic, as: choir.bob)
                #expect(try await office.mails().map(\.to) == ["mallory"])
                try await office.mails(after: .hours(2))
            }
            #expect(try await office.queue.mailbox(Mailbox.template(of: "carol")) == nil)
            #expect(try await office.queue.mailbox(Mailbox.unconfirmed(of: "carol"))?.isDead == true)
        }
    }
}
