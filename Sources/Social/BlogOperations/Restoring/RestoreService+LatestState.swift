import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogSignIn
import BlogStore
import Glibc
import InputFiles
import RecordCoding
import Synchronization
import Timeouts
import TupleSpace

/// Makes the `LatestState`. While a server can still go back to an earlier release, it is kept in the data directory and beside the backups.
extension RestoreService {
    /// The state that this server wrote last.
    final class SavedState: Sendable {
        fileprivate let last = Mutex<(state: LatestState, position: Position)?>(nil)
        fileprivate let permit = Mutex<JobPermit?>(nil)
        let quotePolicies = Mutex(LateQuotePolicies())
    }

    /// The path of the latest state of a server with this data directory.
    package static func latestStateFile(inData data: String) -> String { "\(data)/latest-state" }

    /// A cluster that this release has restored has no old servers, and the file of its cluster id may belong to another history.
    private var needsFile: Bool { !database.offers(.copiedLog) && note?.reach == nil }

    /// Saves the latest state whenever it has changed, until the task is cancelled or all servers are upgraded.
    package func keepLatestState(_ runner: JobRunner) async {
        guard let data else { return }
        var known: (revision: UInt64?, position: Position?) = (nil, nil)
        var (pause, lastTaken) = (Duration.seconds(2), Duration.zero)
        while await Task.pause(for: pause) {
            guard needsFile else {
                unlink(Self.latestStateFile(inData: data))
                return
            }
            // The index has neither passwords nor tokens, so their changes move only the position.
            // If the position cannot be read, `latestState` fails, too, and that is logged.
            let now = (index.revision as UInt64?, try? await index.position(of: server, .local))
            guard now != known else { continue }
            let permit = await runner.permit()
            let began = ContinuousClock.now
            guard await saveLatestState(permit) else { continue }
            if permit != nil { known = now }
            // A disk that hangs once must not lengthen the pause.
            let taken = ContinuousClock.now - began
            pause = Self.pause(afterWork: min(taken, lastTaken))
            lastTaken = taken
        }
        await saveFromIndex()
    }

    /// A server that stops may not answer any more, or not in time. Then only the index has newer data, and the time must stay that of the
    /// passwords and tokens.
    private func saveFromIndex() async {
        guard let last = saved.last.withLock({ $0 }) else { return }
        var latest = last.state
        index.read { latest.update(from: $0) }
        latest.updatePosts(from: index, limit: LatestState.listedPosts)
        await save(latest, at: last.position)
    }

    /// Saving takes a hundredth of the time. But a restore loses the changes of one pause, so no member's records may make it long.
    static func pause(afterWork work: Duration) -> Duration { min(max(.seconds(2), work * 100), .seconds(15)) }

    package func saveBeforeStop(_ runner: JobRunner) async {
        guard data != nil, needsFile else { return }
        // The caller's task is cancelled already, and new tasks are not.
        await Task {
            // The other servers may have stopped already.
            let permit = await Task { await runner.permit() }.value(within: .milliseconds(100)) ?? nil
            var isSaved: Bool? = false
            // Only a server that still answers is worth the longer wait.
            let probe = Task { try await index.position(of: server, .local) }
            if await probe.result(within: .seconds(1)) != nil {
                isSaved = await Task { await saveLatestState(permit) }.value(within: .seconds(5))
            }
            // A server that has never had a permit, such as one that waits to be added, has no state to save.
            let hasState = saved.permit.withLock { $0 != nil } && database.knownSecret != nil
            if isSaved == nil || isSaved == false && hasState {
                let cause = isSaved == nil ? "it took over 5 s" : "it cannot be read or written now"
                let failure = Failure(.busy, "\(cause), so a restore from it may lack the last changes")
                log.record(failure, failingTo: "save the latest state before the stop")
            }
            // The process does not wait for `keepLatestState`.
            if isSaved != true { _ = await Task { await saveFromIndex() }.value(within: .seconds(2)) }
        }.value
    }

