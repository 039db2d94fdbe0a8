import BlogModel
import Federation
import TupleSpace

/// Reads a user's notifications. The lists that `Notifier` fills hold only candidates. Each is checked against the
/// current posts, blocks and policy when it is read, so all servers show the same ones, however long each has run. That
/// also skips false ones: any program may write tuples that would notify others.
package struct NotificationFeed {
    let state: BlogIndex.State

    package func notification(_ item: NotificationList.Item) -> BlogNotification {
        .init(
            id: item.id, kind: item.kind, from: state.people.name(of: item.from), post: item.post, pollEnd: item.pollEnd
        )
    }

    /// The id of the notification that a post names this user.
    package func mention(of name: AccountName, in post: TupleID) -> TupleID? {
        guard let list = state.people.number(of: name).map({ state.people[$0].notifications }) else { return nil }
        return list.position(ofMentionIn: post).map { list[$0].id.tuple }
    }

    /// All notifications, oldest first.
    package func notifications(of reader: Reader, only wanted: NotificationSelection = .init()) -> [BlogNotification] {
        var found: [BlogNotification] = []
        forEach(of: reader, only: wanted) {
            found.append($0)
            return true
        }
        return found
    }

    /// Goes on while `body` returns true. `isWanted` comes first, and so saves the costly checks.
    package func forEach(
        of reader: Reader, only selection: NotificationSelection, above: NotificationID = .zero,
        below: NotificationID = .max, newestFirst: Bool = false,
        where isWanted: (BlogNotification) -> Bool = { _ in true }, _ body: (BlogNotification) -> Bool
    ) {
        guard above < .max, let person = state.person(reader.name) else { return }
        let (first, end) = (person.notifications.position(of: above.next), person.notifications.position(of: below))
        guard first < end else { return }
        let isNotified = isNotified(to: person, selection, hearsOfReports: reader.hearsOfReports)
        var shortcut = GroupAlertShortcut(for: person, selection, in: state)
        // Each page may skip hundreds of these.
        let takesGroupPosts = Hearing(of: .groupPost).channels.contains(selection.channel)
        for offset in 0..<end - first {
            let position = newestFirst ? end - 1 - offset : first + offset
            let kind = person.notifications.kind(at: position)
            guard kind == .groupPost ? takesGroupPosts : Hearing(of: kind).channels.contains(selection.channel) else {
                continue
            }
            let next = notification(person.notifications[position])
            if kind == .mention {
                var hearing = Hearing(of: kind)
                hearing.isMessage = state.conversations.isMessage(next)
                guard hearing.channels.contains(selection.channel) else { continue }
            }
            guard isWanted(next) else { continue }
            let isConfirmed = (kind == .groupPost || kind == .groupNews) && shortcut?.confirms(at: position) == true
            if isConfirmed || isNotified(next), !body(next) { return }
        }
    }

    private func isNotified(
        to person: BlogIndex.Person, _ selection: NotificationSelection, hearsOfReports: Bool
    ) -> (BlogNotification) -> Bool {
        let isSeen = state.listings.isSeen(by: .member(person.name))
        // Many notifications have the same sender.
        var senders: [AccountName: Bool] = [:]
        func isShown(_ sender: AccountName) -> Bool {
            if let known = senders[sender] { return known }
            let isShown = isSeen(sender) && !state.isSuspended(sender)
            senders[sender] = isShown
            return isShown
        }
        let (access, hearing) = (state.access(for: .member(person.name)), hearing(for: person))
        let account = state.author(person.name)
        return { notification in
            guard selection.kinds.contains(notification.kind), selection.from.map({ $0 == notification.from }) ?? true,
                notification.id > person.clearedUpTo, !person.dismissed.contains(notification.id),
                notification.kind != .boost || access.allows(notification.id.tuple)
            else { return false }
            // Moderators see a report until one of them has resolved it.
            if notification.kind == .report {
                guard hearsOfReports, account.isModerating,
                    let report = state.moderation.openReport(notification.id.tuple),
                    state.reportRules.handlesReports(about: report.about, account)
                else { return false }
            }
            if notification.kind.has(.isAboutCollection),
                state.collections.collection(of: notification, for: person.name) == nil
            {
                return false
            }
            if notification.kind.has(.isGroupNotice), !state.groupFeeds.confirms(notification, to: person.name) {
                return false
            }
            if let post = notification.post {
                guard state.posts[post] != nil, isConfirmed(notification, of: post, to: person)
                else { return false }
            }
            var hearing = hearing(notification)
            // A reminder comes from the event, even if its author has left the group and blocks the reader.
            let isOfKeptEvent =
                notification.kind == .eventReminder && notification.post.map(state.events.isKeptByGroup) == true
            hearing.mayRead =
                (notification.kind == .report || isOfKeptEvent || isShown(notification.from))
                && notification.post.map(access.allows) ?? true
            hearing.isFiltered =
                action(on: notification, for: person) > (selection.includingFiltered ? .filter : .accept)
            return hearing.channels.contains(selection.channel)
        }
    }

    /// Whether the current posts confirm the notification. For example, a favourite must be of the reader's own post.
    private func isConfirmed(_ notification: BlogNotification, of post: TupleID, to person: BlogIndex.Person) -> Bool {
        let author = state.author(ofPost: post)
        if notification.kind == .favourite || notification.kind == .boost {
            return author == person.name && !state.groups.isOutsider(notification.from, toPost: post)
        }
        if notification.kind == .quotedUpdate { return isConfirmed(notification, ofQuoteIn: post, to: person) }
        guard let author, author == notification.from else { return false }
        switch notification.kind {
        case .favourite, .boost, .mention, .follow, .followRequest, .report, .quotedUpdate, .severed, .undelivered,
            .accountNotice, .moderationWarning, .addedToCollection, .collectionUpdate, .addedToGroup, .announcement,
            .eventGone, .status, .groupPost, .groupNews, .eventChange:
            return true
        case .quote:
            guard let quoted = state.quoted(by: post), state.author(ofPost: quoted) == person.name else { return false }
            return state.quoteRules.refusal(ofQuotesOf: quoted)(post) != .rejected
                && !person.notifications.hasMention(notification.id)
        case .poll: return state.details(of: post)?.poll?.end == notification.pollEnd
        case .eventReminder: return state.events.isReminder(notification.id, of: post, for: person.name)
        case .update:
            let edit = notification.id.tuple
            let isBoosted = state.reactions.id(of: .boost, by: person.name, on: post).map { $0 < edit } ?? false
            return (isBoosted || state.events.hears(person.name, ofEdit: edit, of: post))
                && isLatest(edit: edit, of: post) && !person.notifications.hasMention(notification.id)
        }
    }

    /// Whether the reader has asked to hear of a post. A group's post notifies only its members.
    private func wants(_ post: TupleID, by author: AccountName, _ person: BlogIndex.Person) -> Bool {
        if state.groupFeeds.isInGroup(post) {
            if state.groupFeeds.notifies(person.name, of: post, by: author) { return true }
            guard state.groupFeeds.membership(of: person.name, for: post) != nil else { return false }
        }
        // The option counts only while the user follows the author: earlier servers left it in place after an unfollow.
        return person.follows(author) && state.followers.watchers(of: author)[person.name] ?? .max < post
    }

    /// Whether the reader's own post quotes the post that was edited. If the reader also boosted that post, or is mentioned by the edit, another
    /// notification says so.
    private func isConfirmed(
        _ notification: BlogNotification, ofQuoteIn post: TupleID, to person: BlogIndex.Person
    ) -> Bool {
        guard state.author(ofPost: post) == person.name, let quoted = state.quoted(by: post),
            state.author(ofPost: quoted) == notification.from,
            state.quoteRules.quote(of: quoted, in: post, for: .member(person.name)).isReadable,
            !state.events.hears(person.name, ofEdit: notification.id.tuple, of: quoted)
        else { return false }
        let isBoosted =
            state.reactions.id(of: .boost, by: person.name, on: quoted).map { $0 < notification.id.tuple } ?? false
        return !isBoosted && isLatest(edit: notification.id.tuple, of: quoted)
            && !person.notifications.hasMention(notification.id)
    }

    private func isLatest(edit: TupleID, of post: TupleID) -> Bool { state.claims.all(of: post)?.edited == edit }

    /// Returns a function that collects the user's choices about a notification.
    private func hearing(for person: BlogIndex.Person) -> (BlogNotification) -> Hearing {
        let personal = state.personal[person.name]
        return { notification in
            let (kind, sender) = (notification.kind, notification.from)
            var hearing = Hearing(of: kind)
            hearing.mutesSender =
                person.mutes(sender) && personal?.followOptions[sender]?.followOptions.hearsMuted != true
            guard let post = notification.post else { return hearing }
            if let personal, !personal.mutedThreads.isEmpty {
                hearing.mutesThread = personal.mutedThreads[state.threads.beginning(ofThreadWith: post)] != nil
            }
            if kind == .eventReminder {
                // People mute an event's replies, not its date.
                hearing.mutesThread = false
                hearing.isGuest = state.events.hasAnswered(person.name, post)
                hearing.isChosen = state.eventListeners.hears(person.name, ofReminder: notification.id, of: post)
                return hearing
            }
            guard kind.has(.isNewPost) else { return hearing }
            if kind == .eventChange {
                hearing.isGuest = state.details(of: post)?.news?.guests.contains(person.name) == true
                hearing.isChosen = state.eventListeners.hears(person.name, ofNews: post)
            } else {
                hearing.isChosen = wants(post, by: sender, person) && !state.threads.isReplyToOther(post)
            }
            hearing.isRepeat = !person.notifications.isFirst(notification.id, kind)
            return hearing
        }
    }

    /// The time of a person's reminder, unless their choices hold it back. An answer then still earns them one.
    package func timeOfWantedReminder(of name: AccountName, _ plan: EventPlan, in post: TupleID) -> WallTime? {
        guard let time = state.events.reminderTime(of: name, plan, in: post), let author = state.author(ofPost: post)
        else { return nil }
        guard let person = state.person(name) else { return time }
        let id = state.events.reminderID(at: time, of: post)
        let reminder = BlogNotification(id: id, kind: .eventReminder, from: author, post: post)
        var hearing = hearing(for: person)(reminder)
        hearing.isFiltered = action(on: reminder, for: person) > .accept
        return hearing.channels.isEmpty ? nil : time
    }

    private static let newFollower = TimeSpan.days(3)
    private static let newAccount = TimeSpan.days(30)

    /// Applies the reader's policy to a notification. It compares the times at which the tuples were written, so that the result stays the same.
    private func action(on notification: BlogNotification, for person: BlogIndex.Person) -> NotificationPolicy.Action {
        let policy = person.attention.policies.policy(for: notification.id)
        let isLimited = state.hasLimits && !person.follows(notification.from) && state.isLimited(notification.from)
        guard !policy.actions.isEmpty || isLimited, obeysPolicy(notification, of: person, isLimited: isLimited),
            !person.attention.accepts(notification.from)
        else { return .accept }
        let from = state.author(notification.from)
        // Moderators and admins can always write to people.
        if notification.kind.has(.letsStaffPass), from.role > .user { return .accept }
        let time = state.clock.time(of: notification.id.tuple)
        var about: [NotificationPolicy.People] = []
        let follow = state.followers.follow(of: person.name, by: from.name).map { state.clock.time(of: $0) }
        if follow.map({ time < $0 + Self.newFollower }) ?? true { about.append(.notFollowers) }
        if !person.follows(from.name) {
            about.append(.notFollowing)
            let created =
                from.remote == nil
                ? state.clock.time(of: from.id) : from.remote?.created.map(WallTime.init(milliseconds:))
            if let created, time < created + Self.newAccount { about.append(.newAccounts) }
            if let post = notification.post, notification.kind == .mention, state.limited[post]?.visibility == .direct,
                state.claims.all(of: post)?.parent?.author != person.name
            {
                about.append(.privateMentions)
            }
        }
        if isLimited { about.append(.limitedAccounts) }
        return about.map { policy[$0] }.max() ?? .accept
    }

    private func obeysPolicy(_ notification: BlogNotification, of person: BlogIndex.Person, isLimited: Bool) -> Bool {
        let asksToAnswer =
            notification.kind == .eventReminder && notification.from != person.name
            && notification.post.map { state.events.hasAnswered(person.name, $0) } == false
        guard notification.kind.has(.isNewPost) || asksToAnswer, let post = notification.post else {
            return notification.kind.has(.obeysPolicy) && notification.from != person.name
        }
        return isLimited || !person.follows(notification.from) && state.groupFeeds.isUnasked(post, by: person.name)
    }

    /// The oldest first.
    package func filteredNotifications(of name: AccountName) -> [BlogNotification] {
        guard let person = state.person(name), !person.attention.policies.isDefault || state.hasLimits else {
            return []
        }
        var selection = NotificationSelection()
        selection.includingFiltered = true
        return notifications(of: .member(name), only: selection).filter {
            action(on: $0, for: person) == .filter && $0.id > person.attention.lastRefused(from: $0.from)
        }
    }

    /// The notifications about a post, without any check.
    package func candidates(of name: AccountName, about post: TupleID, from id: NotificationID) -> [BlogNotification] {
        guard let list = state.people.number(of: name).map({ state.people[$0].notifications }) else { return [] }
        let positions = list.position(of: max(id, NotificationID(post)))..<list.count
        return positions.filter { list.row(at: $0).post.id == post }.map { notification(list[$0]) }
    }
}
