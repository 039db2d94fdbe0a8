import RecordCoding
import TupleSpace

/// A problem of the backups that an admin can take off the list. Kept as `("accepted risk", kind, time)` in the settings.
package enum AcceptedRisk: String, Sendable {
    /// A single server has its backups on its own disk.
    case sameDisk = "same-disk"
    /// The servers were put back to an earlier state.
    case rollback

    enum Column: Int, CaseIterable { case kind, time }
    static let layout = RecordLayout<Column>(
        "accepted risk", in: BlogSpaces.settings, limits: .servers(.small, .onePer("kind")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)

    package var template: Template { Self.layout.template([.kind: .string(rawValue)]) }

    package func fields(at time: WallTime) -> [Value] {
        Self.layout.fields { $0 == .kind ? .string(rawValue) : .time(time) }
    }

    package static func time(in fields: [Value]) -> WallTime? { layout.row(fields)?[.time].time }
}
