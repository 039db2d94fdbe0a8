import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import Localization
import SMTP
import TupleSpace

/// People add, confirm and remove their e-mail address. Whoever reads that mailbox can choose a new password, so changes need the present one.
package struct MailboxService: BlogService {
    package let database: BlogDatabase
    let sessions: SessionService

    private var queue: MailQueue { MailQueue(database: database) }
    private var confirmations: AddressConfirmations { AddressConfirmations(database: database) }

    package func confirmed(of name: AccountName) async throws -> Mailbox? {
        try await queue.mailbox(Mailbox.template(of: name), .local)
    }

    package func unconfirmed(of name: AccountName) async throws -> Mailbox? {
        try await unconfirmed(Mailbox.unconfirmed(of: name), .local)
    }

    private func unconfirmed(_ template: Template, _ consistency: Consistency) async throws -> Mailbox? {
        try await database.read(template, from: BlogSpaces.credentials, lasting: BlogLimits.linkLifetime, consistency)
            .flatMap { Mailbox($0.tuple.fields) }
    }

    /// The person who has confirmed an address; nil if nobody has, or several have.
    package func owner(of address: String) async throws -> AccountName? {
        guard address.dropFirst().contains("@"), address.utf8.count <= MailAddress.maximumLength else { return nil }
        let owners = try await queue.read(Mailbox.template(address: address.trimmed), .local).compactMap { Mailbox($0) }
        return owners.count == 1 ? owners[0].name : nil
    }

    /// Mails a link to a new address. The former address stays in use until the user opens that link.
    package func add(_ address: String, language: Language, password: String, for user: SignedInUser) async throws {
        guard try await queue.storedSettings() != nil else { throw BlogError(.invalid, MailProblem.turnedOff.phrase) }
        var mailbox = Mailbox(of: user.name, address: try MailAddress(entered: address).text, language: language.code)
        if let former = try await confirmed(of: user.name) {
            mailbox.getsStaffMail = former.getsStaffMail
            mailbox.getsMissedMail = former.getsMissedMail
        }
        let proof = try await sessions.checkPassword(password, of: user.name)
        try await commit([proof.step] + confirmations.steps(toConfirm: mailbox), by: .user(user))
    }

    package var areOfferedAtSignUp: Bool { index.read { $0.settings.sendsMail } }

    /// Checks the address in a sign-up form, before the account is made.
    /// - Returns: nil if there is none.
    package func entered(_ address: String?, by name: AccountName, in language: Language) async throws -> Mailbox? {
        guard let address, !address.trimmed.isEmpty, areOfferedAtSignUp else { return nil }
        let mailbox = Mailbox(of: name.plain, address: try MailAddress(entered: address).text, language: language.code)
        _ = try await confirmations.steps(toCount: mailbox.address)
        return mailbox
    }

    /// Mails a link to somebody who has just signed up.
    package func add(_ mailbox: Mailbox, forNew user: SignedInUser) async throws {
        // A form that is sent again must not end the first link.
        guard try await unconfirmed(of: user.name) != mailbox else { return }
        try await commit(confirmations.steps(toConfirm: mailbox), by: .user(user))
    }

    /// The address that a link confirms. Only its own user can use it, so a mistyped address gives the account to nobody.
    package func mailbox(confirmedBy code: String, for user: SignedInUser) async throws -> Mailbox {
        guard let mailbox = try await unconfirmed(Mailbox.unconfirmed(of: user.name, code: code), .linearizable) else {
            throw BlogError(
                .invalid,
                "This link is used, too old, or for another account. Ask for a new one in your e-mail settings.")
        }
        return mailbox
    }

    package func confirm(_ code: String, for user: SignedInUser) async throws {
        let mailbox = try await mailbox(confirmedBy: code, for: user)
        var steps: [Transaction.Step] = [
            .take(space: BlogSpaces.credentials, .init(Mailbox.unconfirmed(of: user.name, code: code)))
        ]
        steps += try await queue.steps(toRemoveMailboxOf: user.name, by: user.name, for: mailbox.address)
        try await commit(steps + [.write(mailbox.fields, to: BlogSpaces.credentials)], by: .user(user))
    }

    package func remove(password: String, for user: SignedInUser) async throws {
        let proof = try await sessions.checkPassword(password, of: user.name)
        try await commit([proof.step] + queue.steps(toRemoveMailboxOf: user.name, by: user.name), by: .user(user))
    }

    /// Removes an address that its user has lost, or that an intruder has added.
    package func remove(of name: AccountName, byOperator who: AccountName) async throws {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        try await commit(queue.steps(toRemoveMailboxOf: account.name, by: who), by: .operator(who))
    }

    /// Nil leaves a choice unchanged.
    package func choose(_ language: Language, getsStaffMail: Bool?, getsMissedMail: Bool?, for user: SignedInUser)
        async throws
    {
        guard var mailbox = try await queue.mailbox(Mailbox.template(of: user.name)) else {
            throw BlogError.justChanged
        }
        (mailbox.language, mailbox.getsStaffMail) = (language.code, getsStaffMail ?? mailbox.getsStaffMail)
        let hadNews = mailbox.getsMissedMail
        mailbox.getsMissedMail = getsMissedMail ?? hadNews
        guard hadNews else { return try await commit(mailbox.stepsToStore, by: .user(user)) }
        // The tuple keeps its id, so that news which is not queued yet is still mailed.
        var transaction = try BlogTransaction(for: user, atLeast: .user)
        transaction.replace(
            Mailbox.template(of: user.name, address: mailbox.address), in: BlogSpaces.credentials, with: mailbox.fields)
        try await commit(transaction)
    }

    private func commit(_ steps: [Transaction.Step], by who: Administrator) async throws {
        try await commit(BlogTransaction(by: who, atLeast: .user, steps))
    }

    private func commit(_ transaction: BlogTransaction) async throws {
        do {
            try await database.commit(transaction.essential)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }
}
