import TupleSpace

/// The notifications of each user. They follow from the current tuples, so all servers show the same ones, however long each has run. Notifications
/// that are no longer true are skipped when the list is read. So are false ones: any program may write tuples that would notify others.
extension BlogIndex.State {
    /// Adds a notification, unless it is there already. Users are not notified of their own actions, except of ended polls, federation and moderation. They are not
    /// notified of anything older than their account either: the name may have belonged to somebody else.
    mutating func notify(_ name: AccountName, _ notification: BlogNotification) {
        guard let account = accounts[name.key], account.name == name, account.id < notification.id.tuple,
            notification.from != name
                || notification.kind.traits.contains(.mayBeOwn)
        else { return }
        if notify(number(of: name), item(notification)) { notified?.append((name, notification)) }
    }

    /// Adds a notification of somebody who may have it.
    /// - Returns: whether it is the first one from its tuple.
    @discardableResult
    mutating func notify(_ person: PersonID, _ item: NotificationList.Item) -> Bool {
        guard let isFirst = people[person].notifications.insert(item) else { return false }
        shortenNotifications(of: person)
        return isFirst
    }

    private mutating func item(_ notification: BlogNotification) -> NotificationList.Item {
        .init(
            id: notification.id, kind: notification.kind, from: number(of: notification.from),
            post: notification.post, pollEnd: notification.pollEnd)
    }

    func notification(_ item: NotificationList.Item) -> BlogNotification {
        .init(
            id: item.id, kind: item.kind, from: people[item.from].name, post: item.post, pollEnd: item.pollEnd)
    }

    /// - Parameter kind: removes only the notification of this kind that comes from the tuple; nil: all.
    mutating func retract(_ name: AccountName, _ cause: TupleID, only kind: NotificationKind? = nil) {
        guard let person = numbers[name] else { return }
        let id = NotificationID(cause)
        var position = people[person].notifications.position(of: id)
        while position < people[person].notifications.count, people[person].notifications[position].id == id {
            if kind.map({ $0 == people[person].notifications[position].kind }) ?? true {
                people[person].notifications.remove(at: position)
                people[person].attention.lastWithdrawn = max(people[person].attention.lastWithdrawn, id)
            } else {
                position += 1
            }
        }
    }

    /// Notifies the users who boosted a post that it was edited.
    mutating func notifyBoosters(of post: TupleID, by author: AccountName, edit: TupleID) {
        for (name, boost) in boosters(of: post) where boost < edit {
            notify(name, .init(id: NotificationID(edit), kind: .update, from: author, post: post))
        }
    }

    /// If an edit was the first to name a user, the mention gets the id of the edit: the post itself may be old, and already read. The edit and
    /// the new text of the post are separate events, so both cause a call.
    /// - Parameter edits: those that may have added the names, newest first. Each is parsed at most once.
    mutating func notify(_ names: [AccountName], namedBy edits: [TupleID], of post: TupleID) {
        guard !names.isEmpty, !edits.isEmpty else { return }
        // The author of the parent post was notified of the reply itself.
        let answered = parent(of: post)?.author
        var rest = names.filter { $0 != answered }
        for edit in edits where !rest.isEmpty {
            guard case .edit(_, _, let message, let details)? = facts[edit] else { continue }
            let before = Set(references(in: message, details).users)
            for name in rest where !before.contains(name.key) { moveMention(of: name, in: post, to: edit) }
            rest.removeAll { !before.contains($0.key) }
        }
    }

    /// Gives the notification that a post names a user the id of a later edit.
    mutating func moveMention(of name: AccountName, in post: TupleID, to edit: TupleID) {
        guard let person = numbers[name],
            let old = people[person].notifications.position(ofMentionIn: post),
            people[person].notifications[old].id.tuple < edit
        else { return }
        var item = people[person].notifications[old]
        item.id = NotificationID(edit)
        people[person].notifications.remove(at: old)
        _ = people[person].notifications.insert(item)
        if let heard = notified?.firstIndex(where: { $0.name == name && $0.notification.isMention(in: post) }) {
            notified?[heard].notification.id = NotificationID(edit)
        }
    }

    /// The id of the notification that a post names this user.
    func mention(of name: AccountName, in post: TupleID) -> TupleID? {
        guard let list = numbers[name].map({ people[$0].notifications }) else { return nil }
        return list.position(ofMentionIn: post).map { list[$0].id.tuple }
    }

    /// Removes the mention of a user whom the post no longer names, or after the post is deleted.
    mutating func retract(_ name: AccountName, mentionIn post: TupleID, by author: AccountName) {
        retract(name, post, only: .mention)
        guard let author = numbers[author], let person = numbers[name] else { return }
        var isEdited = false
        marks.forEachClaim(by: author, on: post) { claim, _ in isEdited = isEdited || claim == .edit }
        while isEdited, let position = people[person].notifications.position(ofMentionIn: post) {
            people[person].notifications.remove(at: position)
        }
    }

    mutating func notifyModerators(ofReport id: TupleID, by reporter: AccountName) {
        for account in accounts.values where account.isModerating {
            notify(account.name, .init(id: NotificationID(id), kind: .report, from: reporter))
        }
    }

    mutating func retractFromModerators(ofReport id: TupleID) {
        for account in accounts.values where account.isModerating { retract(account.name, id, only: .report) }
    }

