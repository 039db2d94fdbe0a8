import BlogModel
import BlogText
import TupleSpace

/// The steps that change a group's tuples. They need the server's rights, and check nobody's.
package struct GroupSteps {
    private let group: TopicState
    private let onlyOwnersPost: Bool
    private let spelling: String

    /// - Parameter spelling: the name of a topic that may have no tuples yet.
    package init(_ group: TopicState, spelling: String? = nil) {
        self.spelling = spelling ?? group.spelling ?? group.id.topic
        self.group = group
        onlyOwnersPost = group.settings.onlyOwnersPost
    }

    /// Makes somebody an ordinary member. None of these steps can fail.
    /// - Parameter withPosting: false leaves a private topic's posters as they are.
    package func admit(_ name: AccountName, withPosting: Bool = true) -> [Transaction.Step] {
        guard group.id != .everybody else { return set(.left, name, false) + set(.joined, name, true) }
        let stale = [GroupMark.left, .removed, .askedBack, .owner]
        return stale.flatMap { set($0, name, false) } + set(.joined, name, true) + set(TopicRight.reader, name, true)
            + (onlyOwnersPost || !withPosting ? [] : setPoster(name, true))
    }

    /// - Parameter reason: `left`, `removed` or `departed`.
    package func dismiss(_ name: AccountName, as reason: GroupMark, withPosting: Bool = true) -> [Transaction.Step] {
        guard group.id != .everybody else { return set(reason, name, true) }
        let rights = withPosting ? [TopicRight.reader, TopicRight.poster] : [TopicRight.reader]
        return rights.flatMap { set($0, name, false) }
            + [GroupMark.owner, .askedBack, .unconfirmed].flatMap { set($0, name, false) }
            + [.joined, reason].flatMap { set($0, name, true) }
    }

    package func setOwner(_ name: AccountName, _ isOwner: Bool) -> [Transaction.Step] {
        set(.owner, name, isOwner) + (onlyOwnersPost ? setPoster(name, isOwner) : [])
    }

    /// Gives a private topic a profile. It can then never be opened.
    package var keepPrivate: [Transaction.Step] {
        group.profile == nil ? set(GroupProfile(title: group.label.title, description: "", names: [])) : []
    }

    /// Programs write to a private topic themselves, so the policies must know its posters.
    private func setPoster(_ name: AccountName, _ isSet: Bool) -> [Transaction.Step] {
        guard group.id.isHashtag, group.isRestricted, group.posters.contains(name) != isSet else { return [] }
        return set(TopicRight.poster, name, isSet)
    }

    /// Fails if somebody else has changed the profile meanwhile, whose name would be lost.
    package func set(_ profile: GroupProfile) -> [Transaction.Step] {
        let former: Transaction.Step =
            group.profile.map { .take(space: BlogSpaces.topics, .init(exactly: $0.fields(of: group.id))) }
            ?? .absent(space: BlogSpaces.topics, .init(GroupProfile.template(of: group.id)))
        return [former, .write(profile.fields(of: group.id), to: BlogSpaces.topics)]
    }

    package func set(_ mark: GroupMark, _ name: AccountName?, _ isSet: Bool) -> [Transaction.Step] {
        Self.set(mark.fields(group.id, name), isSet)
    }

    /// Each right is stored under up to three spellings: see `Spelling`.
    /// - Parameter right: a tag of `TopicRight`.
    package func set(_ right: String, _ name: AccountName?, _ isSet: Bool) -> [Transaction.Step] {
        Spelling.all(ofTopic: spelling).flatMap { Self.set(TopicRight.fields(right, topic: $0, user: name), isSet) }
    }

    package func require(_ mark: GroupMark, _ name: AccountName?, _ isSet: Bool) -> Transaction.Step {
        Self.require(mark.fields(group.id, name), isSet)
    }

    package func require(_ right: String, _ name: AccountName?, _ isSet: Bool) -> Transaction.Step {
        Self.require(TopicRight.fields(right, topic: spelling, user: name), isSet)
    }

    /// An heir and an admin have no mark, and own the group only as its members.
    package func require(owner name: AccountName) -> Transaction.Step {
        group[.owner].contains(name) ? require(.owner, name, true) : require(TopicRight.reader, name, true)
    }

    private static func require(_ fields: [Value], _ isSet: Bool) -> Transaction.Step {
        isSet
            ? .read(space: BlogSpaces.topics, .init(exactly: fields))
            : .absent(space: BlogSpaces.topics, .init(exactly: fields))
    }

    private static func set(_ fields: [Value], _ isSet: Bool) -> [Transaction.Step] {
        [.takeIfAny(space: BlogSpaces.topics, .init(exactly: fields))]
            + (isSet ? [.write(fields, to: BlogSpaces.topics)] : [])
    }
}

extension BlogDatabase {
    /// A topic as the cluster has it now. This needs no index.
    package func topicState(_ id: GroupID) async throws -> TopicState {
        var topic = TopicState(id)
        let limits = TopicRight.limits(of: id.isHashtag ? nil : id.topic)
        for stored in try await server.readAllPages(limits, from: BlogSpaces.topics)
        where TopicRight.topic(of: stored).map(Spelling.key) == id.topic {
            topic.apply(stored.tuple.fields, stored.id, isPresent: true)
        }
        for spelling in Spelling.all(ofTopic: topic.spelling ?? id.topic) {
            try await forEach(TopicRight.grants(in: spelling), in: BlogSpaces.topics) {
                topic.apply($0.tuple.fields, $0.id, isPresent: true)
            }
        }
        return topic
    }
}
