import RecordCoding
import TupleSpace

/// A form that waits until its sender has proved their identity. It may contain a new password, so only their browser has the key.
package enum HeldFormRecord {
    package enum Column: Int, CaseIterable { case user, sealed }
    package static let layout = RecordLayout<Column>(
        "held form", in: BlogSpaces.credentials, limits: .servers(.large, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)

    package static func template(of name: AccountName) -> Template { layout.template([.user: .name(name)]) }

    package static func fields(of name: AccountName, sealed: [UInt8]) -> [Value] {
        layout.fields {
            switch $0 {
            case .user: .name(name)
            case .sealed: .bytes(sealed)
            }
        }
    }
}
