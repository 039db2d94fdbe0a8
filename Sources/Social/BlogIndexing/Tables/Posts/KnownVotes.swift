import BlogModel
import Synchronization
import TupleSpace

/// A cache of poll results. Thousands may have voted, and each view of the post shows the results.
///
/// The cache has only posts that everybody may read. For others, the valid votes change with the author's followers.
final class KnownVotes: Sendable {
    /// An entry has no text of the poll, so it takes at most about 300 bytes.
    private struct Entry {
        var questionHash: Int
        var author: AccountName?
        /// Shares its storage with the table of accounts.
        var formerMembers: Set<AccountName>
        var votes: [Int]
        var voters: Int
    }

    private static let limit = 1_000

    private let entries = Mutex<[TupleID: Entry]>([:])

    /// - Parameter count: counts all votes, which is slow.
    func results(
        of question: PostQuestion, in post: TupleID, by author: AccountName?, formerMembers: Set<AccountName>,
        _ count: () -> QuestionResults
    ) -> QuestionResults {
        if let known = entries.withLock({ $0[post] }), known.questionHash == question.hashValue, known.author == author,
            known.formerMembers == formerMembers
        {
            var results = QuestionResults(question)
            (results.votes, results.voters) = (known.votes, known.voters)
            return results
        }
        let results = count()
        entries.withLock { entries in
            if entries.count >= Self.limit { entries.removeAll() }
            entries[post] = Entry(
                questionHash: question.hashValue, author: author, formerMembers: formerMembers, votes: results.votes,
                voters: results.voters)
        }
        return results
    }

    /// Drops the results of a poll because a vote was added or removed.
    func forget(_ post: TupleID) { entries.withLock { $0[post] = nil } }
}
