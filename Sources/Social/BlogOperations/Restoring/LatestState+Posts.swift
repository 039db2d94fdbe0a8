import BlogIndexing
import BlogModel
import TupleSpace

/// A small site's state lists all its posts. A large site's lists the newest ones, and which of the others were removed.
extension LatestState {
    /// What a state knows about the posts below those that it lists.
    struct OlderPosts: Equatable, Sendable {
        /// All posts from this id on are listed.
        var below: TupleID
        var count: Int
        /// In ascending order. It has all that were removed after the time `since`.
        var removed: [TupleID] = []
        var since: WallTime

        var tuples: [[Value]] {
            [[.string("older posts"), .id(below), .int(Int64(count)), .time(since)]]
                + PackedIDs(removed).values.map { [.string("removed posts"), $0] }
        }
    }

    /// The numbers of posts and of edits that a state lists, unless it must be whole.
    static let listedPosts = 100_000
    private static let listedEdits = 20_000
    /// The rows that are read under the index's lock in one go. Other requests get their turn in between.
    private static let rowsAtOnce = 5_000

    /// Replaces the posts and the edits by those of the index. It needs `lastBackup` and `rights`.
    /// - Parameter limit: the number of posts that are listed if that is enough for a restore; nil to list all.
    mutating func updatePosts(from index: BlogIndex, limit: Int?) {
        let since = index.trackRemovals(from: index.clock.now)
        // Release 0.2.0 reads only whole lists. And a new index has missed removals, which a restore of the last backup must know.
        let isWhole = rights == nil || lastBackup.map { $0.time < since } ?? false
        let wanted = isWhole ? .max : limit ?? .max
        var (ids, count) = ([TupleID](), 0)
        while ids.count < wanted, ids.last != .zero {
            let (last, atOnce) = (ids.last?.previous ?? .max, min(Self.rowsAtOnce, wanted - ids.count))
            let (next, all) = index.read { ($0.localPosts.newest(atOnce, upTo: last), $0.localPosts.count) }
            if ids.isEmpty { count = all }
            ids += next
            if next.count < atOnce { break }
        }
        older = nil
        if ids.count == wanted, count > wanted, let below = ids.last {
            let removed = Self.rows(.max) { (count, last: TupleID?) in
                index.read { $0.localPosts.newestRemoved(count, below: last ?? below) }
            }
            let since = index.read(\.localPosts.knowsRemovalsSince)
            older = OlderPosts(below: below, count: count - wanted, removed: removed.reversed(), since: since)
        }
        packedPosts = PackedIDs(ids.reversed())
        guard rights != nil else { return }
        let edits: [(id: TupleID, post: TupleID)] = Self.rows(limit == nil ? .max : Self.listedEdits) { count, last in
            index.read { $0.localPosts.newestEdits(count, below: last?.id) }
        }
        rights?.edits = Dictionary(edits.map { ($0.post, $0.id) }, uniquingKeysWith: max)
    }

    /// Reads at most `limit` rows in batches.
    private static func rows<Row>(_ limit: Int, _ batch: (_ count: Int, _ after: Row?) -> [Row]) -> [Row] {
        var rows: [Row] = []
        while rows.count < limit {
            let atOnce = min(rowsAtOnce, limit - rows.count)
            let next = batch(atOnce, rows.last)
            rows += next
            if next.count < atOnce { break }
        }
        return rows
    }

    // MARK: - After a restore

    // These are for the whole state of the restored site.

    func posts(deletedIn later: LatestState, _ clock: BlogClock) -> [TupleID] {
        let (kept, removed) = (Set(later.posts), Set(later.older?.removed ?? []))
        return posts.filter { $0 < later.older?.below ?? .zero ? removed.contains($0) : !kept.contains($0) }.filter {
            clock.time(of: $0) <= later.time
        }
    }

    /// The number of the later state's posts that this one lacks.
    func lostPosts(of later: LatestState) -> Int {
        let (posts, removed) = (posts, Set(later.older?.removed ?? []))
        let listed = Set(later.posts).subtracting(posts).count
        guard let older = later.older else { return listed }
        return listed + max(0, older.count - posts.count { $0 < older.below && !removed.contains($0) })
    }
}
