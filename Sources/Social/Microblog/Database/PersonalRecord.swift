import TupleSpace

/// A record that a user keeps, other than posts and relations: `(kind, name, …)`, with one to three more fields. `Kind` says what they are.
package struct PersonalRecord: Hashable, Sendable {
    package enum Kind: String, Sendable, CaseIterable {
        // Records that others see, in `BlogSpaces.relations`.
        /// `(post)`: pinned to the top of the user's profile.
        case pin
        /// `(post, list of chosen options, question)`: see `Vote`.
        case vote
        /// `(word)`: a hashtag on the user's profile.
        case featuredTopic = "featured-topic"
        /// `(user)`: somebody whom the owner recommends on the profile.
        case endorsement
        /// `(name, map)`: see `PeopleCollection`.
        case collection
        /// `(collection, user)`: somebody in a collection.
        case collected
        /// `(full name, id)`: the owner's account at another instance, which may move here.
        case alias
        /// `(full name, id)`: the account to which the owner has moved.
        case successor
        /// `(post, true)`: the owner is remote, and boosted the post for their followers only.
        case closedBoost = "closed-boost"
        /// `(post, ["Quote" or "Reply", owner's post], id)`: see `Approval`.
        case approval
        // Records that only their owner sees, in `BlogSpaces.own`.
        /// `(post)`: no notifications from the thread that began with this post.
        case mutedThread = "muted-thread"
        /// `(user, text)`: a private note about this user.
        case note
        /// `(title, map)`: see `UserList`.
        case list
        /// `(list, user)`.
        case listMember = "list-member"
        /// `(title, map)`: see `PostFilter`.
        case filter
        /// `(timeline, last read id, version)`: see `Marker`.
        case marker
        /// `(map)`: see `NotificationPolicy`.
        case notificationPolicy = "notification-policy"
        /// `(user)`: notifications from this user are shown whatever the policy says.
        case acceptedNotifications = "accepted-notifications"
        /// `(user, notification)`: the owner refused the notifications from this user that the policy had filtered, up to this one.
        case refusedNotifications = "refused-notifications"
        /// `(batch, list)`: see `NotificationNumbers`.
        case notificationNumbers = "notification-numbers"
        /// `(user)`: a follower whom the owner blocked within the last weeks. See `BlogIndex.State.mayReport`.
        case formerFollower = "former-follower"
        /// `(true)`: each new follower must wait until the owner accepts.
        case approvesFollowers = "approves-followers"
        /// `(user)`: the owner accepts the follow that this user had written before.
        case approvedFollower = "approved-follower"
        /// `(user)`: this user's follow must wait for approval, because a rule limited the user.
        case heldFollower = "held-follower"
        /// `(instance or handle, rule, [followers, followed])` and `(instance or handle, post)`: see `AccountNotice`.
        case severed, undelivered
        /// `("chosen", month)`: see `AccountNotice`.
        case overQuota = "over-quota"
        /// `(event, key, detail)`: see `AccountNotice`.
        case notice
        /// `(id)`: the owner no longer approves followers. The servers still have to accept the remote followers whose
        /// follows have a higher id.
        case acceptingFollowers = "accepting-followers"
        /// `(host)`: the owner sees nobody from this instance.
        case blockedHost = "blocked-host"
        /// `(user, map)`: see `FollowOptions`.
        case followOptions = "wishes"
        /// `(map)`: see `Preferences`.
        case preferences
        /// `(map)`: those that servers of the first releases do not know.
        case furtherPreferences = "further-preferences"
        /// `(digest of the session, map)`: where an application's notifications are pushed to.
        case push
        /// `(time in milliseconds, map)`: a scheduled post.
        case scheduled
        /// `(map)`: see `ConfirmedRule`.
        case autoDeletion = "auto-deletion"
        /// `(announcement)`: the owner dismissed it.
        case announcementRead = "announcement-read"
        /// `(announcement, emoji)`. Other members see only the counts.
        case announcementReaction = "announcement-reaction"
        /// `(number, last read post, last removed post)`: a conversation of direct posts.
        case conversation
    }

    package var kind: Kind
    package var by: AccountName
    /// The fields after the name.
    package var values: [Value]

    package init(_ kind: Kind, by name: AccountName, _ values: [Value]) {
        self.kind = kind
        by = name
        self.values = values
    }

    init?(_ fields: [Value]) {
        guard (3...5).contains(fields.count), let kind = fields[0].text.flatMap(Kind.init), let name = fields[1].name
        else { return nil }
        self.init(kind, by: name, Array(fields.dropFirst(2)))
    }

    static func closedBoost(of post: UInt64, by name: AccountName) -> PersonalRecord {
        PersonalRecord(.closedBoost, by: name, [.id(post), .bool(true)])
    }

    var fields: [Value] { [.string(kind.rawValue), .name(by)] + values }

    /// The field in a column of the kind's layout. It is null if the tuple is too short, because users' programs may write any tuple.
    subscript(column: OwnedColumn) -> Value {
        guard let position = columns.firstIndex(of: column), position < values.count else { return .null }
        return values[position]
    }

    /// Whether the record has exactly the columns of its kind's layout.
    var isWellFormed: Bool { values.count == columns.count }

    private var columns: [OwnedColumn] { Self.columnsByKind[kind] ?? [] }
    private static let columnsByKind = Dictionary(uniqueKeysWithValues: Kind.allCases.map { ($0, $0.layout.columns) })
}
