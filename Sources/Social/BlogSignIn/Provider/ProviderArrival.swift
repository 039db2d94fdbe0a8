import Base64Coding
import BlogModel
import TupleSpace

/// Somebody whom the provider has identified, and who has no account yet. Their browser carries this until they create or link one.
package struct ProviderArrival: Sendable {
    let ticket: Ticket
    let issuer: String
    let subject: String
    /// These two are empty if the provider sent none.
    package let userName: String
    package let fullName: String
    /// Empty unless the provider has verified it.
    package let address: String

    /// The name by which the person recognizes their account at the provider; empty if there is none.
    package var title: String { [address, userName, fullName].first { !$0.isEmpty } ?? "" }
    /// See `PasswordHash(unsetBy:)`.
    package var key: String { ticket.text }

    /// The steps that link an account in place of its former identity. They work once, and fail if the person has another account.
    package func steps(toLink name: AccountName, at now: WallTime) -> [Transaction.Step] {
        let space = BlogSpaces.credentials
        let link: [Transaction.Step] = [
            .absent(space: space, .init(ProviderIdentity.template(issuer: issuer, subject: subject))),
            .remove(credential: ProviderIdentity.template(of: name)),
            .write(ProviderIdentity.fields(of: name, issuer: issuer, subject: subject), to: space),
        ]
        return ticket.steps + link + ProviderVisit(of: name, at: now).replacement
    }

    func sealed(by key: [UInt8]) -> String {
        Base64URL.encode(SealedTexts.seal([ticket.text, issuer, subject, userName, fullName, address], key: key))
    }
}

extension ProviderArrival {
    /// Nil if the text is not ours, or has expired.
    init?(sealed: String, key: [UInt8], at now: WallTime) {
        guard let texts = SealedTexts.open(Base64URL.decode(sealed) ?? [], key: key), texts.count == 6,
            let ticket = try? Ticket(texts[0], key: key, at: now)
        else { return nil }
        self.init(
            ticket: ticket, issuer: texts[1], subject: texts[2], userName: texts[3], fullName: texts[4],
            address: texts[5])
    }
}
