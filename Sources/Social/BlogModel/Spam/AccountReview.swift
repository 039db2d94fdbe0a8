import Federation
import RecordCoding
import TupleSpace

/// The state of a new remote account: `("held", key)` or `("released", key)` in `FederationSpaces.rules`.
///
/// The activities of a held account are stored as usual, and `SuspensionTable` hides them. So a release loses nothing.
@usableFromInline package enum AccountReview: String, CaseIterable, Sendable {
    case held, released

    package enum Column: Int, CaseIterable { case actor }
    package var layout: RecordLayout<Column> {
        RecordLayout(
            rawValue, in: FederationSpaces.rules, limits: .servers(.small, .onePer("remote actor")),
            onAccountDeletion: .unaffected,
            afterRestore: self == .held ? .addedFromLatestState : .ifInLatestState)
    }

    private static let formats = allCases.map { ($0, $0.layout.format) }

    package func fields(of name: AccountName) -> [Value] {
        layout.fields {
            switch $0 {
            case .actor: .name(name)
            }
        }
    }

    /// Nil for a tuple of another kind.
    package static func read(_ fields: [Value]) -> (review: AccountReview, name: AccountName)? {
        for (review, format) in formats {
            if let name = format.row(fields)?[.actor].name { return (review, name) }
        }
        return nil
    }

    /// The steps fail unless the account is held.
    package static func steps(toRelease name: AccountName) -> [Transaction.Step] {
        [
            .take(space: FederationSpaces.rules, .init(exactly: held.fields(of: name))),
            .write(released.fields(of: name), to: FederationSpaces.rules),
        ]
    }
}
