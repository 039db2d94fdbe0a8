import BlogModel
import BlogText
import TupleSpace

/// Decides who may read and post in topics with limited access. All spellings of a topic (`Spelling`) are one topic,
/// for writers and readers. Readers also find posts there that only contain the topic as a `#word`.
package struct TopicRules {
    let state: BlogIndex.State

    package func isPrivate(topic key: String) -> Bool { state.topicRights[key]?.isPrivate ?? false }

    /// The name of a topic to post to, as the tuples with its rights spell it. For a topic that is open to everybody, this is the plain name.
    package func ownName(ofTopic name: String) -> String {
        let plain = PostRules.plain(topic: name)
        // A topic that an admin closed as `#board` keeps this name.
        return state.topicRights.name(ofKey: TopicTable.key(name)) ?? state.topicRights.name(
            ofKey: TopicTable.key(plain)) ?? plain
    }

    /// The name of a topic to read: `#tea` means tea, unless there are posts whose topic is literally `#tea`.
    package func readName(ofTopic name: String) -> String {
        let plain = PostRules.plain(topic: name)
        return TopicTable.key(plain) == TopicTable.key(name) || state.topics[name] != nil ? name : plain
    }

    /// Whether a post shows in its own topic, or in one that it names as a `#word`. The author must be allowed to post there.
    package func shows(_ id: TupleID, under key: String) -> Bool {
        guard let rights = state.topicRights[key], rights.isRestricted, let author = state.author(ofPost: id) else {
            return true
        }
        return rights.posters.contains(author) || state.author(author).role == .admin
    }

    /// The steps by which a transaction checks that the user may post there. Policies do not check posts that the server writes for a user.
    /// - Throws: `notAllowed` if this server already knows that the user may not post there.
    package func stepsToAsk(
        whether user: SignedInUser, mayPostTo topic: PostTopic
    ) throws(Failure) -> [Transaction.Step] {
        if case .group(let id) = topic { return try stepsToAsk(whether: user, mayPostIn: id) }
        // Policies look up the folded name, too, so every program that gives rights writes them under this name.
        let key = CaseFolding.fold(topic.text)
        guard state.topicRights[topic.key]?.isRestricted ?? false else {
            return [.absent(space: BlogSpaces.topics, .init(TopicRight.limits(TopicRight.restricted, of: key)))]
        }
        guard state.topicRights[topic.key]?.mayPost(user) ?? false else {
            throw Failure(.notAllowed, "only some may post in \(topic.text)")
        }
        guard user.role != .admin else { return [] }
        return [.read(space: BlogSpaces.topics, .init(TopicRight.grants(TopicRight.poster, in: key, to: user.name)))]
    }

    private func stepsToAsk(whether user: SignedInUser, mayPostIn id: GroupID) throws(Failure) -> [Transaction.Step] {
        guard let group = state.groups[id], group.mayPost(user) else {
            throw Failure(.notAllowed, "only some may post in this group")
        }
        // Owners get as many steps as others, because a retry reads the stored results by position.
        let obstacles = [
            GroupMark.left.fields(id, user.name), GroupMark.removed.fields(id, user.name), GroupMark.deleted.fields(id),
            (group.isOwner(user.account) ? GroupMark.deleted : .onlyOwnersPost).fields(id),
        ]
        return obstacles.map { .absent(space: BlogSpaces.topics, .init(exactly: $0)) }
    }

    /// Whether the user may post there only as an admin, and not as one of the topic's posters.
    package func isOnlyForStaff(_ topic: PostTopic, _ user: SignedInUser) -> Bool {
        guard let rights = state.topicRights[topic.key], rights.isRestricted else { return false }
        return user.role == .admin && !rights.posters.contains(user.name)
    }

    /// Whether the reader may know that the topic exists.
    package func isVisible(_ key: String, to reader: AccountName?) -> Bool {
        state.topicRights[key]?.mayRead(reader) ?? PostTopic(key).group.map { $0 == .everybody } ?? true
    }
}
