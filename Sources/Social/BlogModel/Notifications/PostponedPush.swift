import RecordCoding
import TupleSpace

/// A notification that a push service wants later, for one subscription. It is kept in the settings, so that any server can send it, even if all of
/// them were restarted meanwhile: `("postponed push", user, subscription, notification, attempts, due)`.
package struct PostponedPush: Hashable, Sendable {
    package let user: AccountName
    package let subscription: TupleID
    /// The notification's `sharedID`.
    package let notification: NotificationID
    /// The number of attempts that have begun.
    package private(set) var attempts = 1
    /// The time from which any server may make the next attempt.
    package private(set) var due: WallTime

    enum Column: Int, CaseIterable { case user, subscription, notification, attempts, due }
    static let layout = RecordLayout<Column>(
        "postponed push", in: BlogSpaces.settings,
        limits: .servers(.small, .atMost(BlogLimits.postponedPushes, per: "site")),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .fromBackup)
    /// The time that servers have for the next attempt. After that, the notification is too old to be sent.
    private static let timeout = TimeSpan.hours(1)

    package init(of user: AccountName, to subscription: TupleID, _ notification: NotificationID, due: WallTime) {
        self.user = user
        self.subscription = subscription
        self.notification = notification
        self.due = due
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let user = row[.user].name,
            let subscription = row[.subscription].tupleID,
            let notification = row[.notification].notificationID, let attempts = row[.attempts].int, attempts > 0,
            let due = row[.due].time
        else { return nil }
        self.init(of: user, to: subscription, notification, due: due)
        self.attempts = attempts
    }

    private var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .user: .name(user)
            case .subscription: .id(subscription)
            case .notification: .id(notification.tuple)
            case .attempts: .unsigned(UInt64(attempts))
            case .due: .time(due)
            }
        }
    }

    /// The same notification while a server makes the next attempt. If that server dies, others can take over at this time.
    package func attempted(until time: WallTime) -> PostponedPush {
        var new = postponed(until: time)
        new.attempts += 1
        return new
    }

    package func postponed(until time: WallTime) -> PostponedPush {
        var new = self
        new.due = time
        return new
    }

    // MARK: - Tuples

    /// Finds exactly this state. Another server may have begun an attempt.
    package var template: Template { Template(exactly: fields) }

    package static func template(dueBy now: WallTime) -> Template {
        let due = TemplateField.range(lower: .int(0), upper: .time(now), open: false)
        return layout.template(matching: [.due: due])
    }

    /// - Parameter name: nil for those of all users.
    package static func template(of name: AccountName?) -> Template {
        layout.template([.user: name.map { .name($0) }])
    }

    package func written(at now: WallTime) -> Transaction.Step {
        let lease = due.since(now) + Self.timeout
        return .write(fields, to: BlogSpaces.settings, lease: .lasting(lease))
    }
}
