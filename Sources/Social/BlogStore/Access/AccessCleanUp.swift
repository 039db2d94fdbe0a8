import BlogIndexing
import BlogModel
import Localization
import RecordCoding
import TupleSpace

/// Does the work that is left after an `AccessEnd`. The request that ends the access calls it, and a job does so after a crash.
///
/// Nothing that waits here has any effect: a push subscription needs its session, no scheduled post is published before this has run,
/// and delayed tuples are postponed. Below `FeatureLevels.revocations`, they are not, and this also removes a token that was made during
/// the decision. Several servers may do this at once.
package struct AccessCleanUp: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    package var isDue: Bool { index.read { !$0.settings.unfinishedAccessEnds.isEmpty } }

    /// - Parameter name: nil for all accounts.
    /// - Returns: whether there was work for the account.
    @discardableResult
    package func finish(for name: AccountName? = nil) async throws -> Bool {
        try await removeRevokedTokens()
        let found = try await read(EndedAccess.layout.template([.user: name.map { .name($0) }]))
        for stored in found {
            guard let ended = EndedAccess(stored.tuple.fields) else { continue }
            if ended.holdsPosts { try await holdPosts(of: ended.name, before: stored.id) }
            try await endPush(of: ended.name)
            _ = try await server.take(stored.id, from: BlogSpaces.settings)
        }
        return !found.isEmpty
    }

    /// Call this before adding a member's token, or a waiting revocation would remove that, too.
    package func removeRevokedTokens() async throws {
        for stored in try await read(TokenRevocation.layout.template()) {
            let ended = TokenRevocation(stored.tuple.fields)?.ended(among: try await admin.allTokens()) ?? []
            // If another server has finished meanwhile, the list may have newer tokens.
            guard try await read(TokenRevocation.layout.template()).contains(where: { $0.id == stored.id }) else {
                continue
            }
            try await ended.forEachConcurrently { [admin] in _ = try await admin.removeToken($0) }
            _ = try await server.take(stored.id, from: BlogSpaces.settings)
        }
    }

    /// The people who are out, but have sessions. Earlier releases end those only after the decision, and may crash in between.
    package var halfExcluded: [Account] {
        index.read { state in
            guard state.accounts.hasExcluded else { return [] }
            return Set(state.accounts.allSessions.map(\.name)).compactMap { state.accounts[$0.key] }
                .filter { $0.standing != .active }
        }
    }

    package func finishExclusions() async throws {
        for account in halfExcluded {
            let unchanged = BlogTransaction(if: .read(space: BlogSpaces.accounts, .init(exactly: account.fields)))
            let kind: AccessEnd = account.standing == .left ? .departure : .suspension
            try await database.commitIfMatched(unchanged.ending(kind, of: account.name, by: account.name))
        }
    }

    private func holdPosts(of name: AccountName, before end: TupleID) async throws {
        // This comes first, because a hidden tuple may be a scheduled post.
        let hidden = HiddenWrites(database: database)
        let delayed = try await hidden.releaseAllButPosts(of: name, before: end)
        let posts = try await records(.scheduled, of: name).filter { $0.id < end }
            .compactMap { ScheduledPost($0.record, id: $0.id) }.filter { !$0.isHeld }
        guard !posts.isEmpty || !delayed.isEmpty else { return }
        // Tell first, so that a crash cannot leave posts held without a notice.
        let reason = Phrase("It was scheduled before your account was secured or locked.")
        await database.tell(name, of: .scheduledPostFailed, key: end.rawValue, reason)
        try await delayed.forEachConcurrently { try await hidden.hold($0) }
        for post in posts { try await database.hold(post) }
    }

    private func endPush(of name: AccountName) async throws {
        for session in Set(try await records(.push, of: name).compactMap { PushSubscription($0.record)?.session })
        where try await server.count(SessionRecord.template(digest: session), in: BlogSpaces.sessions).count == 0 {
            try await database.endPush(of: session, by: name)
        }
    }

    private func records(_ kind: PersonalRecord.Kind, of name: AccountName) async throws -> [(
        id: TupleID, record: PersonalRecord
    )] {
        try await read(kind.template(by: name), from: kind.space).compactMap { stored in
            PersonalRecord(stored.tuple.fields).map { (stored.id, $0) }
        }
    }

    private func read(_ template: Template, from space: String = BlogSpaces.settings) async throws -> [StoredTuple] {
        try await server.readAllPages(template, from: space, consistency: .linearizable)
    }
}

extension BlogDatabase {
    /// Keeps a scheduled post from being published. The author decides about it later.
    package func hold(_ later: ScheduledPost) async throws {
        var held = later
        held.isHeld = true
        var transaction = BlogTransaction()
        transaction.replace(later.template, in: BlogSpaces.own, with: held.record(by: later.by).fields)
        try await commitUnlessChanged(transaction)
    }
}
