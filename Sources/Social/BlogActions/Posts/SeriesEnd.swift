import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// The notice that a weekly event no longer repeats, for its author and the owners of its group.
package struct SeriesEnd: BlogService {
    /// So many notices fit into one transaction.
    private static let mostPeople = 100

    package let database: BlogDatabase
    private let author: AccountName
    private let names: [AccountName]
    /// It follows from the author and the event, so that a re-draft withdraws only a notice about its author's own event.
    private let key: TupleID
    private let detail: String

    /// Nil unless the index has the post as the newest date of a series.
    /// - Parameter former: the deleted event whose notice is meant, if the post is its re-draft.
    package init?(of id: TupleID, replacing former: TupleID? = nil, _ database: BlogDatabase) {
        guard let plan = database.index.read({ $0.details(of: id)?.event }), plan.occasion.isWeekly,
            let author = database.index.read({ state in state.author(ofPost: id).map { state.author($0) } })
        else { return nil }
        (self.database, self.author) = (database, author.name)
        names = Array(database.index.read { $0.events.organizers(of: id) }.prefix(Self.mostPeople))
        key = TupleID(author.id.rawValue ^ (former ?? id).rawValue)
        detail = "\(plan.start.localText.replacing("T", with: " ")) (@\(author.name))"
    }

    func steps(except actor: AccountName? = nil) -> [Transaction.Step] {
        names.filter { $0 != actor }.flatMap { AccountEvent.seriesEnded.steps(toTell: $0, key: key, detail) }
    }

    func tell(except actor: AccountName? = nil) async { await commit(steps(except: actor)) }

    /// The series goes on after all.
    func withdraw() async { await commit(withdrawals) }

    /// Gives or withdraws the notice, for a job that tries again after an error.
    package func setTold(_ isTold: Bool) async throws { try await store(isTold ? steps() : withdrawals) }

    private var withdrawals: [Transaction.Step] {
        names.map { AccountEvent.seriesEnded.withdrawal(from: $0, key: key) }
    }

    private func commit(_ steps: [Transaction.Step]) async {
        await log.attempt(to: "notify the organizers of a weekly event") { try await store(steps) }
    }

    private func store(_ steps: [Transaction.Step]) async throws {
        guard !steps.isEmpty else { return }
        try await database.commitUnlessChanged(
            BlogTransaction(steps, federating: .nothing).charged(to: author).essential)
    }
}
