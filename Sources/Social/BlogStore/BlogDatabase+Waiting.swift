import BlogIndexing
import BlogModel
import TupleSpace

extension BlogDatabase {
    /// Waits until the index has everything that the cluster (`linearizable`) or this server (`local`) had applied before the call. Commands have
    /// no index, and do not wait.
    /// - Returns: the position that it waited for.
    /// - Throws: `busy` like `BlogIndex.reach(_:)`.
    @discardableResult
    package func catchUp(_ consistency: Consistency) async throws(Failure) -> Position {
        let position = try await index.position(of: server, consistency)
        if !index.isAbsent { try await index.reach(position) }
        return position
    }

    /// Returns once a serving index has everything that the cluster had committed before the call. Call this before irreversible work.
    /// - Throws: if this server does not serve, or reaches no leader.
    @discardableResult
    package func confirmView() async throws -> Position {
        if let refusal = index.view.refusal { throw refusal }
        return try await catchUp(.linearizable)
    }

    /// Waits until the index is at least as new as the tuples that `store.find` has returned so far.
    package func catchUpWithFoundTuples() async throws(Failure) {
        if let foundPosition { try await index.reach(foundPosition()) } else { try await catchUp(.local) }
    }
}
