import Raft

/// Positions of clients that this server has not reached yet. They come from reads and from subscribers.
///
/// Nearly always another server was ahead, and this one reaches the position a moment later. Otherwise the position may belong to another history: to
/// another cluster, or to this one before a backup was restored. The leader can decide this. The index that it confirms for a round of reads includes
/// everything that was committed before the round began, and so every position that a client can have had by then.
struct UnreachedPositions: Sendable {
    private struct Item: Sendable {
        var token: RequestToken
        var index: LogIndex
        var since: MonotonicTime
        /// The first round of reads that can decide about the position.
        var round: UInt64
        /// The time after which nobody waits any more; nil to wait until `forget`.
        var end: MonotonicTime?
    }

    /// In order of arrival.
    private var items: [Item] = []

    var isEmpty: Bool { items.isEmpty }

    mutating func insert(
        _ token: RequestToken, _ index: LogIndex, at now: MonotonicTime, until end: MonotonicTime? = nil,
        before round: UInt64
    ) {
        items.append(Item(token: token, index: index, since: now, round: round, end: end))
    }

    mutating func forget(_ token: RequestToken) {
        guard !items.isEmpty else { return }
        items.removeAll { $0.token == token }
    }

    /// Whether a position has been out of reach for so long that the leader must be asked.
    mutating func areDoubtful(at now: MonotonicTime, applied: LogIndex, afterMilliseconds milliseconds: UInt64) -> Bool
    {
        items.removeAll { $0.index <= applied || $0.end.map { $0 <= now } ?? false }
        return items.first.map { now.since($0.since) >= milliseconds * 1_000_000 } ?? false
    }

    /// Handles that the leader has confirmed a round of reads at this index.
    /// - Returns: the requests whose positions are beyond the index, and so not of this cluster's history. This server will reach the others.
    mutating func confirmed(_ round: UInt64, at index: LogIndex) -> [RequestToken] {
        guard !items.isEmpty else { return [] }
        let strange = items.filter { $0.round <= round && $0.index > index }.map(\.token)
        items.removeAll { $0.round <= round }
        return strange
    }
}
