/// What the `LatestState` says about posts. It follows the index, and looks only at the posts that have changed.
///
/// Posts from other instances are left out. They expire by themselves, and a restore must not take that for deletions.
struct LocalPosts: Sendable {
    /// The posts that are looked at under the index's lock in one go. Other requests get their turn in between.
    private static let atOnce = 1_000

    private(set) var ids = PackedIDs()
    /// By post, the id of its last edit.
    private(set) var edits: [UInt64: UInt64] = [:]
    /// How often a post was looked up in the index.
    private(set) var lookedAt = 0

    mutating func update(from index: BlogIndex) {
        if let changed = index.take(\.changedLocalPosts) {
            let sorted = changed.sorted()
            return ids.apply(sorted.batches(of: Self.atOnce).flatMap { look(at: Array($0), in: index) })
        }
        (ids, edits) = (PackedIDs(), [:])
        var (all, last) = ([UInt64](), UInt64(0))
        while case let batch = index.read({ $0.posts.places.oldest(Self.atOnce, above: last) }), let end = batch.last {
            all += look(at: batch, in: index).filter(\.isPresent).map(\.id)
            last = end
        }
        ids = PackedIDs(all)
    }

    private mutating func look(at posts: [UInt64], in index: BlogIndex) -> [(id: UInt64, isPresent: Bool)] {
        lookedAt += posts.count
        let found = index.read { state in
            posts.map { post -> (isPresent: Bool, edit: UInt64?) in
                guard let author = state.posts[post]?.author, state.federation.posts[post] == nil else {
                    return (false, nil)
                }
                var last: UInt64?
                state.marks.forEachEdit(by: author, on: post, newestFirst: true) { edit in
                    last = edit
                    return false
                }
                return (true, last)
            }
        }
        // An assignment would copy the dictionary, which the last saved state shares.
        for (post, (_, edit)) in zip(posts, found) where edits[post] != edit { edits[post] = edit }
        return zip(posts, found).map { ($0, $1.isPresent) }
    }
}
