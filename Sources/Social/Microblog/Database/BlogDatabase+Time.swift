import TupleSpace

extension BlogDatabase {
    /// The leader's time, from which all ids are made, in milliseconds since 1970. It costs the same as `nextID`.
    package func clusterTime() async throws -> UInt64 { clock.time(of: try await nextID()) }

    /// An id above all existing ones. This costs the cluster a write, but leaves no tuple.
    func nextID() async throws -> TupleID {
        try await server.write(Tuple(TimeProbe.layout.fields()), to: BlogSpaces.settings, lease: 0).id
    }
}
