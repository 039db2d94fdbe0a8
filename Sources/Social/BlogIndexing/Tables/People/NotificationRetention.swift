import BlogModel

/// Decides which notifications stay in a full list. It gets them one by one, the newest first.
///
/// The newest `BlogLimits.notifications` always stay. Three rules keep older ones from a flood:
///
/// - Only a share of each sender's notifications takes room from other senders. A blocked or muted sender has no share.
/// - Notices from the site have a room of their own.
/// - Older direct messages have two more: one for local and followed senders, and one for remote strangers.
struct NotificationRetention {
    /// A direct message that is too old for the common room.
    struct Message {
        var position: Int
        /// The sender's name, or the instance of a stranger: an instance can make any number of accounts.
        var source: String
        var isFromStranger: Bool
    }

    /// The rooms for shares, for the surplus, for notices and for the two kinds of messages. New posts have the first two again.
    static let longestList = 7 * BlogLimits.notifications

    /// By the sender's number, how much of the share is used.
    private var used: [UInt8]
    private var (shared, surplus, notices, follows) = (0, 0, 0, 0)

    init(people: Int) { used = Array(repeating: 0, count: people) }

    /// - Parameter isUnwanted: whether the list's owner blocks or mutes a sender. It is called once for each.
    mutating func hasRoom(for item: NotificationList.Item, isUnwanted: (PersonID) -> Bool) -> Bool {
        func take(_ count: inout Int, of limit: Int = BlogLimits.notifications) -> Bool {
            count += 1
            return count <= limit
        }
        if item.kind.has(.hasOwnRoom) { return take(&notices) }
        guard shared < BlogLimits.notifications else { return false }
        if item.kind == .follow, !take(&follows, of: BlogLimits.followNotifications) { return false }
        let sender = item.from.index
        if used[sender] == 0, isUnwanted(item.from) { used[sender] = .max }
        guard used[sender] < BlogLimits.notificationShare else { return take(&surplus) }
        used[sender] += 1
        return take(&shared)
    }

    /// The positions of the messages that find no room. The source with the most messages loses its oldest first.
    /// - Parameter messages: the newest first.
    static func overflow(of messages: [Message]) -> [Int] {
        guard messages.count > BlogLimits.notifications else { return [] }
        return [false, true].flatMap { isFromStranger in
            var counts: [String: Int] = [:]
            let ranked = messages.filter { $0.isFromStranger == isFromStranger }.map { message in
                counts[message.source, default: 0] += 1
                return (rank: counts[message.source] ?? 0, position: message.position)
            }
            return ranked.sorted { ($0.rank, $1.position) < ($1.rank, $0.position) }
                .dropFirst(BlogLimits.notifications).map(\.position)
        }
    }
}
