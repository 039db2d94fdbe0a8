import RecordCoding
import TupleSpace

/// How much of the site visitors see: `("access", choice)` in the settings. A site without this tuple is open.
///
/// The space of accounts has a copy, because clients that write posts as tuples cannot read the settings.
@usableFromInline package enum SiteAccess: String, Sendable, CaseIterable {
    /// Authors choose which posts are for members only.
    case open
    /// Posts are for members only, unless their authors choose otherwise. Visitors know only of the authors of public posts.
    case members
    /// Visitors see only the site's name, rules and sign-in.
    case closed

    static let layout = RecordLayout<ChoiceColumn>(
        "access", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
    static let copyLayout = RecordLayout<ChoiceColumn>(
        "access", in: BlogSpaces.accounts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .custom("follows `access` in the settings"))
    static let template = layout.template(last: .string)

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let choice = row[.choice].text else { return nil }
        // A choice of a later release must not open the site.
        self = Self(rawValue: choice) ?? .closed
    }

    package var fields: [Value] { Self.layout.fields(choice: .string(rawValue)) }

    /// The steps that replace the former choice.
    package var steps: [Transaction.Step] {
        [BlogSpaces.settings, BlogSpaces.accounts].flatMap { space -> [Transaction.Step] in
            let removal = Transaction.Step.takeIfAny(space: space, .init(Self.template))
            return self == .open ? [removal] : [removal, .write(fields, to: space)]
        }
    }

    /// Reads the choice without an index.
    package static func read(
        from store: any TupleStore, in space: String = BlogSpaces.accounts, _ consistency: Consistency
    ) async throws(Failure) -> SiteAccess {
        let found = try await store.read(template, from: space, timeout: .none, consistency: consistency)
        return found.tuple.flatMap { SiteAccess($0.tuple.fields) } ?? .open
    }
}
