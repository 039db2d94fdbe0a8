import BlogIndexing
import BlogModel
import Federation
import TupleSpace

/// Makes the steps that write outbox entries. They belong in the transaction of their action, so that no crash can
/// separate the two.
package struct OutboxSteps {
    let state: BlogIndex.State

    package init(state: BlogIndex.State) { self.state = state }

    /// See `OutboxEntry.seal`.
    package var seal: UInt64? {
        state.seal("outbox")
    }

    /// The steps that write the outbox entries for an action.
    /// - Parameters:
    ///   - person: the user who acts; nil if only the action names somebody.
    ///   - isByServer: whether the transaction runs with a server's rights.
    func steps(for action: LocalAction, by person: AccountName?, isByServer: Bool) -> [Transaction.Step] {
        func makeEntry(_ action: OutboxEntry.Action, by name: AccountName? = nil, on id: TupleID? = nil) -> OutboxEntry
        {
            var entry = OutboxEntry(
                action, by: (name ?? person)?.text ?? "", isByServer: isByServer, object: id ?? .zero)
            if !isByServer { entry.seal = seal }
            return entry
        }
        func profile(of name: AccountName) -> OutboxEntry {
            makeEntry(.profile, by: name, on: state.accounts[name.key]?.id)
        }
        switch action {
        case .nothing: return []
        case .changeProfile(let name, let account): return [profile(of: name).step(object: account?.id)]
        case .deleteAccount(let name, let account):
            return [makeEntry(.deleteAccount, by: name).step(object: account.id)]
        case .delete(let id, let author, let canUndo):
            guard state.federatedPosts.mayBeFederated(id) else { return [] }
            var entry = makeEntry(canUndo ? .deleting : .delete, by: author, on: id)
            // Nobody else may learn that there was such a post. Its id tells when it was written.
            if let visibility = state.limited.visibility(of: id), visibility.isClosed {
                // Former followers still have their copies.
                let holders = state.reactions.reactors(to: id) + state.federatedPosts.addressees(ofShared: id)
                entry.to = Set(remoteUsers(whoHave: id) + holders).sorted().map(\.text)
                entry.isForFollowers = state.federatedPosts.reachesRemoteFollowers(id)
                if entry.to.isEmpty, !entry.isForFollowers { return [] }
            } else {
                entry.mentioned = remoteActors(addressedBy: id).map(\.text)
            }
            return [entry.step()]
        case .restore(let id, let author): return [Self.endOfDeletion(of: id, by: author)]
        case .post(let post, let written, let quoted):
            var request = makeEntry(.requestQuote)
            request.post = quoted ?? .zero
            let entries = [makeEntry(.post)] + (needsRequest(toQuote: request.post) ? [request] : [])
            return state.federatedPosts.mayLeave(post) ? entries.map { $0.step(object: written.id) } : []
        case .vote(let post, let options):
            return (state.federation.posts[post] == nil ? [] : options).map { option in
                var entry = makeEntry(.vote)
                entry.post = post
                entry.subject = option
                return entry.step()
            }
        case .pin(let post, let isSet):
            let isKnown =
                state.federatedPosts.isPublic(post)
                || state.federatedPosts.reachesRemoteFollowers(post) && state.federatedPosts.isSent(post)
            return isKnown ? [makeEntry(isSet ? .pin : .unpin, on: post).step()] : []
        case .edit(let id, let newVersion):
            // An edit may be the first to mention a remote user.
            return state.federatedPosts.isSent(id) || state.federatedPosts.mayLeave(newVersion)
                ? [makeEntry(.edit, on: id).step()] : []
        case .correct(let id, let author, let found):
            return state.federatedPosts.isSent(id) ? [makeEntry(.edit, by: author, on: id).step(object: found?.id)] : []
        case .acceptFollower(let name, let follow):
            guard name.isRemote, let person else { return [] }
            var entry = makeEntry(.accept)
            entry.to = [name.text]
            entry.uri = state.federation.follows.follow(of: person, by: name)?.id
            return [entry.step(object: follow.id)]
        case .move(let record):
            guard let person else { return [] }
            return [profile(of: person).step(), makeEntry(.move).step(object: record.id)]
        case .add(let fact, let step):
            return self.action(of: fact, isUndone: false).map { steps(toSend: makeEntry($0), about: fact, step) } ?? []
        case .remove(let fact, let step):
            return self.action(of: fact, isUndone: true).map { steps(toSend: makeEntry($0), about: fact, step) } ?? []
        }
    }

    /// The steps that send a local post again, because its totals or approvals have changed.
    /// - Parameter isNew: whether the author's followers get the post for the first time.
    package func steps(toRefresh post: TupleID, asNew isNew: Bool = false) -> [Transaction.Step] {
        guard state.federatedPosts.isSent(post), let author = state.author(ofPost: post) else { return [] }
        let entry = OutboxEntry(isNew ? .post : .refresh, by: author.text, isByServer: true, object: post)
        guard isNew, let quoted = state.quoted(by: post), needsRequest(toQuote: quoted),
            state.author(ofPost: quoted) != state.parent(of: post)?.author
        else { return [entry.step()] }
        // The request contains the post, so it was held back, too.
        var request = entry
        (request.action, request.post) = (.requestQuote, quoted)
        return [entry.step(), request.step()]
    }

    /// An instance whose posts have no rule for quotes does not know the request. GoToSocial responds to it with 500.
    private func needsRequest(toQuote post: TupleID) -> Bool {
        state.federation.posts[post] != nil && state.details(of: post)?.quoteRule != nil
    }

    /// The remote actors whom a post mentions, replies to or quotes.
    package func remoteActors(addressedBy post: TupleID) -> [AccountName] {
        let claims = state.claims.all(of: post)
        let authors = [claims?.parent?.author, claims?.quoted.flatMap(state.author(ofPost:))].compactMap { $0 }
        let mentioned = state.federation.handles(mentionedIn: post).compactMap {
            state.federation.account(handle: $0)?.name
        }
        return Set(mentioned + authors).filter(\.isRemote).sorted()
    }

    /// The remote users whom a post that is not for everybody names, in alphabetical order.
    private func remoteUsers(whoHave post: TupleID) -> [AccountName] {
        let audience = (state.limited[post]?.audience ?? []).filter(\.isRemote)
        var people = Set(audience.compactMap { state.federation.account(named: $0)?.name })
        // Somebody may have written another name of the same person, such as `bea@www.b.example`.
        let others = audience.filter { state.federation.account(named: $0) == nil }
        if !others.isEmpty {
            people.formUnion(
                state.federation.actors.names.filter { name in others.contains { $0.isVariant(of: name) } })
        }
        return people.sorted()
    }

    /// Addresses the entry for a fact that `step` writes or takes.
    private func steps(toSend entry: OutboxEntry, about fact: Fact, _ step: LocalAction.Step) -> [Transaction.Step] {
        var entry = entry
        var more: [Transaction.Step] = []
        switch fact {
        case .favourite(_, let post, _), .boost(_, let post, _): entry.post = post
        case .follow(let follower, let name) where follower.isRemote:
            entry.to = [follower.text]
            entry.uri = state.federation.follows.follow(of: name, by: follower)?.id
            let record = RemoteFollow.template(of: name.text, by: follower.text)
            more.append(.takeIfAny(space: FederationSpaces.people, .init(record)))
        case .block(_, let other), .follow(_, let other): entry.to = [other.text]
        case .reply, .details, .edit, .quote, .quotePolicy, .withdrawnQuote, .bookmark, .mute, .followedTopic, .cleared,
            .dismissed, .record:
            return []
        }
        return [entry.step(object: step.id)] + more
    }

    /// The outbox action for a fact; nil if no other instance needs to know.
    private func action(of fact: Fact, isUndone: Bool) -> OutboxEntry.Action? {
        switch fact {
        case .favourite(_, _, let author): return author.isRemote ? isUndone ? .undoLike : .like : nil
        case .boost(_, let post, _):
            guard state.limited.reach(of: post) == .anywhere else { return nil }
            // If the post is gone or hidden, other instances still have to learn that the boost is undone.
            guard state.author(ofPost: post).map(state.isSuspended) ?? true ? isUndone : state.audiences.isForAll(post)
            else { return nil }
            return isUndone ? .undoBoost : .boost
        case .block(_, let other): return other.isRemote ? isUndone ? .undoBlock : .block : nil
        case .follow(let follower, let followed):
            if follower.isRemote { return .reject }
            return followed.isRemote ? isUndone ? .undoFollow : .follow : nil
        case .reply, .details, .edit, .quote, .quotePolicy, .withdrawnQuote, .bookmark, .mute, .followedTopic, .cleared,
            .dismissed, .record:
            return nil
        }
    }

    /// Nobody learns of a deletion that was undone within a minute. After that, the tuple is gone, and the deletion was sent.
    private static func endOfDeletion(of id: TupleID, by author: AccountName) -> Transaction.Step {
        // The other fields say who must learn of it.
        let entry = OutboxEntry(.deleting, by: author.text, isByServer: true, object: id)
        return .takeIfAny(
            space: FederationSpaces.out, .init(entry.sameAction))
    }
}

