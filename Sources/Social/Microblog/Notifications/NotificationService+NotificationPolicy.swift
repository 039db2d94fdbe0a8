import Localization
import TupleSpace

/// A person whose notifications were held back.
package struct NotificationRequest: Sendable {
    package var account: Account
    /// The newest first.
    package var notifications: [BlogIndex.Notification]
    package var lastStatus: Status?
}

/// A user's settings for notifications about people whom they do not know, and the notifications that were held back.
extension NotificationService {
    package func notificationPolicy(of user: SignedInUser) -> NotificationPolicy {
        index.read { state in
            var policy = state.person(user.name)?.attention.policy ?? NotificationPolicy()
            if state.hasLimits, policy.actions[.limitedAccounts] == nil {
                policy.actions[.limitedAccounts] = .filter
            }
            return policy
        }
    }

    package func setNotificationPolicy(_ policy: NotificationPolicy, of user: SignedInUser) async throws {
        let record = policy.record(of: user.name)
        try await database.keep(record, inPlaceOf: record.template(anyLast: 1), as: user)
    }

    /// The people whose notifications were held back, newest accounts first. The id of a request is that of the account.
    package func notificationRequests(of user: SignedInUser) async throws -> [NotificationRequest] {
        var requests = index.read { state in
            Dictionary(grouping: state.keptBackNotifications(of: user.name), by: \.from).map { name, notifications in
                NotificationRequest(account: state.author(name), notifications: notifications.reversed())
            }
        }.sorted { $0.account.id > $1.account.id }
        let posts = requests.map { $0.notifications.lazy.compactMap(\.post).first.map(TupleID.init) }
        let statuses = try await timelines.statuses(posts.compactMap { $0 }, for: user.name)
        for (place, post) in posts.enumerated() { requests[place].lastStatus = statuses.first { $0.id == post } }
        return requests
    }

    /// - Parameter isHeard: true to show all notifications about these people, past and future. False to dismiss those that were held back so far.
    package func answerRequests(of accounts: [TupleID], isHeard: Bool, as user: SignedInUser) async throws {
        let requests = try await notificationRequests(of: user).filter { accounts.contains($0.account.id) }
        guard !requests.isEmpty else { throw BlogError(.notFound, "There is no such request.") }
        for request in requests {
            let name = Value.name(request.account.name)
            let last = request.notifications.first?.id ?? 0
            let record =
                isHeard
                ? PersonalRecord(.acceptedNotifications, by: user.name, [name])
                : PersonalRecord(.refusedNotifications, by: user.name, [name, .id(last)])
            try await database.keep(record, inPlaceOf: record.template(anyLast: isHeard ? 0 : 1), as: user)
        }
    }
}

extension BlogIndex.State {
    /// The oldest first.
    fileprivate func keptBackNotifications(of name: AccountName) -> [BlogIndex.Notification] {
        guard let person = person(name), !person.attention.policy.actions.isEmpty || hasLimits else {
            return []
        }
        var selection = BlogIndex.NotificationSelection()
        selection.withKeptBack = true
        return notifications(of: name, only: selection).filter {
            action(on: $0, for: person) == .filter && $0.id > person.attention.refused[$0.from] ?? 0
        }
    }
}
