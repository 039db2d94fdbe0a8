import Sodium
import Federation
import TupleSpace

/// Decides which posts other instances may know, and which activities they receive.
extension BlogIndex.State {
    /// Whether a local account has exactly this name.
    func isLocal(_ name: AccountName) -> Bool { accounts[name.key]?.name == name }

    /// Whether this account is also active. Other instances get no documents of suspended people.
    func isActiveLocal(_ name: AccountName) -> Bool { isLocal(name) && accounts[name.key]?.standing == .active }

    /// Whether the person counts as local. If there are no remote posts, everybody does.
    func isLocalUser(_ person: BlogIndex.Person) -> Bool { federation.posts.isEmpty || !person.name.isRemote }

    /// Whether the post is by a local account, and everybody may read it. Other instances can fetch only such posts.
    func isPublic(_ post: TupleID) -> Bool {
        guard federation.posts[post] == nil, let author = author(ofPost: post) else { return false }
        return isLocal(author) && isForAll(post)
    }

    /// Whether a local post is delivered to other instances. Posts that are not public go only to their remote readers.
    func isSent(_ post: TupleID) -> Bool {
        guard federation.posts[post] == nil, let author = author(ofPost: post), isLocal(author) else { return false }
        guard let limited = limited[post] else { return isForAll(post) }
        guard !limited.isBackfilled, !limited.details.isMembersOnly, !isPrivate(topic: limited.topic) else {
            return false
        }
        switch limited.visibility {
        case .public, .unlisted: return true
        case .private, .direct: return reachesRemoteFollowers(post) || limited.audience.contains(where: \.isRemote)
        }
    }

    /// Whether a followers-only post goes to remote followers. That is decided when it is written.
    func reachesRemoteFollowers(_ post: TupleID) -> Bool { sharedPosts[post] != nil }

    /// Whether a reply goes only to the remote author of its parent, who has not approved it.
    func isHeld(_ post: TupleID) -> Bool {
        parent(of: post).map { $0.author.isRemote && permission(ofReply: post, to: $0.post) != .given } ?? false
    }

    /// See `OutboxEntry.seal`.
    var outboxSeal: UInt64? {
        seal("outbox")
    }

    /// Whether other instances may have a local post, so that they must learn of its deletion. Its topic may have
    /// become private since.
    func mayBeFederated(_ post: TupleID) -> Bool {
        guard federation.posts[post] == nil, let header = posts[post], isLocal(people[header.author].name) else {
            return false
        }
        let limited = limited[post]
        if limited?.details.isMembersOnly == true { return false }
        switch limited?.visibility ?? .public {
        case .public, .unlisted: break
        case .private where reachesRemoteFollowers(post): break
        case .private, .direct: guard limited?.audience.contains(where: \.isRemote) ?? false else { return false }
        }
        let topic = limited?.topic ?? topics.key(of: header.topic)
        guard isPrivate(topic: topic) else { return true }
        // An imported post has an old id, but its tuple is from the time of the import.
        let written = limited.map { $0.isBackfilled ? $0.tuple : post } ?? post
        return topicRights.privateSince(topic).map { written < $0 } ?? true
    }

