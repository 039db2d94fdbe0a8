import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Records the answers to events, and tells those who are coming if an event is deleted.
struct EventGuests: BlogService {
    let database: BlogDatabase

    private static let noticesAtOnce = 100

    /// Replaces the user's answer. The caller has checked that the user can read the event.
    func answer(_ choices: [Int], _ plan: EventPlan, in post: TupleID, as user: SignedInUser) async throws {
        let now = clock.now
        guard !plan.isCancelled else { throw BlogError(.invalid, "This event is cancelled.") }
        guard now < plan.start.moment else {
            throw BlogError(.invalid, "This event has begun, so answers can no longer change.")
        }
        var vote = Vote(by: user.name, post: post, choices: choices, question: EventAnswer.question)
        guard let answer = EventAnswer(vote) else {
            throw BlogError(.invalid, "Choose one of the options 0 to \(EventAnswer.allCases.count - 1).")
        }
        // The last answer may have gone to another server.
        try await database.catchUp(.linearizable)
        let (former, reminder) = index.read {
            ($0.polls.vote(in: post, by: user.name), $0.events.reminderTime(of: user.name, plan, in: post))
        }
        guard former.flatMap({ EventAnswer($0) }) != answer else { return }
        if let reminder, reminder <= now { vote.reminded = reminder }
        let removal = Transaction.Step.takeIfAny(
            space: BlogSpaces.relations, .init(Vote.template(by: user.name, post: post)))
        try await database.commit(BlogTransaction(as: user, [removal, vote.record.written], federating: .nothing))
    }

    /// The people who must hear that a post is deleted or restored; none unless it is an event to come.
    func expected(at post: TupleID) -> [AccountName] {
        index.read { state in
            guard let plan = state.details(of: post)?.event, clock.now < plan.lastMoment else { return [] }
            return state.events.expected(at: post).filter { $0 != state.author(ofPost: post) }
        }
    }

    /// Call this before the answers are deleted.
    func tellOfDeletedAuthor(of id: TupleID) async throws {
        let names = expected(at: id)
        guard !names.isEmpty, let tuple = index.read({ $0.limited.tuple(of: id) }) else { return }
        let found = try await database.store.find(
            [tuple], matching: LimitedPost.template, in: BlogSpaces.limited, as: .user(BlogSpaces.server))
        guard let stored = found.first ?? nil, let post = Post(stored, in: BlogSpaces.limited) else { return }
        await tell(names, that: post, isDeleted: true, isByAuthor: false)
    }

    /// Notifications about a post go with it, so this writes notices. Each person keeps only the last one about an event.
    /// - Parameter isByAuthor: the title of an event that a moderator deletes is not repeated.
    func tell(_ names: [AccountName], that post: Post, isDeleted: Bool, isByAuthor: Bool) async {
        guard !names.isEmpty, let details = post.limited?.details, let time = details.event?.start.localText else {
            return
        }
        let title = isByAuthor ? "\(details.eventTitle(in: details.ownText(of: post.message))), " : ""
        let detail = Phrase(verbatim: "\(title)\(time.replacing("T", with: " ")) (@\(post.user))")
        let notice = AccountNotice.event(
            isDeleted ? .eventDeleted : .eventRestored, key: post.id.rawValue, detail: detail)
        let opposite = AccountNotice.event(
            isDeleted ? .eventRestored : .eventDeleted, key: post.id.rawValue, detail: nil)
        for first in stride(from: 0, to: names.count, by: Self.noticesAtOnce) {
            let steps = names[first...].prefix(Self.noticesAtOnce).flatMap { name -> [Transaction.Step] in
                let (old, new) = (opposite.record(for: name), notice.record(for: name))
                return [
                    .takeIfAny(space: old.kind.space, .init(old.template(ignoring: .detail))),
                    .takeIfAny(space: new.kind.space, .init(new.template(ignoring: .detail))),
                    .write(new.fields, to: new.kind.space, lease: AccountNotice.lease),
                ]
            }
            await log.attempt(to: "notify the guests of an event") {
                _ = try await database.commit(BlogTransaction(steps, federating: .nothing))
            }
        }
    }
}
