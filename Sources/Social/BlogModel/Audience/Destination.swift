/// The audience of a new post, and the topic that lists it.
///
/// Only the rules in this file make such a value, and no local `Post` can be made without one. So pages, apps, schedules, imports, news and
/// announcements cannot disagree about who reads a post. The rules are pure. They may narrow the author's choice or refuse the post, and they
/// never guess a wider audience.
package struct Destination: Equatable, Sendable {
    package let audience: Audience
    package let topic: PostTopic
    /// See `Post.goesToAllMembers`.
    package let goesToAllMembers: Bool

    /// Decides who reads a post. It is refused if the signs conflict, or if it would miss somebody whom it addresses.
    package init(_ signs: AudienceSigns) throws(AudienceRefusal) {
        let group = try signs.group()
        let visibility = try signs.visibility(in: group)
        let choice = Audience(visibility).keptOnSite(
            if: signs.staysOnSite || signs.access == .closed && !visibility.isClosed)
        if !signs.isImported { try signs.refuseRemotePeople(for: choice) }
        if group == nil { try signs.refuseDoubts(for: choice) }
        let people = try signs.people(visibility)
        var topic = group ?? signs.openTopic
        if visibility == .direct {
            try signs.checkMessage(to: people, in: group)
            // A message belongs to its people, and stays theirs when they leave the group.
            if group != nil { topic = signs.defaultTopic }
        } else if let group {
            guard group.mayPost else { throw .mayNotPost(group.name) }
            if let chosen = signs.chosenTopic, !chosen.mayPost { topic = chosen }
        }
        let audience = choice.within(topic.isPrivate ? topic.name : nil).naming(people)
            .keptOnSite(if: visibility == .private && signs.keepsFollowersOnSite(naming: people))
        if case .members(_, isInGroup: false) = audience, signs.reachesAllMembers, !signs.isImported {
            self.init(audience, topic.name, goesToAllMembers: true)
        } else {
            self.init(audience, topic.name)
        }
    }

    private init(_ audience: Audience, _ topic: PostTopic, goesToAllMembers: Bool = false) {
        (self.audience, self.topic, self.goesToAllMembers) = (audience, topic, goesToAllMembers)
    }

    /// An admin's announcement is in the group of all members, whoever may post there otherwise.
    package static let announcement = Destination(.members(isListed: false, isInGroup: true), .group(.everybody))

    /// The news of an event has the event's readers, as far as the site still lets them read.
    package init(newsOf event: Post, on site: SiteAccess) {
        self.init(event.audience.keptOnSite(if: site == .closed), event.topic, goesToAllMembers: event.goesToAllMembers)
    }

    /// The news of a deleted event stays off public lists and other instances. `ReadAccess` hides it from the members who did not hear of it.
    package init(deleting news: Post) {
        var audience = news.audience.keptOnSite(if: !news.visibility.isClosed)
        audience.visibility = audience.visibility.narrowed(to: .unlisted)
        self.init(audience, news.topic, goesToAllMembers: news.goesToAllMembers)
    }
}

extension Audience {
    /// The audience after an edit: the same, with the people whom the edit adds to the text.
    /// - Parameter added: has only the people and topics that the former text did not name.
    package func edited(_ added: AudienceSigns) throws(AudienceRefusal) -> Audience {
        let own = isForAllMembers ? .group(.everybody) : privateTopic
        if let other = added.namedTopics.first(where: { $0.name != own }) { throw .editMoves(other.name) }
        try added.refuseRemotePeople(for: self)
        if case .people = self, let name = added.unknownName { throw .reachesNobody(name) }
        return added.isImported ? self : naming(people + added.mentioned)
    }
}

extension AudienceSigns {
    /// Whether the decision depends on `mentioned`. Most posts are spared the search for names.
    package var needsMentions: Bool {
        narrowestVisibility.isClosed || repliesByMessage || federates && (staysOnSite || access == .closed)
    }

    /// The one group or private topic that the signs point to.
    fileprivate func group() throws(AudienceRefusal) -> Topic? {
        if let decidedTopic, !decidedTopic.isPrivate { throw .topicWasOpened(decidedTopic.name) }
        var topics = namedTopics
        for case let topic? in [decidedTopic, parent?.topic, quoted?.topic] where topic.isPrivate {
            topics.append(topic)
        }
        // Outsiders can choose any topic, and no refusal may tell them that it is private. The write fails for them.
        if let chosenTopic, chosenTopic.isPrivate,
            chosenTopic.mayPost || chosenTopic.isGroup || chosenTopic.wasMember
                || chosenTopic.readers.contains(author)
        {
            topics.append(chosenTopic)
        }
        guard let topic = topics.first else { return nil }
        if let other = topics.first(where: { $0.name != topic.name }) { throw .twoTopics(topic.name, other.name) }
        return topic
    }

