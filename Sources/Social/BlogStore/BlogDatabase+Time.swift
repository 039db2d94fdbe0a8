import BlogModel
import TupleSpace

extension BlogDatabase {
    /// The leader's time, from which all ids are made. It costs the same as `nextID`.
    package func clusterTime() async throws -> WallTime { clock.time(of: try await nextID()) }

    /// An id above all existing ones. This costs the cluster a write, but leaves no tuple.
    func nextID() async throws -> TupleID {
        try await server.write(Tuple(TimeProbe.layout.fields()), to: BlogSpaces.settings, lease: 0).id
    }
}
