import BlogText
import RecordCoding
import TupleSpace

/// The time and place of the last backup, kept as `("backup", map)` in the settings. If the backup is gone, the tuple becomes `("lost backup", map)`
/// until there is a new one.
package struct Backup: Equatable, Sendable {
    static let layout = RecordLayout<MapColumn>(
        "backup", in: BlogSpaces.settings, limits: .servers(.medium, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
    static let lostLayout = RecordLayout<MapColumn>(
        "lost backup", in: BlogSpaces.settings, limits: .servers(.medium, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    /// The server that checks whether the backup still exists.
    package struct Keeper: Equatable, Sendable {
        /// The server's id. A server that replaces it has another id, also under the same name.
        package var member: String
        /// The server's folder or bucket for backups; nil if an operator saved the backup by hand.
        package var place: String?
        /// The mount point of the disk with the folder; nil for a bucket.
        package var mountPoint: String?
        /// False if the server may not look into the folder to which an operator saved the backup.
        package var canCheck = true

        package init(member: String, place: String? = nil, mountPoint: String? = nil) {
            self.member = member
            self.place = place
            self.mountPoint = mountPoint
        }
    }

    /// By the cluster's clock. A record that is saved with `epoch` gets the time at which it is saved.
    package var time: WallTime = .epoch
    package var file: String
    /// The name of the machine with the file.
    package var machine: String
    /// Nil in the records of commands and of earlier releases, until a server on that machine has found the file.
    package var keeper: Keeper?

    package init(file: String, machine: String, keeper: Keeper? = nil) {
        self.file = file
        self.machine = machine
        self.keeper = keeper
    }

    package init?(_ fields: [Value]) {
        guard let entries = (Self.layout.row(fields) ?? Self.lostLayout.row(fields))?[.map].entries else { return nil }
        file = entries["file"]?.text ?? ""
        machine = entries["machine"]?.text ?? ""
        time = entries["time"]?.time ?? .epoch
        guard let member = entries["member"]?.text else { return }
        keeper = Keeper(member: member, place: entries["place"]?.text, mountPoint: entries["mount"]?.text)
        keeper?.canCheck = entries["unchecked"] != .bool(true)
    }

    package var fields: [Value] { Self.layout.fields(map: map) }
    package var lostFields: [Value] { Self.lostLayout.fields(map: map) }

    private var map: Value {
        let member = keeper?.member
        let place = keeper?.place
        let mount = keeper?.mountPoint
        let unchecked: Value? = keeper?.canCheck == false ? .bool(true) : nil
        return .map([
            "file": .string(file), "machine": .string(machine), "time": time == .epoch ? nil : .time(time),
            "member": member.map(Value.string), "place": place.map(Value.string), "mount": mount.map(Value.string),
            "unchecked": unchecked,
        ])
    }

    package static let template = layout.template(last: .map)
    package static let lostTemplate = lostLayout.template(last: .map)
}

/// Why the last attempt to make a backup, or to copy the log, failed. Kept as `("backup problem", map)` in the settings until the next good backup.
package struct BackupProblem: Equatable, Sendable {
    package static let layout = RecordLayout<MapColumn>(
        "backup problem", in: BlogSpaces.settings, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package var text: String
    /// Whether the copy of the log is behind. The tuple then also goes when the copy has caught up.
    package var concernsLog: Bool

    package init(text: String, concernsLog: Bool = false) {
        self.text = text
        self.concernsLog = concernsLog
    }

    package init?(_ fields: [Value]) {
        guard let entries = Self.layout.row(fields)?[.map].entries, let text = entries["text"]?.text else { return nil }
        self.init(text: text, concernsLog: entries["log"] == .bool(true))
    }

    package var fields: [Value] {
        Self.layout.fields(map: .map(["text": .string(text.clipped(to: 500)), "log": concernsLog ? .bool(true) : nil]))
    }

    package static let template = layout.template(last: .map)
}
