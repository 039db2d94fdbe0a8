import BlogModel
import Localization
import TupleSpace

/// Mails the links that confirm addresses. Anybody can enter a stranger's address, so each address has a quota, like each account.
package struct AddressConfirmations: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    private var queue: MailQueue { MailQueue(database: database) }

    /// - Throws: `tooMany` if a quota is used up.
    package func steps(toConfirm mailbox: Mailbox) async throws -> [Transaction.Step] {
        let quotas = try await use("confirmation", of: mailbox.name) + steps(toCount: mailbox.address)
        let code = Secret(prefix: "")
        let letter = Letter(
            subject: Phrase("Confirm your e-mail address"),
            paragraphs: [
                Phrase(
                    "Open this link within a day to confirm your address. If this is not your account, ignore this mail."
                )
            ],
            path: "\(Mailbox.settingsPath)/confirm?code=\(code.text)")
        let link: [Transaction.Step] = [
            .remove(credential: Mailbox.unconfirmed(of: mailbox.name)),
            .write(
                mailbox.fields(confirmedBy: code), to: BlogSpaces.credentials, lease: .lasting(BlogLimits.linkLifetime)),
        ]
        return try await quotas + link + queue.steps(toSend: letter, to: mailbox)
    }

    /// The same for the address that an applicant gave, if any. A refusal is logged, because it must not prevent the approval.
    package func steps(forApproved name: AccountName) async throws -> [Transaction.Step] {
        guard let fields = try await queue.read(Mailbox.template(ofApplicant: name)).first,
            let mailbox = Mailbox(ofApplicant: name, fields), try await queue.storedSettings() != nil
        else { return [] }
        do { return try await steps(toConfirm: mailbox) } catch let problem as BlogError {
            log.record(problem, failingTo: "mail a confirmation to an approved applicant")
            return []
        }
    }

    /// Many providers ignore dots and everything after a plus sign, so such variants share a quota.
    package func steps(toCount address: String) async throws -> [Transaction.Step] {
        let local = String(address.prefix { $0 != "+" && $0 != "@" }).filter { $0 != "." }
        let digest = Secret.digest("\(local)\(address.drop { $0 != "@" })".lowercased())
        return try await use("confirmation \(digest.text)", of: "")
    }

    private func use(_ kind: String, of name: AccountName) async throws -> [Transaction.Step] {
        guard let steps = try await queue.steps(toUse: .daily(kind), of: name) else {
            throw BlogError(
                .tooMany, "You can ask for \(BlogLimits.mailedLinksPerDay) such mails a day. Try again tomorrow.")
        }
        return steps
    }
}
