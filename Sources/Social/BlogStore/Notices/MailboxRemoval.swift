import BlogModel
import Localization
import TupleSpace

extension MailQueue {
    /// The steps that make a dead address unconfirmed, and tell its member. It no longer signs in, because a stranger may get it next.
    package func steps(toUnconfirm address: String, of name: AccountName) async throws -> [Transaction.Step] {
        let (space, same) = (BlogSpaces.credentials, Mailbox.template(of: name, address: address))
        let (confirmed, waiting) = (try await mailbox(same), try await read(Mailbox.unconfirmed(of: name)).first)
        // The member may have entered another address already.
        let hasOther = waiting.flatMap { Mailbox($0) }.map { $0.address.lowercased() != address.lowercased() } == true
        guard var dead = confirmed ?? (hasOther ? nil : waiting.flatMap { Mailbox($0) }) else { return [] }
        let steps: [Transaction.Step] =
            confirmed == nil
            ? []
            : [.take(space: space, .init(same)), PasswordLink.removal(mailedTo: name)]
                + AccountEvent.deadAddress.steps(toTell: name, key: .zero, "")
        guard !hasOther else { return steps }
        dead.signsIn = true
        let former: Transaction.Step =
            waiting.map { .take(space: space, .init(exactly: $0)) }
            ?? .absent(space: space, .init(Mailbox.unconfirmed(of: name)))
        return steps + [former, .write(dead.fields(confirmedBy: Secret(), isDead: true), to: space)]
    }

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
