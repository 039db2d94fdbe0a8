import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

/// Deletes old posts in rounds. One server claims a round, and no server starts the next one until that claim has expired.
///
/// The clocks of all servers may be wrong together, and a site may have only one server. So each round stores a horizon: the latest time
/// that the next round accepts from the clock. The horizon advances at most twice as fast as lease time, which no wall clock moves.
package struct AutoDeletionWorker: BlogService {
    package let database: BlogDatabase
    let posts: PostService

    package init(database: BlogDatabase, posts: PostService) {
        self.database = database
        self.posts = posts
    }

    /// The pauses after a full round and after any other.
    private static let pauses: (busy: TimeSpan, idle: TimeSpan) = (.minutes(1), .minutes(10))
    private static let lease = Duration.seconds(60)
    private static let horizon = AutoDeletionHorizon.layout.template()

    private struct ClockJump: Error, CustomStringConvertible {
        let description =
            "the time jumped ahead by more than a day. If the clock is right, deletions catch up by themselves"
    }

    package var hasRules: Bool { !rules(at: clock.now).isEmpty }

    /// Does a round if one is due. A site without rules writes nothing.
    package func round(_: JobPermit) async throws {
        guard let now = clock.certainNow, !rules(at: now).isEmpty else { return }
        let claim = Claim(.autoDeletion, of: database)
        guard try await claim.state() == .free, try await claim.take(for: Self.lease) else { return }
        try await database.catchUp(.local)
        let rules = rules(at: now)
        let stored = try await server.read(Self.horizon, from: BlogSpaces.settings, timeout: .none, consistency: .local)
        // A user who confirms a rule sees its effect at that time, so the time needs no further proof.
        let horizon = max(
            AutoDeletionHorizon.layout.row(stored.tuple)?[.time].time ?? .epoch,
            rules.map { clock.time(of: $0.id) }.min() ?? .epoch
        )
        if now > horizon + .days(1) { log.record(ClockJump(), failingTo: "delete old posts on time") }
        let isFull = await claim.extended(by: Self.lease) {
            var left = BlogLimits.autoDeletionsPerMinute
            for rule in rules.shuffled() where left > 0 && !Task.isCancelled {
                left -= await apply(rule, at: min(now, max(horizon, clock.time(of: rule.id))), limit: left)
            }
            return left == 0
        }
        let pause = isFull ? Self.pauses.busy : Self.pauses.idle
        let next = max(horizon, min(now, horizon) + pause * 2)
        try await claim.finish(
            rememberedFor: pause.duration,
            [
                .takeIfAny(space: BlogSpaces.settings, .init(Self.horizon)),
                .write(AutoDeletionHorizon.layout.fields(time: .time(next)), to: BlogSpaces.settings),
            ])
    }

    /// The rules that are in force. The posts of suspended users stay, because those users cannot change their rules.
    private func rules(at now: WallTime) -> [ConfirmedRule] {
        index.read { state in
            // A rule that was confirmed while the clock was ahead has a time in the future, and must not wait for it.
            state.autoDeletions.all.filter {
                $0.restored == state.lastRestore && state.accounts.isActive($0.record.by)
                    && now.distance(to: clock.time(of: $0.id)) >= .minutes(BlogLimits.autoDeletionDelayMinutes)
            }
        }
    }

    /// - Returns: the number of attempts.
    private func apply(_ rule: ConfirmedRule, at now: WallTime, limit: Int) async -> Int {
        let due = AutoDeletionService(database: database).due(by: rule, at: now, limit: limit)
        for post in due where !Task.isCancelled {
            do {
                try await delete(post, by: rule)
            } catch let error as BlogError where [.signedOut, .notFound, .conflict].contains(error.kind) {
                // The author has just changed the rule, or deleted, pinned or bookmarked the post.
            } catch {
                log.record(error, failingTo: "delete an old post")
            }
        }
        return due.count
    }

    /// Deletes a post as its author would. The transaction checks the rule and the exceptions again.
    func delete(_ post: TupleID, by confirmed: ConfirmedRule) async throws {
        let name = confirmed.record.by
        guard let account = index.read({ $0.accounts[name.key] }), account.name == name else { return }
        var exceptions: [Fact] = []
        if confirmed.rule.keepsPinned {
            exceptions.append(.record(PersonalRecord.pin(by: name, post: .id(post))))
        }
        if confirmed.rule.keepsBookmarked { exceptions.append(.bookmark(by: name, post: post)) }
        let session = SessionRecord(
            digest: Secret.digest(""), name: name, kind: .application, application: "Automatic deletion")
        try await posts.delete(
            post, as: SignedInUser(account: account, session: session),
            authorizedBy: .read(space: BlogSpaces.own, .init(confirmed.record.template)),
            checking: exceptions.map { .absent(space: $0.space, .init($0.template)) })
    }
}
