import BlogModel
import TupleSpace

/// Adds notifications to the lists of users, and retracts them.
///
/// A notification has the id of the tuple that caused it, so adding it twice changes nothing. A list may keep
/// notifications that are no longer true, because `NotificationFeed` checks each one again.
struct Notifier {
    let state: BlogIndex.State

    /// Adds a notification, unless it is there already. Users are not notified of their own actions, except of ended polls, federation and moderation. They are not
    /// notified of anything older than their account either: the name may have belonged to somebody else.
    func notify(_ name: AccountName, _ notification: BlogNotification) {
        guard let account = state.accounts[name.key], account.name == name, account.id < notification.id.tuple,
            notification.from != name
                || notification.kind.has(.mayBeOwn)
        else { return }
        if notify(state.people.register(name), item(notification)) {
            state.newNotifications.add(notification, for: name)
        }
    }

    /// Adds a notification of somebody who may have it.
    /// - Returns: whether it is the first one from its tuple.
    @discardableResult
    func notify(_ person: PersonID, _ item: NotificationList.Item) -> Bool {
        guard let isFirst = state.people.changeNotifications(of: person, { $0.insert(item) }) else { return false }
        shortenNotifications(of: person)
        return isFirst
    }

    private func item(_ notification: BlogNotification) -> NotificationList.Item {
        .init(
            id: notification.id, kind: notification.kind, from: state.people.register(notification.from),
            post: notification.post, pollEnd: notification.pollEnd)
    }

    /// - Parameter kind: removes only the notification of this kind that comes from the tuple; nil: all.
    func retract(_ name: AccountName, _ cause: TupleID, only kind: NotificationKind? = nil) {
        guard let person = state.people.number(of: name) else { return }
        state.people.withdraw(NotificationID(cause), only: kind, from: person)
    }

    /// Adds or retracts the notification of a record that is about no post.
    func set(_ kind: NotificationKind, _ id: TupleID, for name: AccountName, from: AccountName, isPresent: Bool) {
        guard isPresent else { return retract(name, id) }
        notify(name, .init(id: NotificationID(id), kind: kind, from: from))
    }

    /// Notifies the users who boosted a post that it was edited.
    func notifyBoosters(of post: TupleID, by author: AccountName, edit: TupleID) {
        for (name, boost) in state.reactions.boosters(of: post) where boost < edit {
            notify(name, .init(id: NotificationID(edit), kind: .update, from: author, post: post))
        }
    }

    /// If an edit was the first to name a user, the mention gets the id of the edit: the post itself may be old, and already read. The edit and
    /// the new text of the post are separate events, so both cause a call.
    /// - Parameter edits: those that may have added the names, newest first. Each is parsed at most once.
    func notify(_ names: [AccountName], namedBy edits: [TupleID], of post: TupleID) {
        guard !names.isEmpty, !edits.isEmpty else { return }
        // The author of the parent post was notified of the reply itself.
        let answered = state.parent(of: post)?.author
        var rest = names.filter { $0 != answered }
        for edit in edits where !rest.isEmpty {
            guard case .edit(_, _, let message, let details)? = state.facts[edit] else { continue }
            let before = Set(state.mentions.references(in: message, details).users)
            for name in rest where !before.contains(name.key) { moveMention(of: name, in: post, to: edit) }
            rest.removeAll { !before.contains($0.key) }
        }
    }

    /// Gives the notification that a post names a user the id of a later edit.
    func moveMention(of name: AccountName, in post: TupleID, to edit: TupleID) {
        guard let person = state.people.number(of: name),
            state.people.changeNotifications(of: person, { $0.moveMention(in: post, to: NotificationID(edit)) })
        else { return }
        state.newNotifications.moveMention(of: name, in: post, to: NotificationID(edit))
    }

    /// Removes the mention of a user whom the post no longer names, or after the post is deleted.
    func retract(_ name: AccountName, mentionIn post: TupleID, by author: AccountName) {
        retract(name, post, only: .mention)
        guard let author = state.people.number(of: author), let person = state.people.number(of: name) else { return }
        var isEdited = false
        state.marks.forEachClaim(by: author, on: post) { claim, _ in isEdited = isEdited || claim == .edit }
        if isEdited { state.people.changeNotifications(of: person) { $0.removeMentions(in: post) } }
    }

    func notifyModerators(ofReport id: TupleID, by reporter: AccountName) {
        for account in state.accounts.all where account.isModerating {
            notify(account.name, .init(id: NotificationID(id), kind: .report, from: reporter))
        }
    }

    func retractFromModerators(ofReport id: TupleID) {
        for account in state.accounts.all where account.isModerating { retract(account.name, id, only: .report) }
    }

    /// Notifies a new moderator of the open reports. These are not reported as new.
    func notifyOfOpenReports(_ account: Account) {
        guard account.isModerating else { return }
        for report in state.moderation.openReports {
            notify(account.name, .init(id: NotificationID(report.id), kind: .report, from: report.reporter))
        }
        state.newNotifications.drop { $0.name == account.name }
    }

    /// While the index is being built, it reads the posts before the follow options that ask for notifications.
    func notify(_ name: AccountName, ofEarlierPostsBy author: AccountName) {
        guard let since = state.followers.watchers(of: author)[name], let posts = state.person(author)?.posts else {
            return
        }
        var newer: [TupleID] = []
        posts.forEach(above: since, newestFirst: true) { post in
            newer.append(post)
            return newer.count < BlogLimits.notifications
        }
        for post in newer.reversed() {
            if let limited = state.limited[post], limited.isBackfilled || limited.details.news != nil { continue }
            notify(name, that: author, posted: post)
        }
    }

