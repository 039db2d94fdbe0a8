import Microblog
import Testing
import TupleSpace

/// A store that fails the test if a server writes a tuple whose layout is missing from `Records.all`.
struct DeclaredRecordsStore: SharedTupleStore, TupleStoreWrapper {
    private struct Checked: TupleStoreWrapper {
        let base: any TupleStore

        func perform(_ operation: TupleSpace.Operation, key: IdempotencyKey?) async throws(Failure) -> (
            reply: Reply, position: Position
        ) {
            for tuple in Records.undeclaredTuples(in: operation) { Issue.record("No layout declares \(tuple).") }
            return try await base.perform(operation, key: key)
        }
    }

    let whole: InMemoryTupleStore
    var base: any TupleStore { whole }
    var clock: ClusterClock { whole.clock }

    func acting(as credential: Credential) -> any TupleStore {
        let store = whole.acting(as: credential)
        return Credential.isServer(credential.text) ? Checked(base: store) : store
    }

    func find(_ ids: [TupleID], matching template: Template, in space: String, as credential: Credential)
        async throws(Failure) -> [StoredTuple?]
    {
        try await whole.find(ids, matching: template, in: space, as: credential)
    }
}
