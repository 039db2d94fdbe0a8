import StarlingCollections

/// The sessions that ended last. The network may deliver a session's opening and first commands again after the session has ended. If they opened it
/// again, these commands would run twice.
struct EndedSessions: Sendable {
    /// In the order in which the sessions ended.
    private(set) var ids: Deque<UInt64> = []
    /// The same ids, for fast lookup.
    private var known: Set<UInt64> = []

    func contains(_ id: UInt64) -> Bool { known.contains(id) }

    mutating func add(_ id: UInt64) {
        guard known.insert(id).inserted else { return }
        ids.append(id)
        if ids.count > Limits.endedSessions, let first = ids.popFirst() { known.remove(first) }
    }
}
