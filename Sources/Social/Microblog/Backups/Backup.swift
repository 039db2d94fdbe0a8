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

    init?(_ fields: [Value]) {
        guard let entries = (Self.layout.row(fields) ?? Self.lostLayout.row(fields))?[.map].entries else { return nil }
        file = entries["file"]?.text ?? ""
        machine = entries["machine"]?.text ?? ""
        time = entries["time"]?.time ?? .epoch
        guard let member = entries["member"]?.text else { return }
        keeper = Keeper(member: member, place: entries["place"]?.text, mountPoint: entries["mount"]?.text)
        keeper?.canCheck = entries["unchecked"] != .bool(true)
    }

    var fields: [Value] { Self.layout.fields(map: map) }
    var lostFields: [Value] { Self.lostLayout.fields(map: map) }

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

    static let template = layout.template(last: .map)
    static let lostTemplate = lostLayout.template(last: .map)
}

/// Why the last attempt to make a backup failed. Kept as `("backup problem", map)` in the settings until the next good backup.
package struct BackupProblem: Equatable, Sendable {
    static let layout = RecordLayout<MapColumn>(
        "backup problem", in: BlogSpaces.settings, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package var text: String

    static let template = layout.template(last: .map)
}

extension SiteService {
    /// Nil if there was none, or if it is gone.
    package func lastBackup() async throws -> Backup? { try await storedBackup(Backup.template, .local)?.backup }

    /// The last backup if it is gone, and there is no newer one.
    package func lostBackup() async throws -> Backup? {
        // A server of an earlier release leaves this tuple when it makes a backup.
        guard let lost = try await storedBackup(Backup.lostTemplate, .local), try await lastBackup() == nil else {
            return nil
        }
        return lost.backup
    }

    private func storedBackup(
        _ template: Template, _ consistency: Consistency
    ) async throws -> (backup: Backup, fields: [Value])? {
        let page = Page(limit: 1, order: .newest)
        let found = try await server.readAll(template, from: BlogSpaces.settings, page: page, consistency: consistency)
        guard let stored = found.tuples.first, var backup = Backup(stored.tuple.fields) else { return nil }
        if backup.time == .epoch { backup.time = clock.time(of: stored.id) }
        return (backup, stored.tuple.fields)
    }

    /// Saves the record of a backup in place of the previous one.
    package func remember(_ backup: Backup) async throws {
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(Backup.template)),
            .takeIfAny(space: BlogSpaces.settings, .init(Backup.lostTemplate)),
            .takeIfAny(space: BlogSpaces.settings, .init(BackupProblem.template)),
            .write(backup.fields, to: BlogSpaces.settings),
        ]
        try await database.submit(BlogTransaction(steps))
    }

    /// Corrects the record of the last backup.
    /// - Parameter new: nil if the backup is gone.
    /// - Returns: false if the record has changed meanwhile.
    func correct(_ old: Backup, to new: Backup?) async throws -> Bool {
        guard let stored = try await storedBackup(Backup.template, .linearizable), stored.backup == old else {
            return false
        }
        let known = Template(exactly: stored.fields)
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(Backup.lostTemplate)),
            .write(new?.fields ?? old.lostFields, to: BlogSpaces.settings),
        ]
        let guarded = Transaction.Guard.take(space: BlogSpaces.settings, .init(known))
        return try await database.submit(BlogTransaction(if: guarded, steps)) != nil
    }

    package func backupProblem() async throws -> BackupProblem? {
        let found = try await server.read(
            BackupProblem.template, from: BlogSpaces.settings, timeout: .none, consistency: .local)
        return (BackupProblem.layout.row(found.tuple)?[.map].entries?["text"]?.text).map(BackupProblem.init)
    }

    func remember(_ problem: BackupProblem) async throws {
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(BackupProblem.template)),
            .write(
                BackupProblem.layout.fields(map: .map(["text": .string(problem.text.clipped(to: 500))])),
                to: BlogSpaces.settings),
        ]
        try await database.submit(BlogTransaction(steps))
    }
}
