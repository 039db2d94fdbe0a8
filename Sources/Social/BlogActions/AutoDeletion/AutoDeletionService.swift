import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Keeps users' rules for old posts, and finds the posts that a rule covers. `AutoDeletionWorker` deletes them.
package struct AutoDeletionService: BlogService {
    /// The numbers of a user's posts that are older than a rule allows.
    package struct Forecast: Equatable, Sendable {
        package var due = 0
        /// The due posts that came from an archive.
        package var imported = 0
        /// The posts that an exception keeps.
        package var kept = 0
        /// The posts that were imported after the rule was confirmed. They stay until the next confirmation.
        package var held = 0
    }

    private enum Verdict { case due, dueImport, kept, held }

    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    /// The number of posts to look at under one lock of the index.
    private static let batch = 1_000

    package func rule(of name: AccountName) -> AutoDeletionRule? { index.read { $0.autoDeletions[name]?.rule } }

    /// A restore pauses all rules, because it can bring back a rule that was turned off, and lose pins and bookmarks.
    package func isPaused(for name: AccountName) -> Bool {
        index.read { state in state.autoDeletions[name].map { $0.restored != state.lastRestore } ?? false }
    }

    /// - Parameter rule: nil turns automatic deletion off.
    package func set(_ rule: AutoDeletionRule?, as user: SignedInUser) async throws {
        if let rule { try check(rule) }
        let former = PersonalRecord.Kind.autoDeletion.template(by: user.name)
        // Programs may have written several rules, and none of them may come back when the index is rebuilt.
        try await database.check(user)
        try await database.takeAll(former, BlogSpaces.own)
        guard let rule else { return }
        let record = ConfirmedRule.record(rule, by: user.name, restored: index.read(\.lastRestore))
        try await database.keep(record, inPlaceOf: former, as: user)
    }

    /// The effect that the rule would have if the user confirmed it now.
    package func forecast(_ rule: AutoDeletionRule, for name: AccountName) async throws -> Forecast {
        try check(rule)
        try await database.catchUp(.linearizable)
        guard index.isServing else { throw BlogError.reading }
        return count(rule, of: name, confirmed: .max)
    }

    /// The work that is left for the user's present rule.
    package func progress(of name: AccountName) -> Forecast? {
        index.read { $0.autoDeletions[name] }.map { count($0.rule, of: name, confirmed: $0.id) }
    }

    /// The posts to delete next, oldest first.
    func due(by confirmed: ConfirmedRule, at now: WallTime, limit: Int) -> [TupleID] {
        var due: [TupleID] = []
        visitOldPosts(confirmed.rule, of: confirmed.record.by, confirmed: confirmed.id, at: now) {
            id, verdict in
            if verdict == .due || verdict == .dueImport { due.append(id) }
            return due.count < limit
        }
        return due
    }

    private func check(_ rule: AutoDeletionRule) throws(BlogError) {
        let days = BlogLimits.autoDeletionDays
        guard days.contains(rule.days) else {
            throw BlogError(.invalid, "Choose an age from \(days.lowerBound) to \(days.upperBound) days.")
        }
    }

    private func count(_ rule: AutoDeletionRule, of name: AccountName, confirmed: TupleID) -> Forecast {
        var forecast = Forecast()
        visitOldPosts(rule, of: name, confirmed: confirmed, at: clock.now) { _, verdict in
            switch verdict {
            case .due: forecast.due += 1
            case .dueImport: (forecast.due, forecast.imported) = (forecast.due + 1, forecast.imported + 1)
            case .kept: forecast.kept += 1
            case .held: forecast.held += 1
            }
            return true
        }
        return forecast
    }

    /// Calls `visit` under the index's lock, until it returns false.
    /// - Parameter confirmed: the id of the rule's tuple.
    private func visitOldPosts(
        _ rule: AutoDeletionRule, of name: AccountName, confirmed: TupleID, at now: WallTime,
        _ visit: (TupleID, Verdict) -> Bool
    ) {
        let (cutoff, corrections) = (rule.cutoff(at: now), clock.corrections)
        // A post that was written while the clock was behind has too early a time, but its id is above this bound.
        let bound = TupleID((cutoff.milliseconds + corrections.ahead) << 16)
        var (last, hasMore): (TupleID?, Bool) = (nil, true)
        while hasMore {
            hasMore = index.read { state in
                guard let person = state.person(name) else { return false }
                var count = 0
                person.posts.forEach(above: last, below: bound, newestFirst: false) { id in
                    if corrections.wallTime(of: id) < cutoff {
                        let limited = state.limited[id]
                        var verdict = Verdict.due
                        if Self.keeps(id, of: person, by: rule, at: now, in: state) {
                            verdict = .kept
                        } else if let limited, limited.isBackfilled {
                            verdict = limited.tuple > confirmed ? .held : .dueImport
                        }
                        guard visit(id, verdict) else { return false }
                    }
                    last = id
                    count = count + 1
                    return count < Self.batch
                }
                return count == Self.batch
            }
        }
    }

    private static func keeps(
        _ post: TupleID, of author: BlogIndex.Person, by rule: AutoDeletionRule, at now: WallTime,
        in state: BlogIndex.State
    )
        -> Bool
    {
        if rule.keepsPinned, state.personal.hasPinned(post, author.name) { return true }
        if rule.keepsBookmarked, state.reactions.hasBookmarked(post, author.name) { return true }
        if rule.keepsDirect, state.limited.visibility(of: post) == .direct { return true }
        if state.events.isKeptByGroup(post) { return true }
        // People may still vote.
        let details = state.details(of: post)
        return details?.question?.lastMoment ?? .epoch > now || details?.event?.occasion.isWeekly == true
    }
}
