import TupleSpace

/// The posts whose rows in the search file may be outdated. It is a part of the index, so it survives a restart, however far the search is behind.
///
/// The two files reach the disk at different times. So a post stays here until the search file is known to be durable.
package struct SearchBacklog {
    /// Names a backlog, and how often it has forgotten posts. A search file with another mark may lack any change.
    package struct Mark: BitwiseCopyable, Equatable, Sendable {
        /// 0 until a search follows this backlog. Nothing is noted before that.
        package internal(set) var identity: Int64 = 0
        package var syncs: Int64 = 0

        package init(identity: Int64 = 0, syncs: Int64 = 0) {
            self.identity = identity
            self.syncs = syncs
        }
    }

    private let waiting = StoredIDs<TupleID>()
    private let taken = StoredIDs<TupleID>()
    private let storedMark = StoredTotal(Mark())

    package var mark: Mark { storedMark.value }
    package var isEmpty: Bool { waiting.isEmpty }
    /// The number of posts that wait for the search file to become durable.
    var takenCount: Int { taken.count }

    func note(_ post: TupleID) { if mark.identity != 0 { waiting.set(post, isPresent: true) } }

    /// Call this after a start or a failure. The rows of the posts that were taken may be lost.
    func resume() -> Mark {
        if mark.identity == 0 { storedMark.value.identity = .random(in: 1 ... .max) }
        for post in taken.lowest(.max) { waiting.set(post, isPresent: true) }
        return mark
    }

    /// The oldest posts that wait, in ascending order.
    func take(_ limit: Int) -> [TupleID] {
        let posts = waiting.lowest(limit)
        for post in posts {
            waiting.set(post, isPresent: false)
            taken.set(post, isPresent: true)
        }
        return posts
    }

    /// Call this once the rows of all taken posts are durable, together with the new mark.
    func forgetTaken(at mark: Mark) {
        guard mark.identity == self.mark.identity else { return }
        storedMark.value = mark
        for post in taken.lowest(.max) { taken.set(post, isPresent: false) }
    }
}
