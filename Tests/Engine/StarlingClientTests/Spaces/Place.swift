import StarlingClient

/// The kinds of store that a space can be in. The typed API behaves the same in each.
enum Place: CaseIterable, Sendable {
    case memory, client, session

    func withSpace(_ body: (Space) async throws -> Void) async throws {
        guard self != .memory else { return try await body(InMemoryTupleStore().space("jobs")) }
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: ExactlyOnceTests.patient)
        let store: any TupleStore = self == .client ? client : try await client.openSession()
        try await body(store.space("jobs"))
        await client.close()
    }
}
