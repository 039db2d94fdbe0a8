import BlogModel
import TupleSpace

/// Confirms the plain notifications of groups' posts quickly, because every page counts up to a hundred unread ones.
///
/// It may confirm only what `NotificationFeed` would. That decides about all others. A value is valid within one read of the index.
struct GroupAlertShortcut {
    private let state: BlogIndex.State
    private let person: BlogIndex.Person
    private let memberships: KnownMemberships.Memberships
    /// Whether the reader hears of each sender.
    private var senders: [PersonID: Bool] = [:]

    /// Nil if the reader has settings that need the whole check.
    init?(for person: BlogIndex.Person, _ selection: NotificationSelection, in state: BlogIndex.State) {
        guard !state.groupPosts.isEmpty, selection.from == nil,
            selection.kinds.isSuperset(of: [.groupPost, .groupNews]),
            person.attention.policies.isDefault, state.personal[person.name]?.mutedThreads.isEmpty ?? true
        else { return nil }
        self.state = state
        self.person = person
        memberships = state.groupFeeds.memberships(of: person.name)
    }

    /// - Parameter position: the place of a `groupPost` or `groupNews` in the reader's list.
    mutating func confirms(at position: Int) -> Bool {
        let row = person.notifications.row(at: position)
        let (id, post) = (row.notification, row.post.id)
        guard let group = state.groupPosts.number(ofPost: post), memberships[group]?.notifiesSince ?? .max < post,
            id > person.clearedUpTo, !person.dismissed.contains(id),
            position == 0 || person.notifications.row(at: position - 1).notification != id,
            state.posts[post]?.author == row.from, state.marks.value(of: .parent, by: row.from, on: post) == nil
        else { return false }
        if let isHeard = senders[row.from] { return isHeard }
        let sender = state.people.name(of: row.from)
        let isHeard =
            state.listings.isSeen(by: .member(person.name))(sender) && !person.mutes(sender)
            && !state.isSuspended(sender)
            && !(state.hasLimits && state.isLimited(sender))
        senders[row.from] = isHeard
        return isHeard
    }
}
