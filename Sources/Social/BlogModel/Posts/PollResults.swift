/// The results of a poll, as one reader may see them.
package struct PollResults: Equatable, Sendable {
    package var poll: Poll
    /// The number of votes for each option. Not everybody may see them before the end: see `votes(at:)`.
    package var votes: [Int]
    package var voters = 0
    /// The reader's choices; empty if the reader has not voted.
    package var ownChoices: [Int] = []
    /// Whether the reader may vote while the poll is open.
    package var isOpenToReader = false
    /// The first people who gave each answer to an event. It is empty for polls, and for visitors.
    package var names: [[Account]] = []

    package init(_ poll: Poll) {
        self.poll = poll
        votes = poll.options.map { _ in 0 }
    }

    package func isOver(at now: WallTime) -> Bool { poll.end <= now || poll.event?.isCancelled == true }

    /// The number of votes for each option; nil while readers see only the sum.
    package func votes(at now: WallTime) -> [Int]? { poll.hidesTotals && !isOver(at: now) ? nil : votes }

    package var voteCount: Int { votes.reduce(0, +) }
}
