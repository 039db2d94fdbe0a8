import BlogModel
import TupleSpace

/// Gathers one page of groups of notifications, and counts their members on other pages.
package struct NotificationGrouper: Sendable {
    /// The parts of `BlogNotification.groupKey`. Only a new group needs the text.
    private struct Key: Hashable {
        /// Nil for a notification that is not grouped.
        var kind: NotificationKind?
        var subject: UInt64
        var day: UInt64 = 0

        func hash(into hasher: inout Hasher) { hasher.combine(subject &+ day) }
    }

    private let limit: Int
    private let kinds: Set<NotificationKind>
    private var found: [(group: NotificationGroup, count: Int)] = []
    private var places: [Key: Int] = [:]

    package init(limit: Int, together kinds: Set<NotificationKind>) { (self.limit, self.kinds) = (limit, kinds) }

    private func key(of notification: BlogNotification) -> Key {
        guard notification.kind.has(.isGrouped), kinds.contains(notification.kind) else {
            return Key(subject: notification.id.rawValue)
        }
        let day = WallTime(milliseconds: notification.id.tuple.milliseconds).dayNumber
        return Key(kind: notification.kind, subject: notification.post?.rawValue ?? 0, day: day)
    }

    /// - Returns: false if the notification's group does not fit, so that the page ends.
    package mutating func add(_ notification: BlogNotification) -> Bool {
        let key = key(of: notification)
        if let place = places[key] {
            found[place].group.members.append(notification)
            found[place].count += 1
            return true
        }
        guard found.count < limit else { return false }
        places[key] = found.count
        found.append((NotificationGroup(key: notification.groupKey(together: kinds), members: [notification]), 1))
        return true
    }

    func hasGroup(for notification: BlogNotification) -> Bool {
        notification.kind.has(.isGrouped) && places[key(of: notification)] != nil
    }

    /// Counts a notification that is not on the page.
    mutating func count(_ notification: BlogNotification) {
        if let place = places[key(of: notification)] { found[place].count += 1 }
    }

    /// The one with the newest notification first.
    package var groups: [(group: NotificationGroup, count: Int)] {
        var groups = found
        for place in groups.indices where groups[place].group.members.count > 1 {
            groups[place].group.members.sort { $0.id > $1.id }
        }
        return groups.sorted { $0.group.members[0].id > $1.group.members[0].id }
    }
}
