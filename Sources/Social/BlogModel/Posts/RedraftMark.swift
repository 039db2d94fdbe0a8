import RecordCoding
import TupleSpace

/// Says for an hour that a user's app has deleted a members-only post.
package enum RedraftMark {
    package enum Column: Int, CaseIterable { case user }
    package static let layout = RecordLayout<Column>(
        "redraft", in: BlogSpaces.settings, limits: .servers(.small, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup
    )

    package static func fields(user: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .user: user
            }
        }
    }
}
