import Raft
import TupleSpace

/// A follower that receives a snapshot, or the entries after it.
struct SnapshotCatchUp: Sendable {
    /// The leader stops keeping entries for a follower that makes no progress for this many nanoseconds.
    static let timeout: UInt64 = 30_000_000_000

    let snapshot: SnapshotPosition
    /// The bytes of the snapshot that the follower has.
    var received: UInt64 = 0
    var match = LogIndex.zero
    var progressAt: MonotonicTime

    /// The first entry that the follower will need from the log.
    var needs: LogIndex { max(snapshot.index, match).next }
}

/// Keeps the log for followers that catch up by a snapshot. Otherwise a transfer that outlasts the next snapshot would be followed by another one,
/// for ever.
extension Replica {
    mutating func beginCatchUp(of peer: NodeID, with position: SnapshotPosition) {
        guard snapshots.catchUps[peer]?.snapshot != position else { return }
        snapshots.catchUps[peer] = SnapshotCatchUp(snapshot: position, progressAt: now)
    }

    /// Notes progress, and forgets the followers that have caught up or make none.
    mutating func reviewCatchUps() {
        guard !snapshots.catchUps.isEmpty else { return }
        let status = raft.status
        var going: [NodeID: SnapshotCatchUp] = [:]
        for peer in status.peers where peer.match < status.commit {
            guard var catchUp = snapshots.catchUps[peer.id] else { continue }
            let received = max(catchUp.received, snapshots.sender.outgoing[peer.id]?.acknowledged ?? 0)
            if received > catchUp.received || peer.match > catchUp.match {
                catchUp.received = received
                catchUp.match = peer.match
                catchUp.progressAt = now
            }
            if now.since(catchUp.progressAt) < SnapshotCatchUp.timeout { going[peer.id] = catchUp }
        }
        snapshots.catchUps = going
    }

    /// Lowers the first index to keep to the first one that a follower needs.
    ///
    /// The log is in memory, so this has a limit: twice the bytes that make a snapshot due. A follower that falls further behind is served better by
    /// a new snapshot. Entries that a purge must remove stay only behind the newest snapshot.
    func keepingWhatFollowersNeed(_ first: LogIndex) -> LogIndex {
        guard !snapshots.catchUps.isEmpty, !settings.mutations.contains(.compactionIgnoresCatchUps) else {
            return first
        }
        let bytes = min(max(settings.snapshotBytes, snapshots.newestBytes), settings.longestLogBytes, .max / 2)
        let fitting = raft.firstIndex(endingWith: appliedIndex, entries: .max / 2, bytes: 2 * bytes)
        let earliest = min(max(fitting, LogIndex(machine.purges.previous)), snapshots.newest.index.next)
        return snapshots.catchUps.values.map(\.needs).filter { $0 >= earliest }.reduce(first, min)
    }
}
