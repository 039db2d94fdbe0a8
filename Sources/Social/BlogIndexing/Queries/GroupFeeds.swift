import BlogModel
import TupleSpace

/// What groups deliver to their members: posts, unread counts and notifications. Like Home, the first two are worked out when they are read.
package struct GroupFeeds {
    let state: BlogIndex.State

    /// An unread count looks at so many of a group's newest posts.
    static let lookedAt = 300

    // MARK: - Memberships

    func memberships(of name: AccountName) -> KnownMemberships.Memberships {
        state.knownMemberships.memberships(of: name) {
            var found = KnownMemberships.Memberships()
            for id in state.groups.ids(of: name) {
                guard let joined = state.groups.memberSince(name, of: id) else { continue }
                let since = max(joined, beginning(of: id))
                found[state.groupPosts.number(of: id)] = .init(
                    group: id, since: since,
                    notifiesSince: max(since, state.groupNews.choice(of: name, in: id).allSince),
                    seen: SeenPosts(upTo: since),
                    ownership: state.accounts[name.key].flatMap { state.groups[id]?.ownership(of: $0) })
            }
            for marker in state.people.records(.marker, of: name).values.compactMap(SeenMarker.init) {
                guard let group = marker.group else { continue }
                found[state.groupPosts.number(of: group)]?.seen.formUnion(marker.seen)
            }
            return found
        }
    }

    /// A topic's posts from before it was a group are no news.
    func beginning(of id: GroupID) -> TupleID {
        id.isHashtag ? max(state.groupNews.topicsSince ?? .max, state.groups[id]?.privateSince ?? .max) : .zero
    }

    /// The membership by which a user gets a post.
    func membership(of name: AccountName, for post: TupleID) -> KnownMemberships.Membership? {
        state.groupPosts.number(ofPost: post).flatMap { memberships(of: name)[$0] }
    }

    package func isInGroup(_ post: TupleID) -> Bool { state.groupPosts.number(ofPost: post) != nil }

    // MARK: - Posts

    package func page(of id: GroupID, for reader: Reader?, _ page: StatusPage, onlyWithPDFs: Bool = false) -> PageIDs {
        guard let reader, state.groups[id]?.mayRead(reader.name) == true else { return page.merge([]) }
        let isListed = state.listings.isListedInGroup(for: reader)
        return page.merge([state.groups.posts(in: id)]) {
            (!onlyWithPDFs || state.details(of: $0)?.hasPDF == true) && isListed($0)
        }
    }

    /// The number of other people's posts that a member has not seen in a group.
    package func unread(in id: GroupID, of name: AccountName, upTo limit: Int) -> Int {
        let number = state.groupPosts.number(of: id)
        guard let membership = memberships(of: name)[number], let posts = state.groupPosts[number] else { return 0 }
        return count(posts, without: membership.seen, upTo: limit, where: isNews(to: name))
    }

    /// The number of groups with unread posts.
    package func unreadGroups(of name: AccountName) -> Int {
        guard !state.groupPosts.isEmpty else { return 0 }
        var test: ((TupleID) -> Bool)?
        return memberships(of: name).count { number, membership in
            guard let posts = state.groupPosts[number], let newest = posts.newest, newest > membership.seen.floor else {
                return false
            }
            let isWanted = test ?? isNews(to: name)
            test = isWanted
            return newest > membership.seen.newest && isWanted(newest)
                || count(posts, without: membership.seen, upTo: 1, where: isWanted) > 0
        }
    }

    /// Whether a new post counts as unread in one of the user's groups.
    package func isNews(_ post: TupleID, to name: AccountName) -> Bool {
        membership(of: name, for: post) != nil && isNews(to: name)(post)
    }

    func isNews(to name: AccountName) -> (TupleID) -> Bool {
        let (isListed, reader) = (state.listings.isListed(for: .member(name)), state.people.number(of: name))
        return { state.posts[$0]?.author != reader && isListed($0) }
    }

    private func count(_ posts: StoredList, without seen: SeenPosts, upTo limit: Int, where isWanted: (TupleID) -> Bool)
        -> Int
    {
        var (count, rest) = (0, Self.lookedAt)
        seen.forEachGap { above, below in
            posts.forEach(above: above, below: below, newestFirst: true) { post in
                if isWanted(post) { count += 1 }
                rest -= 1
                return count < limit && rest > 0
            }
            return count < limit && rest > 0
        }
        return count
    }

    // MARK: - Notifications

    /// Whether a member's choice asks for a notification of a post.
    func notifies(_ name: AccountName, of post: TupleID, by author: AccountName) -> Bool {
        guard let membership = membership(of: name, for: post), membership.since < post else { return false }
        return membership.notifiesSince < post
            || state.groupNews.choice(of: name, in: membership.group).wants(post, isByOwner: true)
                && ownerSince(author, of: membership.group) < post
    }

    /// Returns `max` for somebody who is no owner.
    func ownerSince(_ name: AccountName, of id: GroupID) -> TupleID {
        guard state.groups.isOwner(name, of: id) else { return .max }
        return state.groups[id]?[.owner].since[name] ?? state.groups.memberSince(name, of: id) ?? .max
    }

    /// Whether a post is in a group of the user, who has made no choice there. A stranger may have added them.
    func isUnasked(_ post: TupleID, by name: AccountName) -> Bool {
        membership(of: name, for: post).map { state.groupNews.choices(in: $0.group)[name] == nil } ?? false
    }

    /// Whether the notification of an announcement or a welcome still holds.
    func confirms(_ notification: BlogNotification, to name: AccountName) -> Bool {
        if case .announcement = notification.kind { return announcement(notification.id, for: name) != nil }
        guard let id = state.groupNews.welcomes[notification.id.tuple]?.group else { return false }
        // Most people are still members, and that is quicker to check.
        return memberships(of: name)[state.groupPosts.number(of: id)]?.since ?? .max < notification.id.tuple
            || group(welcoming: name, by: notification.id) != nil
    }

    /// The announcement behind a notification, if the user wants to hear of it.
    package func announcement(_ id: NotificationID, for name: AccountName) -> Announcement? {
        guard let since = state.groups.memberSince(name, of: .everybody), since < id.tuple,
            state.groupNews.choice(of: name, in: .everybody).wants(id.tuple, isByOwner: true)
        else { return nil }
        // Its post notifies the members whom it mentions.
        guard !state.mentions.notifiedUsers(of: id.tuple).contains(name) else { return nil }
        return state.announcements.current(at: state.clock.now).first { $0.id == id.tuple }
    }

    /// The group behind the notification of a `GroupWelcome`, while that holds.
    package func group(welcoming name: AccountName, by id: NotificationID) -> TopicState? {
        guard let welcome = state.groupNews.welcomes[id.tuple], let group = state.groups[welcome.group],
            let since = group.readers[name] ?? group[.askedBack].since[name], since < id.tuple
        else { return nil }
        return group
    }
}
