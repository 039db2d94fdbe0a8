import InputFiles
import Synchronization
import Timeouts
import TupleSpace

/// Keeps the `LatestState` in the data directory and beside the backups.
extension RestoreService {
    /// The state that this server wrote last.
    final class SavedState: Sendable {
        fileprivate let last = Mutex<LatestState?>(nil)
    }

    /// The path of the latest state of a server with this data directory.
    package static func latestStateFile(inData data: String) -> String { "\(data)/latest-state" }

    /// Saves the latest state whenever it has changed, until the task is cancelled.
    func keepLatestState() async {
        guard data != nil else { return }
        var known: (revision: UInt64?, position: Position?) = (nil, nil)
        var pause = Duration.seconds(2)
        while await Task.pause(for: pause) {
            let began = ContinuousClock.now
            // The index has neither passwords nor tokens, so their changes move only the position.
            // If the position cannot be read, `latestState` fails, too, and that is logged.
            let now = (index.revision as UInt64?, try? await index.position(of: server, .local))
            guard now != known, await saveLatestState() else { continue }
            known = now
            // Spend at most a hundredth of the time on this, however large the site is.
            pause = max(.seconds(2), (.now - began) * 100)
        }
        // A server that stops may not answer any more. Then only the index has newer data, and the time must stay that of
        // the passwords and tokens.
        guard var latest = saved.last.withLock({ $0 }) else { return }
        index.read { latest.update(from: $0) }
        latest.updatePosts(from: index, limit: LatestState.listedPosts)
        await save(latest)
    }

    /// Saves the state while a stopping server still answers. Otherwise, a restore would revoke the newest tokens.
    package func saveBeforeStop() async {
        guard data != nil else { return }
        // The caller's task is cancelled already, and new tasks are not.
        await Task { _ = await Task { await saveLatestState() }.value(within: .seconds(1)) }.value
    }

    /// - Returns: false if the state cannot be read now.
    private func saveLatestState() async -> Bool {
        guard index.isServing, database.knownSecret != nil,
            // Until a restore has replaced the backup's second factors, they must not pass for the latest ones.
            await log.attempt(to: "read the latest state", { try await sessions.secondFactors.restoreProgress(.local) })
                == .done,
            let latest = await log.attempt(to: "read the latest state", { try await latestState() })
        else { return false }
        await save(latest)
        return true
    }

    private func save(_ latest: LatestState) async {
        guard let data, let secret = database.knownSecret else { return }
        let isNew = saved.last.withLock { last in
            guard last?.time ?? 0 <= latest.time else { return false }
            // A later time alone is not a change.
            last?.time = latest.time
            guard latest != last else { return false }
            last = latest
            do {
                try NewFile.replace(
                    Self.latestStateFile(inData: data), latest.encoded(secret), mode: 0o600, forSameReaders: false)
            } catch {
                // The next change writes it again.
                log.record(error, failingTo: "write the latest state")
            }
            return true
        }
        if isNew { await backups.copyLatestState() }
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
        try await addBlocks(to: &latest)
        latest.safeguards = try await safeguards()
        // Release 0.2.0 could not read the state, and a server may still go back to it.
        if database.offers(.rightsInLatestState) {
            latest.rights = try await carriedRights(isLarge: index.read(\.localPosts.ids.count) > limit ?? .max)
            latest.follows = index.read(\.carriedFollows)
        }
        latest.reasons = try await database.suspensionReasons()
        latest.tokens = Set(try await admin.allTokens(consistency: .local).map(\.digest))
        latest.mailboxes = try await MailQueue(database: database).mailboxes()
        latest.decisions = index.read(\.moderation.decisions).values.sorted { $0.id < $1.id }.map(\.fields)
        latest.lastBackup = try await backups.site.lastBackup()
        latest.updatePosts(from: index, limit: limit)
        return latest
    }
}
