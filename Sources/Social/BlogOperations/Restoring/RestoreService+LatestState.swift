import BlogActions
import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import Glibc
import RecordCoding
import TupleSpace

/// Makes the `LatestState`.
extension RestoreService {
    /// The file in which releases before 0.5.0 kept their latest state.
    package static func latestStateFile(inData data: String) -> String { "\(data)/latest-state" }

    /// That file has the passwords of deleted accounts, and the copied log replaces it.
    package func deleteLatestStateFile() {
        if let data { unlink(Self.latestStateFile(inData: data)) }
    }

    /// The encoded state for a restore that goes back to a time.
    package func endState(forRestoreTo time: WallTime) async throws -> [UInt8] {
        var state = try await latestState()
        state.groups = try await CarriedGroups(database: database).current().map(\.tuple.fields)
        state.events = try await CarriedEvents(database: database).current(endingAfter: time)
        return state.encoded(LatestState.keyOfRestores)
    }

    /// The latest state as it is now.
    func latestState() async throws -> LatestState {
        var latest = LatestState(time: clock.now)
        // After a restore, a session that is missing in the latest state counts as ended.
        try await database.catchUp(.local)
        index.read { latest.update(from: $0) }
        for stored in try await database.readAll(LatestState.passwordTemplate, from: BlogSpaces.credentials) {
            latest.passwords[PasswordRecord.layout.row(stored)?[.key].text ?? ""] = stored.tuple.fields
        }
        latest.factors = try await sessions.secondFactors.all(.local)
        latest.safeguards = try await safeguards()
        latest.rights = try await carriedRights()
        latest.follows = index.read({ CarriedFollows.current(in: $0) })
        if latest.follows != nil {
            latest.withdrawals = try await CarriedWithdrawals(database: database).current()
        }
        try await addBlocks(to: &latest)
        latest.reasons = try await auditLog.suspensionReasons()
        latest.tokens = Set(try await admin.allTokens(consistency: .local).map(\.digest))
        latest.mailboxes = try await MailQueue(database: database).mailboxes()
        latest.decisions = index.read(\.moderation.allDecisions).sorted { $0.id < $1.id }.map(\.fields)
        latest.lastBackup = try await backups.site.lastBackup()
        latest.updatePosts(from: index)
        for entry in latest.leftOut { log.leftOut.report(entry.kind, of: AccountName(entry.owner), from: entry.place) }
        return latest
    }
}
