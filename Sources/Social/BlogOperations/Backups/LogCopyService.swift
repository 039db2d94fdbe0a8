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
    /// This server's place has no backup of this history, which a copied log could continue.
    case withoutBackup
    /// The copy is current, but will soon reach its limit unless there is a new backup.
    case nearlyFull
    /// The entries are current, but so many of their files of media could not be read yet.
    case lacksMedia(Int)
    /// Only a new backup lets the copy go on.
    case interrupted(String)
    /// The copy is ahead of this server, which cannot ask a leader whether it merely lags.
    case undecided
    /// The copy has entries that the cluster does not have. So the servers were put back to an earlier state.
    case diverged(String)
}

/// Copies the committed log beside the backups every few seconds, and records why if it cannot.
///
/// No write waits for the copy. The place may hang, so nothing here waits for it longer than `timeout`.
package final class LogCopyService: BlogService {
    private struct State {
        /// The attempt in progress. A disk that hangs gets no second request.
        var attempt: (history: SiteHistory, task: Task<LogCopyState, any Error>)?
        /// A server that stops cannot read these any more.
        var site: (history: SiteHistory, saved: Backup?)?
        var last: (history: SiteHistory, result: LogCopyState)?
        var failingSince: ContinuousClock.Instant?
    }

    let backups: BackupService
    let store: any SiteBackups
    private let timeout: Duration
    private let state = Mutex(State())
    package var database: BlogDatabase { backups.database }

    package init(backups: BackupService, store: any SiteBackups, timeout: Duration = .seconds(10)) {
        (self.backups, self.store, self.timeout) = (backups, store, timeout)
    }

    /// Whether this server's place has all but the last seconds of the log.
    package var isCurrent: Bool { state.withLock { $0.last?.result == .current || $0.last?.result == .nearlyFull } }

    /// Whether the copy cannot go on without a new backup.
    func needsBackup(_ history: SiteHistory) -> Bool {
        switch state.withLock({ $0.last?.history == history ? $0.last?.result : nil }) {
        case .interrupted, .nearlyFull: true
        case .current, .withoutBackup, .lacksMedia, .undecided, .diverged, nil: false
        }
    }

    /// A new backup has made the last result outdated.
    func noteBackup() { state.withLock { if $0.last?.result != .current { $0.last = nil } } }

    /// Runs until the task is cancelled.
    package func run() async {
        while await Task.pause(for: store.copyPause) { await log.attempt(to: "copy the log") { try await round() } }
    }

    /// Copies the last entries while a stopping server still answers.
    package func copyBeforeStop() async {
        // The caller's task is cancelled already, and new tasks are not.
        let copy = Task { [self] () async throws -> LogCopyState? in
            _ = await Task { try await readSite() }.result(within: .seconds(1))
            _ = await state.withLock { $0.attempt }?.task.result
            guard let site = state.withLock({ $0.site }) else { return nil }
            return try await store.copyLog(of: site.history, beside: site.saved, isFinal: true)
        }
        let reason: String
        switch await Task(operation: { await copy.result(within: .seconds(5)) }).value {
        case nil: reason = "it took over 5 s"
        case .failure(let error)?: reason = "\(error)"
        case .success(.interrupted(let gap)?)?, .success(.diverged(let gap)?)?: reason = gap
        case .success?: return
        }
        store.warn("the last changes before the stop may be missing in \(store.place): \(reason)")
    }

    /// Copies once.
    func round() async throws {
        // A server without a leader has nothing new, or soon reads this again.
        try? await readSite()
        guard let site = state.withLock({ $0.site }) else { return }
        let began = ContinuousClock.now
        let (history, attempt) = state.withLock { state in
            let attempt =
                state.attempt
                ?? (
                    site.history, Task { try await store.copyLog(of: site.history, beside: site.saved, isFinal: false) }
                )
            state.attempt = attempt
            return attempt
        }
        let outcome = await attempt.result(within: timeout)
        try Task.checkCancellation()
        let failingSince = state.withLock { state in
            if outcome != nil { state.attempt = nil }
            state.last = (try? outcome?.get()).map { (history, $0) }
            state.failingSince = state.last == nil ? state.failingSince ?? began : nil
            return state.failingSince ?? began
        }
        let problem: String?
        switch outcome {
        case nil: problem = "it does not answer"
        case .failure(let error):
            guard .now - failingSince >= timeout else { return }
            problem = "\(error)"
        case .success(.undecided): return
        case .success(.diverged(let reason)):
            store.warn(
                "the site was put back to an earlier state, so it begins a new history in \(store.place): \(reason)")
            return try await database.beginHistory(after: history)
        case .success(.interrupted(let reason)): problem = "\(reason), so a new backup must close the gap"
        case .success(.lacksMedia(let count)):
            problem = "files of media cannot be read (\(count)), so a restore would lack them"
        case .success(.withoutBackup):
            let isByHand = site.saved.map { $0.place == nil && $0.time < history.began } ?? false
            problem = isByHand && !store.isNamed ? "there is no backup from after the restore, so make one" : nil
        case .success(.current), .success(.nearlyFull): problem = nil
        }
        guard history == site.history else { return }
        try await backups.place?.update(history) { [store] record in
            if let problem, record.logError == nil {
                store.warn("the copy of the log in \(store.place) is behind: \(problem)")
            }
            // Each attempt may fail with other words, and each change of the record is a write.
            record.logError = problem.map { record.logError ?? $0 }
        }
    }

    private func readSite() async throws {
        let (history, saved) = (try await backups.openHistory(), try await backups.site.lastBackup())
        state.withLock { $0.site = history.map { ($0, saved) } }
    }
}
