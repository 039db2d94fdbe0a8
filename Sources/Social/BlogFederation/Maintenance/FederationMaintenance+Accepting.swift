import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Handles local users who stop approving their followers.
extension FederationMaintenance {
    /// The follows that one transaction accepts.
    private static let acceptedAtOnce = 100

    /// Sends an `Accept` to waiting remote followers, because the local user now accepts everybody.
    func acceptWaitingFollowers() async throws {
        // Each member gets one turn, in random order, so that nobody waits behind another one's records.
        let byOwner = Dictionary(grouping: index.read(\.requests.acceptingRecords), by: \.value.by).values
        for (id, record) in byOwner.shuffled().prefix(10).compactMap({ $0.min { $0.key < $1.key } }) {
            try await log.leftOut.skipIfRefused(record.kind.rawValue, of: record.by, id: id, from: .job) {
                try await acceptFollowers(by: record, id)
            }
        }
    }

    private func acceptFollowers(by record: PersonalRecord, _ id: TupleID) async throws {
        guard record.isWellFormed, let start = record[.after].tupleID else {
            return log.leftOut.report(record.fields, in: record.kind.space, id: id, from: .job)
        }
        let known = Transaction.TemplateExpression(record.template)
        let template = FactKind.follow.template(about: .name(record.by))
        // Later follows were accepted at once.
        let page = Page(limit: Self.acceptedAtOnce, after: start, before: id)
        let (follows, next, _) = try await server.readAll(
            template, from: BlogSpaces.relations, page: page, consistency: .local)
        var steps: [Transaction.Step] = []
        if let next {
            let rest = PersonalRecord.acceptingFollowers(by: record.by, after: .id(next))
            steps.append(.replace(.guard, with: rest.fields))
        }
        for follow in follows {
            guard let follower = OwnedLayout.owner(of: follow), follower.isRemote,
                // A limited actor still waits.
                !index.read({ $0.requests.hasAsked(follower, toFollow: record.by) })
            else { continue }
            let link = RemoteFollow.template(of: record.by.text, by: follower.text)
            let stored = try await server.read(
                link, from: FederationSpaces.people, timeout: .none, consistency: .local)
            var accept = OutboxEntry(.accept, by: record.by.text, isByServer: true, object: follow.id)
            accept.to = [follower.text]
            accept.uri = stored.tuple.flatMap { RemoteFollow($0.tuple.fields) }?.id
            steps.append(accept.step())
        }
        // If another server was first, the guard finds nothing.
        try await database.commitIfMatched(
            BlogTransaction(
                if: next == nil ? .take(space: BlogSpaces.own, known) : .read(space: BlogSpaces.own, known), steps,
                federating: .nothing))
    }
}
