import Synchronization

/// The unread state of a user's conversations.
struct UnreadConversations: Sendable {
    /// The number of conversations with unread posts.
    var unread = 0
    /// Recent direct posts that the user has read in their conversation.
    var read: Set<UInt64> = []
}

/// A cache of the news in conversations. Every page shows them, and to find them takes a look at hundreds of posts.
final class KnownConversations: Sendable {
    private static let limit = 10_000

    private let entries = Mutex<[AccountName: UnreadConversations]>([:])

    func state(for reader: AccountName, _ find: () -> UnreadConversations) -> UnreadConversations {
        if let known = entries.withLock({ $0[reader] }) { return known }
        let found = find()
        entries.withLock { entries in
            if entries.count >= Self.limit { entries.removeAll() }
            entries[reader] = found
        }
        return found
    }

    /// Drops the news of these users: a direct post or a mark was added or removed, or one of them mutes or blocks another.
    func forget(_ names: some Sequence<AccountName>) {
        entries.withLock { entries in
            for name in names { entries[name] = nil }
        }
    }

    /// Drops all news, because other people may read a topic now, or a suspension has begun or ended.
    func forgetAll() { entries.withLock { $0.removeAll() } }
}
