import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Localization
import TupleSpace

/// A person whose notifications were held back.
package struct NotificationRequest: Sendable {
    package var account: Account
    /// The newest first.
    package var notifications: [BlogNotification]
    package var lastStatus: Status?
}

/// A user's settings for notifications about people whom they do not know, and the notifications that were held back.
extension NotificationService {
    package func notificationPolicy(of user: SignedInUser) -> NotificationPolicy {
        index.read { $0.person(user.name)?.attention.policies.current } ?? NotificationPolicy()
    }

    /// The policy applies to the notifications that arrive from now on.
    package func setNotificationPolicy(_ policy: NotificationPolicy, of user: SignedInUser) async throws {
        var (policies, last) = index.read { state in
            let person = state.person(user.name)
            return (person?.attention.policies ?? PolicyHistory(), person?.notifications.last?.id ?? .zero)
        }
        guard NotificationPolicy.People.allCases.contains(where: { policy[$0] != policies.current[$0] }) else { return }
        policies.change(to: policy, after: last)
        let record = policies.record(of: user.name)
        try await database.keep(record, inPlaceOf: record.template(ignoring: .map), as: user)
    }

    /// The people whose notifications were held back, newest accounts first. The id of a request is that of the account.
    package func notificationRequests(of user: SignedInUser) async throws -> [NotificationRequest] {
        var requests = index.read { state in
            Dictionary(grouping: state.notificationFeed.filteredNotifications(of: user.name), by: \.from).map {
                name, notifications in
                NotificationRequest(account: state.author(name), notifications: notifications.reversed())
            }
        }.sorted { $0.account.id > $1.account.id }
        let posts = requests.map { $0.notifications.lazy.compactMap(\.post).first }
        let statuses = try await timelines.statuses(posts.compactMap { $0 }, for: user.reader)
        for (position, post) in posts.enumerated() { requests[position].lastStatus = statuses.first { $0.id == post } }
        return requests
    }

    /// - Parameter isHeard: true to show all notifications about these people, past and future. False to dismiss those that were held back so far.
    package func answerRequests(of accounts: [TupleID], isHeard: Bool, as user: SignedInUser) async throws {
        let requests = try await notificationRequests(of: user).filter { accounts.contains($0.account.id) }
        guard !requests.isEmpty else { throw BlogError(.notFound, "There is no such request.") }
        for request in requests {
            let name = Value.name(request.account.name)
            let last = request.notifications.first?.id ?? .zero
            let record =
                isHeard
                ? PersonalRecord.acceptedNotifications(by: user.name, user: name)
                : PersonalRecord.refusedNotifications(by: user.name, user: name, notification: .id(last.tuple))
            try await database.keep(record, inPlaceOf: record.template(ignoring: .notification), as: user)
        }
    }
}
