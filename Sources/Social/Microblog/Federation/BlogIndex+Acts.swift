import Federation
import TupleSpace

/// Which posts other servers may know, and which acts they learn of.
extension BlogIndex.State {
    /// Whether an account here has exactly this name.
    func isFromHere(_ name: AccountName) -> Bool { accounts[name.key]?.name == name }

    /// Whether this account is also active. Other servers get no documents of suspended people.
    func isActiveHere(_ name: AccountName) -> Bool { isFromHere(name) && accounts[name.key]?.standing == .active }

    /// Whether the person counts as one of this site. Without posts from other servers, all people do.
    func isHere(_ person: BlogIndex.Person) -> Bool { federation.posts.isEmpty || !person.name.isRemote }

    /// Whether the post is by an account here, and everybody may read it. Other servers can fetch only such posts.
    func isPublic(_ post: UInt64) -> Bool {
        guard federation.posts[post] == nil, let author = author(ofPost: post) else { return false }
        return isFromHere(author) && isForAll(post)
    }

    /// Whether a post by somebody here is sent to other servers. Posts that are not public are sent only to their readers there.
    func isSent(_ post: UInt64) -> Bool {
        guard federation.posts[post] == nil, let author = author(ofPost: post), isFromHere(author) else { return false }
        guard let limited = limited[post] else { return isForAll(post) }
        guard !limited.isBackfilled, !isPrivate(topic: limited.topic) else { return false }
        switch limited.visibility {
        case .public, .unlisted: return true
        // Nothing may leave any more once everybody can become a follower.
        case .private: return sharedPosts.contains(post) && requests.approves(author)
        case .direct: return limited.audience.contains(where: \.isRemote)
        }
    }

    /// Whether other servers may have a post by somebody here, so that they must learn of its deletion. Its topic may have become private since, and
    /// its author may no longer approve followers.
    func mayBeElsewhere(_ post: UInt64) -> Bool {
        guard federation.posts[post] == nil, let place = posts[post], isFromHere(people[Int(place.author)].name) else {
            return false
        }
        let limited = limited[post]
        switch limited?.visibility ?? .public {
        case .public, .unlisted: break
        case .private: guard sharedPosts.contains(post) else { return false }
        case .direct: guard limited?.audience.contains(where: \.isRemote) ?? false else { return false }
        }
        let topic = limited?.topic ?? topics.key(of: place.topic)
        guard isPrivate(topic: topic) else { return true }
        // An imported post has an old id, but its tuple is from the time of the import.
        let written = limited.map { $0.isBackfilled ? $0.tuple : post } ?? post
        return topicRights.privateSince(topic).map { written < $0 } ?? true
    }

