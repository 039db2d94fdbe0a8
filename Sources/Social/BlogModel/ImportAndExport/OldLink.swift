import RecordCoding
import TupleSpace

/// Leads from a post's id at an earlier site to the imported post. `trustLayout` marks an account whose archives an
/// operator trusts.
package enum OldLink {
    package enum Column: Int, CaseIterable { case key, oldID, post }
    package static let layout = RecordLayout<Column>(
        "old link", in: BlogSpaces.settings, limits: .servers(.small, .onePer("imported post")),
        onAccountDeletion: .removeByKey(in: .key), afterRestore: .fromBackup)

    package static func fields(key: Value, oldID: Value, post: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .key: key
            case .oldID: oldID
            case .post: post
            }
        }
    }

    package enum TrustColumn: Int, CaseIterable { case key, choice }
    package static let trustLayout = RecordLayout<TrustColumn>(
        "old links", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .removeByKey(in: .key), afterRestore: .ifInLatestState)
}
