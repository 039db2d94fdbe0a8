import RecordCoding
import TupleSpace

/// The digits that stand for a mailed `PasswordLink`, in an app that cannot open links. They work only while that link exists.
package struct SignInCode: Sendable {
    package enum Column: Int, CaseIterable { case user, address, link, guesses, hash }
    package static let layout = RecordLayout<Column>(
        "sign-in code", in: BlogSpaces.credentials, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)
    /// A fast digest of so few digits could be reversed from a copy of the log, before the code expires.
    package static let cost = PasswordHash.Cost(rounds: 12)

    package let name: AccountName
    private let address: String
    /// The digest of the link's code.
    package let link: String
    package var guessesLeft: Int
    package let hash: PasswordHash

    package init(_ digits: String, mailedTo address: String, of name: AccountName, link: TokenDigest) throws {
        (self.name, self.address, self.link) = (name, address.lowercased(), link.text)
        guessesLeft = BlogLimits.signInCodeGuesses
        hash = try PasswordHash(digits, cost: Self.cost)
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let name = row[.user].name, let address = row[.address].text,
            let link = row[.link].text, let guesses = row[.guesses].int, case .list(let list) = row[.hash],
            let hash = PasswordHash(fieldsAfterKey: list)
        else { return nil }
        (self.name, self.address, self.link, guessesLeft, self.hash) = (name, address, link, guesses, hash)
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .address: .string(address)
            case .link: .string(link)
            case .guesses: .int(Int64(guessesLeft))
            case .hash: .list(hash.fieldsAfterKey)
            }
        }
    }

    package static func template(of name: AccountName? = nil, address: String? = nil) -> Template {
        layout.template([.user: name.map { .name($0) }, .address: address.map { .string($0.lowercased()) }])
    }
}
