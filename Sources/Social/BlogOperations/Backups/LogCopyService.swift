import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Synchronization
import Timeouts
import TupleSpace

/// The result of one attempt to copy the log.
package enum LogCopyState: Equatable, Sendable {
    case current
    /// This server's place has no recent backup of this history, which a copied log could continue.
    case withoutBackup
    /// The copy is current, but will soon reach its limit unless there is a new backup.
    case nearlyFull
    /// The entries are current, but so many of their files of media could not be read yet.
    case lacksMedia(Int)
    /// Only a new backup lets the copy go on.
    case interrupted(String)
}

/// Copies the committed log beside the backups every few seconds. If the copy falls behind, this warns, and makes a backup that closes the gap.
///
/// No write waits for the copy. The place may hang, so nothing here waits for it longer than `timeout`.
package final class LogCopyService: BlogService {
    private struct State {
        /// The attempt in progress. A disk that hangs gets no second request.
        var attempt: Task<LogCopyState, any Error>?
        /// A server that stops cannot read these any more.
        var site: (history: SiteHistory, last: Backup)?
        var result: LogCopyState?
        /// Since when the copy fails, and since when it lacks a backup.
        var (failingSince, waitingSince): (ContinuousClock.Instant?, ContinuousClock.Instant?) = (nil, nil)
        var hasWarned = false
        /// When the last extra backup began, and the pause after it.
        var extra: (began: ContinuousClock.Instant, pause: Duration)?
    }

    /// The server that keeps the backups may be away for so long before another one makes its own.
    private static let absence = Duration.seconds(600)
    /// The pause between extra backups doubles while they follow each other, so that a flood of writes does not keep the server busy.
    private static let extraPauses = Duration.seconds(10)...Duration.seconds(3_600)

    package let database: BlogDatabase
    private let backups: BackupService
    private let timeout: Duration
    private let state = Mutex(State())

    package init(database: BlogDatabase, backups: BackupService, timeout: Duration = .seconds(10)) {
        self.database = database
        self.backups = backups
        self.timeout = timeout
    }

    /// Whether this server's place has all but the last seconds of the log.
    package var isCurrent: Bool { state.withLock { $0.result == .current || $0.result == .nearlyFull } }

    /// Runs until the task is cancelled.
    package func run() async {
        guard let store = backups.store else { return }
        await withDiscardingTaskGroup { group in
            while await Task.pause(for: store.copyPause) {
                if await round() { group.addTask { await self.backups.makeExtra() } }
            }
        }
    }

    /// Copies the last entries while a stopping server still answers.
    package func copyBeforeStop() async {
        guard let store = backups.store else { return }
        // The caller's task is cancelled already, and new tasks are not.
        let copy = Task { [self] () async throws -> LogCopyState? in
            _ = await Task { try await readSite() }.result(within: .seconds(1))
            _ = await state.withLock { $0.attempt }?.result
            guard let site = state.withLock({ $0.site }) else { return nil }
            return try await store.copyLog(of: site.history, beside: site.last, isFinal: true)
        }
        let reason: String
        switch await Task(operation: { await copy.result(within: .seconds(5)) }).value {
        case nil: reason = "it took over 5 s"
        case .failure(let error)?: reason = "\(error)"
        case .success(.interrupted(let gap)?)?: reason = gap
        case .success?: return
        }
        store.warn("the last changes before the stop may be missing in \(store.place): \(reason)")
    }

    /// Copies once.
    /// - Returns: whether to make an extra backup now.
    func round() async -> Bool {
        // A server without a leader has nothing new, or soon reads this again.
        try? await readSite()
        guard let store = backups.store, let site = state.withLock({ $0.site }) else { return false }
        let began = ContinuousClock.now
        let attempt = state.withLock { state in
            let attempt =
                state.attempt
                ?? Task { try await store.copyLog(of: site.history, beside: site.last, isFinal: false) }
            state.attempt = attempt
            return attempt
        }
        guard let outcome = await attempt.result(within: timeout) else {
            if !Task.isCancelled { await warn("it does not answer", store) }
            return false
        }
        let failingSince = state.withLock { state in
            (state.attempt, state.result) = (nil, try? outcome.get())
            state.failingSince = state.result == nil ? state.failingSince ?? began : nil
            state.waitingSince = state.result == .withoutBackup && store.turn == 0 ? state.waitingSince ?? began : nil
            return state.failingSince ?? began
        }
        switch outcome {
        case .failure(let error):
            if .now - failingSince >= timeout { await warn("\(error)", store) }
            return false
        case .success(.interrupted(let reason)):
            await warn("\(reason), so a new backup must close the gap", store)
            return takeTurnForExtra()
        case .success(.lacksMedia(let count)):
            await warn("files of media cannot be read (\(count)), so a restore would lack them", store)
            return false
        case .success(.withoutBackup):
            return await wantsOwnBackup(after: site.last, in: site.history, store) && takeTurnForExtra()
        case .success(let result):
            await withdrawWarning()
            return result == .nearlyFull && takeTurnForExtra()
        }
    }

    /// A site has no copied log before its first backup, and a restored one none before it is open.
    private func readSite() async throws {
        var site: (history: SiteHistory, last: Backup)?
        var last = try await backups.site.lastBackup()
        if last == nil { last = try await backups.site.lostBackup() }
        if let last, let store = backups.store, try await database.restoreStage(.local) == nil,
            try await !backups.isRestoring()
        {
            site = (try await database.history(in: store.cluster), last)
        }
        state.withLock { $0.site = site }
    }

    private func wantsOwnBackup(after last: Backup, in history: SiteHistory, _ store: any SiteBackups) async -> Bool {
        guard let since = state.withLock({ $0.waitingSince }) else { return false }
        guard last.time < history.began else {
            guard .now - since >= Self.absence else { return false }
            return (try? await backups.plan().isNightly) == true
        }
        if store.isNamed || last.keeper?.place != nil { return true }
        // Operators who save backups by hand may want none in this server's folder.
        await warn("there is no backup from after the restore, so make one", store)
        return false
    }

    private func takeTurnForExtra() -> Bool {
        guard !backups.isWorking else { return false }
        return state.withLock { state in
            var pause = Self.extraPauses.lowerBound
            if let extra = state.extra {
                let passed = ContinuousClock.now - extra.began
                guard passed >= extra.pause else { return false }
                if passed < Self.extraPauses.upperBound * 2 {
                    pause = min(extra.pause * 2, Self.extraPauses.upperBound)
                }
            }
            state.extra = (.now, pause)
            return true
        }
    }

    private func warn(_ reason: String, _ store: any SiteBackups) async {
        let isFirst = state.withLock { state in
            defer { (state.hasWarned, state.result) = (true, nil) }
            return !state.hasWarned
        }
        if isFirst { store.warn("the copy of the log in \(store.place) is behind: \(reason)") }
        await log.attempt(to: "store why the copy of the log is behind") {
            guard try await backups.site.backupProblem() == nil else { return }
            try await backups.site.remember(BackupProblem(text: Self.heading(store) + reason, concernsLog: true))
        }
    }

    private static func heading(_ store: any SiteBackups) -> String { "server \(store.serverName), \(store.place): " }

    /// Each server withdraws only its own warning, which may be from before its start. Otherwise two servers could write and remove one for ever.
    private func withdrawWarning() async {
        state.withLock { $0.hasWarned = false }
        // A server that cannot read or remove it tries again in its next round.
        guard let problem = try? await backups.site.backupProblem(), problem.concernsLog,
            let store = backups.store, problem.text.hasPrefix(Self.heading(store))
        else { return }
        try? await backups.site.forget(problem)
    }
}
