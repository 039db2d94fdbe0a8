import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Localization
import Synchronization
import Timeouts
import TupleSpace

/// Looks after this server's folder or bucket: makes a backup unless the place has tonight's, restores it on trial, and deletes old ones.
///
/// It does one thing at a time. The place may be a network disk that hangs, so a stopping server does not wait for the work.
package final class BackupMaker: BlogService {
    private struct State {
        var isWorking = false
        var schedule = BackupSchedule()
        /// Why some backups cannot be read, by their names.
        var damaged: [String: String] = [:]
        /// The last night with a rotation that no backup caused.
        var tidied = WallTime.epoch
        /// The plan that was last compared with the place's.
        var compared: (history: SiteHistory, plan: BackupPlan)?
    }

    /// If a server dies during a backup to a bucket, another one can make it after this time.
    private static let lease = Duration.seconds(60)

    private let logCopy: LogCopyService
    private let state = Mutex(State())
    private var backups: BackupService { logCopy.backups }
    private var store: any SiteBackups { logCopy.store }
    package var database: BlogDatabase { backups.database }

    package init(logCopy: LogCopyService) { self.logCopy = logCopy }

    package var isWorking: Bool { state.withLock { $0.isWorking } }
    package var damaged: [String: String] { state.withLock { $0.damaged } }

    /// Runs until the task is cancelled. Neither the time nor a deleted file causes an event here.
    package func run() async {
        // Begin soon, because a machine may run for a short time only.
        var pause = Duration.milliseconds(200)
        while await Task.pause(for: pause) {
            // Without the clocks of a majority, the time may be wrong.
            guard index.view.isSettled, let now = clock.certainNow else { continue }
            pause = .seconds(2)
            let looking = Task { await log.attempt(to: "look after the backups") { try await look(now) } }
            _ = await looking.result(within: nil)
            looking.cancel()
        }
    }

    /// Begins a backup for an admin. `isWorking` tells when it is over, and `BackupHealth` whether it failed.
    /// - Throws: `conflict` if this server is making one.
    package func begin(by user: SignedInUser) async throws {
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, [.auditEntry("backup", user.name, "")]))
        let history = try await database.history(in: store.cluster)
        guard enter() else { throw BlogError(.conflict, "A backup is being made already.") }
        Task {
            defer { leave() }
            await log.attempt(to: "make a backup") { try await make(.byHand, at: clock.now, history, beyond: nil) }
        }
    }

    private func enter() -> Bool { state.withLock { !exchange(&$0.isWorking, with: true) } }
    private func leave() { state.withLock { $0.isWorking = false } }

    /// Does what is due.
    func look(_ now: WallTime) async throws {
        guard !isWorking, let place = backups.place, let history = try await backups.openHistory() else { return }
        // A cluster without accounts has no admin who could plan backups.
        let plan = try await backups.plan()
        let isNightly = plan.isNightly && index.read { !$0.accounts.isEmpty }
        let survey: PlaceSurvey
        do {
            survey = try await place.survey(history, upTo: store.searchPause, within: backups.timeout)
        } catch let error as BlogError where !Task.isCancelled {
            let night = BackupSchedule.night(before: now)
            try await place.update(history) { if isNightly, $0.time < night { $0.backupError = "\(error)" } }
            throw error
        }
        guard !survey.isPublic else { return }
        if survey.isInUse { await compare(plan, history) }
        let record = try await place.update(history)
        // A later history needs a first backup. But operators who save backups by hand may want none here.
        let begins = survey.backups.isEmpty && history.began > .epoch && (isNightly || store.isNamed || survey.isInUse)
        let wantsExtra = begins || logCopy.needsBackup(history)
        let kind = state.withLock {
            $0.schedule.due(at: now, among: survey.backups, turn: isNightly ? store.turn : nil, wantsExtra: wantsExtra)
        }
        guard record.unfinished != nil || kind != nil else {
            if isNightly, BackupSchedule.hasTonights(survey.backups, at: now) { try await tidy(record, history, now) }
            // Without nightly backups, no rotation would report those that stay.
            let isOverdue = survey.backups.contains {
                $0.kind != nil && $0.kind != .byHand && BackupPlan.nights(from: $0.time, to: now) > plan.kept
            }
            if !plan.isNightly, isOverdue || record.keptReason != nil, isFirstLook(at: now), enter() {
                defer { leave() }
                try await finish(history)
            }
            return
        }
        guard enter() else { return }
        defer { leave() }
        guard record.unfinished == nil, let kind else { return try await finish(history) }
        if let disk = record.mountPoint, let found = survey.mountPoint, disk != found, disk.hasPrefix(found) {
            let missing = "its disk is missing: mount it at \(disk), or make a backup on the page /admin/backups"
            if record.backupError != missing { store.warn("the backup to \(store.place) failed: \(missing)") }
            try await place.update(history) { $0.backupError = missing }
        } else if !store.isBucket {
            try await make(kind, at: now, history, beyond: survey.backups)
        } else if try await backups.claim.state() == .free, try await backups.claim.take(for: Self.lease) {
            await backups.claim.extended(by: Self.lease) {
                _ = await log.attempt(to: "make a backup") {
                    try await make(kind, at: now, history, beyond: survey.backups)
                }
            }
            try await backups.claim.release()
        }
    }

    /// Compares the plan with the place's after each change. Each rotation does so again, so a failure here is harmless.
    private func compare(_ plan: BackupPlan, _ history: SiteHistory) async {
        let last = state.withLock { exchange(&$0.compared, with: (history, plan)) }
        guard last?.history != history || last?.plan != plan else { return }
        _ = await log.attempt(to: "compare the plan with the backups") {
            try await backups.planAgreedWithPlace(in: history)
        }
    }

    private func make(
        _ kind: SavedBackup.Kind, at now: WallTime, _ history: SiteHistory, beyond known: [SavedBackup]?
    ) async throws {
        guard let place = backups.place else { return }
        let name = SavedBackup.name(at: now, kind)
        await place.noteMaking(name)
        do {
            let base = try await store.make(name, in: history, unlessBeyond: known)
            logCopy.noteBackup()
            guard let base else { return await place.surveyAgain(history, within: backups.timeout) }
            if known != nil { state.withLock { $0.schedule.note(kind, at: now) } }
            try await place.update(history) { record in
                (record.backupError, record.mountPoint) = (nil, nil)
                (record.unfinished, record.trialBase) = (name, kind == .extra ? nil : base)
            }
        } catch {
            try Task.checkCancellation()
            store.warn("the backup to \(store.place) failed: \(error)")
            // A cluster that is busy or has no leader recovers sooner than a disk.
            let pause: TimeSpan = error is Failure ? .minutes(1) : .hours(1)
            if known != nil { state.withLock { $0.schedule.note(kind, at: now, failure: pause) } }
            try await place.update(history) { $0.backupError = "\(error)" }
        }
        await place.surveyAgain(history, within: backups.timeout)
        // Also after a failure, because an admin may have shortened the plan to make room.
        try await finish(history)
    }

    /// Runs the trial, and then the rotation. After a stop, this goes on with the one that was interrupted.
    private func finish(_ history: SiteHistory) async throws {
        guard let place = backups.place else { return }
        let record = try await place.update(history)
        if let backup = record.unfinished, let base = record.trialBase {
            // Another server may have rotated a shared place during a stop.
            let names = try await backups.saved().map(\.name)
            var outcome: (error: String?, tried: WallTime) = (record.trialError, record.tried)
            do {
                if names.contains(backup) {
                    try await store.tryRestore(of: names.contains(base) ? base : backup, until: backup)
                    outcome = (nil, clock.now)
                }
            } catch {
                if error is CancellationError || Task.isCancelled { return }
                store.warn("the trial restore in \(store.place) failed: \(error)")
                outcome.error = "\(error)"
            }
            try await place.update(history) { [outcome] in
                ($0.trialBase, $0.trialError, $0.tried) = (nil, outcome.error, outcome.tried)
            }
        }
        var keptReason: String?
        do {
            let result = try await store.rotate(history, by: backups.planAgreedWithPlace(in: history), inFormer: nil)
            state.withLock { $0.damaged = result.damaged }
            keptReason = result.keptReason
        } catch {
            try Task.checkCancellation()
            // A place that takes no backup is reported already.
            keptReason = record.backupError == nil ? "\(error)" : record.keptReason
        }
        if let keptReason { store.warn("old backups stay in \(store.place): \(keptReason)") }
        await place.surveyAgain(history, within: backups.timeout)
        try await place.update(history) { [keptReason] in ($0.unfinished, $0.keptReason) = (nil, keptReason) }
    }

    /// True once a night.
    private func isFirstLook(at now: WallTime) -> Bool {
        let night = BackupSchedule.night(before: now)
        return state.withLock { exchange(&$0.tidied, with: night) } != night
    }

    /// Rotates the former folders, once a night.
    private func tidy(_ record: PlaceRecord, _ history: SiteHistory, _ now: WallTime) async throws {
        guard !record.formerFolders.isEmpty, isFirstLook(at: now) else { return }
        var (emptied, reasons): ([String], [String]) = ([], [])
        for folder in record.formerFolders {
            let rotation = Task { [store, backups] in
                try await backups.keepPlan(store.recordedPlan(of: history, inFormer: folder))
                return try await store.rotate(history, by: backups.planAgreedWithPlace(in: history), inFormer: folder)
            }
            let reason: String?
            switch await rotation.result(within: .seconds(600)) {
            case .success(let result)?:
                reason = result.keptReason
                if result.isEmptied, reason == nil { emptied.append(folder) }
            case .failure(let error)?: reason = "\(error)"
            case nil: reason = "it does not answer"
            }
            try Task.checkCancellation()
            if let reason { reasons.append("in the former folder \(folder), which you may empty yourself: \(reason)") }
        }
        try await backups.place?.update(history) { [emptied, reasons] in
            $0.formerFolders.removeAll(where: emptied.contains)
            $0.formerReason = reasons.first
        }
    }
}