    /// The steps that tell other servers what a transaction does.
    /// - Parameters:
    ///   - steps: those of the transaction so far.
    ///   - person: who acts; nil if only the deed names somebody.
    ///   - isByServer: whether the transaction runs with a server's rights.
    func acts(
        telling deed: LocalAction, in steps: [Transaction.Step], by person: AccountName?, isByServer: Bool
    ) -> [Transaction.Step] {
        func act(_ action: OutboxEntry.Action, by name: AccountName? = nil, on id: TupleID? = nil) -> OutboxEntry {
            OutboxEntry(
                action, by: (name ?? person)?.text ?? "", isByServer: isByServer, object: id?.rawValue ?? 0)
        }
        func profile(of name: AccountName) -> OutboxEntry { act(.profile, by: name, on: accounts[name.key]?.id) }
        // The account's tuple, which the transaction replaces.
        let account = steps.lazy.compactMap { step -> Transaction.Field? in
            if case .replace(let number, _) = step { .id(ofStep: number) } else { nil }
        }.first
        switch deed {
        case .changeProfile(let name), .suspend(let name), .undo(.suspend(let name)):
            return [profile(of: name).step(object: account)]
        case .deleteAccount(let name): return [act(.deleteAccount, by: name).step(object: account)]
        case .delete(let id, let author):
            guard mayBeElsewhere(id.rawValue) else { return [] }
            var act = act(.deleting, by: author, on: id)
            // Nobody else may learn that there was such a post. Its id tells when it was written.
            if let visibility = limited.visibility(of: id.rawValue), visibility.isClosed {
                act.to = peopleElsewhere(whoHave: id.rawValue).map(\.text)
                act.isForFollowers = visibility == .private
                if act.to.isEmpty, !act.isForFollowers { return [] }
            }
            return [act.step()]
        case .undo(.delete(let id, let author)): return [Self.endOfDeletion(of: id, by: author)]
        case _ where person == nil: return []
        case .post(let id): return mayLeave(Post(writtenAt: id, by: steps)) ? [act(.post).step(object: id)] : []
        case .edit(let id):
            // An edit may be the first to mention somebody elsewhere.
            let isSent = isSent(id.rawValue) || steps.contains { mayLeave($0.newVersion(ofPostBy: person)) }
            return isSent ? [act(.edit, on: id).step()] : []
        case .acceptFollower(let name):
            guard name.isRemote, let person, let follow = Fact.follow(by: name, person).place(in: steps) else {
                return []
            }
            var act = act(.accept)
            (act.to, act.uri) = ([name.text], federation.followers[person]?[name]?.id)
            return [act.step(object: .id(ofStep: follow))]
        case .move:
            guard let person, let record = PersonalRecord.Kind.successor.place(in: steps) else { return [] }
            return [profile(of: person).step(), act(.move).step(object: .id(ofStep: record))]
        case .like, .boost, .block, .follow, .removeFollower, .undo(.like), .undo(.boost), .undo(.block),
            .undo(.follow):
            guard let (number, fact) = Fact.first(in: steps), let action = action(of: fact, deed) else { return [] }
            var act = act(action)
            var more: [Transaction.Step] = []
            switch fact {
            case .favourite(_, let post, _), .boost(_, let post, _): act.post = post
            case .block(_, let other): act.to = [other.text]
            case .follow(person, let other): act.to = [other.text]
            case .follow(let follower, let name):
                (act.to, act.uri) = ([follower.text], federation.followers[name]?[follower]?.id)
                let record = RemoteFollow.template(of: name.text, by: follower.text)
                more.append(.takeIfAny(space: FederationSpaces.people, .init(record)))
            default: return []
            }
            return [act.step(object: .id(ofStep: number))] + more
        // Other servers do not know who may quote a post.
        case .nothing, .withdrawQuote, .undo: return []
        }
    }

    /// Whether other servers learn of a new post.
    private func mayLeave(_ post: Post?) -> Bool {
        guard let post, !post.isBackfilled, isFromHere(post.user) else { return false }
        switch post.visibility {
        case .public, .unlisted: break
        case .private: guard post.limited?.isShared ?? false, requests.approves(post.user) else { return false }
        case .direct: guard post.limited?.audience.contains(where: \.isRemote) ?? false else { return false }
        }
        return topicRights.isEmpty || !isPrivate(topic: TopicTable.key(post.topic))
    }

