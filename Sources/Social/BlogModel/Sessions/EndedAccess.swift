import RecordCoding
import TupleSpace

/// Says that an account's sessions have ended, and that `AccessCleanUp` has yet to deal with what they have left.
package struct EndedAccess: Sendable {
    package enum Column: Int, CaseIterable { case user, holdsPosts }
    package static let layout = RecordLayout<Column>(
        "ended access", in: BlogSpaces.settings, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)

    package let name: AccountName
    /// Whether the posts that were scheduled before this record must not be published.
    package let holdsPosts: Bool

    package init(of name: AccountName, holdsPosts: Bool) { (self.name, self.holdsPosts) = (name, holdsPosts) }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let name = row[.user].name else { return nil }
        self.init(of: name, holdsPosts: row[.holdsPosts] == .bool(true))
    }

    package var written: Transaction.Step {
        let fields = Self.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .holdsPosts: .bool(holdsPosts)
            }
        }
        return .write(fields, to: Self.layout.space)
    }
}

extension TokenRevocation {
    package enum Column: Int, CaseIterable { case users, digests, kept, spaces }
    package static let layout = RecordLayout<Column>(
        tag, in: space, limits: .servers(.full, .passing),
        onAccountDeletion: .keep(because: "it goes once its tokens have ended"), afterRestore: .fromBackup)

    package var written: Transaction.Step { .write(fields, to: Self.space) }
}
