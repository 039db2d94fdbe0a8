import BlogModel
import BlogSignIn
import BlogStore
import Localization
import Sodium
import TupleSpace

/// Confirms addresses, by the link or the code from `AddressConfirmations`.
///
/// The mail proves only that somebody reads the mailbox, and a mistyped address is a stranger's. So an address signs in only after somebody
/// who is signed in to the account has used its link or code.
package struct MailboxClaims: BlogService {
    package let database: BlogDatabase
    let sessions: SessionService

    private static let endedLink = BlogError(
        .invalid, "This link is used, too old, or for another account. Ask for a new one in your e-mail settings.")

    private var queue: MailQueue { MailQueue(database: database) }

    /// The address that a link confirms. This changes nothing.
    package func mailbox(ofLink code: String) async throws -> Mailbox {
        try await waiting(Mailbox.unconfirmed(code: code)).mailbox
    }

    package func confirm(link code: String, for user: SignedInUser) async throws {
        try await confirm(waiting(Mailbox.unconfirmed(of: user.name, code: code)), for: user)
    }

    package func confirm(digits typed: String, for user: SignedInUser) async throws {
        let limit = BlogLimits.confirmationGuessesPerDay
        let quota = MailQueue.Quota(kind: "confirmation guess", mails: limit, period: .days(1))
        // The guess counts before it is checked, so that parallel guesses count, too.
        guard let guess = try await queue.steps(toUse: quota, of: user.name) else {
            throw BlogError(.tooMany, "You can try \(limit) codes a day. Open the mail’s link in this browser instead.")
        }
        try await commit(BlogTransaction(for: user, guess))
        let wrong = BlogError(.invalid, "This code is wrong or too old. Use the newest mail, or send it again.")
        let found: Waiting
        do { found = try await waiting(Mailbox.unconfirmed(of: user.name)) } catch let problem as BlogError
            where problem == Self.endedLink
        { throw wrong }
        guard try await ConstantTime.areEqual(TypedDigits.plain(typed).utf8, digits(of: found).utf8) else {
            throw wrong
        }
        try await confirm(found, for: user)
    }

    /// Whether the link works without signing in. It does if its owner has no way to sign in at another browser.
    package func mayStartMail(to mailbox: Mailbox) async throws -> Bool {
        try await sessions.identity.ways(of: mailbox.name).isEmpty
    }

    /// Starts the mails to an address, which does not sign in yet.
    /// - Returns: the code by which the owner finishes in their first browser.
    package func startMail(byLink code: String) async throws -> String {
        let found = try await waiting(Mailbox.unconfirmed(code: code))
        var mailbox = found.mailbox
        guard try await mayStartMail(to: mailbox) else { throw Self.endedLink }
        mailbox.signsIn = false
        if try await queue.mailbox(Mailbox.template(of: mailbox.name)) == nil {
            try await commit(
                BlogTransaction([
                    .read(space: BlogSpaces.credentials, .init(exactly: found.fields)),
                    .absent(space: BlogSpaces.credentials, .init(Mailbox.template(of: mailbox.name))),
                    .write(mailbox.fields, to: BlogSpaces.credentials),
                ]))
        }
        return try await digits(of: found)
    }

    private typealias Waiting = (mailbox: Mailbox, fields: [Value])

    private func waiting(_ template: Template) async throws -> Waiting {
        let stored = try await database.read(
            template, from: BlogSpaces.credentials, lasting: BlogLimits.confirmationLifetime)
        guard let fields = stored?.tuple.fields, let mailbox = Mailbox(fields) else { throw Self.endedLink }
        return (mailbox, fields)
    }

    private func digits(of found: Waiting) async throws -> String {
        try await AddressConfirmations(database: database).digits(
            ofLink: Mailbox.linkDigest(ofUnconfirmed: found.fields) ?? "")
    }

    private func confirm(_ found: Waiting, for user: SignedInUser) async throws {
        var mailbox = found.mailbox
        var transaction = try BlogTransaction(
            for: user, atLeast: .user, [.take(space: BlogSpaces.credentials, .init(exactly: found.fields))])
        let same = Mailbox.template(of: user.name, address: mailbox.address)
        if let started = try await queue.mailbox(same), !started.signsIn {
            // The tuple keeps its id, so that news which is not queued yet is still mailed.
            mailbox = started
            mailbox.signsIn = true
            transaction.replace(same, in: BlogSpaces.credentials, with: mailbox.fields)
            transaction.add(.auditEntry("mail address", user.name, user.name))
        } else {
            transaction.add(
                contentsOf: try await queue.steps(toRemoveMailboxOf: user.name, by: user.name, for: mailbox.address))
            transaction.add(.write(mailbox.fields, to: BlogSpaces.credentials))
        }
        try await commit(transaction)
        // The session is no longer the only way in, so it gets the usual lifetime.
        await log.attempt(to: "renew a session") { try await sessions.renew(user.session) }
    }

    private func commit(_ transaction: BlogTransaction) async throws {
        do {
            try await database.commit(transaction.essential)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }
}
