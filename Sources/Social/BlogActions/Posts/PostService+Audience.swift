import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import TupleSpace

/// Collects the signs of a post's audience from the index. The rules are in `Destination`.
extension PostService {
    /// The audience that a draft would get now. This writes nothing, and asks no other instance.
    package func audience(of draft: Draft, as user: SignedInUser) async throws -> Audience {
        var draft = draft
        let destination = try await address(&draft, as: user).destination
        _ = try writer.steps(toCheck: user, mayPostTo: destination.topic)
        return destination.audience
    }

    /// The same for each visibility that a form offers, with or without the limit to members.
    package func audiences(of draft: Draft, choosing choices: [Audience], as user: SignedInUser) async throws
        -> [Result<Audience, BlogError>]
    {
        var draft = draft
        // This visibility needs all signs.
        draft.visibility = .private
        var signs = try await collectSigns(of: &draft, as: user).signs
        // Outsiders must not learn from a form that its topic is private. They cannot post there.
        if let topic = signs.chosenTopic, !topic.mayPost, !topic.name.isGroup,
            !index.read({ $0.topicRules.isVisible(topic.name.key, to: user.name) })
        {
            signs.chosenTopic?.isPrivate = false
        }
        return choices.map { choice in
            signs.choice = choice.choice
            return Result { () throws(BlogError) in
                try explaining { () throws(AudienceRefusal) in try Destination(signs).audience }
            }
        }
    }

    package func audience(of later: ScheduledPost) -> Audience {
        if let audience = later.audience { return audience }
        let draft = later.draft
        let people = draft.visibility.isClosed ? mentioned(in: draft.message, draft.details) : []
        return index.read { state in
            let related = [draft.reachesParent ? draft.inReplyTo : nil, draft.quoted?.post].compactMap { $0 }
                .filter { state.access(for: .member(later.by)).allows($0) }
            return draft.choice.within(draft.chosenTopic.flatMap(state.privateName))
                .naming(people + related.compactMap { state.author(ofPost: state.facts.original(of: $0)) })
        }
    }

    package func audience(afterEditing id: TupleID, _ message: String, _ details: PostDetails, as user: SignedInUser)
        async throws -> Audience
    {
        try audience(of: try await authored(id, by: user).post, saying: details.message(message), details, as: user)
    }

    /// A scheduled post as its author will see it.
    package func content(of later: ScheduledPost) -> PostContent {
        let (audience, details) = (audience(of: later), later.draft.details)
        var post = PostContent(
            topic: audience.privateTopic ?? .none, message: details.message(later.draft.message),
            audience: audience.naming([]))
        post.details = details
        index.read { state in
            post.group = audience.group.map { state.groups.label(of: $0, for: later.by) }
            post.visibilityForApps = audience.visibilityForApps(on: state.members.access)
        }
        return post
    }

    package func groupNames(of author: AccountName) -> GroupNames { index.read { $0.groups.names(knownTo: author) } }

    // MARK: - Defaults

    /// The visibility of a post whose app names none: the user's usual one, unless the parent post is for fewer people.
    /// - Throws: `notFound` if this server does not know the parent post. It may be a private message that was written
    ///   a moment ago.
    package func defaultVisibility(answering id: TupleID?, as user: SignedInUser) async throws -> Visibility {
        guard index.isServing else { throw BlogError.reading }
        let usual = index.read { $0.preferences(of: user.name).visibility }
        guard let id else { return usual }
        let parent = try await answered(id, by: user).visibility
        return parent.isClosed ? usual.narrowed(to: parent) : usual
    }

    /// Whether a draft is for members only if its author does not say. Replies to remote posts are not, because nobody there would get them.
    package func isForMembersByDefault(_ draft: Draft) -> Bool {
        guard !draft.visibility.isClosed else { return false }
        return index.read { state in
            guard state.members.access != .open else { return false }
            let parent = draft.inReplyTo.map { state.facts.original(of: $0) }
            return !state.federation.isOn || parent.flatMap(state.author(ofPost:))?.isRemote != true
        }
    }

    // MARK: - Deciding

    /// Decides where a draft goes, and replaces the author's choices in it with the result.
    /// - Returns: also the parent post, and the draft's `ownText`.
    func address(_ draft: inout Draft, as user: SignedInUser) async throws -> (
        destination: Destination, parent: Post?, words: String
    ) {
        let (signs, parent, words) = try await collectSigns(of: &draft, as: user)
        let destination = try explaining { () throws(AudienceRefusal) in try Destination(signs) }
        if let expected = draft.expected, resolved(expected) != resolved(destination.audience) {
            throw BlogError.otherReaders
        }
        draft.topic = destination.topic.text
        draft.choice = destination.audience.choice
        return (destination, parent, words)
    }

