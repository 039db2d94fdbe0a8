import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Tells an event's listeners that it has gone or returned, where no news post can say so.
package struct EventNotices: BlogService {
    package let database: BlogDatabase

    private static let noticesAtOnce = 100

    package init(database: BlogDatabase) { self.database = database }

    /// The people who expect an event; none if the post is no event, or one that is cancelled or over.
    func listeners(of id: TupleID, to sender: AccountName, evenIfCancelled: Bool = false) -> [AccountName] {
        index.read { state in
            guard let plan = state.details(of: id)?.event, evenIfCancelled || !plan.isCancelled,
                clock.now < plan.lastMoment
            else {
                return []
            }
            let (members, guests) = state.eventListeners.all(of: id, to: sender)
            return members + guests
        }
    }

    /// Tells of an event that is still in the index, and that goes or returns with its author or its group.
    package func tellListeners(of id: TupleID, isGone: Bool) async throws {
        guard let author = index.read({ $0.author(ofPost: id) }), let plan = index.read({ $0.details(of: id)?.event })
        else { return }
        // The news of a cancellation may go with the event, before anybody has read it.
        try await tell(listeners(of: id, to: author, evenIfCancelled: isGone), of: id, plan, by: author, isGone: isGone)
    }

    /// Sends notices to those listeners whom no post reaches.
    /// - Parameter announcer: the author of that post; nil if there is none.
    func tell(_ names: [AccountName], of event: Post, isGone: Bool, announcedBy announcer: AccountName?) async {
        guard let plan = event.details.event else { return }
        let missed = names.filter { name in
            announcer.map { sender in index.read { $0.blocks.areApart(sender, name) } } ?? true
        }
        await log.attempt(to: "notify the guests of an event") {
            try await tell(missed, of: event.id, plan, by: event.user, isGone: isGone)
        }
    }

    /// Each person keeps the last notice about an event, and gets it once. It has no title, because they may no longer read that.
    private func tell(_ names: [AccountName], of id: TupleID, _ plan: EventPlan, by author: AccountName, isGone: Bool)
        async throws
    {
        let detail = Phrase(verbatim: "\(plan.start.localText.replacing("T", with: " ")) (@\(author))")
        let (event, opposite): (AccountEvent, AccountEvent) =
            isGone ? (.eventDeleted, .eventRestored) : (.eventRestored, .eventDeleted)
        func steps(_ name: AccountName) -> [Transaction.Step] {
            let record = AccountNotice.event(event, key: id.rawValue, detail: detail).record(for: name)
            return [
                opposite.withdrawal(from: name, key: id),
                .absent(space: record.kind.space, .init(record.template(ignoring: .detail))),
                .write(record.fields, to: record.kind.space, lease: AccountNotice.lease),
            ]
        }
        for batch in names.batches(of: Self.noticesAtOnce) {
            do {
                try await database.commit(BlogTransaction(batch.flatMap(steps), federating: .nothing))
            } catch let failure as Failure where failure.code == .statementFailed {
                // Another server has told some of them.
                for name in batch {
                    try await database.commitUnlessChanged(BlogTransaction(steps(name), federating: .nothing))
                }
            }
        }
    }
}
