import RecordCoding
import TupleSpace

/// Says that another instance may have a member's profile. That instance must be able to fetch it again, and to learn of its changes.
package enum IntroducedMember {
    package enum Column: Int, CaseIterable { case user }
    package static let layout = RecordLayout<Column>(
        "introduced", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .keep(because: "other instances must learn of the deletion"), afterRestore: .fromBackup)

    package static func fields(user: AccountName) -> [Value] {
        layout.fields {
            switch $0 {
            case .user: .name(user)
            }
        }
    }

    package static func user(in fields: [Value]) -> AccountName? { layout.row(fields)?[.user].name }
}