    private func collectSigns(of draft: inout Draft, as user: SignedInUser) async throws -> (
        signs: AudienceSigns, parent: Post?, words: String
    ) {
        guard index.isServing else { throw BlogError.reading }
        var parent: Post?
        if let answered = draft.inReplyTo { parent = try await self.answered(answered, by: user) }
        let quoted = try await checkQuote(in: &draft, as: user)
        let words = Self.ownText(draft.message, draft.details, quoting: draft.quoted?.post)
        let context = [draft.chosenTopic, parent?.topic, quoted?.original.post.topic].compactMap { $0 }
        let named = NamedGroups(database: database, author: user.account, context: context.map(GroupID.init(of:)))
        let found = draft.isTopicFinal ? NamedGroups.Found() : try await named.resolve(&draft, saying: words)
        var signs = signs(of: draft, words, in: found.groups, answering: parent, quoting: quoted, by: user)
        (signs.addressesGroup, signs.doubts) = (found.isAddressed, found.doubts)
        return (signs, parent, words)
    }

    private func signs(
        of draft: Draft, _ words: String, in groups: [GroupID], answering parent: Post?, quoting quoted: Status?,
        by user: SignedInUser
    ) -> AudienceSigns {
        var signs = AudienceSigns(by: user.name, choosing: draft.choice)
        signs.isImported = draft.written != nil
        signs.reachesParent = parent != nil && draft.reachesParent
        (signs.isStored, signs.decided) = (draft.isStored, draft.decided.map(resolved))
        let readsTopics = draft.topic == nil || !draft.isTopicFinal && index.read { !$0.topicRights.isEmpty }
        let hashtags = readsTopics ? draft.details.hashtags(in: words) : []
        if readsTopics { signs.namedTopics = privateTopics(in: words, draft.details, hashtags, of: user) }
        index.read { state in
            func topic(_ name: PostTopic) -> AudienceSigns.Topic { state.topic(name.text, for: user) }
            signs.namedTopics += groups.map { state.topic($0.topic, for: user) }
            signs.access = state.members.access
            signs.federates = state.federation.isOn
            signs.chosenTopic = draft.chosenTopic.map(topic)
            signs.hashtag = hashtags.lazy.map { PostTopic($0) }.map(topic).first { !$0.isPrivate }
            signs.defaultTopic = topic(.none)
            signs.decidedTopic = draft.decided?.privateTopic.map(topic)
            signs.parent = parent.map { .init(by: $0.user, for: $0.audience, in: topic($0.topic)) }
            if let everybody = state.groups[.everybody] {
                signs.reachesAllMembers = everybody.mayPost(user)
                if parent?.goesToAllMembers == true, !signs.reachesAllMembers {
                    signs.parent?.isAnnouncement = everybody.settings.onlyOwnersPost
                }
            }
            if let (_, author, post) = quoted?.original {
                signs.quoted = .init(by: author.name, for: post.audience, in: topic(post.topic))
            }
        }
        if signs.needsMentions {
            let (known, unknown) = mentions(in: draft.details.message(words), draft.details)
            (signs.mentioned, signs.unknownName) = (known, unknown.first)
        }
        return signs
    }

    /// The audience of a post after an edit.
    func audience(of post: Post, saying message: String, _ details: PostDetails, as user: SignedInUser)
        throws(BlogError) -> Audience
    {
        let (old, people) = (post.details, post.audience.people)
        let (former, (named, unknown)) = (mentions(in: post.message, old), mentions(in: message, details))
        let formerTopics = privateTopics(in: post.message, old, old.hashtags(in: post.message), of: user)
        var added = AudienceSigns(by: user.name, choosing: post.audience.choice)
        // A name may have had no owner when it was written. Its owner must not get the post because something else has changed.
        added.mentioned = named.filter { !former.known.contains($0) }
        added.unknownName = unknown.first { !former.unknown.contains($0) }
        added.namedTopics = privateTopics(in: message, details, details.hashtags(in: message), of: user)
            .filter { !formerTopics.contains($0) }
        added.namedTopics += try groups(addedTo: post, by: message, details, as: user)
        added.isImported = post.isBackfilled
        added.federates = index.read(\.federation.isOn)
        let audience = index.read { state in
            // Drop the remote names that were never resolved, so that a wrong name can be corrected.
            let kept = people.filter {
                !$0.isRemote || named.contains($0) || state.federation.account(named: $0) != nil
            }
            return post.audience.within(state.privateName(ofTopic: post.topic)).naming(kept)
        }
        return try explaining { () throws(AudienceRefusal) in try audience.edited(added) }
    }

