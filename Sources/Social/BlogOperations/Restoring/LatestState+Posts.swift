import BlogIndexing
import BlogModel
import TupleSpace

/// A state lists all posts. Only the file of a large site before release 0.5.0 lists the newest ones, and which of the others were removed.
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

    /// The rows that are read under the index's lock in one go. Other requests get their turn in between.
    private static let rowsAtOnce = 5_000

    /// Replaces the posts and the edits by those of the index.
    mutating func updatePosts(from index: BlogIndex) {
        let ids = Self.rows { (last: TupleID?) in index.read { $0.localPosts.newest(Self.rowsAtOnce, below: last) } }
        packedPosts = PackedIDs(ids.reversed())
        let edits: [(id: TupleID, post: TupleID)] = Self.rows { last in
            index.read { $0.localPosts.newestEdits(Self.rowsAtOnce, below: last?.id) }
        }
        rights?.edits = Dictionary(edits.map { ($0.post, $0.id) }, uniquingKeysWith: max)
    }

    /// Reads all rows in batches.
    private static func rows<Row>(_ batch: (_ after: Row?) -> [Row]) -> [Row] {
        var rows: [Row] = []
        while case let next = batch(rows.last), !next.isEmpty { rows += next }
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
