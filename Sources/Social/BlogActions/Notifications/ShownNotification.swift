import BlogModel

package struct ShownNotification: Sendable {
    package var notification: BlogNotification
    package var account: Account
    package var status: Status?
    package var report: Report?
}

/// Notifications that are shown as one, because many people did the same thing within a day.
package struct ShownNotificationGroup: Sendable {
    package var group: NotificationGroup
    /// The number of notifications in the whole group, not only on this page.
    package var count: Int
    /// The people who did it, the latest first.
    package var accounts: [Account]
    package var status: Status?
    package var report: Report?
}
