import Synchronization

/// A cache of poll results. Thousands may have voted, and each view of the post shows the results.
///
/// The cache has only posts that everybody may read. For others, the valid votes change with the author's followers.
final class KnownVotes: Sendable {
    private struct Entry {
        var poll: Poll
        var author: AccountName?
        var results: PollResults
    }

    private static let limit = 1_000

    private let entries = Mutex<[UInt64: Entry]>([:])

    /// - Parameter count: counts all votes, which is slow.
    func results(of poll: Poll, in post: UInt64, by author: AccountName?, _ count: () -> PollResults) -> PollResults {
        if let known = entries.withLock({ $0[post] }), known.poll == poll, known.author == author {
            return known.results
        }
        let results = count()
        entries.withLock { entries in
            if entries.count >= Self.limit { entries.removeAll() }
            entries[post] = Entry(poll: poll, author: author, results: results)
        }
        return results
    }

    /// Drops the results of a poll because a vote was added or removed.
    func forget(_ post: UInt64) { entries.withLock { $0[post] = nil } }
}
