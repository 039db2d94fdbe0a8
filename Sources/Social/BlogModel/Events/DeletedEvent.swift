import RecordCoding
import TupleSpace

/// The plan of the event that a user's app has deleted last. The app may send a copy, but knows only the text and the poll.
package enum DeletedEvent {
    package enum Column: Int, CaseIterable { case user, plan }
    package static let layout = RecordLayout<Column>(
        "redraft event", in: BlogSpaces.settings, limits: .servers(.large, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)

    package static func template(of user: AccountName) -> Template { layout.template([.user: .name(user)]) }

    package static func plan(in stored: StoredTuple) -> EventPlan? {
        layout.row(stored)?[.plan].entries.flatMap { EventPlan($0) }
    }

    package static func fields(user: AccountName, plan: EventPlan) -> [Value] {
        layout.fields {
            switch $0 {
            case .user: .name(user)
            case .plan: plan.value
            }
        }
    }
}
