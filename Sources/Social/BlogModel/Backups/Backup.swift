import RecordCoding
import TupleSpace

/// The time and place of a backup. The last one that somebody saved by hand is kept as `("backup", map)` in the settings. If its file is gone,
/// the tuple becomes `("lost backup", map)`.
package struct Backup: Equatable, Sendable {
    static let layout = RecordLayout<MapColumn>(
        "backup", in: BlogSpaces.settings, limits: .servers(.medium, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
    static let lostLayout = RecordLayout<MapColumn>(
        "lost backup", in: BlogSpaces.settings, limits: .servers(.medium, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
    /// Only releases before 0.6.0 write it.
    static let problemLayout = RecordLayout<MapColumn>(
        "backup problem", in: BlogSpaces.settings, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    /// By the cluster's clock. A record that is saved with `epoch` gets the time at which it is saved.
    package var time: WallTime
    package var file: String
    /// The name of the machine with the file.
    package var machine: String
    /// The folder or bucket of the server that made it; nil if somebody saved it by hand. Before 0.6.0, servers wrote this record, too.
    package var place: String?

    package init(file: String, machine: String, time: WallTime = .epoch, place: String? = nil) {
        (self.file, self.machine, self.time, self.place) = (file, machine, time, place)
    }

    package init?(_ fields: [Value]) {
        guard let entries = (Self.layout.row(fields) ?? Self.lostLayout.row(fields))?[.map].entries else { return nil }
        self.init(
            file: entries["file"]?.text ?? "", machine: entries["machine"]?.text ?? "",
            time: entries["time"]?.time ?? .epoch, place: entries["place"]?.text)
    }

    package var fields: [Value] { Self.layout.fields(map: map) }
    package var lostFields: [Value] { Self.lostLayout.fields(map: map) }

    private var map: Value {
        .map([
            "file": .string(file), "machine": .string(machine), "time": time == .epoch ? nil : .time(time),
            "place": place.map(Value.string),
        ])
    }

    package static let template = layout.template(last: .map)
    package static let lostTemplate = lostLayout.template(last: .map)
}
