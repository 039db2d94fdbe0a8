import BlogStore
import Foundation
import Localization
import SMTP
import Synchronization
import TupleSpace

@testable import BlogModel
@testable import BlogOperations
@testable import Microblog
@testable import MicroblogFixtures

/// Mails the news of a `TestRehearsal` only when a test asks. Everybody in the choir has an address.
final class TestPostOffice: Sendable {
    struct Mail {
        let to, subject, body: String
    }

    let rehearsal: TestRehearsal
    /// The mail server's reply to a mail; nil to accept it.
    let refusal = Mutex<@Sendable (Mail) -> SMTPFailure?> { _ in nil }
    let attempts = Mutex(0)
    /// Each call has a new sender, which must not forget the turns of the mails that were set aside.
    private let retries = Mutex((failures: 0, due: WallTime.epoch))
    private let accepted = Mutex<[Mail]>([])

    private init(_ rehearsal: TestRehearsal) { self.rehearsal = rehearsal }

    var blog: Microblog { rehearsal.blog }
    var queue: MailQueue { MailQueue(database: blog.database) }

    static func use(_ body: (TestPostOffice, TestRehearsal) async throws -> Void) async throws {
        try await TestRehearsal.use { rehearsal in
            let database = rehearsal.blog.database
            _ = try await rehearsal.blog.site.remember(address: "https://blog.example", of: "a")
            var settings = MailSettings()
            (settings.server.host, settings.sender) = ("smtp.example.org", "club@blog.example")
            let mailboxes = (["bob", "carol", "mallory"] as [AccountName]).map {
                Mailbox(of: $0, address: "\($0)@example.org", language: "en").fields
            }
            // Without `MailSettings.marker`, the site's own sender rests.
            let tuples = mailboxes + [settings.fields(try await database.mailSeal())]
            try await database.commit(
                BlogTransaction(tuples.map { .write($0, to: BlogSpaces.credentials) } + [NewsMailStart.written]))
            try await rehearsal.blog.mail.setTexts(.on, by: .operator("a test"))
            try await body(TestPostOffice(rehearsal), rehearsal)
        }
    }

    /// Lets time pass, and returns the mails that then leave.
    @discardableResult
    func mails(after span: TimeSpan = .seconds(1), to name: String? = nil) async throws -> [Mail] {
        rehearsal.go(to: blog.clock.now + span)
        try await blog.database.catchUp(.linearizable)
        var transport = MailTransport()
        transport.interval = .milliseconds(1)
        transport.check = { _, _ in nil }
        transport.takesOwnAddress = { [self] _, _ in
            refusal.withLock { $0(Mail(to: "club", subject: "", body: "")) } == nil
        }
        transport.send = { [self] _, message, _ in
            attempts.withLock { $0 += 1 }
            let mail = Self.read(message.text)
            if let failure = refusal.withLock({ $0(mail) }) { return failure }
            accepted.withLock { $0.append(mail) }
            return nil
        }
        let delivery = MailDelivery(database: blog.database, transport: transport, letters: blog.mail.letters)
        var sender = MailSender(collector: NewsCollector(blog.mail.news), delivery: delivery) { .all }
        sender.retries = retries.withLock { $0 }
        try await sender.work()
        retries.withLock { $0 = sender.retries }
        return accepted.withLock { exchange(&$0, with: []) }.filter { $0.to == name ?? $0.to }
    }

    @discardableResult
    func post(_ text: String, as user: SignedInUser) async throws -> TupleID {
        try await blog.posts.post(Draft(message: text, topic: rehearsal.group.topic), as: user)
    }

    func queueMail(to name: AccountName) async throws {
        let mailbox = Mailbox(of: name, address: "\(name)@example.org", language: "en")
        try await blog.database.commit(BlogTransaction(queue.steps(toSend: Letter(subject: "Hello"), to: mailbox)))
    }

    /// Adds a member with an address to the choir.
    func admit(_ name: AccountName) async throws {
        let account = try await blog.accounts.create(
            name: name, password: TestMicroblog.password, role: .user, by: "a test")
        try await blog.groups.add([account.name], to: rehearsal.group, by: .user(rehearsal.bob))
        let mailbox = Mailbox(of: name, address: "\(name)@example.org", language: "en")
        try await blog.database.commit(BlogTransaction([.write(mailbox.fields, to: BlogSpaces.credentials)]))
    }

    private static func read(_ text: String) -> Mail {
        func decoded(_ text: String) -> String { String(decoding: Data(base64Encoded: text) ?? Data(), as: UTF8.self) }
        let parts = text.components(separatedBy: "\r\n\r\n")
        let headers = parts[0].replacingOccurrences(of: "\r\n ", with: "").components(separatedBy: "\r\n")
        func header(_ name: String) -> String {
            String(headers.first { $0.hasPrefix(name) }?.dropFirst(name.count) ?? "")
        }
        return Mail(
            to: String(header("To: <").prefix { $0 != "@" }),
            subject: header("Subject: ").replacing(#/=\?utf-8\?B\?(.*?)\?=/#) { decoded(String($0.1)) },
            body: decoded(parts[1].replacing("\r\n", with: "")).replacing("\r\n", with: "\n"))
    }
}
