import Federation
import TupleSpace

/// A user's policy for notifications from strangers, in Mastodon's terms: `(map)` from `People` to `Action`, without those that are accepted.
package struct NotificationPolicy: Equatable, Sendable {
    package enum Action: String, Sendable, Comparable {
        case accept
        /// The notification is held back until the user accepts or refuses it.
        case filter
        case drop

        package static func < (a: Self, b: Self) -> Bool { a.rank < b.rank }
        private var rank: Int { self == .accept ? 0 : self == .filter ? 1 : 2 }
    }

    package enum People: String, Sendable, CaseIterable {
        case notFollowing = "not_following"
        /// People who do not follow the user, or have followed for less than three days.
        case notFollowers = "not_followers"
        /// People whose account was less than 30 days old.
        case newAccounts = "new_accounts"
        /// People who write a direct post that does not reply to the user.
        case privateMentions = "private_mentions"
        /// Users whom the staff limits. If the user decides nothing, their notifications are held back.
        case limitedAccounts = "limited_accounts"
    }

    package var actions: [People: Action] = [:]

    package init() {}

    init(_ record: PersonalRecord) {
        for entry in record.values.first?.entries ?? [] {
            if let people = People(rawValue: entry.key) { actions[people] = entry.value.text.flatMap(Action.init) }
        }
    }

    func record(of name: AccountName) -> PersonalRecord {
        let entries = actions.filter { $0.value != .accept || $0.key == .limitedAccounts }.map {
            Value.MapEntry(key: $0.key.rawValue, value: .string($0.value.rawValue))
        }
        return PersonalRecord(
            .notificationPolicy, by: name,
            [.map(entries.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })])
    }
}

extension BlogIndex.State {
    private static let newFollower: UInt64 = 3 * day
    private static let newAccount: UInt64 = 30 * day

    /// Applies the reader's policy to a notification. It compares the times at which the tuples were written, so that the result stays the same.
    func action(on notification: BlogIndex.Notification, for person: BlogIndex.Person) -> NotificationPolicy.Action {
        let policy = person.attention.policy.actions
        let isLimited = person.following[notification.from] == nil && self.isLimited(notification.from)
        guard !policy.isEmpty || isLimited,
            [.mention, .favourite, .boost, .follow, .followRequest, .quote].contains(notification.kind),
            person.attention.accepted[notification.from] == nil
        else { return .accept }
        let from = author(notification.from)
        // Moderators and admins can always write to people.
        if notification.kind == .mention, from.role > .user { return .accept }
        let time = clock.time(of: TupleID(notification.id))
        var about: [NotificationPolicy.People] = []
        let follow = followers[person.name]?[from.name].map { clock.time(of: TupleID($0)) }
        if follow.map({ time < $0 + Self.newFollower }) ?? true { about.append(.notFollowers) }
        if person.following[from.name] == nil {
            about.append(.notFollowing)
            let created = from.remote == nil ? clock.time(of: from.id) : from.remote?.created
            if let created, time < created + Self.newAccount { about.append(.newAccounts) }
            if let post = notification.post, notification.kind == .mention, limited[post]?.visibility == .direct,
                claims(of: post)?.parent?.author != person.name
            {
                about.append(.privateMentions)
            }
        }
        if isLimited {
            return max(about.compactMap { policy[$0] }.max() ?? .accept, policy[.limitedAccounts] ?? .filter)
        }
        return about.compactMap { policy[$0] }.max() ?? .accept
    }
}
