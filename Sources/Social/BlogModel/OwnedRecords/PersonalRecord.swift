import TupleSpace

/// A record that a user keeps, other than posts and relations: `(kind, name, …)`, with one to three more fields. `Kind` says what they are.
@usableFromInline package struct PersonalRecord: Hashable, Sendable {
    @usableFromInline package enum Kind: String, Sendable, CaseIterable {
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
        /// `(user)`: a follower whom the owner blocked within the last weeks. See `ReportRules.mayReport`.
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

    /// Prefer the function with the kind's name, for which the compiler checks the columns.
    package init(_ kind: Kind, by name: AccountName, _ values: KeyValuePairs<OwnedColumn, Value>) {
        kind.assertComplete(values)
        self.init(kind, by: name, values.map(\.value))
    }

    package init?(_ fields: [Value]) {
        guard let row = OwnedRow(fields), let kind = Kind(rawValue: row.tag) else { return nil }
        self.init(kind, by: row.owner, Array(row.values))
    }

    package static func closedBoost(of post: TupleID, by name: AccountName) -> PersonalRecord {
        PersonalRecord(.closedBoost, by: name, [.post: .id(post), .isSet: .bool(true)])
    }

    package var fields: [Value] { [.string(kind.rawValue), .name(by)] + values }

    /// The field in a column of the kind's layout. It is null if the tuple is too short, because users' programs may write any tuple.
    package subscript(column: OwnedColumn) -> Value {
        guard let position = columns.firstIndex(of: column), position < values.count else { return .null }
        return values[position]
    }

    /// Finds the records that differ from this one at most in these columns, if its kind has them.
    package func template(ignoring ignored: OwnedColumn...) -> Template {
        var template = fields.map { TemplateField.literal($0) }
        for (index, column) in zip(values.indices, columns) where ignored.contains(column) {
            template[OwnedRow.firstColumn + index] = .any
        }
        return Template(template)
    }

    /// Whether the record has exactly the columns of its kind's layout.
    package var isWellFormed: Bool { values.count == columns.count }

    private var columns: [OwnedColumn] { Self.columnsByKind[kind] ?? [] }
    private static let columnsByKind = Dictionary(uniqueKeysWithValues: Kind.allCases.map { ($0, $0.layout.columns) })
}

// These functions take one argument for each column, so that a record with a missing value does not compile.
extension PersonalRecord {
    package static func pin(by owner: AccountName, post: Value) -> Self { Self(.pin, by: owner, [.post: post]) }

    static func vote(by owner: AccountName, post: Value, choices: Value, question: Value) -> Self {
        Self(.vote, by: owner, [.post: post, .choices: choices, .question: question])
    }

    package static func featuredTopic(by owner: AccountName, hashtag: Value) -> Self {
        Self(.featuredTopic, by: owner, [.hashtag: hashtag])
    }

    package static func endorsement(by owner: AccountName, user: Value) -> Self {
        Self(.endorsement, by: owner, [.user: user])
    }

    static func collection(by owner: AccountName, name: Value, map: Value) -> Self {
        Self(.collection, by: owner, [.name: name, .map: map])
    }

    package static func collected(by owner: AccountName, collection: Value, user: Value) -> Self {
        Self(.collected, by: owner, [.collection: collection, .user: user])
    }

    static func approval(by owner: AccountName, post: Value, target: Value, proof: Value) -> Self {
        Self(.approval, by: owner, [.post: post, .target: target, .proof: proof])
    }

    package static func mutedThread(by owner: AccountName, post: Value) -> Self {
        Self(.mutedThread, by: owner, [.post: post])
    }

    package static func note(by owner: AccountName, user: Value, text: Value) -> Self {
        Self(.note, by: owner, [.user: user, .text: text])
    }

    static func list(by owner: AccountName, title: Value, map: Value) -> Self {
        Self(.list, by: owner, [.title: title, .map: map])
    }

    static func filter(by owner: AccountName, title: Value, map: Value) -> Self {
        Self(.filter, by: owner, [.title: title, .map: map])
    }

    static func listMember(by owner: AccountName, list: Value, user: Value) -> Self {
        Self(.listMember, by: owner, [.list: list, .user: user])
    }

    static func marker(by owner: AccountName, timeline: Value, lastRead: Value, version: Value) -> Self {
        Self(.marker, by: owner, [.timeline: timeline, .lastRead: lastRead, .version: version])
    }

    static func notificationPolicy(by owner: AccountName, map: Value) -> Self {
        Self(.notificationPolicy, by: owner, [.map: map])
    }

    static func autoDeletion(by owner: AccountName, map: Value) -> Self { Self(.autoDeletion, by: owner, [.map: map]) }

    package static func acceptedNotifications(by owner: AccountName, user: Value) -> Self {
        Self(.acceptedNotifications, by: owner, [.user: user])
    }

    package static func approvedFollower(by owner: AccountName, user: Value) -> Self {
        Self(.approvedFollower, by: owner, [.user: user])
    }

    package static func heldFollower(by owner: AccountName, user: Value) -> Self {
        Self(.heldFollower, by: owner, [.user: user])
    }

    package static func formerFollower(by owner: AccountName, user: Value) -> Self {
        Self(.formerFollower, by: owner, [.user: user])
    }

    package static func refusedNotifications(by owner: AccountName, user: Value, notification: Value) -> Self {
        Self(.refusedNotifications, by: owner, [.user: user, .notification: notification])
    }

    static func notificationNumbers(by owner: AccountName, batch: Value, list: Value) -> Self {
        Self(.notificationNumbers, by: owner, [.batch: batch, .list: list])
    }

    package static func approvesFollowers(by owner: AccountName) -> Self {
        Self(.approvesFollowers, by: owner, [.isSet: .bool(true)])
    }

    static func severed(by owner: AccountName, target: Value, rule: Value, counts: Value) -> Self {
        Self(.severed, by: owner, [.target: target, .rule: rule, .counts: counts])
    }

    static func undelivered(by owner: AccountName, target: Value, post: Value) -> Self {
        Self(.undelivered, by: owner, [.target: target, .post: post])
    }

    static func overQuota(by owner: AccountName, quota: Value, month: Value) -> Self {
        Self(.overQuota, by: owner, [.quota: quota, .month: month])
    }

    static func notice(by owner: AccountName, event: Value, key: Value, detail: Value) -> Self {
        Self(.notice, by: owner, [.event: event, .key: key, .detail: detail])
    }

    package static func acceptingFollowers(by owner: AccountName, after: Value) -> Self {
        Self(.acceptingFollowers, by: owner, [.after: after])
    }

    package static func blockedHost(by owner: AccountName, host: Value) -> Self {
        Self(.blockedHost, by: owner, [.host: host])
    }

    static func followOptions(by owner: AccountName, user: Value, map: Value) -> Self {
        Self(.followOptions, by: owner, [.user: user, .map: map])
    }

    static func push(by owner: AccountName, session: Value, map: Value) -> Self {
        Self(.push, by: owner, [.session: session, .map: map])
    }

    static func scheduled(by owner: AccountName, time: Value, map: Value) -> Self {
        Self(.scheduled, by: owner, [.time: time, .map: map])
    }

    package static func announcementRead(by owner: AccountName, announcement: Value) -> Self {
        Self(.announcementRead, by: owner, [.announcement: announcement])
    }

    package static func announcementReaction(by owner: AccountName, announcement: Value, emoji: Value) -> Self {
        Self(.announcementReaction, by: owner, [.announcement: announcement, .emoji: emoji])
    }

    static func conversation(by owner: AccountName, number: Value, lastRead: Value, lastRemoved: Value) -> Self {
        Self(.conversation, by: owner, [.number: number, .lastRead: lastRead, .lastRemoved: lastRemoved])
    }
}

extension PersonalRecord {
    /// Finds records with exactly this content.
    package var template: Template { Template(exactly: fields) }

    package var written: Transaction.Step { .write(fields, to: kind.space) }

}
