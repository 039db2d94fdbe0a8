import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Records the answers to events.
struct EventGuests: BlogService {
    let database: BlogDatabase

    /// Replaces the user's answer. The caller has checked that the user can read the event.
    func answer(_ choices: [Int], _ plan: EventPlan, in post: TupleID, as user: SignedInUser) async throws {
        let now = clock.now
        guard !plan.isCancelled else { throw BlogError(.invalid, "This event is cancelled.") }
        guard now < plan.closingTime else {
            throw BlogError(.invalid, "This event has begun, so answers can no longer change.")
        }
        var vote = Vote(by: user.name, post: post, choices: choices, question: EventAnswer.question)
        guard let answer = EventAnswer(vote) else {
            throw BlogError(.invalid, "Choose one of the options 0 to \(EventAnswer.allCases.count - 1).")
        }
        // The last answer may have gone to another server.
        try await database.catchUp(.linearizable)
        let (former, reminder) = index.read {
            (
                $0.polls.vote(in: post, by: user.name),
                $0.notificationFeed.timeOfWantedReminder(of: user.name, plan, in: post)
            )
        }
        guard former.flatMap({ EventAnswer($0) }) != answer || former?.id ?? .zero <= plan.askedAfter ?? .zero else {
            return
        }
        if let reminder, reminder <= now { vote.reminded = reminder }
        let removal = Transaction.Step.takeIfAny(
            space: BlogSpaces.relations, .init(Vote.template(by: user.name, post: post)))
        try await database.commit(BlogTransaction(as: user, [removal, vote.record.written], federating: .nothing))
    }
}
