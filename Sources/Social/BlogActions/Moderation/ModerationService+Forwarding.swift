import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

extension ModerationService {
    /// The instance whose moderators can be sent a report about this person; nil for local users.
    package func instanceToNotify(about name: AccountName) -> String? {
        index.read { state in
            guard state.federation.isOn, let person = state.federation.account(named: name)?.remote,
                !state.federation.isBlocked(person)
            else { return nil }
            return person.host
        }
    }

    /// Adds the steps that send a report to the reported person's instance, if that is possible.
    func addSteps(
        toForward posts: [TupleID], by name: AccountName, _ comment: String, _ transaction: inout BlogTransaction
    ) async throws(Failure) {
        guard instanceToNotify(about: name) != nil,
            let person = index.read({ $0.federation.account(named: name)?.remote })
        else { return }
        let addresses = try await database.addresses(ofRemotePosts: posts)
        let report = ForwardedReport(about: person.id, addresses, comment: comment)
        var entry = OutboxEntry(.report, by: "", isByServer: true)
        entry.to = [name.text]
        let written = transaction.add(
            .write(report.fields, to: BlogSpaces.reports, lease: .milliseconds(FederationLimits.outboxMilliseconds)))
        transaction.add(entry.step(object: written.id))
    }

    /// The content of an `OutboxEntry` with the action `report`.
    /// - Parameter id: the outbox entry's object.
    package func forwardedReport(_ id: TupleID) async throws -> ForwardedReport? {
        let page = Page(only: id)
        return try await server.readAll(
            ForwardedReport.template, from: BlogSpaces.reports, page: page, consistency: .local
        ).tuples.first.flatMap { ForwardedReport($0.tuple.fields) }
    }
}
