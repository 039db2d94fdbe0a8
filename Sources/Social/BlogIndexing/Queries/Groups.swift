import BlogModel
import TupleSpace

/// Finds groups, their members and their posts. `ReadAccess` decides who may read those.
package struct Groups {
    let state: BlogIndex.State

    private static let untouchedEverybody = TopicState(.everybody)

    /// Nil for a deleted group.
    package subscript(id: GroupID) -> TopicState? {
        guard let topic = state.topicRights[id.topic] else { return id == .everybody ? Self.untouchedEverybody : nil }
        return topic.isGroup ? topic : nil
    }

    /// The groups in which somebody is or was, also deleted ones.
    package func known(to name: AccountName) -> [TopicState] {
        let topics = state.topicRights.keys(knownTo: name).compactMap { state.topicRights[$0] }
        return [self[.everybody]].compactMap { $0 } + topics.filter { $0.isGroup || $0.isDeleted }
    }

    package func names(knownTo name: AccountName) -> GroupNames {
        GroupNames(of: name, known: known(to: name))
    }

    /// The groups of a member, in no order.
    package func ids(of name: AccountName) -> [GroupID] {
        var ids: [GroupID] = isMember(name, of: .everybody) ? [.everybody] : []
        for key in state.topicRights.keys(knownTo: name) {
            if let topic = state.topicRights[key], topic.isGroup, topic.isMember(name) { ids.append(topic.id) }
        }
        return ids
    }

    package func labels(of name: AccountName) -> [GroupLabel] { labels(of: name) { _ in true } }

    package func labels(postableBy user: SignedInUser) -> [GroupLabel] { labels(of: user.name) { $0.mayPost(user) } }

    private func labels(of name: AccountName, where isWanted: (TopicState) -> Bool) -> [GroupLabel] {
        state.groupFeeds.memberships(of: name).values.compactMap { membership in
            // A membership shows that the topic is a group. Only the group of everybody can lack tuples.
            let group = state.topicRights[membership.group.topic] ?? Self.untouchedEverybody
            return isWanted(group) ? group.label : nil
        }
    }

    package func isMember(_ name: AccountName, of id: GroupID) -> Bool { self[id]?.isMember(name) ?? false }

    package func isOwner(_ name: AccountName, of id: GroupID) -> Bool {
        state.accounts[name.key].flatMap { self[id]?.isOwner($0) } ?? false
    }

    /// By name. It includes the admins who own a group without owners.
    package func owners(of id: GroupID) -> [AccountName] {
        guard let group = self[id] else { return [] }
        return members(of: id).filter { state.accounts[$0.key].map(group.isOwner) == true }.sorted()
    }

    /// The group of a post, if the reader owns it. Messages and followers-only posts are in no group.
    package func id(ofPost post: TupleID, ownedBy reader: Reader) -> GroupID? {
        guard let membership = state.groupFeeds.membership(of: reader.name, for: post) else { return nil }
        switch membership.ownership {
        case .personal?: return membership.group
        case .asAdmin?: return reader.isStaff ? membership.group : nil
        case nil: return nil
        }
    }

    /// A group's pinned posts, the newest pin first. `ReadAccess` decides who may read them.
    package func pinnedPosts(in id: GroupID) -> [TupleID] {
        let announced =
            id == .everybody ? state.announcements.current(at: state.clock.now).filter { $0.author != nil } : []
        return announced.map(\.id).sorted(by: >)
            + state.groupNews.pins(in: id).filter {
                state.groupPosts.number(ofPost: $0.post) == state.groupPosts.number(of: id)
                    && !state.isSuspended($0.author)
            }.map(\.post)
    }

    package func isPinned(_ post: TupleID, in id: GroupID) -> Bool {
        state.announcements[post] != nil || state.groupNews.pins(in: id).contains { $0.post == post }
    }

    /// Whether somebody has never had a part in a post's private group. Their programs can still write a like.
    package func isOutsider(_ name: AccountName, toPost post: TupleID) -> Bool {
        privateGroup(ofPost: post).map { !$0.isKnown(to: name) && name != state.author(ofPost: post) } ?? false
    }

    /// Whether somebody has left a post's private group, or was removed from it.
    package func isFormerMember(_ name: AccountName, atPost post: TupleID) -> Bool {
        privateGroup(ofPost: post).map { $0[.joined].contains(name) && !$0.isMember(name) } ?? false
    }

    private func privateGroup(ofPost post: TupleID) -> TopicState? {
        guard state.groupFeeds.isInGroup(post), let id = id(ofPost: post), let group = self[id] else { return nil }
        return group.isPrivate ? group : nil
    }

    package func members(of id: GroupID) -> [AccountName] {
        guard let group = self[id] else { return [] }
        return id == .everybody ? state.accounts.all.map(\.name).filter(group.isMember) : Array(group.members.names)
    }

    package func memberSince(_ name: AccountName, of id: GroupID) -> TupleID? {
        guard let group = self[id], group.isMember(name) else { return nil }
        return id == .everybody ? group[.joined].since[name] ?? state.accounts[name.key]?.id : group.readers[name]
    }

    /// Nil also for a direct message.
    package func id(ofPost post: TupleID) -> GroupID? {
        guard let header = state.posts[post], state.limited.visibility(of: post) != .direct else { return nil }
        let reach = state.limited.reach(of: post)
        guard reach != .anywhere || !state.topicRights.privateHashtags.isEmpty else { return nil }
        let key = state.limited.topic(of: post) ?? state.topics.key(of: header.topic)
        if reach != .anywhere, case .group(let id) = PostTopic(key) { return id }
        if state.topicRights.privateHashtags.contains(key) { return GroupID(topic: key) }
        return reach == .allHomes ? .everybody : nil
    }

    /// The posts for the whole group. Direct messages and followers-only posts in a private topic are not among them.
    package func posts(in id: GroupID) -> StoredList { state.groupPosts[state.groupPosts.number(of: id)] ?? .empty }

    /// The group of a post: its own, the private topic that its hashtag names now, or that of all members.
    package func id(of post: Post) -> GroupID? {
        if let group = post.group { return group }
        let hashtags = state.topicRights.privateHashtags
        if !hashtags.isEmpty, hashtags.contains(post.topic.key) { return GroupID(of: post.topic) }
        return post.goesToAllMembers ? .everybody : nil
    }

    package func label(of id: GroupID, for reader: AccountName?) -> GroupLabel {
        guard let group = self[id], group.mayRead(reader) else { return GroupLabel(id: id) }
        return group.label
    }
}
