import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Sodium
import TupleSpace

/// Applies the activities of remote users, and stores their posts.
///
/// Senders repeat activities, and any server may receive a copy. So an activity's effects and its `SeenActivity` marker
/// are written in one transaction. That transaction is planned from the index, which may lag, and fails if the data has
/// changed. If the marker then exists, the activity was a copy. Otherwise the service catches up and plans again.
package struct InboxService: BlogService {
    package let database: BlogDatabase
    let federation: FederationService
    let moderation: ModerationService

    package init(database: BlogDatabase, federation: FederationService, moderation: ModerationService) {
        self.database = database
        self.federation = federation
        self.moderation = moderation
    }

    package enum Outcome: Sendable {
        /// Respond with 202, also if the activity was applied before or has no effect.
        case done
        /// Respond with 503. For example, the cluster has no leader, or no memory is left.
        case later
    }

    /// How often an activity is tried if other servers of the cluster change the same data at the same time.
    private static let tries = 8

    /// Applies an activity in one transaction, with its `SeenActivity`.
    package func apply(_ activity: VerifiedActivity) async -> Outcome {
        // An index that is being built may lack the post that is replied to, edited or deleted.
        guard index.isServing else { return .later }
        let applied: Void? = await log.attempt(to: "apply an incoming activity") { try await applyOrThrow(activity) }
        return applied == nil ? .later : .done
    }

    private func applyOrThrow(_ activity: VerifiedActivity) async throws {
        if !activity.kind.needsNoRoom, try await !hasRoom() {
            throw Failure(.limitReached, "the memory for remote data is full")
        }
        if case .deleteAccount = activity.kind { return try await federation.forget(activity.person.id) }
        for attempt in 1...Self.tries {
            do {
                var activity = activity
                activity.person = federation.identify(activity.person)
                if let transaction = try await transaction(for: activity) { try await database.run(transaction) }
                if case .vote(_, let poll) = activity.kind { federation.refreshSoon([poll.id]) }
                return
            } catch is RefusedPost.Reason {
                // The sender gets 202, because it would repeat the activity otherwise.
                return
            } catch let failure as Failure where failure.code == .statementFailed {
                // Either the activity was applied before, or the data has changed since this server read it.
                if try await isKnown(activity.digest) { return }
                if attempt == Self.tries { throw failure }
                try await database.catchUp(.local)
            }
        }
    }

    func isKnown(_ digest: [UInt8]) async throws(Failure) -> Bool {
        let mark = FederationMark.template(digest)
        return try await server.read(
            mark, from: FederationSpaces.marks, timeout: .none, consistency: .linearizable
        ).tuple != nil
    }

    /// The transaction that applies an activity; nil if the activity has no effect.
    private func transaction(for activity: VerifiedActivity) async throws -> Transaction? {
        let name = AccountName(activity.person.name)
        var transaction = BlogTransaction(federating: .nothing)
        switch activity.kind {
        // The actor is stored all the same, or their next activity would tell whether a hidden member has this name.
        case .follow(let user) where !federation.isLocalUser(user),
            .refusedFollow(let user) where !federation.isLocalUser(user),
            .block(let user) where !federation.isLocalUser(user):
            break
        case .follow(let followed):
            if let refusal = try await refusal(ofCopy: activity, to: AccountName(followed)) { return refusal }
            try await follow(AccountName(followed), activity, &transaction)
        case .refusedFollow(let followed):
            transaction.add(Self.rejection(of: activity, by: AccountName(followed)))
        case .post(let note, let answered):
            guard try await post(note, answered, activity, &transaction) else { return nil }
        case .edit(let note): guard try await edit(note, by: activity.person, &transaction) else { return nil }
        case .delete(let uri):
            try await delete(uri, by: name, &transaction)
            try await revoke(approval: uri, by: name, &transaction)
        case .like(let post):
            let fact = Fact.favourite(by: name, post: post.id, author: AccountName(post.author))
            guard try await add(fact, activity, &transaction) else { return nil }
        case .boost(let post): guard try await boost(post, activity, &transaction) else { return nil }
        case .block(let blocked):
            transaction.block(AccountName(blocked), by: name)
            transaction.add(contentsOf: Self.steps(toRecord: .block(by: name, AccountName(blocked)), of: activity))
        case .changeProfile: break
        case .deleteAccount: return nil
        case .undo(let kind, let id): return kind.fact(by: name).map { undo($0, id: id, activity) }
        case .undoByID(let id): return try await undo(id, activity)
        case .boostNote(let note): guard try await boost(note, activity, &transaction) else { return nil }
        case .accept(let follower):
            guard try await accept(AccountName(follower), by: activity.person, &transaction) else { return nil }
        case .reject(let follower): transaction.endFollow(of: name, by: AccountName(follower))
        case .vote(let option, let poll):
            guard try await vote(for: option, in: poll.id, by: name, &transaction) else { return nil }
        case .request(let interaction, let post, let instrument, let note):
            try await respond(to: activity, interaction, about: post, instrument: instrument, note, &transaction)
        case .response(.boost, let boost, let approval):
            // Another server may have written the boost a moment ago.
            if index.read({ $0.facts.boost(boost.id) == nil }) { try await database.catchUp(.linearizable) }
            guard record(approval ?? "", ofBoost: boost.id, from: name, &transaction) else { return nil }
        case .response(let interaction, let post, let approval):
            guard let key = index.read({ $0.replyRules.key(of: interaction, post.id, by: name) }),
                record(Approval(approval ?? "", key), &transaction)
            else { return nil }
        case .pin(let uri, let isSet): transaction.add(contentsOf: steps(toPin: uri, isSet, by: name))
        case .relay(let event): guard record(event, of: activity.person, &transaction) else { return nil }
        // A copy must not bring back the blocks that users have lifted since.
        case .move(let successor):
            guard try await !isKnown(activity.digest), try await move(to: successor, activity, &transaction) else {
                return nil
            }
        case .report(let report): guard try await store(report, from: activity.person, &transaction) else { return nil }
        }
        switch activity.kind {
        // A move has stored the actor already. Deletions often come from unknown actors, and a report comes
        // from an instance.
        case .move, .delete, .report: break
        case .changeProfile: try await federation.steps(toRemember: activity.person, isChange: true, in: &transaction)
        default:
            try await federation.steps(toRemember: activity.person, in: &transaction)
        }
        try holdIfNew(activity, &transaction)
        transaction.add(contentsOf: steps(toForward: activity))
        // Mastodon sends the same bytes each time that a post is pinned.
        if case .pin = activity.kind {
            return transaction.steps.isEmpty ? nil : Transaction([.init(.always, transaction.steps)])
        }
        return SeenActivity.apply(transaction.steps, once: activity.digest, id: activity.id)
    }

    // MARK: - Follows

    /// The time after an `Undo` in which a copy of the ended `Follow` is late. Senders repeat an
    /// activity within a minute if they got no response.
    static let lateWindow = TimeSpan.minutes(1)

    /// The digest that records a follow that has just ended.
    static func end(ofFollowOf followed: AccountName, by follower: AccountName) -> [UInt8] {
        SHA256.hash("unfollowed \(follower) \(followed)")
    }

    /// Refuses a late copy of a `Follow` that was undone meanwhile.
    ///
    /// Some instances send the very same activity when somebody follows again. They could not tell that this one was
    /// ignored, so they get a `Reject`, and the person can follow again a minute later.
    /// - Returns: nil for any other follow.
    private func refusal(ofCopy activity: VerifiedActivity, to followed: AccountName) async throws(Failure)
        -> Transaction?
    {
        let follower = AccountName(activity.person.name)
        func isMarked(_ digest: [UInt8]) async throws(Failure) -> Bool {
            let mark = FederationMark.template(digest)
            return try await server.read(
                mark, from: FederationSpaces.marks, timeout: .none, consistency: .local
            ).tuple != nil
        }
        guard try await isMarked(Self.end(ofFollowOf: followed, by: follower)), try await isMarked(activity.digest)
        else {
            return nil
        }
        let fact = Fact.follow(by: follower, followed)
        let found = try await server.read(fact.template, from: fact.space, timeout: .none, consistency: .local)
        guard found.tuple == nil else { return nil }
        let isEnded = Transaction.Step.absent(space: fact.space, .init(fact.template))
        return Transaction([.init(.always, [isEnded, Self.rejection(of: activity, by: followed)])])
    }

    private static func rejection(of follow: VerifiedActivity, by followed: AccountName) -> Transaction.Step {
        var reject = OutboxEntry(.reject, by: followed.text, isByServer: true)
        reject.to = [follow.person.name]
        reject.uri = follow.id
        return reject.step()
    }

    private func follow(_ followed: AccountName, _ activity: VerifiedActivity, _ transaction: inout BlogTransaction)
        async throws
    {
        let follower = AccountName(activity.person.name)
        let fact = Fact.follow(by: follower, followed)
        let record = RemoteFollow(of: followed.text, by: follower.text, id: activity.id)
        let known = Transaction.TemplateExpression(
            RemoteFollow.template(of: followed.text, by: follower.text))
        let found = try await server.read(fact.template, from: fact.space, timeout: .none, consistency: .local)
        let isHeld = try await hold(follower, of: followed, isNew: found.tuple == nil, &transaction)
        let isWaiting = try await mustWait(found.tuple?.id, of: followed, by: follower, &transaction) || isHeld
        let follow: BlogTransaction.StepReference
        if found.tuple == nil {
            // Some instances send the very same activity when somebody follows again. Its `SeenActivity` is from the
            // follow that has ended.
            let mark = FederationMark.template(activity.digest)
            transaction.add(.takeIfAny(space: FederationSpaces.marks, .init(mark)))
            transaction.add(.absent(space: fact.space, .init(fact.template)))
            follow = transaction.add(.write(fact.fields, to: fact.space))
            transaction.add(.takeIfAny(space: FederationSpaces.people, known))
            transaction.add(.write(record.fields, to: FederationSpaces.people))
        } else {
            follow = transaction.add(.read(space: fact.space, .init(fact.template)))
            // The record keeps its id, which tells since when the person follows.
            let former = transaction.add(.read(space: FederationSpaces.people, known))
            transaction.add(.replace(former, with: record.fields))
        }
        guard !isWaiting else { return }
        var accept = OutboxEntry(.accept, by: followed.text, isByServer: true)
        accept.to = [follower.text]
        accept.uri = activity.id
        transaction.add(accept.step(object: follow.id))
    }

    /// Makes a follow wait for approval if its actor is limited or the site is not open, even if the user accepts everybody else.
    /// - Returns: whether the follow waits for this reason.
    private func hold(
        _ follower: AccountName, of followed: AccountName, isNew: Bool, _ transaction: inout BlogTransaction
    ) async throws -> Bool {
        guard isNew else {
            try await database.catchUp(.local)
            return index.read { $0.requests.hasAsked(follower, toFollow: followed) }
        }
        let record = PersonalRecord.heldFollower(by: followed, user: .name(follower))
        transaction.add(.takeIfAny(space: record.kind.space, .init(record.template)))
        let waits = index.read { state in
            state.members.access != .open
                || state.isLimited(follower) && !state.followers.contains(followed, of: follower)
        }
        guard waits else { return false }
        transaction.add(record.written)
        return true
    }

    /// Whether a follow must wait until the followed person accepts it. Adds a step that fails if the person has just changed their mind.
    /// - Parameter follow: the id of the follow; nil for a new one.
    private func mustWait(
        _ follow: TupleID?, of followed: AccountName, by follower: AccountName, _ transaction: inout BlogTransaction
    ) async throws(Failure) -> Bool {
        func find(_ record: PersonalRecord) async throws(Failure) -> TupleID? {
            try await server.read(record.template, from: BlogSpaces.own, timeout: .none, consistency: .local).tuple?.id
        }
        let approval = PersonalRecord.approvesFollowers(by: followed)
        guard let start = try await find(approval) else {
            transaction.add(.absent(space: BlogSpaces.own, .init(approval.template)))
            return false
        }
        if let follow {
            if follow < start { return false }
            let answer = try await find(PersonalRecord.approvedFollower(by: followed, user: .name(follower)))
            if let answer, follow < answer { return false }
        }
        transaction.add(.read(space: BlogSpaces.own, .init(approval.template)))
        return true
    }

    /// A remote actor accepts a local user's follow.
    /// - Returns: false if there is no such follow, or it was accepted before.
    func accept(
        _ follower: AccountName, by person: RemotePerson, _ transaction: inout BlogTransaction
    ) async throws(Failure) -> Bool {
        let fact = Fact.follow(by: follower, AccountName(person.name))
        // The `Accept` may arrive before this server has learned of the follow from the server that wrote it.
        let follow = try await server.read(
            fact.template, from: fact.space, timeout: .none, consistency: .linearizable
        ).tuple
        guard let follow else { return false }
        let known = RemoteFollow.template(of: person.name, by: follower.text)
        let former = try await server.read(
            known, from: FederationSpaces.people, timeout: .none, consistency: .local
        ).tuple
        if let former, former.id > follow.id { return false }
        let site = index.read { $0.federation.site?.person(follower.text) } ?? ""
        let record = RemoteFollow(of: person.name, by: follower.text, id: "\(site)#follows/\(follow.id)")
        transaction.add(.read(space: fact.space, .init(fact.template)))
        transaction.add(.takeIfAny(space: FederationSpaces.people, .init(known)))
        transaction.add(.write(record.fields, to: FederationSpaces.people))
        return true
    }

    // MARK: - Likes and boosts

    /// - Returns: false if the person did this before.
    private func add(_ fact: Fact, _ activity: VerifiedActivity, _ transaction: inout BlogTransaction)
        async throws(Failure) -> Bool
    {
        let found = try await server.read(fact.template, from: fact.space, timeout: .none, consistency: .local)
        guard found.tuple == nil else { return false }
        transaction.add(.absent(space: fact.space, .init(fact.template)))
        transaction.add(.write(fact.fields, to: fact.space))
        transaction.add(contentsOf: Self.steps(toRecord: fact, of: activity))
        return true
    }

    /// - Returns: false if the person has boosted the post before.
    func boost(_ post: KnownPost, _ activity: VerifiedActivity, _ transaction: inout BlogTransaction)
        async throws(Failure) -> Bool
    {
        let name = AccountName(activity.person.name)
        if activity.isClosed { transaction.set(.record(.closedBoost(of: post.id, by: name))) }
        return try await add(.boost(by: name, post: post.id, author: AccountName(post.author)), activity, &transaction)
    }
}
