import BlogIndexing
import BlogModel
import TupleSpace

extension BlogDatabase {
    /// Ends the push subscription of a session.
    package func endPush(of session: TokenDigest, by name: AccountName) async throws {
        let former = try await formerPush(of: session, by: name)
        try await takeAll(PushSubscription.template(of: session, by: name), BlogSpaces.own)
        for id in former { _ = try await server.take(id, from: BlogSpaces.own) }
    }

    /// Operators' commands end sessions, too, and they have no index.
    private func formerPush(of session: TokenDigest, by name: AccountName) async throws -> [TupleID] {
        if index.isServing { return index.read { $0.ownRecords.formerPush(of: name) { $1.session == session } } }
        let stored = try await readAll(PersonalRecord.Kind.push.template(by: name), from: BlogSpaces.own)
        let all = stored.compactMap { one in
            PersonalRecord(one.tuple.fields).flatMap { PushSubscription($0) }.map { (id: one.id, subscription: $0) }
        }
        return PushSubscription.former(among: all) { $1.session == session }
    }
}
