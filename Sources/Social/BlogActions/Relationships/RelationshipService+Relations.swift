import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Federation
import Localization
import TupleSpace

/// Follows, mutes and blocks. Each is a tuple of the user who made it. Setting it twice changes nothing.
extension RelationshipService {
    package func relate(_ name: AccountName, _ relation: Relation, _ isSet: Bool, as user: SignedInUser) async throws {
        guard name != user.name else { throw BlogError(.invalid, "This is your own account.") }
        switch relation {
        case .follow:
            if isSet { return try await follow(name, nil, as: user) }
            try await unfollow(name, as: user)
        case .mute:
            // A new mute does not take over the settings of an earlier one.
            if isSet { return try await mute(name, hearsThem: false, seconds: nil, as: user) }
            try await overruledImports(of: user).remove(.mute, about: name)
            try await database.set(.mute(by: user.name, name), false, as: user)
            try await resetFollowOptions(about: name, after: .mute, as: user)
        case .block:
            if !isSet { try await overruledImports(of: user).remove(.block, about: name) }
            let wasFollower = index.read { $0.followers.contains(name, of: user.name) }
            // A block by a program or by release 0.3.0 has only hidden the entries, so they also go when it ends.
            if !isSet, index.read({ $0.people.blocks(user.name, name) }) {
                try await separateCollections(of: user.name, and: name)
            }
            try await database.set(.block(by: user.name, name), isSet, as: user)
            guard isSet else { return }
            if wasFollower {
                let record = PersonalRecord.formerFollower(by: user.name, user: .name(name))
                let lease = Timeout.lasting(BlogLimits.formerFollowerWindow)
                try await database.commit(
                    BlogTransaction(
                        as: user,
                        [
                            .takeIfAny(space: record.kind.space, .init(record.template)),
                            .write(record.fields, to: record.kind.space, lease: lease),
                        ]))
            }
            try await unfollow(name, as: user)
            // The other person stops following, too.
            try await removeFollower(name, as: user)
            try await separateCollections(of: user.name, and: name)
        }
    }

    /// - Parameter followOptions: the settings with which the user begins to follow. If the user follows already, nothing changes.
    package func follow(_ name: AccountName, _ followOptions: FollowOptions?, as user: SignedInUser) async throws {
        let (isBlocked, successor) = index.read { state in
            let own = state.person(user.name)
            return (
                state.federation.isCutOff(name) || state.people.blocks(name, user.name)
                    || own?.blocks(name) == true || own?.blockedHosts.contain(name, state.federation) ?? false,
                state.moves.successor(of: name)
            )
        }
        if isBlocked { throw BlogError(.notAllowed, "You cannot follow \(name).") }
        if index.read({ $0.accounts.isSuspended(name) }) { throw BlogError.noAccount }
        if let successor { throw BlogError(.notAllowed, "\(name) has moved. Follow \(successor) instead.") }
        let (following, asked) = index.read { state in
            (state.people.followed(by: user.name), state.requests.asked(by: user.name))
        }
        let isKnown = following[name] != nil || asked.contains(name)
        guard following.count + asked.count < BlogLimits.follows || isKnown else {
            throw BlogError(.tooMany, "You already follow \(BlogLimits.follows) accounts, the most you can.")
        }
        let settings = try followOptions.map { followOptions in
            try followOptions.check()
            return steps(to: followOptions, about: name, by: user.name)
        }
        if index.read({ $0.federation.setting != nil }), name.isRemote {
            try await overruledImports(of: user).remove(.block, about: name)
            return try await follow(remote: name, settings ?? [], as: user)
        }
        try await database.set(.follow(by: user.name, name), true, as: user, with: settings ?? [])
    }

