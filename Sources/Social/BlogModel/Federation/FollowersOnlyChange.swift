import RecordCoding
import TupleSpace

/// Says that members know that followers-only posts reach remote followers. Up to release 0.2.0, they did so only if their author
/// approved followers. That rule holds until this tuple exists.
package enum FollowersOnlyChange {
    package enum Column: Int, CaseIterable { case time }
    package static let layout = RecordLayout<Column>(
        "followers-only change", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func fields(time: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .time: time
            }
        }
    }
}