    /// Notifies a new moderator of the open reports. These are not reported as new.
    mutating func notifyOfOpenReports(_ account: Account) {
        guard account.isModerating else { return }
        for (id, report) in openReports { notify(account.name, .init(id: NotificationID(id), kind: .report, from: report.reporter)) }
        notified?.removeAll { $0.name == account.name }
    }

    // MARK: - Reading

    /// A page of notifications, newest first.
    func notifications(
        of reader: Reader, only selection: NotificationSelection, _ page: StatusPage
    ) -> [BlogNotification] {
        let wanted = notifications(of: reader, only: selection, above: page.notificationBounds.above, below: page.notificationBounds.below)
        return page.minID != nil ? wanted.prefix(page.limit).reversed() : wanted.suffix(page.limit).reversed()
    }

    /// All notifications, oldest first. Each one is checked only when the caller reads it.
    func notifications(
        of reader: Reader, only selection: NotificationSelection = .init(), above: NotificationID = .zero,
        below: NotificationID = .max
    ) -> some BidirectionalCollection<BlogNotification> {
        let person = person(reader.name) ?? BlogIndex.Person(name: reader.name)
        let isNotified = isNotified(to: person, selection, hearsOfReports: reader.hearsOfReports)
        let first = above < .max ? person.notifications.position(of: above.next) : person.notifications.count
        let range = first..<max(first, person.notifications.position(of: below))
        return person.notifications[range].lazy.map(notification).filter(isNotified)
    }

    private func isNotified(
        to person: BlogIndex.Person, _ selection: NotificationSelection, hearsOfReports: Bool
    ) -> (BlogNotification) -> Bool {
        let isSeen = isSeen(by: .member(person.name))
        let (canRead, isSilenced) = (canRead(.member(person.name)), isSilenced(for: person))
        let account = author(person.name)
        return { notification in
            guard selection.kinds.contains(notification.kind), selection.from.map({ $0 == notification.from }) ?? true,
                notification.id > person.clearedUpTo, !person.dismissed.contains(notification.id),
                !isSilenced(notification),
                notification.kind == .report || isSeen(notification.from) && !isSuspended(notification.from),
                notification.kind != .boost || canRead(notification.id.tuple)
            else { return false }
            // Moderators see a report until one of them has resolved it.
            if notification.kind == .report {
                guard hearsOfReports, account.isModerating, let report = openReports[notification.id.tuple],
                    handlesReports(about: report.about, account)
                else { return false }
            }
            if notification.kind == .addedToCollection, collection(of: notification, for: person.name) == nil {
                return false
            }
            if let post = notification.post {
                guard posts[post] != nil, canRead(post), isConfirmed(notification, of: post, to: person) else {
                    return false
                }
            }
            switch action(on: notification, for: person) {
            case .accept: return true
            case .filter: return selection.includingFiltered
            case .drop: return false
            }
        }
    }

    /// Whether the current posts confirm the notification. For example, a favourite must be of the reader's own post.
    private func isConfirmed(_ notification: BlogNotification, of post: TupleID, to person: BlogIndex.Person)
        -> Bool
    {
        let author = author(ofPost: post)
        if [.favourite, .boost].contains(notification.kind) { return author == person.name }
        if notification.kind == .quotedUpdate { return isConfirmed(notification, ofQuoteIn: post, to: person) }
        guard let author, author == notification.from else { return false }
        switch notification.kind {
        case .favourite, .boost, .mention, .follow, .followRequest, .report, .quotedUpdate, .severed, .undelivered,
            .accountNotice, .moderationWarning, .addedToCollection:
            return true
        case .quote:
            guard let quoted = quoted(by: post), self.author(ofPost: quoted) == person.name else { return false }
            return refusal(ofQuotesOf: quoted)(post) != .rejected && !person.notifications.hasMention(notification.id)
        case .poll: return details(of: post)?.poll?.end == notification.pollEnd
        case .update:
            guard let boost = id(of: .boost, by: person.name, on: post), boost < notification.id.tuple else { return false }
            return isLatest(edit: notification.id.tuple, of: post) && !person.notifications.hasMention(notification.id)
        case .status:
            // The wish counts only while the user follows the author: earlier servers left it in place after an unfollow.
            guard person.following[author] != nil, let since = followers.watchers[author]?[person.name], since < post
            else {
                return false
            }
            return !isReplyToOther(post) && person.notifications.isFirst(notification.id, notification.kind)
        }
    }

    /// Whether the reader's own post quotes the post that was edited. If the reader also boosted that post, or is mentioned by the edit, another
    /// notification says so.
    private func isConfirmed(
        _ notification: BlogNotification, ofQuoteIn post: TupleID, to person: BlogIndex.Person
    ) -> Bool {
        guard author(ofPost: post) == person.name, let quoted = quoted(by: post),
            author(ofPost: quoted) == notification.from,
            quote(of: quoted, in: post, for: .member(person.name)).isReadable
        else { return false }
        let isBoosted = id(of: .boost, by: person.name, on: quoted).map { $0 < notification.id.tuple } ?? false
        return !isBoosted && isLatest(edit: notification.id.tuple, of: quoted)
            && !person.notifications.hasMention(notification.id)
    }

    private func isLatest(edit: TupleID, of post: TupleID) -> Bool { claims(of: post)?.edited == edit }
}

extension BlogNotification {
    fileprivate func isMention(in post: TupleID) -> Bool { self.post == post && kind == .mention }
}
