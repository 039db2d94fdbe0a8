/// A tuple that was looked up by its id.
public enum LocatedTuple: Equatable, Sendable {
    case visible(StoredTuple)
    case hidden(HiddenTuple)

    public var stored: StoredTuple {
        switch self {
        case .visible(let stored): stored
        case .hidden(let hidden): hidden.stored
        }
    }
}

/// Queries that also see held, reserved and delayed tuples.
extension TupleStore {
    /// Tuples that are in the space but hidden, ascending by id: somebody holds them, or they were written to appear later.
    public func hidden(
        in space: String, after: TupleID? = nil, limit: Int = Limits.pageTuples
    ) async throws(Failure) -> (tuples: [HiddenTuple], more: Bool, position: Position) {
        let (reply, position) = try await ask(
            .hidden(space: space, after: after, limit: limit), consistency: .linearizable)
        guard case .hidden(let tuples, let more) = reply else { throw .unexpected(reply) }
        return (tuples, more, position)
    }

    /// Finds the tuple with this id, whether it is visible or hidden.
    public func locate(
        _ id: TupleID, in space: String
    ) async throws(Failure) -> (tuple: LocatedTuple?, position: Position) {
        let (reply, position) = try await ask(.locate(space: space, id: id), consistency: .linearizable)
        switch reply {
        case .found(let stored, _): return (.visible(stored), position)
        case .hidden(let tuples, _): return (tuples.first.map { .hidden($0) }, position)
        case .noMatch: return (nil, position)
        default: throw .unexpected(reply)
        }
    }

    /// Counts the visible, reserved and held tuples of a space. The time does not depend on their number.
    public func counts(
        of space: String, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (counts: SpaceCounts, position: Position) {
        let (reply, position) = try await ask(.counts(space: space), consistency: consistency)
        guard case .counts(let counts) = reply else { throw .unexpected(reply) }
        return (counts, position)
    }

    /// The reserved or delayed tuples that appear first, in that order.
    package func nextToAppear(in space: String, limit: Int) async throws(Failure) -> [HiddenTuple] {
        try await hiddenTuples(.nextToAppear(space: space, limit: limit))
    }

    /// The oldest tuples that sessions hold.
    package func heldBySessions(in space: String, limit: Int) async throws(Failure) -> [HiddenTuple] {
        try await hiddenTuples(.heldBySessions(space: space, limit: limit))
    }

    private func hiddenTuples(_ query: Query) async throws(Failure) -> [HiddenTuple] {
        let (reply, _) = try await ask(query, consistency: .linearizable)
        guard case .hidden(let tuples, _) = reply else { throw .unexpected(reply) }
        return tuples
    }
}
