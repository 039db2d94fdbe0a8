import Localization
import RecordCoding
import TupleSpace

/// The remains of an invitation that has ended because somebody who knew it was put out. It lasts as long as the invitation would have.
package enum ReplacedLink {
    package enum Column: Int, CaseIterable { case digest, contact }
    package static let layout = RecordLayout<Column>(
        "replaced link", in: BlogSpaces.settings, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.contact]), afterRestore: .fromBackup)

    /// - Parameter contact: the member who can give people another link.
    package static func fields(of invitation: Invitation, contact: AccountName) -> [Value] {
        layout.fields {
            switch $0 {
            case .digest: .string(invitation.digest)
            case .contact: .name(contact)
            }
        }
    }
}
