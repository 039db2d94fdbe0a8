import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import ClusterStatus
import Localization
import Synchronization
import Timeouts
import TupleSpace

/// What admins read of the backups, and decide about them. `BackupMaker` makes them.
package final class BackupService: BlogService {
    package let database: BlogDatabase
    let site: SiteService
    /// Nil for commands, and in most tests.
    package let store: (any SiteBackups)?
    let place: OwnPlace?
    /// Servers that share a bucket hold this while they make a backup.
    let claim: Claim
    /// The time of the restore with which this server began.
    private let restored: WallTime?
    let restore = Mutex(Restoring())
    /// How long people wait for a disk, which may hang.
    let timeout: Duration

    package init(
        database: BlogDatabase, site: SiteService, store: (any SiteBackups)?, restored: WallTime? = nil,
        timeout: Duration = .seconds(15)
    ) {
        (self.database, self.site, self.store, self.restored, self.timeout) = (database, site, store, restored, timeout)
        place = store.map { OwnPlace(site: site, store: $0) }
        claim = Claim(.backup, of: database)
    }

    /// The backups in this server's place, the oldest first.
    /// - Throws: also if the place does not answer.
    package func saved() async throws -> [SavedBackup] {
        guard let store else { return [] }
        return try await store.answer(within: timeout) { try await store.backups() }
    }

    /// The history for which servers write to their places by themselves. Nil until a restored site is open, and while a new site may still wait
    /// for a restore: its backups would be offered in place of the right ones.
    func openHistory() async throws -> SiteHistory? {
        guard let store, try await database.restoreStage(.local) == nil else { return nil }
        if let restored, try await database.siteOrigin(.local)?.restored != restored { return nil }
        // A cluster without accounts may be in use for queues or locks.
        if try await !site.accounts.hasAccounts(), try await site.lastBackup() == nil,
            try await site.lostBackup() == nil
        {
            return nil
        }
        return try await database.history(in: store.cluster)
    }

    // MARK: - Health

    /// For a page. This server first looks at its own place, if that answers within a second.
    package func currentHealth() async throws -> BackupHealth {
        if let history = try await openHistory() { _ = try? await place?.survey(history, within: .seconds(1)) }
        return try await health(at: clock.now)
    }

    package func health(at now: WallTime) async throws -> BackupHealth {
        let history = try await database.history(in: store?.cluster ?? "")
        let owners = Set((store?.members ?? [:]).values.map { OwnPlace.owner($0, history) })
        var health = BackupHealth(
            places: try await site.placeRecords().filter { owners.contains($0.owner) }.sorted { $0.server < $1.server },
            saved: try await site.lastBackup(), hasLostSaved: try await site.lostBackup() != nil, plan: try await plan()
        )
        guard let store else { return health }
        let firstAccount = index.read { $0.accounts.all.lazy.map(\.id).min() }.map(clock.time) ?? now
        health.judgeAge(at: now, ofSiteSince: max(firstAccount, history.began))
        if store.members.count == 1, health.places.contains(where: { $0.isOnDataDisk && $0.newest != nil }) {
            health.facts.isOnSameDisk = try await acceptance(of: .sameDisk) == nil
        }
        if let time = try await database.siteOrigin(.local)?.rolledBack {
            health.facts.isRolledBack = try await acceptance(of: .rollback) ?? .epoch < time
        }
        return health
    }

    private func acceptance(of risk: AcceptedRisk) async throws -> WallTime? {
        try await database.readAll(risk.template, from: BlogSpaces.settings).first.flatMap {
            AcceptedRisk.time(in: $0.tuple.fields)
        }
    }

    /// Takes a problem off the list.
    package func accept(_ risk: AcceptedRisk, by user: SignedInUser) async throws {
        let time = max(clock.now, try await database.siteOrigin(.local)?.rolledBack ?? .epoch)
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(risk.template)),
            .write(risk.fields(at: time), to: BlogSpaces.settings),
            .auditEntry("backup risk", user.name, "", risk.rawValue),
        ]
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, steps))
    }
}
