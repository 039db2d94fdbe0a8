import TupleSpace

/// All outbox entries that may be delivered, in the order of their ids.
struct OutboxQueue: Sendable {
    private static let hour: UInt64 = 3_600_000

    private struct Written {
        var hour: UInt64
        var entries = 0
        var follows = 0
    }

    private var entries: [TupleID: OutboxEntry] = [:]
    /// The ids, oldest first. Ids of removed activities are dropped later, all at once.
    private var order: [TupleID] = []
    /// How many activities and follows each person has written in the latest hour in which they wrote any.
    private var written: [String: Written] = [:]
    /// The deletions by the ids of their posts.
    private var deletions: [TupleID: TupleID] = [:]
    /// The id of the newest activity that was ever added.
    private(set) var newest = TupleID(0)

    subscript(id: TupleID) -> OutboxEntry? { entries[id] }

    /// The activity, unless the deletion of its post has replaced it.
    func needed(_ id: TupleID) -> OutboxEntry? {
        guard let entry = entries[id] else { return nil }
        if let post = entry.requiredPost, let deletion = deletions[post], deletion > id { return nil }
        return entry
    }

    /// Adds an activity that is newer than all others. Others are ignored, because they are known already.
    mutating func add(_ entry: OutboxEntry) {
        guard entry.id > newest else { return }
        newest = entry.id
        // The caller has removed false seals.
        if !entry.isByServer, entry.seal == nil {
            // The ids decide, so that the next sender of the cluster leaves out the same activities.
            let hour = entry.id.milliseconds / Self.hour
            var count = written[entry.person].flatMap { $0.hour == hour ? $0 : nil } ?? Written(hour: hour)
            let isFollow = entry.action == .follow
            if isFollow { count.follows += 1 } else { count.entries += 1 }
            written[entry.person] = count
            let isTooMuch =
                isFollow
                ? count.follows > FederationLimits.followsPerHour : count.entries > FederationLimits.entriesPerHour
            guard !isTooMuch else { return }
        }
        entries[entry.id] = entry
        order.append(entry.id)
        if entry.action == .delete { deletions[entry.object] = entry.id }
    }

    mutating func remove(_ id: TupleID) {
        guard let entry = entries.removeValue(forKey: id) else { return }
        if deletions[entry.object] == id { deletions[entry.object] = nil }
        guard order.count > 2 * entries.count + 100 else { return }
        order.removeAll { entries[$0] == nil }
    }

    /// The oldest needed activity in a range of ids for which a condition holds.
    func first(after id: TupleID, upTo last: TupleID = TupleID(.max), where isWanted: (OutboxEntry) -> Bool)
        -> OutboxEntry?
    {
        var (low, high) = (0, order.count)
        while low < high {
            let middle = (low + high) / 2
            if order[middle] <= id { low = middle + 1 } else { high = middle }
        }
        for id in order[low...] {
            if id > last { return nil }
            if let entry = needed(id), isWanted(entry) { return entry }
        }
        return nil
    }
}
