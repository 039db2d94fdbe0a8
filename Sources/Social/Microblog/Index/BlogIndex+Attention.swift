import TupleSpace

extension BlogIndex {
    /// A user's read markers and notification settings, in a form for quick look-ups.
    struct Attention: Sendable {
        var markers: [Marker.Timeline: Marker] = [:]
        var policy = NotificationPolicy()
        /// Users whose notifications are shown whatever the policy says, each with the id of the tuple.
        var accepted: [AccountName: UInt64] = [:]
        /// Users whose filtered notifications were refused, each with the last refused notification.
        var refused: [AccountName: UInt64] = [:]
        /// The stored numbers of notifications: see `NotificationNumbers`.
        var numbers: [UInt64: UInt64] = [:]
        /// The newest notification that was withdrawn since this server started.
        var lastWithdrawn: UInt64 = 0
    }
}

extension BlogIndex.State {
    /// Applies a record that was written or removed. Any program may write several of a kind: the latest one counts, and none after a removal.
    mutating func attend(_ record: PersonalRecord, _ id: UInt64, isPresent: Bool) {
        let person = number(of: record.by)
        let other = record.values[0].name
        switch record.kind {
        case .marker:
            guard let marker = Marker(record, id) else { return }
            people[person].attention.markers[marker.timeline] = isPresent ? marker : nil
        case .notificationPolicy:
            people[person].attention.policy = isPresent ? NotificationPolicy(record) : NotificationPolicy()
        case .acceptedNotifications:
            guard let other else { return }
            people[person].attention.accepted[other] = isPresent ? id : nil
        case .refusedNotifications:
            guard let other, record.values.count == 2, let last = record.values[1].id else { return }
            people[person].attention.refused[other] = isPresent ? last : nil
        case .severed, .undelivered, .overQuota:
            if let notice = FederationNotice(record) { change(notice, id, for: record.by, isPresent: isPresent) }
        case .conversation: knownConversations.forget([record.by])
        case .notificationNumbers: people[person].attention.number(record, isPresent: isPresent)
        case .followOptions:
            guard let other else { return }
            let since = isPresent ? FollowOptions.newsSince(record, id) : nil
            followers.set(watcher: record.by, of: other, since: since)
            guard let since, let posts = self.person(other)?.posts else { return }
            // While the index is being built, it reads the posts before these records.
            var news: [UInt64] = []
            posts.forEach(above: since, newestFirst: true) { post in
                news.append(post)
                return news.count < BlogLimits.notifications
            }
            for post in news where !(limited[post]?.isBackfilled ?? false) {
                notify(record.by, that: other, posted: post)
            }
            notified?.removeAll { $0.notification.id < id }
        default: return
        }
    }

    /// Notifies the users who want to hear of this author's posts.
    mutating func notifyWatchers(of author: AccountName, posted post: UInt64) {
        for (name, since) in followers.watchers[author] ?? [:] where since < post {
            notify(name, that: author, posted: post)
        }
    }

    mutating func retractFromWatchers(of author: AccountName, posted post: UInt64) {
        for name in (followers.watchers[author] ?? [:]).keys { retract(name, post, only: .status) }
    }

    private mutating func notify(_ name: AccountName, that author: AccountName, posted post: UInt64) {
        notify(name, .init(id: post, kind: .status, from: author, post: post))
    }
}