extension BlogDatabase {
    /// The steps that write the outbox entries for a transaction. There are none unless federation is on.
    func outboxSteps(for transaction: BlogTransaction) async throws(Failure) -> [Transaction.Step] {
        guard let action = transaction.action, action != .nothing, try await isFederated() else { return [] }
        let isByServer = transaction.credential == .user(BlogSpaces.server)
        if isByServer, let step = action.serverEntryAboutAccount { return [step] }
        return index.read { OutboxSteps(state: $0).steps(for: action, by: transaction.user, isByServer: isByServer) }
    }

    private func isFederated() async throws(Failure) -> Bool {
        if index.isServing { return index.read(\.federation.isOn) }
        // An incomplete index may not know the setting, and no other instance would learn of the action.
        return try await federationSetting(.linearizable)?.setting.state == .on
    }

    /// The setting as the cluster has it.
    package func federationSetting(
        _ consistency: Consistency
    ) async throws(Failure) -> (id: TupleID, setting: FederationSetting)? {
        let found = try await server.read(
            FederationSetting.template, from: BlogSpaces.settings, timeout: .none, consistency: consistency)
        return found.tuple.flatMap { stored in FederationSetting(stored.tuple.fields).map { (stored.id, $0) } }
    }

    /// Federates an action again that was finished after its transaction. Other instances may have received the earlier
    /// state.
    package func federateAgain(_ action: LocalAction, as user: SignedInUser) async throws {
        let steps = try await outboxSteps(for: BlogTransaction(for: user, federating: action))
        if !steps.isEmpty { try await submit(BlogTransaction(steps)) }
    }
}
