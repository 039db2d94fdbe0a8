import Localization
import SMTP
import TupleSpace

/// Mails password links to people who ask for them.
///
/// A request is only stored, as `("password request", sealed text)`, and a server looks for the account later. So neither the response nor its
/// duration tells whether the account or the address exists.
package struct PasswordResets: BlogService {
    let database: BlogDatabase

    private static let requests = Template.strings("password request", nil)
    private static let requestMilliseconds: UInt64 = 3_600_000

    private var queue: MailQueue { MailQueue(database: database) }

    /// - Parameter text: a user name or an e-mail address.
    package func request(for text: String) async throws {
        guard try await queue.count(Self.requests) < BlogLimits.waitingMails else {
            log.record(MailProblem.queueFull.error, failingTo: "accept a request for a password link")
            throw MailProblem.queueFull.error
        }
        let sealed = try await MailSeal(database).close(
            String(text.trimmed.unicodeScalars.prefix(MailAddress.maximumLength)))
        let step = Transaction.Step.write(
            [.string("password request"), sealed], to: BlogSpaces.credentials,
            lease: .milliseconds(Self.requestMilliseconds))
        try await database.submit(BlogTransaction([step]))
    }

    /// Replaces each request by its links and mails, in one transaction.
    func answerRequests() async throws {
        for request in try await queue.read(Self.requests, .local) {
            var steps: [Transaction.Step] = [.take(space: BlogSpaces.credentials, .init(exactly: request))]
            for mailbox in try await mailboxes(for: MailSeal(database).open(request[1]) ?? "") {
                steps += try await self.steps(toSendLinkTo: mailbox)
            }
            try await database.commitUnlessChanged(BlogTransaction(steps))
        }
    }

    /// Several accounts may have one address. Refusing the second one would reveal the first.
    private func mailboxes(for text: String) async throws -> [Mailbox] {
        let name = index.read { $0.accounts[AccountName(text).key]?.name }
        let found = try await queue.read(Mailbox.template(of: name, address: name == nil ? text : nil))
        return found.prefix(BlogLimits.accountsPerReset).compactMap { Mailbox($0) }
    }

    private func steps(toSendLinkTo mailbox: Mailbox) async throws -> [Transaction.Step] {
        guard try await database.currentAccount(mailbox.name)?.standing == .active,
            let quota = try await queue.steps(toUse: .daily("password"), of: mailbox.name)
        else { return [] }
        let (code, name) = (Secret(prefix: ""), mailbox.name)
        let letter = Letter(
            subject: Phrase("Choose a new password"),
            paragraphs: [
                Phrase(
                    "With this link you can choose a new password, once and within a day. If you did not ask for it, ignore this mail: your password stays as it is."
                )
            ],
            path: "/new-password?code=\(code.text)")
        let link: [Transaction.Step] = [
            .read(space: BlogSpaces.credentials, .init(Mailbox.template(of: name, address: mailbox.address))),
            Self.endLink(of: name),
            .write(
                [.string("choose"), .string(code.digest.text), .name(name), .name(name)], to: BlogSpaces.credentials,
                lease: .milliseconds(MailboxService.linkMilliseconds)),
        ]
        return try await quota + link + queue.steps(toSend: letter, to: mailbox)
    }

    /// Ends a mailed link, which names its owner as its maker. An admin's link stays, so that strangers cannot end it by asking for a mail.
    static func endLink(of name: AccountName) -> Transaction.Step {
        .remove(credential: .strings("choose", nil, name.text, name.text))
    }
}
