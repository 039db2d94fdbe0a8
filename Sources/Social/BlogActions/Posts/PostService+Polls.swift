import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Localization
import Timeouts
import TupleSpace

extension PostService {
    /// Votes in a post's poll. Each user can vote once, but change an answer to an event.
    /// - Parameter choices: the numbers of the chosen options, from 0.
    /// - Returns: the post as the user sees it after the vote.
    package func vote(_ choices: [Int], in id: TupleID, as user: SignedInUser) async throws -> Status {
        let status = try await timelines.status(id, for: user.reader)
        let post = status.original.id
        guard let results = status.original.post.results else { throw BlogError(.notFound, "This post has no poll.") }
        let choices = Set(choices).sorted()
        if case .event(let plan) = results.question {
            guard results.isOpenToReader else { throw BlogError(.notAllowed, "Only members of the group can answer.") }
            try await EventGuests(database: database).answer(choices, plan, in: post, as: user)
            return try await counted(choices, in: post, by: user)
        }
        if let problem = problem(voting: choices, in: results, by: status.original.account, user) {
            throw BlogError(.invalid, problem)
        }
        let vote = Vote(by: user.name, post: post, choices: choices, question: results.question.digest)
        let same = Vote.template(by: user.name, post: post, question: vote.question)
        do {
            try await database.commit(
                BlogTransaction(
                    as: user,
                    [
                        .absent(space: BlogSpaces.relations, .init(same)),
                        .write(vote.record.fields, to: BlogSpaces.relations),
                    ], federating: .vote(in: post, choices.map { results.question.options[$0] })))
            federation.refreshSoon([post])
        } catch let failure as Failure where failure.code == .statementFailed {
            throw BlogError(.invalid, Self.hasVoted)
        }
        return try await counted(choices, in: post, by: user)
    }

    /// See `VoteCounts.voters`.
    package func voters(in status: Status, for user: SignedInUser) -> [[Account]]? {
        index.read { $0.voteCounts.voters(in: status.original.id, for: user.name) }
    }

    private func counted(_ choices: [Int], in post: TupleID, by user: SignedInUser) async throws -> Status {
        let voted = try await timelines.status(post, for: user.reader)
        guard voted.original.post.results?.ownChoices == choices else {
            throw BlogError(.conflict, "The poll has just ended or been changed. Look at it again.")
        }
        return voted
    }

    private static let hasVoted = Phrase("You have already voted in this poll.")

    private func problem(
        voting choices: [Int], in results: QuestionResults, by author: Account, _ user: SignedInUser
    ) -> Phrase? {
        let question = results.question
        if results.isOver(at: clock.now) { return Phrase("This poll is over.") }
        if !results.ownChoices.isEmpty { return Self.hasVoted }
        if author.name == user.name, !results.isOpenToReader { return Phrase("You can’t vote in your own poll.") }
        guard question.allows(choices) else {
            let last = question.options.count - 1
            return question.isMultiple
                ? Phrase("Choose at least one of the options 0 to \(last).")
                : Phrase("Choose one of the options 0 to \(last).")
        }
        return nil
    }

    /// Notifies people of polls that have ended, and stores their results, until the task is cancelled.
    package func endPolls() async {
        let results = PollResults(database: database)
        var nextSearch = ContinuousClock.now
        while !Task.isCancelled {
            // Polls end here a second late, because votes from the last moment may still be on their way.
            if let now = clock.certainNow {
                index.endPolls(upTo: now - .seconds(1))
                if let ended = index.takeEndedPolls() { federation.sendTotalsSoon(of: ended) }
                if index.isServing {
                    let searches = nextSearch <= .now
                    if searches { nextSearch = .now + .seconds(60) }
                    await log.attempt(to: "store the result of a poll") {
                        try await results.storeJustEnded()
                        if searches { try await results.storeMissing() }
                    }
                }
            }
            await Task.pause(for: .seconds(1))
        }
    }
}