    /// A restore takes everything for deleted that is older than the state and missing in it. So a state has the time of a permit.
    /// - Parameter fresh: nil to use the last permit. A server that has just lost its majority may know of a suspension that no other has saved.
    /// - Returns: false if the state cannot be saved now.
    func saveLatestState(_ fresh: JobPermit?) async -> Bool {
        let permit = saved.permit.withLock { last in
            last = fresh ?? last
            return last
        }
        guard let permit, index.isServing, database.knownSecret != nil,
            let position = try? await database.catchUp(.local),
            var latest = await log.attempt(to: "read the latest state", { try await latestState() })
        else { return false }
        latest.time = permit.clockTime
        // Release 0.3.0 could not read the state, and a server may still go back to it.
        if database.offers(.logIndexInLatestState) { latest.logIndex = position.index }
        return await save(latest, at: position)
    }

    @discardableResult
    private func save(_ latest: LatestState, at position: Position) async -> Bool {
        guard let data, let secret = database.knownSecret else { return false }
        let isNew = await log.attempt(to: "write the latest state") {
            try saved.last.withLock { last -> Bool in
                guard last?.position ?? position <= position else { return false }
                // A later stamp alone is not a change.
                var former = last?.state
                former?.time = latest.time
                if former?.logIndex != nil { former?.logIndex = latest.logIndex }
                let isNew = latest != former
                if isNew {
                    try NewFile.replace(
                        Self.latestStateFile(inData: data), latest.encoded(secret), mode: 0o600, forSameReaders: false)
                }
                last = (latest, position)
                return isNew
            }
        }
        if isNew == true { await backups.copyLatestState() }
        return isNew != nil
    }

    /// The encoded state for a restore that goes back to a time.
    package func endState(forRestoreTo time: WallTime) async throws -> [UInt8] {
        var state = try await latestState(limit: nil)
        state.groups = try await CarriedGroups(database: database).current().map(\.tuple.fields)
        state.events = try await CarriedEvents(database: database).current(endingAfter: time)
        return state.encoded(LatestState.keyOfRestores)
    }

    /// The latest state as it is now.
    /// - Parameter limit: a site with more local posts than this is large; nil for a state that is whole in any case.
    func latestState(limit: Int? = LatestState.listedPosts) async throws -> LatestState {
        var latest = LatestState(time: clock.now)
        // After a restore, a session that is missing in the latest state counts as ended.
        try await database.catchUp(.local)
        index.read { latest.update(from: $0) }
        for stored in try await database.readAll(LatestState.passwordTemplate, from: BlogSpaces.credentials) {
            latest.passwords[PasswordRecord.layout.row(stored)?[.key].text ?? ""] = stored.tuple.fields
        }
        latest.factors = try await sessions.secondFactors.all(.local)
        latest.safeguards = try await safeguards()
        // Release 0.2.0 could not read the state, and a server may still go back to it.
        if database.offers(.rightsInLatestState) {
            latest.rights = try await carriedRights(isLarge: index.read(\.localPosts.count) > limit ?? .max)
            latest.follows = index.read({ CarriedFollows.current(in: $0) })
        }
        if latest.follows != nil, database.offers(.sentIDs) {
            latest.withdrawals = try await CarriedWithdrawals(database: database).current()
        }
        try await addBlocks(to: &latest)
        latest.reasons = try await auditLog.suspensionReasons()
        latest.tokens = Set(try await admin.allTokens(consistency: .local).map(\.digest))
        latest.mailboxes = try await MailQueue(database: database).mailboxes()
        latest.decisions = index.read(\.moderation.allDecisions).sorted { $0.id < $1.id }.map(\.fields)
        latest.lastBackup = try await backups.site.lastBackup()
        latest.updatePosts(from: index, limit: limit)
        for entry in latest.leftOut { log.leftOut.report(entry.kind, of: AccountName(entry.owner), from: entry.place) }
        return latest
    }
}
