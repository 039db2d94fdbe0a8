/// The audience of a new post, and the topic that lists it. Only the rules in this file make such a value, and
/// `PostService` needs one to write or schedule a post.
package struct Destination: Equatable, Sendable {
    package let audience: Audience
    package let topic: PostTopic

    /// Decides who reads a post. Where the signs conflict, the narrower one wins. If neither is narrower, or the post
    /// would miss somebody whom it addresses, it is refused.
    package init(_ signs: AudienceSigns) throws(AudienceRefusal) {
        var topic = try signs.privateTopic() ?? signs.openTopic
        let visibility = signs.narrowestVisibility
        let isMembersOnly = signs.isForMembers(visibility)
        if isMembersOnly, !signs.isImported { try signs.refuseRemotePeople() }
        let people = try signs.people(visibility)
        if visibility == .direct, topic.isPrivate, !topic.isOpenGroup, topic.mayPost || topic.isGroup,
            let outsider = people.first(where: { $0 != signs.author && !topic.readers.contains($0) })
        {
            throw .outsider(outsider, topic: topic.name)
        }
        // A message belongs to its people, and stays theirs when they leave the group.
        if visibility == .direct, topic.isGroup { topic = signs.defaultTopic }
        self.topic = topic.name
        audience = Audience(
            visibility, isMembersOnly: isMembersOnly, privateTopic: topic.isPrivate ? topic.name : nil,
            people: people)
    }
}

extension Audience {
    /// The audience after an edit: the same, with the people whom the edit adds to the text.
    /// - Parameter added: has only the people and topics that the former text did not name.
    package func edited(_ added: AudienceSigns) throws(AudienceRefusal) -> Audience {
        if let other = added.namedTopics.first(where: { $0.name != privateTopic }) { throw .editMoves(other.name) }
        if isMembersOnly { try added.refuseRemotePeople() }
        return added.isImported ? self : naming(people + added.mentioned)
    }
}

extension AudienceSigns {
    /// Whether the decision depends on `mentioned`. Most posts are spared the search for names.
    package var needsMentions: Bool { narrowestVisibility.isClosed || federates && isForMembers(narrowestVisibility) }

    fileprivate func privateTopic() throws(AudienceRefusal) -> Topic? {
        if let opened = originalTopics.first(where: { !$0.isPrivate }) { throw .topicWasOpened(opened.name) }
        var topics = originalTopics + namedTopics
        for case let topic? in [parent?.topic, quoted?.topic] where topic.isPrivate { topics.append(topic) }
        // Outsiders can choose any topic, and no refusal may tell them that it is private. The write fails for them.
        if let chosenTopic, chosenTopic.isPrivate,
            chosenTopic.mayPost || chosenTopic.isGroup || chosenTopic.wasMember
                || chosenTopic.readers.contains(author)
        {
            topics.append(chosenTopic)
        }
        guard let topic = topics.first else { return nil }
        if let other = topics.first(where: { $0.name != topic.name }) { throw .twoTopics(topic.name, other.name) }
        if topic.isGroup, narrowestVisibility == .direct { return topic }
        guard topic.mayPost else { throw .mayNotPost(topic.name) }
        return chosenTopic?.mayPost == false ? chosenTopic : topic
    }

    fileprivate var openTopic: Topic {
        if let topic = chosenTopic ?? hashtag { return topic }
        // The topic is often a word of the parent post, and the reply may have other readers. Everybody may reply to a
        // post in a restricted topic, but the reply does not appear there.
        guard let parent, !parent.visibility.isClosed, parent.topic.mayPost else { return defaultTopic }
        return parent.topic
    }

    private var isForGroup: Bool {
        chosenTopic?.isGroup == true || parent?.topic.isGroup == true || quoted?.topic.isGroup == true
            || namedTopics.contains(where: \.isGroup) || originalTopics.contains(where: \.isGroup)
    }

    fileprivate var narrowestVisibility: Visibility {
        // A group's post is for the whole group, and on no public list. Apps know it as followers-only, and reply in the same way.
        let staysClosed =
            self.visibility == .direct || self.visibility == .private && parent?.visibility.isClosed == true
        let visibility = isForGroup && !staysClosed ? .unlisted : self.visibility
        // Everybody who can read a quote should be able to read the quoted post.
        let own = quoted?.visibility == .private ? visibility.narrowed(to: .private) : visibility
        return originals.reduce(own) { $0.narrowed(to: $1.visibility) }
    }

    /// The posts of a closed site are for members, so that opening the site later does not publish them.
    fileprivate func isForMembers(_ visibility: Visibility) -> Bool {
        isMembersOnly || isForGroup || parent?.isMembersOnly == true || quoted?.isMembersOnly == true
            || originals.contains(where: \.isMembersOnly) || isSiteClosed && !visibility.isClosed
    }

    /// The author of a members-only post would believe that these people got it.
    fileprivate func refuseRemotePeople() throws(AudienceRefusal) {
        let addressed = [parent?.author].compactMap { $0 } + mentioned
        if federates, let name = addressed.first(where: \.isRemote) { throw .remotePerson(name) }
    }

    fileprivate func people(_ visibility: Visibility) throws(AudienceRefusal) -> [AccountName] {
        guard visibility.isClosed, !isImported else { return [] }
        var people = mentioned
        if let parent, reachesParent { people.append(parent.author) }
        if let quoted = quoted?.author {
            guard visibility != .direct || quoted == author || people.contains(quoted) else {
                throw .quotedIsNotNamed(quoted)
            }
            people.append(quoted)
        }
        return people.filter { name in originals.allSatisfy { !$0.visibility.isClosed || $0.people.contains(name) } }
    }
}
