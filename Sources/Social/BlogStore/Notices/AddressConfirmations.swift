import Sodium
import BlogModel
import Localization
import TupleSpace

/// Mails the links that confirm addresses. Anybody can enter a stranger's address, so each address has a quota, like each account.
package struct AddressConfirmations: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    private var queue: MailQueue { MailQueue(database: database) }

    /// - Throws: `tooMany` if a quota is used up.
    package func steps(toConfirm mailbox: Mailbox, after news: [Phrase] = []) async throws -> [Transaction.Step] {
        let quotas = try await use(.daily("confirmation"), of: mailbox.name) + steps(toCount: mailbox.address)
        let code = Secret(prefix: "")
        var letter = Letter(
            subject: Phrase("Confirm your e-mail address"),
            paragraphs: news + [
                Phrase(
                    "Open this link within a week to confirm your address. If this is not your account, ignore this mail."
                )
            ],
            path: "\(Mailbox.settingsPath)/confirm?code=\(code.text)")
        letter.code = (Phrase("Or type this code on the site:"), try await digits(ofLink: code.digest.text))
        // The address has no lease: it waits until it is confirmed, changed or removed.
        let link: [Transaction.Step] = [
            .remove(credential: Mailbox.unconfirmed(of: mailbox.name)),
            .write(mailbox.fields(confirmedBy: code), to: BlogSpaces.credentials),
        ]
        return try await quotas + link + queue.steps(toSend: letter, to: mailbox)
    }

    /// The code that stands for a link. It works only for somebody who is signed in to the account.
    package func digits(ofLink digest: String) async throws -> String {
        let key = try await database.currentSecret()
        return TypedDigits.make(from: SHA256.authenticationCode(of: Array("confirmation:\(digest)".utf8), key: key))
    }

    /// The mail that tells an applicant without a password of a rejection. Others learn of it when they sign in.
    package func steps(forRejected name: AccountName, saying text: Phrase) async throws -> [Transaction.Step] {
        guard let mailbox = try await mailbox(ofApplicant: name) else { return [] }

        return try await queue.steps(toSend: Letter(subject: Phrase("Your sign-up"), paragraphs: [text]), to: mailbox)
    }

    /// Nil if the applicant gave no address, or the site sends no mail.
    private func mailbox(ofApplicant name: AccountName) async throws -> Mailbox? {
        guard let fields = try await queue.read(Mailbox.template(ofApplicant: name)).first,
            try await queue.storedSettings() != nil
        else { return nil }
        return Mailbox(ofApplicant: name, fields)
    }

    /// The steps that confirm the address that an applicant gave, if any. A refusal is logged, because it must not prevent the approval.
    package func steps(forApproved name: AccountName) async throws -> [Transaction.Step] {
        guard let mailbox = try await mailbox(ofApplicant: name) else { return [] }
        do { return try await steps(toConfirm: mailbox, after: [Phrase("Your sign-up was approved.")]) } catch let
            problem as BlogError
        {
            log.record(problem, failingTo: "mail a confirmation to an approved applicant")
            return []
        }
    }

    package func steps(toCount address: String) async throws -> [Transaction.Step] {
        try await use(quota("confirmation", at: address), of: "")
    }

    /// Many providers ignore dots and everything after a plus sign, so such variants share a quota.
    package func quota(_ kind: String, at address: String) -> MailQueue.Quota {
        let local = String(address.prefix { $0 != "+" && $0 != "@" }).filter { $0 != "." }
        let digest = Secret.digest("\(local)\(address.drop { $0 != "@" })".lowercased())
        return .daily("\(kind) \(digest.text)")
    }

    private func use(_ quota: MailQueue.Quota, of name: AccountName) async throws -> [Transaction.Step] {
        guard let steps = try await queue.steps(toUse: quota, of: name) else {
            throw BlogError(
                .tooMany, "You can ask for \(BlogLimits.mailedLinksPerDay) such mails a day. Try again tomorrow.")
        }
        return steps
    }
}
