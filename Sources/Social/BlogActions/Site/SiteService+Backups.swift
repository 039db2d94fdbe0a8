import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

extension SiteService {
    /// The last backup that somebody saved by hand; nil if there was none, or if it is gone.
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
            .write(backup.fields, to: BlogSpaces.settings),
        ]
        try await database.submit(BlogTransaction(steps))
    }

    /// Those of all servers that ever had backups.
    package func placeRecords() async throws -> [PlaceRecord] {
        try await database.readAll(PlaceRecord.all, from: BlogSpaces.settings).compactMap {
            PlaceRecord($0.tuple.fields)
        }
    }

    package func remember(_ record: PlaceRecord) async throws {
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(record.template)),
            .write(record.fields, to: BlogSpaces.settings),
        ]
        try await database.submit(BlogTransaction(steps))
    }

    /// Records that the file of the last backup is gone, unless there is a newer one.
    /// - Returns: false if the record has changed meanwhile.
    package func noteLoss(of backup: Backup) async throws -> Bool {
        guard let stored = try await storedBackup(Backup.template, .linearizable), stored.backup == backup else {
            return false
        }
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(Backup.lostTemplate)),
            .write(backup.lostFields, to: BlogSpaces.settings),
        ]
        let known = Transaction.Guard.take(space: BlogSpaces.settings, .init(Template(exactly: stored.fields)))
        return try await database.submit(BlogTransaction(if: known, steps)) != nil
    }
}
