import TupleSpace

/// Deletions that other instances do not learn of yet, because users may undo them.
struct PendingDeletions: Sendable {
    /// When each deletion is sent, by the ids of the activities with `deleting`.
    private var times: [TupleID: UInt64] = [:]
    /// The activities by the ids of their posts.
    private var entries: [TupleID: TupleID] = [:]

    mutating func add(_ entry: OutboxEntry) {
        times[entry.id] = entry.id.milliseconds + FederationLimits.deletionMilliseconds
        entries[entry.object] = entry.id
    }

    mutating func remove(_ entry: TupleID) {
        guard times.removeValue(forKey: entry) != nil else { return }
        entries = entries.filter { $0.value != entry }
    }

    /// Ids may be ahead of the time, if a clock was wrong once. So no deletion waits longer than a minute from now on.
    mutating func limit(at now: UInt64) {
        times = times.mapValues { min($0, now + FederationLimits.deletionMilliseconds) }
    }

    mutating func postpone(_ entry: TupleID, by milliseconds: UInt64) { times[entry]? += milliseconds }

    /// When it is certain whether a post is deleted; nil if that is certain already.
    func time(of post: TupleID) -> UInt64? { entries[post].flatMap { times[$0] } }

    /// The activities whose time has come, oldest first.
    func due(at now: UInt64) -> [TupleID] { times.filter { $0.value <= now }.keys.sorted() }

    var nextTime: UInt64? { times.values.min() }
}