    /// The groups that an edit names for the first time.
    /// - Throws: `notAllowed` if the author is no longer in the post's group. An edit would still reach its members.
    private func groups(
        addedTo post: Post, by message: String, _ details: PostDetails, as user: SignedInUser
    )
        throws(BlogError) -> [AudienceSigns.Topic]
    {
        let own = index.read { $0.topic(post.topic.text, for: user) }
        if own.isPrivate, !own.mayPost, !index.read({ $0.groups.isMember(user.name, of: GroupID(of: post.topic)) }) {
            throw AudienceRefusal.mayNotPost(own.name).problem { $0 }
        }
        let named = NamedGroups(database: database, author: user.account, context: [GroupID(of: post.topic)])
        let former = Set(
            [post.details.ownText(of: post.message), post.details.warning].flatMap(named.words).filter(\.chooses).map(
                \.key))
        let words = [details.ownText(of: message), details.warning].flatMap(named.words)
        let groups = try named.groups(chosenBy: words.filter { !former.contains($0.key) })
        return index.read { state in groups.map { state.topic($0.topic, for: user) } }
    }

    /// The private topics that a text or its warning names. For outsiders, such a name is an ordinary word: they must not learn that the topic exists.
    private func privateTopics(in text: String, _ details: PostDetails, _ hashtags: [String], of user: SignedInUser)
        -> [AudienceSigns.Topic]
    {
        guard !hashtags.isEmpty || PrivateTopicNames.hasSign(text) || PrivateTopicNames.hasSign(details.warning) else {
            return []
        }
        let names = PrivateTopicNames(keys: index.read { $0.topicRights.privateKeys(knownTo: user) })
        let keys = names.keys(in: text, details, hashtags: hashtags) + names.keys(in: details.warning, PostDetails())
        return keys.map { key in
            index.read { $0.topic($0.topicRights.name(ofKey: key) ?? key, for: user) }
        }
    }

    /// Replaces the handles that were unknown when an audience was decided with the names of their accounts.
    private func resolved(_ audience: Audience) -> Audience {
        guard audience.people.contains(where: \.isRemote) else { return audience }
        return index.read { state in
            audience.naming(
                audience.people.map {
                    (state.federation.account(named: $0) ?? state.federation.account(handle: $0))?.name ?? $0
                })
        }
    }

    private func explaining<Decided>(_ decide: () throws(AudienceRefusal) -> Decided) throws(BlogError) -> Decided {
        do { return try decide() } catch {
            throw error.problem { name in index.read { $0.federation.account(named: name)?.handle } ?? name }
        }
    }
}

extension BlogIndex.State {
    fileprivate func topic(_ spelling: String, for user: SignedInUser) -> AudienceSigns.Topic {
        let plain = PostRules.plain(topic: spelling)
        if case let id = GroupID(topic: plain), !id.isHashtag {
            // For outsiders, a private group looks like one that does not exist.
            var topic = AudienceSigns.Topic(.group(id), isPrivate: true, mayPost: false)
            guard let group = groups[id], group.mayRead(user.name) else { return topic }
            (topic.mayPost, topic.readers, topic.isOpenGroup) = (group.mayPost(user), group.members, group.isOpen)
            return topic
        }
        guard !topicRights.isEmpty else { return .init(PostTopic(plain)) }
        // Topic names ignore case, because phones capitalize words. `News` has the same access rights as `news`.
        var topic = AudienceSigns.Topic(PostTopic(topicRules.ownName(ofTopic: spelling)))
        guard let rights = topicRights[topic.name.key] else { return topic }
        topic.wasMember = rights[.joined].contains(user.name)
        (topic.isPrivate, topic.mayPost, topic.readers) = (rights.isPrivate, rights.mayPost(user), rights.members)
        return topic
    }

    /// Nil unless the topic is private.
    fileprivate func privateName(ofTopic topic: PostTopic) -> PostTopic? {
        if topic.isGroup { return topic }
        return topicRules.isPrivate(topic: topic.key) ? PostTopic(topicRules.ownName(ofTopic: topic.text)) : nil
    }
}
