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
        arguments: [SMTPFailure.Cause.login, .sender, .other, .recipient, .content, .deadAddress, .refused])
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
            office.refusal.withLock { $0 = { $0.to == "club" ? nil : SMTPFailure(.deadAddress, "550 5.1.1 no") } }
            for name in ["alice", "bob", "carol", "mallory"] as [AccountName] {
                try await office.queueMail(to: name)
                try await office.mails()
            }
            #expect(try await office.queue.mailbox(Mailbox.template(of: "carol")) == nil)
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
        "the only mail pauses the queue only if the reply names a policy",
        arguments: [("550 no such user", false), ("452 4.2.2 full", false), ("554 5.7.1 relay denied", true)])
    func onlyMail(reply: String, pauses: Bool) async throws {
        try await TestPostOffice.use { office, _ in
            office.refusal.withLock { $0 = { $0.to == "carol" ? SMTPFailure(.recipient, reply) : nil } }
            try await office.queueMail(to: "carol")
            #expect(try await office.mails().isEmpty)
            #expect(try await (office.queue.pause() != nil) == pauses)
            office.refusal.withLock { $0 = { _ in nil } }
            #expect(try await office.mails(after: .minutes(1)).map(\.to) == ["carol"])
        }
    }

    @Test("a second person pauses the queue, although it takes its own address")
    func onlyOwnDomain() async throws {
        try await TestPostOffice.use { office, _ in
            office.refusal.withLock { $0 = { $0.to == "club" ? nil : SMTPFailure(.recipient, "550 no relay") } }
            for number in 1...2 {
                try await office.queueMail(to: AccountName("m\(number)"))
                try await office.mails()
                #expect(try await (office.queue.pause() != nil) == (number == 2))
            }
        }
    }

    @Test(
        "a small group loses no mail, although it takes its own address",
        arguments: [
            SMTPFailure(.recipient, "550 no relay"), SMTPFailure(.deadAddress, "550 5.2.1 no outside addresses"),
        ])
    func smallGroup(failure: SMTPFailure) async throws {
        try await TestPostOffice.use { office, choir in
            office.refusal.withLock { $0 = { $0.to == "club" ? nil : failure } }
            try await office.blog.events.setCancelled(true, choir.id, as: choir.bob)
            #expect(try await office.mails().isEmpty)
            #expect(try await office.queue.pause() != nil)
            office.refusal.withLock { $0 = { _ in nil } }
            #expect(try await office.mails(after: .minutes(1)).count == 2)
        }
    }

    @Test("one address for hours does not delay the retry of another member's cancellation")
    func retryBesideFullMailbox() async throws {
        try await TestPostOffice.use { office, choir in
            let full = SMTPFailure(.recipient, "452 4.2.2 full")
            office.refusal.withLock { $0 = { $0.to == "carol" ? full : nil } }
            try await office.post("Early", as: choir.bob)
            for _ in 0..<12 { try await office.mails(after: .minutes(16)) }
            let later = SMTPFailure(.recipient, "451 4.3.0 later")
            office.refusal.withLock { $0 = { ["carol": full, "mallory": later][$0.to] } }
            try await office.blog.events.setCancelled(true, choir.id, as: choir.bob)
            try await office.queueMail(to: "bob")
            #expect(try await office.mails().map(\.to) == ["bob"])
            #expect(try await office.queue.pause() == nil)
            office.refusal.withLock { $0 = { $0.to == "carol" ? full : nil } }
            #expect(try await office.mails(after: .seconds(30)).map(\.to) == ["mallory"])
        }
    }

    @Test("one text to many people gets the next news at once, and is not paused afterwards", arguments: [true, false])
    func copies(isCancellation: Bool) async throws {
        try await TestPostOffice.use { office, choir in
            for number in 1...12 { try await office.admit(AccountName("m\(number)")) }
            office.refusal.withLock { $0 = { $0.body.contains("Spam") ? SMTPFailure(.content, "554 5.7.1 no") : nil } }
            try await office.post("Spam", as: choir.bob)
            for _ in 0..<4 { try await office.mails(after: .minutes(3)) }
            #expect(try await office.queue.pause() != nil)
            if isCancellation {
                try await office.blog.events.setCancelled(true, choir.id, as: choir.bob)
            } else {
                _ = try await choir.post("Party", in: choir.group.topic, as: choir.bob)
            }
            #expect(try await office.mails().count >= (isCancellation ? 2 : 14))
            #expect(try await office.queue.pause() == nil)
            office.refusal.withLock { $0 = { _ in nil } }
            #expect(try await office.mails(after: .minutes(1)).count { $0.body.contains("Spam") } == 14)
        }
    }

    @Test(
        "one address makes it unconfirmed",
        arguments: [
            SMTPFailure(.deadAddress, "550 5.1.1 no"), SMTPFailure(.recipient, "550 no"),
            SMTPFailure(.recipient, "550 5.4.1 Recipient address rejected"),
        ])
    func deadAddress(failure: SMTPFailure) async throws {
        try await TestPostOffice.use { office, choir in
            office.refusal.withLock { $0 = { $0.to == "carol" ? failure : nil } }
            for title in ["Party", "Concert", "Picnic", "Dance"] {
                _ = try await choir.post(title, in: choir.group.topic, as: choir.bob)
                #expect(try await office.mails().map(\.to) == ["mallory"])
                for _ in 0..<4 { try await office.mails(after: .minutes(30)) }
            }
            #expect(try await office.queue.mailbox(Mailbox.template(of: "carol")) == nil)
            #expect(try await office.queue.mailbox(Mailbox.unconfirmed(of: "carol"))?.isDead == true)
        }
    }
}
