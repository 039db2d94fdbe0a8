import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Federation
import Localization
import RecordCoding
import SMTP
import TupleSpace

/// Mails password links to people who ask for them.
///
/// A request is only stored, as `("password request", sealed text)`, and a server looks for the account later. So neither the response nor its
/// duration tells whether the account or the address exists.
package struct PasswordResets: BlogService {
    package let database: BlogDatabase

    private static let requests = PasswordRequest.layout.template()
    private static let requestLifetime = TimeSpan.hours(1)

    private var queue: MailQueue { MailQueue(database: database) }

    /// - Parameter text: a user name or an e-mail address.
    package func request(for text: String) async throws {
        guard try await queue.count(Self.requests) < BlogLimits.waitingMails else {
            log.record(MailProblem.queueFull.error, failingTo: "accept a request for a password link")
            throw MailProblem.queueFull.error
        }
        let sealed = try await database.mailSeal().close(
            String(text.trimmed.unicodeScalars.prefix(MailAddress.maximumLength)))
        let step = Transaction.Step.write(
            PasswordRequest.fields(sealed: sealed), to: BlogSpaces.credentials,
            lease: .lasting(Self.requestLifetime))
        try await database.submit(BlogTransaction([step]))
    }

    /// Replaces each request by its links and mails, in one transaction.
    func answerRequests() async throws {
        for request in try await queue.read(Self.requests, .local) {
            var steps: [Transaction.Step] = [.take(space: BlogSpaces.credentials, .init(exactly: request))]
            for mailbox in try await mailboxes(
                for: database.mailSeal().open(PasswordRequest.layout.row(request)?[.sealed]) ?? "")
            {
                steps += try await self.steps(toSendLinkTo: mailbox)
            }
            try await database.commitUnlessChanged(BlogTransaction(steps))
        }
    }

    /// Several accounts may have one address. Refusing the second one would reveal the first.
    private func mailboxes(for text: String) async throws -> [Mailbox] {
        let user = index.read { state -> Substring in
            // People also enter their handle, such as `@bob@blog.example`.
            let parts = text.split(separator: "@")
            return parts.count == 2 && state.federation.site?.owns(parts[1]) == true ? parts[0] : text[...]
        }
        let name = index.read { $0.accounts[AccountName(user).key]?.name }
        // A handle may be somebody's e-mail address, too.
        let owners = try await queue.read(Mailbox.template(address: text))
        let found = owners.isEmpty && name != nil ? try await queue.read(Mailbox.template(of: name)) : owners
        return found.prefix(BlogLimits.accountsPerReset).compactMap { Mailbox($0) }
    }

    private func steps(toSendLinkTo mailbox: Mailbox) async throws -> [Transaction.Step] {
        guard try await database.currentAccount(mailbox.name)?.standing == .active,
            let quota = try await queue.steps(toUse: .daily("password"), of: mailbox.name)
        else { return [] }
        let (code, name) = (Secret(prefix: ""), mailbox.name)
        let placeholder = Secret(prefix: "").text
        let letter = Letter(
            subject: Phrase("Choose a new password"),
            paragraphs: [
                Phrase(
                    "With this link you can choose a new password, once and within a day. If you did not ask for it, ignore this mail: your password stays as it is."
                )
            ],
            path: "/new-password?code=\(placeholder)", placeholder: placeholder)
        let link: [Transaction.Step] = [
            .read(space: BlogSpaces.credentials, .init(Mailbox.template(of: name, address: mailbox.address))),
            PasswordLink.removal(mailedTo: name),
            .write(
                PasswordLink.fields(digest: .string(code.digest.text), user: .name(name), maker: .name(name)),
                to: BlogSpaces.credentials,
                lease: .lasting(BlogLimits.linkLifetime)),
        ]
        return try await quota + link + queue.steps(toSend: letter, to: mailbox)
    }

    /// Gives a person's mailed link a new code. The link keeps its end. If it has ended already, the code does not work.
    func renewCode(ofLinkFor name: AccountName) async throws -> String {
        let code = Secret(prefix: "")
        let link = PasswordLink.layout.template([.user: .name(name), .maker: .name(name)])
        let fields = PasswordLink.fields(digest: .string(code.digest.text), user: .name(name), maker: .name(name))
        try await database.submit(
            BlogTransaction(if: .read(space: BlogSpaces.credentials, .init(link)), [.replace(.guard, with: fields)]))
        return code.text
    }
}
