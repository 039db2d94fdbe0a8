import TupleSpace

/// The votes in polls, and the times at which polls end.
struct PollTable: Sendable {
    /// By post and voter.
    private(set) var votes: [UInt64: [AccountName: Vote]] = [:]
    /// Posts with polls, by the end of the poll.
    private(set) var ends = Agenda()
    /// The ends of local polls that are over, by post, until the server has taken them to send their final totals.
    private var ended: [UInt64: UInt64] = [:]
    let known = KnownVotes()

    mutating func noteEnd(_ end: UInt64, of post: UInt64) { ended[post] = end }

    mutating func takeEnded() -> [UInt64: UInt64] {
        defer { ended = [:] }
        return ended
    }

    /// Each user's first vote counts, until the question changes.
    mutating func change(_ vote: Vote, isPresent: Bool) {
        known.forget(vote.post)
        let former = votes[vote.post]?[vote.by]
        if isPresent {
            if let former, former.question == vote.question, former.id < vote.id { return }
            votes[vote.post, default: [:]][vote.by] = vote
        } else if former?.id == vote.id {
            votes[vote.post]?[vote.by] = nil
            if votes[vote.post]?.isEmpty ?? false { votes[vote.post] = nil }
        }
    }

    /// Adds the end of a post's poll to the agenda, or removes it. Does nothing for a post without a poll.
    mutating func schedule(end: UInt64?, of post: UInt64, isPresent: Bool) {
        guard let end else { return }
        if isPresent { ends.add(post, at: end) } else { ends.remove(post, at: end) }
    }
}
