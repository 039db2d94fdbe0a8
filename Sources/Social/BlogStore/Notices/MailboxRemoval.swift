import BlogModel
import Localization
import TupleSpace

extension MailQueue {
    /// The steps that remove an address, end the links that were mailed to it, and send it a notice.
    /// - Parameter new: the address that replaces it.
    package func steps(toRemoveMailboxOf name: AccountName, by who: AccountName, for new: String? = nil) async throws
        -> [Transaction.Step]
    {
        let removal: [Transaction.Step] = [
            .remove(credential: Mailbox.template(of: name)), .remove(credential: Mailbox.unconfirmed(of: name)),
            PasswordLink.removal(mailedTo: name), .auditEntry("mail address", who, name),
        ]
        guard let former = try await mailbox(Mailbox.template(of: name)), former.address != new,
            try await storedSettings() != nil
        else { return removal }
        let letter = Letter(
            subject: Phrase("Your e-mail address was changed"),
            paragraphs: [
                Phrase(
                    "Your account no longer uses this address. If you did not want that, change your password and tell an admin."
                )
            ])
        return try await removal + steps(toSend: letter, to: former)
    }
}
