import BlogModel
import TupleSpace

/// Counts the votes in polls. The table has all votes that were written, and only the valid ones count.
package struct VoteCounts {
    let state: BlogIndex.State

    /// An answer replaces the one before it. If it is still on its way when the event begins, its owner must not lose both.
    private static let lateAnswers = TimeSpan.seconds(30)

    /// Returns a test whether a vote counts. Any program may write votes in its user's name, so the rules are checked here again.
    func isCounted(in question: PostQuestion, of post: TupleID) -> (Vote) -> Bool {
        let (isGiven, isForAll) = (isGiven(in: question, of: post), state.audiences.isForAllMembers(post))
        if let result = storedResult(of: question, in: post) {
            return { isGiven($0) && !result.uncounted.contains($0.id) }
        }
        let atEnd = state.polls.countedAtEnd[post].flatMap { $0.end == question.end ? $0.votes : nil } ?? []
        // People who have left the site will not come.
        let absent = if case .event = question { state.accounts.formerMembers } else { Set<AccountName>() }
        return { vote in
            guard isGiven(vote), !absent.contains(vote.by) else { return false }
            return isForAll || atEnd.contains(vote.id) || state.access(for: .member(vote.by)).allows(post)
        }
    }

    private func storedResult(of question: PostQuestion, in post: TupleID) -> PollResult? {
        guard case .poll(let poll) = question else { return nil }
        return state.endedPolls.result(of: poll, in: post)
    }

    /// The same test, without the check that the voter may read the post now.
    func isGiven(in question: PostQuestion, of post: TupleID) -> (Vote) -> Bool {
        let (author, digest) = (state.author(ofPost: post), question.digest)
        let (after, end, mayAuthorVote) =
            switch question {
            case .poll(let poll): (TupleID.zero, poll.end, poll.takesAuthorsVote)
            case .event(let plan):
                (
                    plan.askedAfter ?? .zero, plan.endOfAnswers + Self.lateAnswers,
                    state.events.readsTopic(author, of: post)
                )
            }
        return { vote in
            vote.question == digest && state.clock.time(of: vote.id) < end && (vote.by != author || mayAuthorVote)
                && vote.id > after && question.allows(vote.choices)
        }
    }

    package func results(of question: PostQuestion, in post: TupleID, for reader: AccountName?) -> QuestionResults {
        let (author, isCounted) = (state.author(ofPost: post), isCounted(in: question, of: post))
        let count = {
            var results = QuestionResults(question)
            for vote in state.polls.votes(in: post) where isCounted(vote) {
                results.voters += 1
                for choice in vote.choices { results.votes[choice] += 1 }
            }
            return results
        }
        var results = QuestionResults(question)
        if let stored = storedResult(of: question, in: post) {
            (results.votes, results.voters) = (stored.votes, stored.voters)
        } else if state.audiences.isForAllMembers(post) {
            results = state.polls.cache.results(
                of: question, in: post, by: author, formerMembers: state.accounts.formerMembers, count)
        } else {
            results = count()
        }
        if let reader, let own = state.polls.vote(in: post, by: reader), isCounted(own) {
            results.ownChoices = own.choices
        }
        let mayAuthorVote = if case .poll(let poll) = question { poll.takesAuthorsVote } else { false }
        results.isOpenToReader = reader != nil && (reader != author || mayAuthorVote) && results.ownChoices.isEmpty
        if case .event = question, let reader, !reader.isRemote {
            results.isOpenToReader = state.events.readsTopic(reader, of: post)
        }
        return results
    }

    /// The people who chose each option, by name; nil unless the poll shows names to this reader now. Nobody is named whom the reader blocks,
    /// or who blocks the reader.
    package func voters(in post: TupleID, for reader: AccountName) -> [[Account]]? {
        guard let poll = state.details(of: post)?.poll, poll.showsNames, state.events.readsTopic(reader, of: post),
            !poll.hidesTotals || poll.end <= state.clock.now
        else { return nil }
        let (isCounted, isSeen) = (isCounted(in: .poll(poll), of: post), state.listings.isSeen(by: .member(reader)))
        var voters: [[Account]] = poll.options.map { _ in [] }
        for vote in state.polls.votes(in: post).sorted(by: { $0.by < $1.by })
        where isCounted(vote) && isSeen(vote.by) && !state.isSuspended(vote.by) {
            for choice in vote.choices { voters[choice].append(state.author(vote.by)) }
        }
        return voters
    }

    /// Adds the totals of a remote poll. They include the local votes from before they arrived, unless these were still on their way.
    func addTotals(of origin: RemoteOrigin, in post: TupleID, to results: inout QuestionResults) {
        guard origin.totals.count == results.votes.count + 1, let counted = origin.counted else { return }
        var totals = origin.totals
        let isCounted = isCounted(in: results.question, of: post)
        for vote in state.polls.votes(in: post) where state.clock.time(of: vote.id) > counted && isCounted(vote) {
            for index in [0] + vote.choices.map({ $0 + 1 }) { totals[index] += 1 }
        }
        (results.voters, results.votes) = (
            max(results.voters, totals[0]), zip(results.votes, totals.dropFirst()).map { max($0, $1) }
        )
    }

    /// The user's posts with polls in which others voted.
    package func polls(by name: AccountName) -> [TupleID] {
        state.polls.postsWithVotes.filter { state.author(ofPost: $0) == name }
    }
}

extension BlogIndex {
    /// Notifies people of the polls that have ended by now.
    package func endPolls(upTo now: WallTime) {
        // This runs every second, and a change would have to wait for readers of the disk.
        guard read({ !$0.polls.due(at: now, limit: 1).isEmpty }) else { return }
        change { $0.notifier.endPolls(upTo: now) }
    }
}
