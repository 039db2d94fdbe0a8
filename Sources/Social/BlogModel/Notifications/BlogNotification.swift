import TupleSpace

/// An event of which a user is told, such as a mention or a new follower.
package struct BlogNotification: Equatable, Sendable {
    package var id: NotificationID
    package var kind: NotificationKind
    package var from: AccountName
    package var post: TupleID?
    /// The end of the poll; nil for other kinds.
    package var pollEnd: WallTime?

    package init(
        id: NotificationID, kind: NotificationKind, from: AccountName, post: TupleID? = nil, pollEnd: WallTime? = nil
    ) {
        self.id = id
        self.kind = kind
        self.from = from
        self.post = post
        self.pollEnd = pollEnd
    }

    /// The id by which servers tell one another of the notification. A mention that an edit added gets the id of the edit, but only once the
    /// index has both the edit and the new text. So the post's id counts.
    package var sharedID: NotificationID { kind == .mention ? post.map { NotificationID($0) } ?? id : id }

    /// The key of the notification's group: its kind, post and day (UTC). The day comes from the id, because a group must not change later.
    /// - Parameter kinds: the kinds to group.
    package func groupKey(together kinds: Set<NotificationKind> = NotificationKind.grouped) -> String {
        guard kind.has(.isGrouped), kinds.contains(kind) else { return "ungrouped-\(id)" }
        return
            "\(kind.rawValue)-\(post.map { "\($0)-" } ?? "")\(WallTime(milliseconds: id.tuple.milliseconds).dayNumber)"
    }
}

/// Notifications with the same key, newest first.
package struct NotificationGroup: Equatable, Sendable {
    package var key: String
    package var members: [BlogNotification]

    package init(key: String, members: [BlogNotification]) {
        self.key = key
        self.members = members
    }
}

/// The notifications that a user wants to see.
package struct NotificationSelection: Sendable {
    private static let allKinds = Set(NotificationKind.allCases)

    package var kinds = allKinds
    package var channel: Channels
    /// The user who must have caused the notifications; nil: anybody.
    package var from: AccountName?
    /// Whether to include notifications that the `NotificationPolicy` filters.
    package var includingFiltered = false

    package init(for channel: Channels = .apps) { self.channel = channel }
}
