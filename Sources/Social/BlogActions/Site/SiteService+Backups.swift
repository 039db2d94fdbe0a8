import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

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
    package func correct(_ old: Backup, to new: Backup?) async throws -> Bool {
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
        return found.tuple.flatMap { BackupProblem($0.tuple.fields) }
    }

    /// Removes the record of a problem, unless another one has replaced it.
    package func forget(_ problem: BackupProblem) async throws {
        try await database.submit(
            BlogTransaction([.takeIfAny(space: BlogSpaces.settings, .init(Template(exactly: problem.fields)))]))
    }

    package func remember(_ problem: BackupProblem) async throws {
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(BackupProblem.template)),
            .write(problem.fields, to: BlogSpaces.settings),
        ]
        try await database.submit(BlogTransaction(steps))
    }
}
