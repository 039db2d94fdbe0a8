import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import ClusterStatus
import Localization
import PluralNouns
import Synchronization
import Timeouts
import TupleSpace

/// Makes backups of the site: every night, or when an admin wants one.
///
/// A server makes one backup at a time. For the nightly one, the servers take turns, and the one that works holds a
/// `Claim`. Another server takes over if it dies or hangs. The backups may be on a network disk that hangs, so requests
/// and a stopping server wait for that disk only for a limited time.
package final class BackupService: BlogService {
    package let database: BlogDatabase
    let site: SiteService
    /// Nil for commands, and in most tests.
    package let store: (any SiteBackups)?
    private let state = Mutex(State())
    let claim: Claim
    private let watch: BackupWatch?
    /// The time of the restore with which this server began.
    private let restored: WallTime?

    private struct State {
        /// When the backup in progress began.
        var workingSince: WallTime?
        /// Results of this server's last backup: why earlier ones cannot be read, by their names.
        var damaged: [String: String] = [:]
        var restore = RestoreState.none
        /// When to try again after a failure.
        var retriesAt = WallTime.epoch
    }

    private static let retryDelay = TimeSpan.hours(1)
    private static let clusterRetryDelay = TimeSpan.minutes(1)
    /// The next server makes the nightly backup if this one has not done so within this time.
    private static let turnLength = TimeSpan.minutes(10)
    /// If a server dies during the nightly backup, another one can make it after this time. A working server renews its claim every minute.
    private static let lease = Duration.seconds(600)
    /// A backup that takes longer probably hangs. Then other servers can make one.
    private static let longestBackup = TimeSpan.hours(6)
    /// How long people, and a server that stops, wait for the disk.
    private let timeout: Duration

    /// Longer than the time after which the page asks again.
    private static let restartDelay = Duration.seconds(4)

    package init(
        database: BlogDatabase, site: SiteService, store: (any SiteBackups)?, restored: WallTime? = nil,
        timeout: Duration = .seconds(15)
    ) {
        self.database = database
        self.site = site
        self.store = store
        self.restored = restored
        self.timeout = timeout
        claim = Claim(.backup, of: database)
        watch = store.map { BackupWatch(site: site, store: $0) }
    }

    /// The last backup for a page. This server first looks whether the backup still exists, if it can tell within a second.
    package func last() async throws -> Backup? {
        await watch?.check(within: .seconds(1))
        return try await site.lastBackup()
    }

    /// The backups in this server's place, the oldest first.
    /// - Throws: also if the place does not answer.
    package func saved() async throws -> [SavedBackup] {
        guard let store else { return [] }
        return try await read(from: store) { try await store.backups() }
    }

    private func read<Found: Sendable>(
        from store: any SiteBackups, _ body: @escaping @Sendable () async throws -> Found
    ) async throws -> Found {
        let found: Found?
        do { found = try await Task(operation: body).value(within: timeout) } catch {
            throw BlogError(.outOfOrder, "The backups in \(store.place) cannot be read: \("\(error)")")
        }
        guard let found else { throw BlogError(.outOfOrder, "\(store.place) does not answer") }
        return found
    }

    /// Whether the restore with which this server began has yet to record its history.
    func isRestoring() async throws -> Bool {
        guard let restored else { return false }
        return try await database.siteOrigin(.local)?.restored != restored
    }

    // MARK: - The plan

    package func plan() async throws -> BackupPlan {
        let found = try await server.read(
            BackupPlan.template, from: BlogSpaces.settings, timeout: .none, consistency: .local)
        return found.tuple.flatMap { BackupPlan($0.tuple.fields) } ?? BackupPlan(isNightly: store?.isNamed ?? false)
    }

    package func set(_ plan: BackupPlan, by user: SignedInUser) async throws {
        guard BackupPlan.retentionRange.contains(plan.kept) else {
            let range = BackupPlan.retentionRange
            throw BlogError(.invalid, "You can keep \(range.lowerBound) to \(range.upperBound) backups.")
        }
        try await database.commit(
            BlogTransaction(
                for: user, atLeast: .admin,
                [
                    .takeIfAny(space: BlogSpaces.settings, .init(BackupPlan.template)),
                    .write(plan.fields, to: BlogSpaces.settings), .auditEntry("backup plan", user.name, ""),
                ]))
    }

    // MARK: - Making backups

    package var isWorking: Bool { state.withLock { $0.workingSince != nil } }
    /// Why some backups of this server cannot be read, by their names.
    package var damaged: [String: String] { state.withLock { $0.damaged } }

    /// Begins a backup for an admin. `isWorking` tells when it is over, and `SiteService.backupProblem` whether it failed.
    /// - Throws: `conflict` if this server is making one.
    package func begin(by user: SignedInUser) async throws {
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, [.auditEntry("backup", user.name, "")]))
        let store = try enter()
        // `make` logs its own error, and stores it for the admin page.
        Task { try? await make(in: store) }
    }

    /// Makes a backup now.
    /// - Throws: `conflict` if this server is making one; otherwise the reason why it failed. Admins see it on the page, too.
    @discardableResult
    func make() async throws -> BackupReport { try await make(in: try enter()) }

    private func enter() throws(BlogError) -> any SiteBackups {
        guard let store else { throw BlogError(.notReady, "This server has no place for backups.") }
        let isFirst = state.withLock { state in
            guard state.workingSince == nil else { return false }
            state.workingSince = clock.now
            return true
        }
        guard isFirst else { throw BlogError(.conflict, "A backup is being made already.") }
        return store
    }

    /// - Parameter last: the last backup, if nobody asked for this one.
    private func make(in store: any SiteBackups, after last: Backup? = nil, isExtra: Bool = false) async throws
        -> BackupReport
    {
        defer { state.withLock { $0.workingSince = nil } }
        do {
            if let last { try await store.confirm(last) }
            let report = try await store.make(
                at: clock.now, kept: isExtra ? nil : try await plan().kept,
                in: try await database.history(in: store.cluster))
            let backup = Backup(file: report.file, machine: report.machine, keeper: report.keeper)
            // Without the record, the next server would make another backup.
            try await BackOff.whileBusy { try await site.remember(backup) }
            if !isExtra { state.withLock { $0.damaged = report.damaged } }
            if report.missingPictures > 0 {
                store.warn("the backup \(report.file) lacks \(report.missingPictures, "picture") that cannot be read")
            }
            for (name, problem) in report.damaged.sorted(by: { $0.key < $1.key }) {
                store.warn(
                    "the older backup \(name) in \(store.place) is damaged or unreadable, so no unused pictures are deleted there: \(problem)"
                )
            }
            return report
        } catch {
            store.warn("the backup to \(store.place) failed: \(error)")
            await log.attempt(to: "store why a backup failed") {
                try await site.remember(BackupProblem(text: "\(error)"))
            }
            throw error
        }
    }

    /// Makes the nightly backups, and replaces a lost one, until the task is cancelled.
    package func run() async {
        guard let store else { return }
        async let watching: Void = watchLastBackup(every: store.searchPause)
        // Begin soon, because a machine may run for a short time only.
        await everyMinute(after: .seconds(5)) { await self.look($0) }
        await watching
    }

    /// Neither a deleted file nor a removed server causes an event here.
    private func watchLastBackup(every pause: Duration) async {
        repeat {
            await watch?.check(within: timeout)
            if index.view.isSettled, let now = clock.certainNow { await replaceLostBackup(now) }
        } while await Task.pause(for: pause)
    }

    /// Runs the body every minute until the task is cancelled, because only the clock tells when it is time.
    private func everyMinute(after first: Duration, _ body: @Sendable (_ now: WallTime) async -> Void) async {
        var pause = first
        while await Task.pause(for: pause) {
            pause = .seconds(60)
            // Without the clocks of a majority, the time may be wrong.
            if index.view.isSettled, let now = clock.certainNow { await body(now) }
        }
    }

    /// Makes the nightly backup if it is time for one.
    func look(_ now: WallTime) async {
        guard store != nil else { return }
        // After an error, the next look comes a minute later.
        await log.attempt(to: "start the nightly backup") {
            let (plan, last, lost) = try await (self.plan(), site.lastBackup(), site.lostBackup())
            guard plan.isNightly, isDue(last ?? lost, now) else { return }
            if try await makeForCluster(after: last ?? lost, at: now) { watch?.noteNightlyBackup() }
        }
    }

    /// Makes a new backup if the last one is gone.
    func replaceLostBackup(_ now: WallTime) async {
        guard let watch else { return }
        await log.attempt(to: "replace a lost backup") {
            guard let lost = try await site.lostBackup(), watch.isTurn(toReplace: lost, at: now) else { return }
            // Operators who save backups by hand may move them away. Servers make none then, unless they should every night.
            guard try await plan().isNightly || lost.keeper?.place != nil else { return }
            if try await makeForCluster(after: lost, at: now) { watch.noteReplacement(at: now) }
        }
    }

    /// Makes a backup from which the copy of the log can go on.
    func makeExtra() async {
        guard let now = clock.certainNow else { return }
        await log.attempt(to: "make a backup for the copy of the log") {
            try await makeForCluster(after: site.lastBackup(), at: now, isExtra: true)
        }
    }

    /// Makes a backup, unless another server is making one, or this one has just failed to.
    /// - Returns: whether this server has made one.
    private func makeForCluster(after last: Backup?, at now: WallTime, isExtra: Bool = false) async throws -> Bool {
        // A new server waits for its first account, or for a restore. Its empty backup would take the place of one that is to be restored.
        let isInUse = try await site.accounts.hasAccounts() || isExtra
        guard isInUse, isExtra || now >= state.withLock({ $0.retriesAt }), !isWorking, try await !isRestoring(),
            try await claim.state() == .free, try await claim.take(for: Self.lease)
        else { return false }
        let renewal = Task { await everyMinute(after: .seconds(60)) { await self.renewClaim($0) } }
        defer { renewal.cancel() }
        var pause: TimeSpan?
        do { _ = try await make(in: try enter(), after: last, isExtra: isExtra) } catch {
            // `make` has logged the error. A cluster that is busy or has no leader recovers sooner than a disk.
            pause = error is Failure ? Self.clusterRetryDelay : Self.retryDelay
        }
        let retry = pause.map { now + $0 } ?? .epoch
        state.withLock { $0.retriesAt = retry }
        await log.attempt(to: "release a claim") { try await BackOff.whileBusy { try await claim.release() } }
        return pause == nil
    }

    /// Keeps other servers from making the nightly backup, unless the one in progress hangs.
    func renewClaim(_ now: WallTime) async {
        guard mayEnd(now) else { return }
        // If too few servers answer, the next attempt comes a minute later.
        await log.attempt(to: "renew a claim") { try await claim.renew(for: Self.lease) }
    }

    /// Whether a backup is in progress and does not seem to hang.
    private func mayEnd(_ now: WallTime) -> Bool {
        guard let since = state.withLock({ $0.workingSince }) else { return false }
        return now <= since + Self.longestBackup
    }

    private func isDue(_ last: Backup?, _ now: WallTime) -> Bool {
        let waits = Self.turnLength * UInt64(store?.turn ?? 0)
        let night = BackupPlan.lastNight(before: now, secondsEast: BackupPlan.secondsEast(at: now))
        return now >= night + waits && (last?.time ?? .epoch) < night
    }

    /// Nil if the last good backup is recent enough, or the site is so new that it needs none yet.
    func missingBackup(at now: WallTime) async throws -> SiteFacts.MissingBackup? {
        guard store != nil else { return nil }
        let (plan, last) = try await (self.plan(), site.lastBackup())
        let age = BackupAge(last, plan, now: now)
        guard age.isOld else { return nil }
        if let days = age.days { return .old(days: days) }
        if try await site.lostBackup() != nil { return .gone }
        let first = index.read { $0.accounts.all.lazy.map(\.id).min() }.map(clock.time) ?? now
        let days = plan.isNightly ? BackupAge.daysIfNightly : BackupAge.daysByHand
        return now > first + .days(days) ? .neverMade : nil
    }

    // MARK: - Restoring

    package enum RestoreState: Equatable, Sendable {
        case none
        case working
        /// The server is about to start again.
        case restarting
        case failed(String)
    }

    /// The newest state of each history in this server's place, the newest first.
    package func histories() async throws -> [HistoryEnd] {
        guard let store else { return [] }
        return try await read(from: store) { try await store.histories() }
    }

    package var restoreState: RestoreState { state.withLock { $0.restore } }

    /// Begins to replace the data of this new server by a backup. Then the server starts again. `restoreState` tells the progress.
    /// - Throws: `conflict` if there are accounts, because their data would be lost.
    package func beginRestore(of name: String, to goal: RestoreGoal = .backup) async throws {
        guard let store else { throw BlogError(.notReady, "This server has no place for backups.") }
        guard try await site.accounts.confirmNoAccounts() else {
            throw BlogError(.conflict, "There are accounts here already.")
        }
        guard try await saved().contains(where: { $0.name == name }) else {
            throw BlogError(.notFound, "There is no such backup.")
        }
        let isFirst = state.withLock { state in
            guard state.restore != .working, state.restore != .restarting else { return false }
            state.restore = .working
            return true
        }
        guard isFirst else { return }
        Task {
            do {
                try await store.restore(name, to: goal)
                state.withLock { $0.restore = .restarting }
                // Until then, the page can still tell people to wait.
                await Task.pause(for: Self.restartDelay)
                store.restart()
            } catch {
                store.warn("the backup \(name) could not be restored: \(error)")
                state.withLock { $0.restore = .failed("\(error)") }
            }
        }
    }
}
