import BlogModel
import TupleSpace

/// Keeps the totals of local polls as they were at the end.
///
/// A server stores a `PollResult` about a second after the end. Until then, the index remembers which votes counted.
package struct EndedPolls {
    let state: BlogIndex.State

    /// The stored result, unless a wrong clock made a server store it before the end.
    func result(of poll: Poll, in post: TupleID) -> PollResult? {
        guard let (id, result) = state.polls.results[post], result.isOf(poll), poll.end <= state.clock.time(of: id)
        else { return nil }
        return result
    }

    /// Remembers the valid votes of the polls that have just ended. This must run before any change that may end a voter's access.
    func noteEnds() {
        guard !state.polls.postsWithVotes.isEmpty else { return }
        for (post, end) in state.polls.due(at: state.clock.now) { noteEnd(end, of: post) }
    }

    func noteEnd(_ end: WallTime, of post: TupleID) {
        guard !state.polls.votes(in: post).isEmpty, state.polls.countedAtEnd[post]?.end != end,
            let poll = pollWithoutResult(in: post, at: end)
        else { return }
        let counted = state.polls.votes(in: post).filter(state.voteCounts.isCounted(in: .poll(poll), of: post))
        state.polls.note(counted: Set(counted.map(\.id)), in: post, at: end)
    }

    /// The posts whose polls have ended while this server was running, and have no result yet.
    package var justEnded: [TupleID] { Array(state.polls.countedAtEnd.keys) }

    /// The posts whose polls may lack a result. This reads nothing from the disk.
    /// - Parameter voter: nil for anybody.
    package func candidates(withVoteBy voter: AccountName?) -> [TupleID] {
        state.polls.postsWithVotes.filter { post in
            if let voter, state.polls.vote(in: post, by: voter) == nil { return false }
            if let (id, result) = state.polls.results[post], result.end <= state.clock.time(of: id) { return false }
            return state.polls.votes(in: post).contains { $0.question != EventAnswer.question }
        }
    }

    /// The result to store, and the invalid one that it replaces. Nil if the poll is open, or has its result.
    package func missingResult(in post: TupleID, at now: WallTime) -> (new: PollResult, former: PollResult?)? {
        guard let poll = pollWithoutResult(in: post, at: now), let author = state.author(ofPost: post) else {
            return nil
        }
        let (counts, question) = (state.voteCounts, PostQuestion.poll(poll))
        let (isGiven, isCounted) = (counts.isGiven(in: question, of: post), counts.isCounted(in: question, of: post))
        let uncounted = state.polls.votes(in: post).filter { isGiven($0) && !isCounted($0) }.map(\.id)
        let totals = counts.results(of: question, in: post, for: nil)
        return (
            PollResult(of: poll, in: post, by: author, totals, uncounted: uncounted), state.polls.results[post]?.result
        )
    }

    /// No voter can read the poll of a suspended author, so its result waits until the suspension ends.
    private func pollWithoutResult(in post: TupleID, at now: WallTime) -> Poll? {
        guard let author = state.author(ofPost: post), !author.isRemote, !state.isSuspended(author),
            let poll = state.details(of: post)?.poll, poll.end <= now, result(of: poll, in: post) == nil
        else { return nil }
        return poll
    }
}
