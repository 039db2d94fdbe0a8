import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import Localization
import RecordCoding
import SMTP
import TupleSpace
import WebBasics

/// Mails a link to people who ask for one. It signs in, or sets a new password.
///
/// A request is only stored, as `("password request", sealed text)`, and a server looks for the account later. So neither the response nor its
/// duration tells whether the account or the address exists.
package struct LinkRequests: BlogService {
    package let database: BlogDatabase
    let sessions: SessionService

    private static let requests = PasswordRequest.layout.template()
    private static let requestLifetime = TimeSpan.hours(1)
    /// Mail programs break longer links. The code leads to any page.
    private static let backBytes = 300

    private var queue: MailQueue { MailQueue(database: database) }

    /// - Parameters:
    ///   - text: a user name or an e-mail address.
    ///   - back: the page of this site to which the link leads.
    package func request(for text: String, back: String = "/") async throws {
        guard try await queue.count(Self.requests) < BlogLimits.waitingMails else {
            log.record(MailProblem.queueFull.error, failingTo: "accept a request for a password link")
            throw MailProblem.queueFull.error
        }
        var lines = String(text.trimmed.unicodeScalars.prefix(MailAddress.maximumLength)).filter { !$0.isNewline }
        if back != "/", back.utf8.count <= Self.backBytes { lines += "\n" + back }
        let step = Transaction.Step.write(
            PasswordRequest.fields(sealed: try await database.mailSeal().close(lines)), to: BlogSpaces.credentials,
            lease: .lasting(Self.requestLifetime))
        try await database.submit(BlogTransaction([step]))
    }

    /// Replaces each request by its links and mails, in one transaction.
    func answer() async throws {
        for request in try await queue.read(Self.requests, .local) {
            let lines = try await database.mailSeal().open(PasswordRequest.layout.row(request)?[.sealed]) ?? ""
            let text = String(lines.prefix { $0 != "\n" })
            let back = String(lines.drop { $0 != "\n" }.dropFirst())
            var steps: [Transaction.Step] = [.take(space: BlogSpaces.credentials, .init(exactly: request))]
            let found = try await mailboxes(for: text)
            for mailbox in found.filter(\.signsIn).prefix(BlogLimits.accountsPerReset) {
                steps += try await self.steps(toSendLinkTo: mailbox, back: back)
            }
            if let first = found.first, !found.contains(where: \.signsIn) {
                steps += try await self.steps(toExplainTo: first)
            }
            try await database.commitUnlessChanged(BlogTransaction(steps))
        }
    }

    /// Several accounts may have one address. Refusing the second one would reveal the first.
    private func mailboxes(for text: String) async throws -> [Mailbox] {
        // A handle may be somebody's e-mail address, too.
        let name = sessions.localName(in: text)
        var found = try await queue.read(Mailbox.template(address: text))
        if found.isEmpty, let name { found = try await queue.read(Mailbox.template(of: name)) }
        guard found.isEmpty else { return found.compactMap { Mailbox($0) } }
        // Only somebody who knows an unconfirmed address can have a mail sent there.
        return try await queue.unconfirmedMailboxes(at: text).map { waiting in
            var mailbox = waiting
            mailbox.signsIn = false
            return mailbox
        }
    }

    private func steps(toSendLinkTo mailbox: Mailbox, back: String) async throws -> [Transaction.Step] {
        let (code, name) = (Secret(prefix: ""), mailbox.name)
        guard let account = try await database.currentAccount(name) else { return [] }
        // A suspended person without a password needs the link to appeal. Somebody who has left needs it to delete their data.
        if account.standing == .suspended, try await sessions.identity.ways(of: name).hasPassword { return [] }
        guard let quota = try await queue.steps(toUse: .daily("password"), of: name) else { return [] }
        let placeholder = Secret(prefix: "").text
        var letter = Letter(
            subject: Phrase("Your link for signing in"),
            paragraphs: [
                Phrase(
                    "With this link you can sign in or choose a new password, once and within a day. Do not pass it on. If you did not ask for it, ignore this mail."
                )
            ],
            path: "/new-password?code=\(placeholder)" + (back.isEmpty ? "" : "&back=\(PercentCoding.encode(back))"),
            placeholder: placeholder)
        letter.code = (
            Phrase("Or type this code on the site, within half an hour:"), QueuedMail.digits(for: placeholder)
        )
        let link: [Transaction.Step] = [
            .read(space: BlogSpaces.credentials, .init(Mailbox.template(of: name, address: mailbox.address))),
            PasswordLink.removal(mailedTo: name),
            .write(
                PasswordLink.fields(digest: .string(code.digest.text), user: .name(name), maker: .name(name)),
                to: BlogSpaces.credentials, lease: .lasting(BlogLimits.linkLifetime)),
        ]
        return try await quota + link + queue.steps(toSend: letter, to: mailbox)
    }

    /// Tells the reader of an address that does not sign in why they get no link. The page must not tell that.
    private func steps(toExplainTo mailbox: Mailbox) async throws -> [Transaction.Step] {
        let confirmations = AddressConfirmations(database: database)
        guard let quota = try await queue.steps(toUse: confirmations.quota("explanation", at: mailbox.address), of: "")
        else { return [] }
        let text = Phrase(
            "This address cannot sign you in, because it is not fully confirmed. Sign in another way, or use a browser that is still signed in. Then confirm the address on the page Home. If you can do neither, an admin can send you a link."
        )
        let letter = Letter(
            subject: Phrase("Confirm your e-mail address"), paragraphs: [database.withContact([text])], path: "/home")
        return try await quota + queue.steps(toSend: letter, to: mailbox)
    }
}
