import BlogModel
import Synchronization
import TupleSpace

/// The unread state of a user's conversations.
package struct UnreadConversations: Sendable {
    /// The number of conversations with unread posts.
    package internal(set) var unread = 0
    /// The last post that the user has read or written in each conversation that has a mark or a recent post.
    package internal(set) var readUpTo: [UInt64: TupleID] = [:]

    fileprivate var estimatedBytes: Int { 200 + 20 * readUpTo.capacity }
}

/// A cache of the news in conversations. Every page shows them, and to find them takes a look at hundreds of posts.
final class KnownConversations: Sendable {
    private static let byteLimit = 8 << 20
    private let cache = Mutex((entries: [AccountName: UnreadConversations](), bytes: 0))

    func state(for reader: AccountName, _ find: () -> UnreadConversations) -> UnreadConversations {
        if let known = cache.withLock({ $0.entries[reader] }) { return known }
        let found = find()
        cache.withLock { cache in
            if cache.bytes + found.estimatedBytes > Self.byteLimit { cache = ([:], 0) }
            let former = cache.entries.updateValue(found, forKey: reader)
            cache.bytes += found.estimatedBytes - (former?.estimatedBytes ?? 0)
        }
        return found
    }

    /// Drops the news of these users: a direct post or a mark was added or removed, or one of them mutes or blocks another.
    func forget(_ names: some Sequence<AccountName>) {
        cache.withLock { cache in
            for name in names { cache.bytes -= cache.entries.removeValue(forKey: name)?.estimatedBytes ?? 0 }
        }
    }

    /// Drops all news, because other people may read a topic now, or a suspension has begun or ended.
    func forgetAll() { cache.withLock { $0 = ([:], 0) } }
}
