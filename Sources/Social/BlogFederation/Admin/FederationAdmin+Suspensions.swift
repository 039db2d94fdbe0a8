import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// The work that follows a block. The index hides the blocked actors at once; their data is deleted after 30 days.
extension FederationAdmin {
    /// Tells local users of their lost follows, rejects suspended followers, and notes since when each actor is blocked.
    /// That note comes last, so all servers may do this at once, and an interrupted pass is repeated.
    func settleSuspensions() async throws {
        let names = index.read(\.federation.suspensions.unsettledActors).sorted()

        var losses: [Loss: (followers: Int, followed: Int)] = [:]
        for batch in names.batches(of: 500) { index.read { Self.addLosses(of: batch, to: &losses, in: $0) } }
        for (loss, count) in losses {
            try await database.tell(
                loss.user,
                .severed(target: loss.target, rule: loss.rule, followers: count.followers, followed: count.followed))
        }
        // An actor who was blocked together with its instance is settled, but still follows when the instance's block ends.
        let follows = index.read { state in
            let blocked = state.federation.suspensions.blockedAlone(settling: names)
            return Self.followsToReject(
                by: blocked.filter { !state.federation.follows.users(followedBy: $0).isEmpty }, in: state)
        }
        for batch in follows.batches(of: 100) { try await database.reject(batch) }
        try await Array(names).forEachConcurrently { [self] name in
            let unsettled = index.read { state in
                state.federation.suspensions.isUnsettled(name)
                    ? state.federation.actors[name] : nil
            }
            guard var person = unsettled else { return }
            // The step fails if another server has just changed the actor.
            let stored = Template(exactly: person.fields)
            person.blockedSince = person.blockedSince == nil ? clock.now.milliseconds : nil
            var transaction = BlogTransaction(federating: .nothing)
            transaction.replace(stored, in: FederationSpaces.people, with: person.fields)
            try await log.leftOut.skipIfRefused("actor", of: name, from: .job) {
                try await database.commitUnlessChanged(transaction)
            }
        }
    }

    /// Deletes the data of actors whose block can no longer be lifted without loss.
    func purgeSuspended(_ permit: JobPermit) async throws {
        // A restore may have brought back a block that was lifted, so it starts the 30 days again.
        guard await federation.isRealSite() else { return }
        let restored = index.read { $0.settings.origin.value?.restored } ?? .epoch
        for name in index.read(\.federation.suspensions.hiddenActors).sorted() {
            let isDue = index.read { state in
                guard let person = state.federation.actors[name], let since = person.blockedSince else {
                    return false
                }
                // The rule for a handle may be meant for another account that has it.
                if !state.federation.rules.blocks(person.host), state.federation.actors.isShared(handle: person.handle)
                {
                    return false
                }
                return max(WallTime(milliseconds: since), restored)
                    + .milliseconds(FederationLimits.suspensionMilliseconds) <= permit.time
                    && state.federation.rules.blocks(person)
                    && (state.people.hasPosts(by: name) || state.people.hasReacted(name)
                        || state.federation.follows.isLinked(name))
            }
            guard isDue else { continue }
            try await log.leftOut.skipIfRefused("actor", of: name, from: .job) {
                try await federation.deleteData(of: name)
            }
        }
    }
}

/// A local user who loses follows by a rule.
private struct Loss: Hashable {
    var user: AccountName
    var target: String
    var rule: TupleID
}

extension FederationAdmin {
    private static func addLosses(
        of names: ArraySlice<AccountName>, to losses: inout [Loss: (followers: Int, followed: Int)],
        in state: BlogIndex.State
    ) {
        for name in names where state.federation.follows.isLinked(name) {
            guard let block = state.federation.actors[name].flatMap(state.federation.rules.block) else { continue }
            func loss(of user: AccountName) -> Loss {
                Loss(user: user, target: block.rule.host, rule: block.id)
            }
            for user in state.federation.follows.users(followedBy: name) where state.followers.contains(name, of: user)
            {
                losses[loss(of: user), default: (0, 0)].followers += 1
            }
            for user in state.followers.names(of: name) { losses[loss(of: user), default: (0, 0)].followed += 1 }
        }
    }

    /// An instance that still gets posts for its other users would show them to a suspended follower, too.
    private static func followsToReject(by names: Set<AccountName>, in state: BlogIndex.State) -> [RemoteFollowTable
        .Incoming]
    {
        names.flatMap { name -> [RemoteFollowTable.Incoming] in
            guard let person = state.federation.actors[name], state.federation.rules.blocks(person),
                !state.federation.rules.blocks(person.host)
            else { return [] }
            return state.federation.follows.users(followedBy: name).compactMap { user in
                state.federation.follows.follow(of: user, by: name).map { (user, name, $0) }
            }
        }
    }
}

extension BlogDatabase {
    /// Ends follows by remote actors, and sends each of them a `Reject`.
    func reject(_ follows: some Sequence<RemoteFollowTable.Incoming>) async throws {
        var transaction = BlogTransaction(federating: .nothing)
        for (name, follower, follow) in follows {
            let fact = Fact.follow(by: follower, name)
            var entry = OutboxEntry(.reject, by: name.text, isByServer: true, object: follow.tuple)
            entry.to = [follower.text]
            entry.uri = follow.id
            transaction.add(
                .take(space: FederationSpaces.people, .init(RemoteFollow.template(of: name.text, by: follower.text))))
            transaction.add(contentsOf: [.takeIfAny(space: fact.space, .init(fact.template)), entry.step()])
        }
        if !transaction.steps.isEmpty { try await commit(transaction) }
    }
}
