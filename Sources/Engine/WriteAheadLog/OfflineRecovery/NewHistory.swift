import Raft

extension LogIndex {
    /// The index at which a cluster's log continues after a restore from a backup, or after recovery from the loss of a majority.
    ///
    /// Clients may know positions of lost entries, and nobody knows how far these went. So the log continues beyond the index that any log can have
    /// reached by now. Then no new entry has a position that a client knows. The index grows by 256 for each millisecond, and no disk syncs that many
    /// entries. The numbers stay below 2^53, which JSON supports everywhere, until the year 3084.
    ///
    /// - Parameters:
    ///   - last: the last existing entry.
    ///   - now: milliseconds since 1970.
    package static func ofNewHistory(after last: LogIndex, at now: UInt64) -> LogIndex {
        max(last.next, LogIndex(min(now, 1 << 45 - 1) << 8))
    }
}

/// The data that a recovered log needs to continue beyond the positions that clients know: see `LogIndex.ofNewHistory`.
public struct NewHistory: Sendable {
    /// Milliseconds since 1970.
    var now: UInt64
    /// The payload of a snapshot of the empty state. A log that does not begin with the first entry needs a snapshot before it, and the surviving
    /// server may have none.
    var emptyState: [UInt8]

    public init(at now: UInt64, emptyState: [UInt8]) {
        self.now = now
        self.emptyState = emptyState
    }
}

extension RecoveredLog {
    /// The same log, with the snapshot and all entries moved to later indices.
    func moved(to index: LogIndex) -> RecoveredLog {
        let distance = index - snapshot.index
        var moved = self
        moved.snapshot.index = index
        // The first configuration always has the index 0.
        if snapshot.configurationIndex > .zero {
            moved.snapshot.configurationIndex = snapshot.configurationIndex + distance
        }
        if committed > .zero { moved.committed = committed + distance }
        if snapshot.index == .zero, let first = entries.first { moved.snapshot.term = first.term }
        for i in moved.entries.indices { moved.entries[i].index = entries[i].index + distance }
        return moved
    }
}
