import BlogModel
import RecordCoding
import TupleSpace

/// Notifies the members of groups.
struct GroupNotifier {
    let state: BlogIndex.State

    func notifyMembers(of post: TupleID) {
        guard let author = state.author(ofPost: post), mayNotify(post) else { return }
        forEachRecipient(of: post, by: author) {
            state.notifier.notify($0, .init(id: NotificationID(post), kind: $1, from: author, post: post))
        }
    }

    /// - Returns: also whether the post is for the members who want only the owners' posts. News is if its event was.
    private func kind(of post: TupleID, isByOwner: Bool) -> (kind: NotificationKind, isByOwner: Bool) {
        let details = state.limited.details(of: post)
        if let news = details?.news { return (.eventChange, news.source.isByOwner) }
        return (isByOwner || details?.event != nil ? .groupNews : .groupPost, isByOwner)
    }

    /// Readers would skip the notifications of replies to others, but those would take room in their lists.
    private func mayNotify(_ post: TupleID) -> Bool {
        let limited = state.limited[post]
        return limited?.isBackfilled != true && limited?.details.news?.isSilent != true
            && state.parent(of: post).map { $0.author == state.author(ofPost: post) } ?? true
    }

    /// The post must still be in the index.
    func retract(_ post: TupleID, by author: AccountName) {
        forEachRecipient(of: post, by: author) { state.notifier.retract($0, post, only: $1) }
    }

    private func forEachRecipient(
        of post: TupleID, by author: AccountName, _ visit: (AccountName, NotificationKind) -> Void
    ) {
        guard state.groupFeeds.isInGroup(post), let id = state.groups.id(ofPost: post), let group = state.groups[id],
            state.groupFeeds.beginning(of: id) < post
        else { return }
        let (choices, usual) = (state.groupNews.choices(in: id), GroupChoice(usualIn: id))
        let (kind, isByOwner) = kind(of: post, isByOwner: state.groupFeeds.ownerSince(author, of: id) < post)
        func offer(to name: AccountName, since: TupleID?) {
            guard let since, since < post else { return }
            if (choices[name]?.value ?? usual).wants(post, isByOwner: isByOwner) { visit(name, kind) }
        }
        if id == .everybody {
            let names = isByOwner ? state.groups.members(of: id) : Array(choices.keys)
            for name in names { offer(to: name, since: state.groups.memberSince(name, of: id)) }
        } else {
            for (name, since) in group.readers { offer(to: name, since: since) }
        }
    }

    /// Notifies all accounts. A build reads announcements before groups, so `GroupFeeds` decides later who sees the notification.
    func change(_ announcement: Announcement, isPresent: Bool) {
        guard announcement.notifies else { return }
        for account in state.accounts.all where account.id != announcement.publisher {
            state.notifier.set(
                .announcement, announcement.id, for: account.name, from: account.name, isPresent: isPresent)
        }
    }

    /// Applies a record of `GroupNewsTable`.
    /// - Returns: false for any other setting.
    func change(setting fields: [Value], _ id: TupleID, isPresent: Bool) -> Bool {
        if let (user, group, choice) = GroupChoice.read(fields, id) {
            state.groupNews.set(choice, of: user, in: group, id, isPresent: isPresent)
            state.knownMemberships.forget(user)
        } else if let welcome = GroupWelcome(fields) {
            state.groupNews.set(welcome, id, isPresent: isPresent)
            state.notifier.set(.addedToGroup, id, for: welcome.user, from: welcome.sender, isPresent: isPresent)
        } else if let pin = GroupPin(fields) {
            state.groupNews.set(pin, id, isPresent: isPresent)
        } else if TopicNewsMark.layout.matches(fields) {
            state.groupNews.set(topicMark: id, isPresent: isPresent)
            state.knownMemberships.forgetAll()
        } else {
            return false
        }
        return true
    }

    // MARK: - Building the index

    private typealias Candidate = (post: TupleID, author: PersonID, isByOwner: Bool, kind: NotificationKind)

    /// Restores each member's newest notifications of posts. A build reads the posts before the groups.
    func notifyOfStoredPosts() {
        guard !state.groupPosts.isEmpty else { return }
        var known: [GroupID: [Candidate]] = [:]
        for account in state.accounts.all {
            let reader = state.people.register(account.name)
            var wanted: [Candidate] = []
            for membership in state.groupFeeds.memberships(of: account.name).values {
                let (id, since) = (membership.group, max(membership.since, account.id))
                let (posts, choice) = (
                    known[id] ?? candidates(in: id), state.groupNews.choice(of: account.name, in: id)
                )
                known[id] = posts
                wanted += posts.prefix { since < $0.post }.filter {
                    $0.author != reader && choice.wants($0.post, isByOwner: $0.isByOwner)
                }
            }
            for (post, author, _, kind) in wanted.sorted(by: { $0.post < $1.post }).suffix(BlogLimits.notifications) {
                state.notifier.notify(
                    reader, .init(id: NotificationID(post), kind: kind, from: author, post: post, pollEnd: nil))
            }
        }
    }

    /// Enough of a group's posts to fill a list of notifications with either choice. The newest comes first.
    private func candidates(in id: GroupID) -> [Candidate] {
        var (found, byOwners, owners) = ([Candidate](), 0, [PersonID: TupleID]())
        state.groups.posts(in: id).forEach(above: state.groupFeeds.beginning(of: id), newestFirst: true) { post in
            guard let author = state.posts[post]?.author else { return true }
            let since = owners[author] ?? state.groupFeeds.ownerSince(state.people.name(of: author), of: id)
            owners[author] = since
            let (kind, isByOwner) = kind(of: post, isByOwner: since < post)
            guard isByOwner || found.count < BlogLimits.notifications, mayNotify(post)
            else { return true }
            found.append((post, author, isByOwner, kind))
            if isByOwner { byOwners += 1 }
            return byOwners < BlogLimits.notifications
        }
        return found
    }
}