    /// The steps that write the outbox entries for an action.
    /// - Parameters:
    ///   - person: the user who acts; nil if only the action names somebody.
    ///   - isByServer: whether the transaction runs with a server's rights.
    func outboxSteps(for action: LocalAction, by person: AccountName?, isByServer: Bool) -> [Transaction.Step] {
        func makeEntry(_ action: OutboxEntry.Action, by name: AccountName? = nil, on id: TupleID? = nil) -> OutboxEntry
        {
            var entry = OutboxEntry(
                action, by: (name ?? person)?.text ?? "", isByServer: isByServer, object: id ?? .zero)
            if !isByServer { entry.seal = outboxSeal }
            return entry
        }
        func profile(of name: AccountName) -> OutboxEntry { makeEntry(.profile, by: name, on: accounts[name.key]?.id) }
        switch action {
        case .nothing: return []
        case .changeProfile(let name, let account): return [profile(of: name).step(object: account?.id)]
        case .deleteAccount(let name, let account):
            return [makeEntry(.deleteAccount, by: name).step(object: account.id)]
        case .delete(let id, let author, let canUndo):
            guard mayBeFederated(id) else { return [] }
            var entry = makeEntry(canUndo ? .deleting : .delete, by: author, on: id)
            // Nobody else may learn that there was such a post. Its id tells when it was written.
            if let visibility = limited.visibility(of: id), visibility.isClosed {
                // Former followers still have their copies.
                let holders = reactors(to: id) + (sharedPosts[id] ?? [])
                entry.to = Set(remoteUsers(whoHave: id) + holders).sorted().map(\.text)
                entry.isForFollowers = reachesRemoteFollowers(id)
                if entry.to.isEmpty, !entry.isForFollowers { return [] }
            }
            return [entry.step()]
        case .restore(let id, let author): return [Self.endOfDeletion(of: id, by: author)]
        case .post(let post, let written, let quoted):
            var request = makeEntry(.requestQuote)
            request.post = quoted ?? .zero
            // An instance whose posts have no rule for quotes does not know the request. GoToSocial responds to it with 500.
            let asks = federation.posts[request.post] != nil && details(of: request.post)?.quoteRule != nil
            let entries = [makeEntry(.post)] + (asks ? [request] : [])
            return mayLeave(post) ? entries.map { $0.step(object: written.id) } : []
        case .vote(let post, let options):
            return (federation.posts[post] == nil ? [] : options).map { option in
                var entry = makeEntry(.vote)
                entry.post = post
                entry.subject = option
                return entry.step()
            }
        case .pin(let post, let isSet):
            let isKnown = isPublic(post) || reachesRemoteFollowers(post) && isSent(post)
            return isKnown ? [makeEntry(isSet ? .pin : .unpin, on: post).step()] : []
        case .edit(let id, let newVersion):
            // An edit may be the first to mention a remote user.
            return isSent(id) || mayLeave(newVersion) ? [makeEntry(.edit, on: id).step()] : []
        case .acceptFollower(let name, let follow):
            guard name.isRemote, let person else { return [] }
            var entry = makeEntry(.accept)
            entry.to = [name.text]
            entry.uri = federation.followers[person]?[name]?.id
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
    func steps(toRefresh post: TupleID, asNew isNew: Bool = false) -> [Transaction.Step] {
        guard isSent(post), let author = author(ofPost: post) else { return [] }
        return [OutboxEntry(isNew ? .post : .refresh, by: author.text, isByServer: true, object: post).step()]
    }

    /// Addresses the entry for a fact that `step` writes or takes.
    private func steps(toSend entry: OutboxEntry, about fact: Fact, _ step: LocalAction.Step) -> [Transaction.Step] {
        var entry = entry
        var more: [Transaction.Step] = []
        switch fact {
        case .favourite(_, let post, _), .boost(_, let post, _): entry.post = post
        case .follow(let follower, let name) where follower.isRemote:
            entry.to = [follower.text]
            entry.uri = federation.followers[name]?[follower]?.id
            let record = RemoteFollow.template(of: name.text, by: follower.text)
            more.append(.takeIfAny(space: FederationSpaces.people, .init(record)))
        case .block(_, let other), .follow(_, let other): entry.to = [other.text]
        default: return []
        }
        return [entry.step(object: step.id)] + more
    }

    /// Whether other instances learn of a new post.
    func mayLeave(_ post: Post?) -> Bool {
        guard let post, !post.isBackfilled, !post.isMembersOnly, isLocal(post.user) else { return false }
        switch post.visibility {
        case .public, .unlisted: break
        case .private where post.limited?.isShared == true: break
        case .private, .direct: guard post.limited?.audience.contains(where: \.isRemote) ?? false else { return false }
        }
        return topicRights.isEmpty || !isPrivate(topic: TopicTable.key(post.topic))
    }

    /// The outbox action for a fact; nil if no other instance needs to know.
    private func action(of fact: Fact, isUndone: Bool) -> OutboxEntry.Action? {
        switch fact {
        case .favourite(_, _, let author): return author.isRemote ? isUndone ? .undoLike : .like : nil
        case .boost(_, let post, _):
            guard !limited.isMembersOnly(post) else { return nil }
            // If the post is gone or hidden, other instances still have to learn that the boost is undone.
            guard author(ofPost: post).map(isSuspended) ?? true ? isUndone : isForAll(post) else { return nil }
            return isUndone ? .undoBoost : .boost
        case .block(_, let other): return other.isRemote ? isUndone ? .undoBlock : .block : nil
        case .follow(let follower, let followed):
            if follower.isRemote { return .reject }
            return followed.isRemote ? isUndone ? .undoFollow : .follow : nil
        default: return nil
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
        // Older servers cannot send pins. Other instances still find them in the user's collection.
        if case .pin = action, !offers(.remotePins) { return [] }
        let isByServer = transaction.credential == .user(BlogSpaces.server)
        if isByServer, let step = action.serverEntryAboutAccount { return [step] }
        return index.read { $0.outboxSteps(for: action, by: transaction.user, isByServer: isByServer) }
    }

    private func isFederated() async throws(Failure) -> Bool {
        if index.isServing { return index.read(\.federation.isOn) }
        // An incomplete index may not know the setting, and no other instance would learn of the action.
        return try await federationSetting(.linearizable)?.setting.state == .on
    }

    /// The setting as the cluster has it.
    func federationSetting(
        _ consistency: Consistency
    ) async throws(Failure) -> (id: TupleID, setting: FederationSetting)? {
        let found = try await server.read(
            FederationSetting.template, from: BlogSpaces.settings, timeout: .none, consistency: consistency)
        return found.tuple.flatMap { stored in FederationSetting(stored.tuple.fields).map { (stored.id, $0) } }
    }

    /// Federates an action again that was finished after its transaction. Other instances may have received the earlier
    /// state.
    func federateAgain(_ action: LocalAction, as user: SignedInUser) async throws {
        let steps = try await outboxSteps(for: BlogTransaction(for: user, federating: action))
        if !steps.isEmpty { try await submit(BlogTransaction(steps)) }
    }
}
