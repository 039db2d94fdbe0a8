/// The votes in a poll or the answers to an event, as one reader may see them.
package struct QuestionResults: Equatable, Sendable {
    package var question: PostQuestion
    /// The number of votes for each option. Not everybody may see them before the end: see `votes(at:)`.
    package var votes: [Int]
    package var voters = 0
    /// The reader's choices; empty if the reader has not voted.
    package var ownChoices: [Int] = []
    /// Whether the reader may vote while the poll is open.
    package var isOpenToReader = false

    package init(_ question: PostQuestion) {
        self.question = question
        votes = question.options.map { _ in 0 }
    }

    package func isOver(at now: WallTime) -> Bool {
        switch question {
        case .poll(let poll): poll.end <= now
        case .event(let plan): plan.closingTime <= now || plan.isCancelled
        }
    }

    /// The number of votes for each option; nil while readers see only the sum.
    package func votes(at now: WallTime) -> [Int]? {
        switch question {
        case .poll(let poll): poll.hidesTotals && now < poll.end ? nil : votes
        case .event: votes
        }
    }

    package var voteCount: Int { votes.reduce(0, +) }
}
