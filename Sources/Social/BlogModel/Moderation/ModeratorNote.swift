import RecordCoding
import TupleSpace

/// A note about an account, which only the staff reads: `("note", name, map)` in `BlogSpaces.reports`.
package struct ModeratorNote: Sendable, Identifiable {
    package var id: TupleID
    package var author: AccountName
    package var text: String
    package var fields: [Value]

    package enum Column: Int, CaseIterable { case user, map }
    package static let layout = RecordLayout<Column>(
        "note", in: BlogSpaces.reports, limits: .servers(.large, .atMost(BlogLimits.moderatorNotes, per: "account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)

    package static func template(about name: AccountName) -> Template { layout.template([.user: .name(name)]) }

    package init?(_ stored: StoredTuple) {
        guard let entries = Self.layout.row(stored)?[.map].entries, let author = entries["by"]?.name,
            let text = entries["text"]?.text
        else { return nil }
        id = stored.id
        self.author = author
        self.text = text
        fields = stored.tuple.fields
    }

    package func canBeDeleted(by user: SignedInUser) -> Bool { author == user.name || user.role == .admin }
}