    /// Notifies the users who want to hear of this author's posts.
    func notifyWatchers(of author: AccountName, posted post: TupleID) {
        for (name, since) in state.followers.watchers(of: author) where since < post {
            notify(name, that: author, posted: post)
        }
    }

    func retractFromWatchers(of author: AccountName, posted post: TupleID) {
        for name in state.followers.watchers(of: author).keys { retract(name, post, only: .status) }
    }

    private func notify(_ name: AccountName, that author: AccountName, posted post: TupleID) {
        notify(name, .init(id: NotificationID(post), kind: .status, from: author, post: post))
    }

    /// Notifies a post's author of the likes, boosts and quotes that arrived before the post.
    func notifyOfReactions(to post: TupleID) {
        guard let author = state.author(ofPost: post) else { return }
        for reaction in Reaction.allCases {
            for (person, id) in state.marks.all(reaction.kind, on: post) {
                notify(
                    author,
                    .init(
                        id: NotificationID(id), kind: reaction.notification, from: state.people.name(of: person),
                        post: post))
            }
        }
        for quote in state.quoteRules.newestQuotes(of: post).reversed() {
            state.factIndexer.connect(quote: quote.id, by: quote.author, to: post)
        }
    }

    /// Notifies the authors and voters of polls that have ended, and reminds people of events.
    func endPolls(upTo now: WallTime) {
        state.polls.forgetEnds(upTo: now - BlogLimits.finalTotalsWindow)
        // All polls are handled now. If some were left over when the index is built, they would count as news a second later.
        while case let due = state.polls.due(at: now), !due.isEmpty {
            for (post, end) in due {
                state.polls.schedule(end: end, of: post, isPresent: false)
                if let plan = state.details(of: post)?.event, let author = state.author(ofPost: post) {
                    state.eventNotifier.remind(of: plan, in: post, by: author, at: end)
                    state.eventNotifier.reportLastEdit(of: post, by: author, at: end)
                    continue
                }
                state.endedPolls.noteEnd(end, of: post)
                notifyOfEnd(end, ofPollIn: post)
                if state.federation.isOn, state.federation.posts[post] == nil,
                    now.since(end) < BlogLimits.finalTotalsWindow
                {
                    state.polls.noteEnd(end, of: post)
                }
            }
        }
    }

    private func notifyOfEnd(_ end: WallTime, ofPollIn post: TupleID) {
        guard let author = state.author(ofPost: post), let poll = state.details(of: post)?.poll, poll.end == end else {
            return
        }
        let id = NotificationID(pollEnd: state.clock.firstID(at: end), post: post)
        let notification = BlogNotification(id: id, kind: .poll, from: author, post: post, pollEnd: end)
        // Whether a voter may still see the post is checked when the notification is read.
        let voters = state.polls.votes(in: post).filter(state.voteCounts.isGiven(in: .poll(poll), of: post)).map(\.by)
        for name in [author] + voters { notify(name, notification) }
    }

    /// Notifies the users who quoted a post that it was edited.
    func notifyQuoters(of post: TupleID, by author: AccountName, edit: TupleID) {
        for quote in state.quoteRules.newestQuotes(of: post, before: edit) {
            notify(quote.author, .init(id: NotificationID(edit), kind: .quotedUpdate, from: author, post: quote.id))
        }
    }

    /// Removes the notifications that find no room, if enough have gathered to pay for a look at the whole list.
    func shortenNotifications(of person: PersonID) {
        guard state.people[person].notifications.isOverfull else { return }
        let positions = notificationsWithoutRoom(of: state.people[person])
        state.people.changeNotifications(of: person) { $0.shorten(removing: positions) }
    }

    private func notificationsWithoutRoom(of person: BlogIndex.Person) -> [Int] {
        let hidesAnybody = !person.blocked.isEmpty || !person.muted.isEmpty || !person.blockedHosts.isEmpty
        func isUnwanted(_ sender: PersonID) -> Bool {
            guard hidesAnybody else { return false }
            let name = state.people.name(of: sender)
            return person.blocks(name) || person.mutes(name)
                || person.blockedHosts.contain(name, state.federation)
        }
        var retention = NotificationRetention(people: state.people.count)
        // Busy groups must not push out mentions, so notifications of new posts compete only with each other.
        var ofPosts = retention
        var (positions, messages) = ([Int](), [NotificationRetention.Message]())
        for position in person.notifications.indices.reversed() {
            let item = person.notifications[position]
            let hasRoom =
                if item.kind == .status || item.kind == .groupPost {
                    ofPosts.hasRoom(for: item, isUnwanted: isUnwanted)
                } else {
                    retention.hasRoom(for: item, isUnwanted: isUnwanted)
                }
            if hasRoom { continue }
            guard item.kind == .mention, let post = item.post, person.directs.contains(post)
            else {
                positions.append(position)
                continue
            }
            let name = state.people.name(of: item.from)
            let instance = person.follows(name) ? nil : name.host.map { String($0) }
            messages.append(.init(position: position, source: instance ?? name.text, isFromStranger: instance != nil))
        }
        return (positions + NotificationRetention.overflow(of: messages)).sorted()
    }
}