    /// A doubt never moves a post. It refuses one that would get more readers than the group that its author may have meant.
    fileprivate func refuseDoubts(for audience: Audience) throws(AudienceRefusal) {
        let visibility = audience.visibility
        for doubt in doubts where visibility != .direct && !(doubt.isOpenGroup && audience.isMembersOnly) {
            // An author who has chosen the followers or a conversation is believed, unless the word looks like a name.
            if !doubt.isOrdinary || visibility != .private && parent == nil { throw .mayMeanGroup(doubt) }
        }
    }

    fileprivate var openTopic: Topic {
        if let topic = chosenTopic ?? hashtag { return topic }
        // The topic is often a word of the parent post, and the reply may have other readers. Everybody may reply to a
        // post in a restricted topic, but the reply does not appear there.
        guard let parent, !parent.visibility.isClosed, parent.topic.mayPost else { return defaultTopic }
        return parent.topic
    }

    fileprivate func visibility(in group: Topic?) throws(AudienceRefusal) -> Visibility {
        var visibility = narrowestVisibility
        if visibility == .direct || repliesByMessage { return .direct }
        if visibility == .private, !isStored, try !meansFollowers(in: group) {
            visibility = parent?.visibility == .unlisted ? .unlisted : .public
        }
        // A group's post is on no list of hashtags.
        return group?.isGroup == true ? visibility.narrowed(to: .unlisted) : visibility
    }

    private var narrowestVisibility: Visibility {
        // Everybody who can read a quote should be able to read the quoted post.
        let own = choice.visibility.narrowed(to: quoted?.visibility == .private ? .private : .public)
        return decided.map { own.narrowed(to: $0.visibility) } ?? own
    }

    /// Apps are told that a post for a group or for members is followers-only, and repeat that in replies and copies.
    private func meansFollowers(in group: Topic?) throws(AudienceRefusal) -> Bool {
        let related = [parent, quoted].compactMap { $0 }
        let isAmongFollowers = related.contains(where: \.visibility.isClosed)
        guard let group else {
            return isAmongFollowers || access != .open || !related.contains(where: \.audience.isMembersOnly)
        }
        let isChosen = addressesGroup || (related.map(\.topic) + [chosenTopic]).contains { $0?.name == group.name }
        if isAmongFollowers && !addressesGroup || group.isOpenGroup && !isChosen { throw .followersOrGroup }
        return false
    }

    /// Whether this replies to somebody in a group, and cannot go to that whole group.
    private var repliesByMessage: Bool {
        guard let parent, !isStored else { return false }
        if parent.topic.isPrivate, parent.visibility.isClosed { return true }
        return parent.author != author && (parent.topic.isPrivate ? !parent.topic.mayPost : parent.isAnnouncement)
    }

    fileprivate var staysOnSite: Bool {
        [choice, parent?.audience, quoted?.audience, decided].contains { $0?.isMembersOnly == true }
            || chosenTopic?.isGroup == true || namedTopics.contains(where: \.isGroup)
            || parent?.topic.isGroup == true || quoted?.topic.isGroup == true
    }

    /// Unless the site is open, an app's *Public* stays on the site. So *Followers only*, which is narrower, must not leave it either.
    fileprivate func keepsFollowersOnSite(naming people: [AccountName]) -> Bool {
        federates && access != .open && parent?.author.isRemote != true && !people.contains(where: \.isRemote)
    }

    /// The author of a members-only post would believe that these people got it.
    fileprivate func refuseRemotePeople(for audience: Audience) throws(AudienceRefusal) {
        guard federates, audience.isMembersOnly else { return }
        let addressed = [parent?.author].compactMap { $0 } + mentioned
        if let name = addressed.first(where: \.isRemote) { throw .remotePerson(name) }
    }

    fileprivate func checkMessage(to people: [AccountName], in group: Topic?) throws(AudienceRefusal) {
        let others = people.filter { $0 != author }
        if let group, !group.isOpenGroup, let outsider = others.first(where: { !group.readers.contains($0) }) {
            throw .outsider(outsider, topic: group.name)
        }
        guard !isStored else { return }
        if others.isEmpty, !namedTopics.isEmpty || chosenTopic?.isGroup == true && parent == nil {
            throw .messageToGroup
        }
        if let unknownName { throw .reachesNobody(unknownName) }
    }

    fileprivate func people(_ visibility: Visibility) throws(AudienceRefusal) -> [AccountName] {
        guard visibility.isClosed, !isImported else { return [] }
        var people = mentioned
        if let parent, reachesParent || repliesByMessage && choice.visibility != .direct {
            people.append(parent.author)
        }
        if let quoted = quoted?.author {
            guard visibility != .direct || quoted == author || people.contains(quoted) else {
                throw .quotedIsNotNamed(quoted)
            }
            people.append(quoted)
        }
        guard let decided, decided.visibility.isClosed else { return people }
        return people.filter(decided.people.contains)
    }
}
