import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Makes a restored site agree with other instances about follows, blocks and suspensions.
extension RestoreService {
    /// Call this after the follows that have ended are removed. It is safe to repeat.
    func repeatFollows(of later: LatestState, _ writer: RestoreWriter) async throws {
        try await database.catchUp(.local)
        guard let carried = later.follows, let present = index.read({ CarriedFollows.current(in: $0) }) else { return }
        try await dropActivities(contradicting: carried, later)
        try await repeatActors(carried.actors, writer)
        for (follow, isAccepted) in carried.incoming where present.incoming[follow] != isAccepted {
            try await writer.write("follow", of: AccountName(follow.follower), restricts: false) {
                try await restore(incoming: follow, isAccepted: isAccepted)
            }
        }
        for (follow, sent) in carried.outgoing {
            try await writer.write("follow", of: AccountName(follow.follower), restricts: false) {
                try await restore(outgoing: follow, sent)
            }
        }
        try await CarriedWithdrawals(database: database).send(of: later, writer)
        try await resendBlocks(liftedIn: later, writer)
        // A restore does not lift a suspension again, so other instances must learn that it is back.
        let suspended = index.read { $0.accounts.all.filter { $0.standing == .suspended } }
        for account in suspended where later.accounts[account.name.key]?.standing == .active {
            let entry = OutboxEntry(.profile, by: account.name.text, isByServer: true, object: account.id)
            try await database.commit(BlogTransaction([entry.step()], federating: .nothing))
        }
    }

    /// The backup's outbox has activities that the original site has sent since. A second delivery would undo what followed them.
    private func dropActivities(contradicting carried: CarriedFollows, _ later: LatestState) async throws {
        let incoming = Set(carried.incoming.keys.map { RemoteFollow(of: $0.followed, by: $0.follower, id: "") })
        var outdated: [TupleID] = []
        try await database.forEach(OutboxEntry.template, in: FederationSpaces.out) { stored in
            // An earlier attempt may have written the newer entries.
            guard let entry = OutboxEntry(stored), let other = entry.to.first,
                clock.time(of: stored.id) < restored?.time ?? .distantFuture || entry.action == .follow
            else { return }
            let block = Fact.block(by: AccountName(entry.person), AccountName(other))
            // A block from after the backup has another tuple now.
            let isBlockedAnew = later.blockIDs[block.fields].map { id in index.read { $0.facts[id] == nil } } ?? false
            let isFollowed = carried.outgoing[RemoteFollow(of: other, by: entry.person, id: "")] != nil
            let isFollower = incoming.contains(RemoteFollow(of: entry.person, by: other, id: ""))
            let isOutdated =
                switch entry.action {
                // A follow that still waits for its `Accept` gets a new entry.
                case .follow: true
                case .undoFollow: isFollowed
                case .reject: isFollower
                case .block: isFollowed || isFollower || isBlockedAnew
                case .undoBlock: isBlockedAnew
                case .post, .edit, .deleting, .delete, .boost, .like, .undoBoost, .undoLike, .accept, .profile,
                    .deleteAccount, .move, .report, .refresh, .pin, .unpin, .vote, .requestQuote, .acceptQuote,
                    .rejectQuote, .revokeQuote, .acceptReply, .rejectReply, .forward:
                    false
                }
            if isOutdated { outdated.append(stored.id) }
        }
        for id in outdated { _ = try await server.take(id, from: FederationSpaces.out) }
    }

    /// The next activity of such an actor, or a look at the profile, fetches the whole document.
    private func repeatActors(_ actors: Set<RemotePerson>, _ writer: RestoreWriter) async throws {
        let suspended = Set(actors.filter(\.isSuspended).map(\.id))
        for var person in index.read(\.federation.actors.all).compactMap(\.account.remote)
        where person.isSuspended != suspended.contains(person.id) {
            (person.isSuspended, person.fetched) = (!person.isSuspended, 0)
            var transaction = BlogTransaction(federating: .nothing)
            transaction.replace(RemotePerson.template(id: person.id), in: FederationSpaces.people, with: person.fields)
            try await writer.write("actor", of: AccountName(person.name), restricts: person.isSuspended) {
                try await database.commitUnlessChanged(transaction)
            }
        }
        for actor in actors where index.read({ $0.federation.actors.person(id: actor.id) }) == nil {
            try await addIfUnknown(actor, writer)
        }
    }

    func addIfUnknown(_ actor: RemotePerson, _ writer: RestoreWriter) async throws {
        let checks = [RemotePerson.template(id: actor.id), RemotePerson.template(name: actor.name)].map {
            Transaction.Step.absent(space: FederationSpaces.people, .init($0))
        }
        try await writer.write("actor", of: AccountName(actor.name)) {
            try await database.commitUnlessChanged(
                BlogTransaction(checks + [.write(actor.fields, to: FederationSpaces.people)], federating: .nothing))
        }
    }

    private func restore(incoming follow: RemoteFollow, isAccepted: Bool) async throws {
        let (follower, followed) = (AccountName(follow.follower), AccountName(follow.followed))
        guard index.read({ $0.isLocal(followed) && $0.federation.actors.contains(follower) }),
            index.read({ !$0.blocks.areApart(follower, followed) })
        else { return }
        var transaction = BlogTransaction(federating: .nothing)
        transaction.endFollow(of: followed, by: follower)
        let fact = Fact.follow(by: follower, followed)
        transaction.add(.write(fact.fields, to: fact.space))
        transaction.add(.write(follow.fields, to: FederationSpaces.people))
        if isAccepted { transaction.set(.record(PersonalRecord.approvedFollower(by: followed, user: .name(follower)))) }
        try await database.commit(transaction)
    }

    /// A follow that is not accepted is requested again, because its `Follow` may never have left. So is one whose id is unknown.
    private func restore(outgoing follow: RemoteFollow, _ sent: CarriedFollows.Outgoing) async throws {
        let (follower, followed) = (AccountName(follow.follower), AccountName(follow.followed))
        let isNeeded = index.read { state in
            state.isLocal(follower) && state.federation.actors.contains(followed)
                && !state.followers.contains(follower, of: followed) && !state.blocks.areApart(follower, followed)
        }
        guard isNeeded else { return }
        var transaction = BlogTransaction(federating: .nothing)
        transaction.endFollow(of: followed, by: follower)
        let fact = Fact.follow(by: follower, followed)
        let written = transaction.add(.write(fact.fields, to: fact.space))
        if let id = sent.id { transaction.add(SentID.step(id, of: written.id, by: follower.text)) }
        if sent.isAccepted, let id = sent.id, let site = index.read(\.federation.site) {
            let accepted = RemoteFollow(of: followed.text, by: follower.text, id: site.follow(by: follower.text, id))
            transaction.add(.write(accepted.fields, to: FederationSpaces.people))
        } else {
            var entry = OutboxEntry(.follow, by: follower.text, isByServer: true)
            entry.to = [followed.text]
            transaction.add(entry.step(object: written.id))
        }
        try await database.commit(transaction)
    }
}
