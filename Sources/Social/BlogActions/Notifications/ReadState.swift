import BlogIndexing
import BlogModel
import TupleSpace

/// Decides which notifications a user has read. It is valid within one read of the index.
struct ReadState {
    private let state: BlogIndex.State
    private let name: AccountName
    private let person: PersonID
    private let hasDirects: Bool
    private let progress: ReadingProgress
    private let newestSeen: TupleID
    let seen: SeenMentions
    /// All notifications up to this one are read, except for private messages and ordinary posts of groups. The page
    /// *Notifications* does not show those.
    let lastRead: NotificationID

    init?(of name: AccountName, in state: BlogIndex.State) {
        guard let person = state.people.number(of: name), let row = state.person(name) else { return nil }
        (self.state, self.name, self.person) = (state, name, person)
        hasDirects = !row.directs.isEmpty
        progress = ReadingProgress(of: name, in: state)
        newestSeen = progress.newest
        seen = row.attention.seenMentions
        // An app may send any id. One from the future must not silence all notifications to come.
        let newest = row.notifications.last?.id.tuple ?? .zero
        let marked = row.attention.markers[.notifications].map {
            $0.lastRead > newest ? min($0.lastRead, $0.tuple) : $0.lastRead
        }
        lastRead = NotificationID(marked ?? .zero)
    }

    func isRead(_ notification: BlogNotification) -> Bool {
        if hasDirects, let post = notification.post, state.conversations.isMessage(notification) {
            return state.conversations.isRead(post, by: name)
                || state.reactions.hasReacted(person, to: post, after: notification.id.tuple)
        }
        guard notification.id > lastRead || notification.kind == .groupPost else { return true }
        if case .announcement = notification.kind { return state.announcements.isRead(notification.id.tuple, by: name) }
        if notification.kind.has(.isNewPost) {
            let post = notification.id.tuple
            guard post <= newestSeen, progress.hasSeen(post) else { return false }
            // A guest hears even of a change that no list shows them, so seeing its neighbours must not read it.
            return notification.kind != .eventChange || progress.isListedInGroup(post)
        }
        guard let post = notification.post, SeenMentions.kinds.contains(notification.kind) else { return false }
        return seen.contains(notification.id)
            || state.reactions.hasReacted(person, to: post, after: notification.id.tuple)
    }

    /// The oldest unread notifications, including those that filters hide.
    func unread(for reader: Reader, only selection: NotificationSelection, upTo limit: Int) -> [BlogNotification] {
        var found: [BlogNotification] = []
        // Apps expect their count to begin at the marker.
        let start = selection.channel == .mail ? .zero : lastRead
        state.notificationFeed.forEach(of: reader, only: selection, above: start, where: { !isRead($0) }) {
            if found.count < limit { found.append($0) }
            return found.count < limit
        }
        return found
    }
}