    /// Asks a remote user. The server writes this for the user: an imported list may have more people than the outbox
    /// entries that users may write.
    private func follow(
        remote name: AccountName, _ settings: [Transaction.Step], as user: SignedInUser
    ) async throws {
        let (person, isOn) = index.read { ($0.federation.account(of: name)?.remote, $0.federation.isOn) }
        guard isOn else {
            throw BlogError(.notAllowed, "People on other instances cannot be followed while federation is off.")
        }
        guard let person else { throw BlogError.noAccount }
        let fact = Fact.follow(by: user.name, name)
        let known = RemotePerson.template(id: person.id, name: person.name)
        var transaction = try BlogTransaction(for: user, atLeast: .user)
        transaction.add(.read(space: FederationSpaces.people, .init(known)))
        transaction.add(.absent(space: fact.space, .init(fact.template)))
        let written = transaction.add(.write(fact.fields, to: fact.space))
        transaction.add(contentsOf: settings)
        transaction.federate(.add(fact, written))
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed {
            let found = try await server.read(fact.template, from: fact.space, timeout: .none, consistency: .local)
            // The user follows them already, or this server has just forgotten them.
            guard found.tuple != nil else { throw BlogError.noAccount }
        }
    }

    /// Ends a follow, or the request for it.
    func unfollow(_ name: AccountName, as user: SignedInUser) async throws {
        try await overruledImports(of: user).remove(.follow, .list, .recommendation, about: name)
        let fact = Fact.follow(by: user.name, name)
        if name.isRemote {
            // Only servers may write to the space that says who has accepted.
            let accepted = RemoteFollow.template(of: name.text, by: user.name.text)
            var transaction = try BlogTransaction(for: user, atLeast: .user)
            let taken = transaction.add(.take(space: fact.space, .init(fact.template)))
            transaction.add(.takeIfAny(space: FederationSpaces.people, .init(accepted)))
            transaction.federate(.remove(fact, taken))
            do {
                try await database.commit(transaction)
                // A program may have written the tuple several times.
                try await database.takeAll(fact.template, fact.space)
            } catch let failure as Failure where failure.code == .statementFailed {
                // The user did not follow them.
            }
        } else {
            try await database.set(fact, false, as: user)
        }
        try await resetFollowOptions(about: name, after: .follow, as: user)
    }

    package func follow(topic: String, _ isSet: Bool, as user: SignedInUser) async throws {
        let topic = index.read { $0.topicRules.readName(ofTopic: topic) }
        if let problem = PostRules.problem(topic: topic) { throw problem }
        // The user may follow the topic under another spelling.
        let (count, known) = index.read { state in
            let topics = state.people.topics(followedBy: user.name)
            return (topics.count, topics[TopicTable.key(topic)].flatMap { state.facts[$0] })
        }
        guard !isSet || count < BlogLimits.followedTopics || known != nil else {
            throw BlogError(.tooMany, "You already follow \(BlogLimits.followedTopics) topics, the most you can.")
        }
        try await database.set(known ?? .followedTopic(by: user.name, topic.lowercased()), isSet, as: user)
    }

    package func mutes(_ name: AccountName, _ other: AccountName) -> Bool {
        index.read { $0.people.mutes(name, other) }
    }

    package func relationship(of name: AccountName, to other: AccountName) -> Relationship {
        index.read { state in
            let own = state.person(name)
            let (isFollowing, personal) = (own?.follows(other) == true, state.personal[name])
            return Relationship(
                isFollowing: isFollowing, isFollowedBy: state.followers.contains(other, of: name),
                hasAsked: state.requests.hasAsked(name, toFollow: other),
                isAsked: state.requests.hasAsked(other, toFollow: name),
                isBlockingHost: own?.blockedHosts.contain(other, state.federation) ?? false,
                isMuting: own?.mutes(other) == true, isBlocking: own?.blocks(other) == true,
                isBlockedBy: state.people.blocks(other, name),
                isEndorsed: isFollowing && personal?.endorsed[other] != nil,
                followOptions: personal?.followOptions[other]?.followOptions ?? FollowOptions(),
                note: state.ownRecords.note(of: name, on: other))
        }
    }
}
