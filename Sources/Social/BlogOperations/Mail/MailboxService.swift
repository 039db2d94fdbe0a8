import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import Localization
import SMTP
import TupleSpace

/// People add and remove their e-mail address. Whoever reads that mailbox can sign in, so changes need a proof of identity.
package struct MailboxService: BlogService {
    package let database: BlogDatabase
    let sessions: SessionService

    private var queue: MailQueue { MailQueue(database: database) }
    private var confirmations: AddressConfirmations { AddressConfirmations(database: database) }

    package func confirmed(of name: AccountName) async throws -> Mailbox? {
        try await queue.mailbox(Mailbox.template(of: name), .local)
    }

    /// The address that waits for its confirmation.
    package func unconfirmed(of name: AccountName) async throws -> Mailbox? {
        try await queue.mailbox(Mailbox.unconfirmed(of: name), .local)
    }

    /// The person who has confirmed an address, or else has entered it; nil if nobody has, or several have.
    package func owner(of address: String) async throws -> AccountName? {
        guard address.dropFirst().contains("@"), address.utf8.count <= MailAddress.maximumLength else { return nil }
        let confirmed = try await queue.read(Mailbox.template(address: address.trimmed), .local).compactMap {
            Mailbox($0)
        }.filter(\.signsIn)
        let unconfirmed = try await queue.unconfirmedMailboxes(at: address.trimmed)
        let owners = confirmed.isEmpty ? unconfirmed : confirmed
        return owners.count == 1 ? owners[0].name : nil
    }

    /// Mails a link to a new address. The former address stays in use until the user opens that link.
    package func add(_ address: String, language: Language, _ proof: IdentityProof, for user: SignedInUser) async throws
    {
        guard try await queue.storedSettings() != nil else { throw BlogError(.invalid, MailProblem.turnedOff.phrase) }
        var mailbox = Mailbox(of: user.name, address: try MailAddress(entered: address).text, language: language.code)
        var steps = [proof.step]
        if let waiting = try await unconfirmed(of: user.name), waiting.isDead {
            (mailbox.getsStaffMail, mailbox.getsMissedMail) = (waiting.getsStaffMail, waiting.getsMissedMail)
        }
        if let former = try await confirmed(of: user.name) {
            mailbox.getsStaffMail = former.getsStaffMail
            mailbox.getsMissedMail = former.getsMissedMail
            // A stranger may have opened the link for a mistyped address.
            if !former.signsIn, former.address != mailbox.address {
                steps.append(.remove(credential: Mailbox.template(of: user.name)))
                mailbox.getsMissedMail = true
            }
        }
        try await commit(steps + confirmations.steps(toConfirm: mailbox), by: .user(user))
    }

    /// Mails a new link and a new code to the address that waits.
    package func sendAgain(for user: SignedInUser) async throws {
        guard try await queue.storedSettings() != nil else { throw BlogError(.invalid, MailProblem.turnedOff.phrase) }
        guard let fields = try await queue.read(Mailbox.unconfirmed(of: user.name)).first, let mailbox = Mailbox(fields)
        else { throw BlogError.justChanged }
        let same = Transaction.Step.take(space: BlogSpaces.credentials, .init(exactly: fields))
        try await commit([same] + confirmations.steps(toConfirm: mailbox), by: .user(user))
    }

    /// Whether an address is enough for signing up and in.
    package var replacePasswords: Bool { index.read { $0.settings.sendsMail } }

    /// Checks the address in a sign-up form, before the account is made.
    /// - Returns: nil if there is none.
    package func entered(_ address: String?, by name: AccountName, in language: Language) async throws -> Mailbox? {
        guard let address, !address.trimmed.isEmpty, replacePasswords else { return nil }
        let mailbox = Mailbox(of: name.plain, address: try MailAddress(entered: address).text, language: language.code)
        _ = try await confirmations.steps(toCount: mailbox.address)
        return mailbox
    }

    package func remove(_ proof: IdentityProof, for user: SignedInUser) async throws {
        let ways = try await sessions.identity.ways(of: user.name)
        guard ways.hasPassword || ways.hasProvider || ways.address == nil else {
            throw BlogError(
                .invalid, "You sign in with this address. Choose a password first, in Settings under Account.")
        }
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
