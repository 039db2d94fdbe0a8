import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Timeouts
import TupleSpace

/// The one meaning of "unread" for pages, apps, push and mail: the user's list shows the notification, and `ReadState` does not count it as read.
package struct UnreadNotifications: BlogService {
    /// The longest time that a page waits to store what its reader has seen. Posts must stay readable while the cluster takes no writes.
    static let longestWrite = Duration.seconds(2)

    let notifications: NotificationService
    package var database: BlogDatabase { notifications.database }

    /// The oldest first.
    package func all(of reader: Reader, only selection: NotificationSelection, upTo limit: Int = .max) async throws
        -> [BlogNotification]
    {
        let hidesSome = notifications.filtersHideSome(of: reader.name)
        let found = unfiltered(of: reader, only: selection, upTo: hidesSome ? .max : limit)
        guard hidesSome, !found.isEmpty else { return found }
        return try await notifications.notices(found, for: reader.name).prefix(limit).map(\.notification)
    }

    /// The number for a badge. Filters need the posts' texts, so it may be too high while those cannot be read.
    /// - Parameter kinds: the kinds of which a group counts as one; nil to count each notification.
    package func count(
        of user: SignedInUser, only selection: NotificationSelection = .init(),
        together kinds: Set<NotificationKind>? = nil, upTo limit: Int
    ) async -> Int {
        let needed = kinds == nil ? limit : .max
        let found =
            (try? await all(of: user.reader, only: selection, upTo: needed))
            ?? unfiltered(of: user.reader, only: selection, upTo: needed)
        guard let kinds else { return found.count }
        return min(Set(found.map { $0.groupKey(together: kinds) }).count, limit)
    }

    /// The unread ones among notifications that the user's list shows.
    package func among(_ shown: [BlogNotification], of name: AccountName) -> Set<NotificationID> {
        index.read { state in
            guard let read = ReadState(of: name, in: state) else { return [] }
            return Set(shown.filter { !read.isRead($0) }.map(\.id))
        }
    }

    private func unfiltered(of reader: Reader, only selection: NotificationSelection, upTo limit: Int)
        -> [BlogNotification]
    {
        index.read { ReadState(of: reader.name, in: $0)?.unread(for: reader, only: selection, upTo: limit) ?? [] }
    }

    // MARK: - Reading

    // These write only if something was unread. If the write fails, it stays unread, and the reader still gets the page.

    /// Notes that the user has seen the list of all notifications.
    package func readAll(upTo newest: NotificationID, as user: SignedInUser) async {
        guard newest > index.read({ ReadState(of: user.name, in: $0)?.lastRead ?? .max }) else { return }
        _ = try? await notifications.setMarker(.notifications, to: newest.tuple, as: user)
    }

    /// Notes that the user has seen the list of mentions and quotes.
    /// - Parameter wanted: all notifications that the user wants to see.
    package func readMentions(upTo newest: NotificationID, among wanted: NotificationSelection, as user: SignedInUser)
        async
    {
        var (mentions, others) = (wanted, wanted)
        mentions.kinds = SeenMentions.kinds
        others.kinds.subtract(SeenMentions.kinds)
        if await count(of: user, only: others, upTo: 1) == 0 {
            // Some apps know only the marker, so move it whenever possible.
            await readAll(upTo: newest, as: user)
        } else if !unfiltered(of: user.reader, only: mentions, upTo: 1).isEmpty {
            await store(.allUpTo, newest, as: user)
        }
    }

    /// Notes that the user has seen posts, which may mention or quote them.
    func readMentions(in posts: Set<TupleID>, as user: SignedInUser) async {
        guard !posts.isEmpty else { return }
        let unread: [NotificationID] = index.read { state in
            guard let read = ReadState(of: user.name, in: state) else { return [] }
            return posts.compactMap { post in
                state.notificationFeed.candidates(of: user.name, about: post, from: read.lastRead).first {
                    SeenMentions.kinds.contains($0.kind) && !state.conversations.isMessage($0) && !read.isRead($0)
                }?.id
            }
        }
        for id in unread {
            guard await store(.one, id, as: user) else { return }
        }
    }

    /// Returns whether the write succeeded in time.
    @discardableResult
    private func store(_ extent: SeenMentions.Extent, _ id: NotificationID, as user: SignedInUser) async -> Bool {
        let records = index.read { state in
            ReadState(of: user.name, in: state).map {
                $0.seen.records(adding: extent, id, of: user.name, lastRead: $0.lastRead)
            }
        }
        guard let (new, obsolete) = records else { return false }
        // Another device may have written the same record. Obsolete ones that do not fit go with the next write.
        let removals: [Transaction.Step] = (new + obsolete).prefix(Limits.steps / 2).map {
            .takeIfAny(space: $0.kind.space, .init(exactly: $0.fields))
        }
        let writing = Task { try await database.commit(as: user, groups: [removals + new.map(\.written)]) }
        return (try? await writing.value(within: Self.longestWrite)) != nil
    }
}
