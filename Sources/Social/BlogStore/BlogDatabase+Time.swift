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

/// Tuples that end a fixed time after they were written. Their leases only collect garbage, because lease time stands still while a site is off.
extension BlogDatabase {
    /// The oldest match, unless it has ended. An ended tuple stays, so it counts again if the clock was wrong.
    package func read(
        _ template: Template, from space: String, lasting lifetime: TimeSpan, _ consistency: Consistency = .linearizable
    ) async throws -> StoredTuple? {
        let found = try await server.read(template, from: space, timeout: .none, consistency: consistency).tuple
        return found.flatMap { hasEnded($0, after: lifetime) ? nil : $0 }
    }

    /// The fields of the tuples that occupy the slots of a quota. This frees the slots whose period is over.
    package func usedSlots(_ template: Template, in space: String, period: TimeSpan) async throws -> [[Value]] {
        var used: [[Value]] = []
        for slot in try await server.readAllPages(template, from: space, consistency: .linearizable) {
            if hasEnded(slot, after: period) {
                _ = try await server.take(slot.id, from: space)
            } else {
                used.append(slot.tuple.fields)
            }
        }
        return used
    }

    private func hasEnded(_ stored: StoredTuple, after lifetime: TimeSpan) -> Bool {
        clock.time(of: stored.id) + lifetime <= clock.now
    }
}
