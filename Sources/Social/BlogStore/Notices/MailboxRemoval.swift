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
        let byOwner = Phrase(
            "Your account no longer uses this address. If you did not want that, change your password and tell an admin."
        )
        let byStaff = Phrase(
            "The site’s staff have removed this address from an account. If that is yours, sign in and add the address again."
        )
        let letter = Letter(
            subject: Phrase("Your e-mail address was changed"), paragraphs: [who == name ? byOwner : byStaff])
        return try await removal + steps(toSend: letter, to: former)
    }
}