    /// The action that tells of a fact; nil if nobody elsewhere needs to know.
    /// - deed: says whether the fact is set or taken.
    private func action(of fact: Fact, _ deed: LocalAction) -> OutboxEntry.Action? {
        let isUndone = if case .undo = deed { true } else { false }
        switch fact {
        case .favourite(_, _, let author): return author.isRemote ? isUndone ? .undoLike : .like : nil
        case .boost(_, let post, _):
            // If the post is gone, others still have to learn that the boost is.
            guard posts[post] == nil ? isUndone : isForAll(post) else { return nil }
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
        let fields = OutboxEntry(.deleting, by: author.text, isByServer: true, object: id.rawValue).fields.prefix(3)
        return .takeIfAny(
            space: FederationSpaces.out, .init(Template(fields.map { .literal($0) } + [.any, .any])))
    }
}

extension Post {
    /// The post that a transaction writes.
    /// - id: refers to the step with the post's tuple.
    fileprivate init?(writtenAt id: Transaction.Field, by steps: [Transaction.Step]) {
        guard case .id(let number) = id, steps.indices.contains(number - 1),
            case .write(let space, _, _) = steps[number - 1], let values = steps[number - 1].values
        else { return nil }
        self.init(StoredTuple(id: TupleID(0), tuple: Tuple(values)), in: space)
    }
}

extension Fact {
    /// The first fact that a transaction writes or takes, with the number of the step.
    fileprivate static func first(in steps: [Transaction.Step]) -> (number: Int, fact: Fact)? {
        for (place, step) in steps.enumerated() {
            if let fact = step.values.flatMap({ Fact($0) }) { return (place + 1, fact) }
        }
        return nil
    }
}

extension Fact {
    /// The number of the step that reads this fact.
    fileprivate func place(in steps: [Transaction.Step]) -> Int? {
        let template = Transaction.TemplateExpression(self.template)
        return steps.firstIndex { if case .read(_, template) = $0 { true } else { false } }.map { $0 + 1 }
    }
}

extension PersonalRecord.Kind {
    /// The number of the step that writes a record of this kind.
    fileprivate func place(in steps: [Transaction.Step]) -> Int? {
        steps.firstIndex { step in
            if case .write(space, let tuple, _) = step {
                tuple.fields.first == .value(.string(rawValue))
            } else {
                false
            }
        }.map { $0 + 1 }
    }
}

extension Transaction.Step {
    /// The limited post by this person that the step puts in the place of its former version; nil for other steps.
    fileprivate func newVersion(ofPostBy name: AccountName?) -> Post? {
        let tuple: Transaction.TupleExpression
        switch self {
        case .replace(_, let new), .write(BlogSpaces.limited, let new, _): tuple = new
        default: return nil
        }
        let values = tuple.fields.compactMap { if case .value(let value) = $0 { value } else { nil } }
        guard values.count == tuple.fields.count else { return nil }
        let post = Post(StoredTuple(id: TupleID(0), tuple: Tuple(values)), in: BlogSpaces.limited)
        return post?.user == name ? post : nil
    }

    /// The values that the step writes or takes; nil for other steps, and if only the transaction knows the values.
    fileprivate var values: [Value]? {
        switch self {
        case .write(_, let tuple, _):
            let values = tuple.fields.compactMap { if case .value(let value) = $0 { value } else { nil } }
            return values.count == tuple.fields.count ? values : nil
        case .take(_, let template):
            let values = template.fields.compactMap { field -> Value? in
                if case .plain(.literal(let value)) = field { value } else { nil }
            }
            return values.count == template.fields.count ? values : nil
        default: return nil
        }
    }
}

extension BlogDatabase {
    /// The steps that tell other servers what a transaction does. There are none unless federation is on.
    /// - Parameters: see `BlogIndex.State.acts`.
    func steps(
        telling deed: LocalAction?, in steps: [Transaction.Step], by person: AccountName?, as credential: Credential
    ) async throws(Failure) -> [Transaction.Step] {
        guard let deed, deed != .nothing, try await isFederated() else { return [] }
        let isByServer = credential == .user(BlogSpaces.server)
        return index.read { $0.acts(telling: deed, in: steps, by: person, isByServer: isByServer) }
    }

    private func isFederated() async throws(Failure) -> Bool {
        if index.isComplete { return index.read(\.federation.isOn) }
        // An incomplete index may not know the setting, and nobody elsewhere would learn of the act.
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

    /// Tells other servers of an action that was finished after its transaction. They may have received the former state.
    func tellAgain(_ deed: LocalAction, as user: SignedInUser) async throws {
        let steps = try await steps(telling: deed, in: [], by: user.name, as: .user(BlogSpaces.server))
        if !steps.isEmpty { _ = try await server.run(Transaction([.init(.always, steps)])) }
    }
}
