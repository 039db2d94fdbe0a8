import BlogIndexing
import BlogModel
import TupleSpace

/// Decides which notifications a user has read. It is valid within one read of the index.
struct ReadState {
    private let state: BlogIndex.State
    private let name: AccountName
    private let person: PersonID
    private let hasDirects: Bool
    private let newestReadInGroups: TupleID
    let seen: SeenMentions
    /// All notifications up to this one are read.
    let lastRead: NotificationID

    init?(of name: AccountName, in state: BlogIndex.State) {
        guard let person = state.people.number(of: name), let row = state.person(name) else { return nil }
        (self.state, self.name, self.person) = (state, name, person)
        hasDirects = !row.directs.isEmpty
        newestReadInGroups = state.groupFeeds.newestRead(by: name)
        seen = row.attention.seenMentions
        // An app may send any id. One from the future must not silence all notifications to come.
        let newest = row.notifications.last?.id.tuple ?? .zero
        let marked = row.attention.markers[.notifications].map {
            $0.lastRead > newest ? min($0.lastRead, $0.tuple) : $0.lastRead
        }
        lastRead = NotificationID(marked ?? .zero)
    }

    func isRead(_ notification: BlogNotification) -> Bool {
        guard notification.id > lastRead else { return true }
        if case .announcement = notification.kind { return state.announcements.isRead(notification.id.tuple, by: name) }
        if case .status = notification.kind {
            return notification.id.tuple <= newestReadInGroups && state.groupFeeds.hasRead(name, notification.id.tuple)
        }
        guard let post = notification.post, SeenMentions.kinds.contains(notification.kind) else { return false }
        return seen.contains(notification.id)
            || hasDirects && state.conversations.unreadState(for: name).read.contains(post)
            || state.reactions.hasReacted(person, to: post, after: notification.id.tuple)
    }

    /// The oldest unread notifications, including those that filters hide.
    func unread(for reader: Reader, only selection: NotificationSelection, upTo limit: Int) -> [BlogNotification] {
        var found: [BlogNotification] = []
        state.notificationFeed.forEach(of: reader, only: selection, above: lastRead) {
            if found.count < limit, !isRead($0) { found.append($0) }
            return found.count < limit
        }
        return found
    }
}
