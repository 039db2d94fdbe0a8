import TupleSpace

extension BlogIndex {
    /// A user's read markers and notification settings, in a form for quick look-ups.
    struct Attention: Sendable {
        private(set) var markers: [Marker.Timeline: Marker] = [:]
        private(set) var policies = PolicyHistory()
        /// Users whose notifications are shown whatever the policy says, each with the id of the tuple.
        private(set) var accepted: [AccountName: TupleID] = [:]
        /// Users whose filtered notifications were refused, each with the last refused notification.
        private(set) var refused: [AccountName: NotificationID] = [:]
        /// The stored numbers of notifications: see `NotificationNumbers`.
        var numbers: [NotificationID: UInt64] = [:]
        /// The newest notification that was withdrawn since this server started.
        var lastWithdrawn: NotificationID = .zero
    }
}

/// Any program may write several records of a kind. The latest one counts, and none after a removal.
extension BlogIndex.Attention {
    mutating func change(marker record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard let marker = Marker(record, id) else { return }
        markers[marker.timeline] = isPresent ? marker : nil
    }

    mutating func change(policy record: PersonalRecord, isPresent: Bool) {
        policies = isPresent ? PolicyHistory(record) : PolicyHistory()
    }

    mutating func change(accepted record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let other = record[.user].name else { return }
        accepted[other] = isPresent ? id : nil
    }

    mutating func change(refused record: PersonalRecord, isPresent: Bool) {
        guard record.isWellFormed, let other = record[.user].name, let last = record[.notification].notificationID else {
            return
        }
        refused[other] = isPresent ? last : nil
    }
}

extension BlogIndex.State {
    /// Applies the part of `FollowOptions` that asks for a notification of each post.
    mutating func change(watching record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard let other = record[.user].name else { return }
        let since = isPresent ? FollowOptions.notifiesSince(record, id) : nil
        followers.set(watcher: record.by, of: other, since: since)
        if since != nil, !isReopening { schedule(.watched(other, by: record.by)) }
    }

    /// While the index is being built, it reads the posts before the wishes for notifications.
    mutating func notify(_ name: AccountName, ofEarlierPostsBy author: AccountName) {
        guard let since = followers.watchers[author]?[name], let posts = person(author)?.posts else { return }
        var newer: [TupleID] = []
        posts.forEach(above: since, newestFirst: true) { post in
            newer.append(post)
            return newer.count < BlogLimits.notifications
        }
        for post in newer.reversed() where !(limited[post]?.isBackfilled ?? false) {
            notify(name, that: author, posted: post)
        }
    }

    /// Notifies the users who want to hear of this author's posts.
    mutating func notifyWatchers(of author: AccountName, posted post: TupleID) {
        for (name, since) in followers.watchers[author] ?? [:] where since < post {
            notify(name, that: author, posted: post)
        }
    }

    mutating func retractFromWatchers(of author: AccountName, posted post: TupleID) {
        for name in (followers.watchers[author] ?? [:]).keys { retract(name, post, only: .status) }
    }

    private mutating func notify(_ name: AccountName, that author: AccountName, posted post: TupleID) {
        notify(name, .init(id: NotificationID(post), kind: .status, from: author, post: post))
    }
}

extension BlogIndex.Attention {
    /// Users may write any number of such records in their own name, so those beyond this limit are ignored.
    private static let numberLimit = 4 * NotificationRetention.longestList

    mutating func number(_ record: PersonalRecord, isPresent: Bool) {
        for entry in NumberBatch(record)?.entries ?? [] where !isPresent || numbers.count < Self.numberLimit {
            numbers[entry.id] = isPresent ? entry.number : nil
        }
    }
}
