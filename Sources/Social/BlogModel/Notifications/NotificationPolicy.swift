import TupleSpace

/// A user's policy for notifications from strangers, in Mastodon's terms: `(map)` from `People` to `Action`, without those that are accepted.
@usableFromInline package struct NotificationPolicy: Equatable, Sendable {
    @usableFromInline package enum Action: String, Sendable, Comparable {
        case accept
        /// The notification is held back until the user accepts or refuses it.
        case filter
        case drop

        @usableFromInline package static func < (a: Self, b: Self) -> Bool { a.rank < b.rank }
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

    /// The action for these people. Apps are told this, and the server decides by it.
    package subscript(people: People) -> Action {
        actions[people] ?? (people == .limitedAccounts ? .filter : .accept)
    }

    fileprivate init(_ entries: [Value.MapEntry]) {
        for entry in entries {
            if let people = People(rawValue: entry.key) { actions[people] = entry.value.text.flatMap(Action.init) }
        }
    }

    fileprivate func value(with other: Value.MapEntry?) -> Value {
        let entries = People.allCases.filter { self[$0] != NotificationPolicy()[$0] }.map {
            Value.MapEntry(key: $0.rawValue, value: .string(self[$0].rawValue))
        }
        return .map((entries + [other].compactMap { $0 }).sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
    }
}

/// A user's policy, and those before it. Each notification stays under the policy with which it arrived.
package struct PolicyHistory: Sendable {
    private static let limit = 20

    package private(set) var current = NotificationPolicy()
    /// The oldest first, each with the last notification to which it applies.
    private var former: [(policy: NotificationPolicy, last: NotificationID)] = []

    package init() {}

    package init(_ record: PersonalRecord) {
        let entries = record[.map].entries ?? []
        current = NotificationPolicy(entries)
        guard case .list(let list)? = entries["former"] else { return }
        former = list.suffix(Self.limit).compactMap(\.entries).map {
            (NotificationPolicy($0), $0["last"]?.notificationID ?? .zero)
        }
    }

    package var isDefault: Bool { current.actions.isEmpty && former.isEmpty }

    package func policy(for notification: NotificationID) -> NotificationPolicy {
        former.first { notification <= $0.last }?.policy ?? current
    }

    /// - Parameter last: the user's newest notification; 0 if there is none.
    package mutating func change(to policy: NotificationPolicy, after last: NotificationID) {
        if last > former.last?.last ?? .zero { former = (former + [(current, last)]).suffix(Self.limit) }
        current = policy
    }

    package func record(of name: AccountName) -> PersonalRecord {
        let list = former.map { $0.policy.value(with: .init(key: "last", value: .id($0.last.tuple))) }
        let value = current.value(with: list.isEmpty ? nil : .init(key: "former", value: .list(list)))
        return PersonalRecord.notificationPolicy(by: name, map: value)
    }
}
