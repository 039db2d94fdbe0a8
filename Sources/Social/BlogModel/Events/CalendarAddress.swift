import RecordCoding
import TupleSpace

/// Lets calendars read a member's agenda. The code in the address is a signature of the random seed.
package enum CalendarAddress {
    package enum Column: Int, CaseIterable { case user, seed }
    package static let layout = RecordLayout<Column>(
        "calendar", in: BlogSpaces.credentials, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .ifInLatestState)

    package static func template(of name: AccountName) -> Template { layout.template([.user: .name(name)]) }

    package static func seed(in fields: [Value]) -> String? { layout.row(fields)?[.seed].text }

    package static func newFields(for name: AccountName) -> [Value] {
        layout.fields {
            switch $0 {
            case .user: .name(name)
            case .seed: .string(Secret(prefix: "").text)
            }
        }
    }
}
