import Raft

/// The snapshots of this server: the newest one, the amount applied since, and those that are being sent or received.
struct SnapshotState: Sendable {
    var newest: SnapshotMetadata
    /// The size of its file, as reported by the shell.
    var newestBytes = 0
    /// Whether the file of the newest snapshot is unreadable or damaged. Then it is not sent to anybody, and a new snapshot must be taken.
    var isNewestDamaged = false
    /// Whether the newest snapshot, or a copy of it, has all tuples. Otherwise it needs this server's tuple file.
    var isNewestFull = true
    /// The snapshot before the newest. Two are kept.
    var previous: SnapshotPosition?

    // MARK: Taking the next

    /// The snapshot that is being written; nil if there is none.
    var taking: (isFull: Bool, replacesNewest: Bool)?
    /// Whether a follower or a backup waits for a full snapshot.
    var isFullWanted = false
    var notBefore = MonotonicTime.zero
    /// A disk without room for a full snapshot may have room for thin ones, which must not wait.
    var fullNotBefore = MonotonicTime.zero
    /// How many full snapshots have failed since the last good one.
    var fullFailures: UInt64 = 0
    /// The bytes that were applied since the last snapshot.
    var appliedBytes = 0
    /// The commands that were answered since the last snapshot. Nearly all commands are.
    var appliedCommands = 0
    /// The changes of tuples since then. One command can make a thousand.
    var appliedChanges = 0

    // MARK: Moving tuples to the tuple file

    var move = MoveStage.none
    /// Whether the last move has failed.
    var owesMove = false
    var moveNotBefore = MonotonicTime.zero

    // MARK: Sending and receiving

    var sender = SnapshotSender()
    var catchUps: [NodeID: SnapshotCatchUp] = [:]
    /// A received snapshot that is being loaded.
    var installing: SnapshotMetadata?
    var installingFrom: NodeID?

    init(newest: SnapshotMetadata) { self.newest = newest }

    /// Whether enough was applied for another snapshot.
    ///
    /// Servers stagger their snapshots: each waits a little longer than the member before it. A large state is written less often, so that snapshots
    /// never write more than four times the log's bytes. The number of commands and changes also counts, because a restart must repeat each of them,
    /// and under load very many share an entry.
    /// - Parameter rank: the index of this server among the members.
    func isDue(at applied: LogIndex, rank: Int, _ settings: ReplicaSettings) -> Bool {
        let staggered = { (threshold: Int) in threshold + threshold / 4 * rank }
        let isLarge = newestBytes > settings.snapshotBytes
        return appliedBytes >= staggered(min(max(settings.snapshotBytes, newestBytes), settings.longestLogBytes))
            || !isLarge && applied - newest.index >= staggered(settings.snapshotEntries)
            || max(appliedCommands, appliedChanges) >= staggered(settings.snapshotCommands)
                && appliedBytes >= newestBytes / 4
    }

    mutating func setNewest(_ metadata: SnapshotMetadata, isFull: Bool) {
        if isNewestDamaged {
            previous = nil
        } else if newest.index > .zero, newest.index != metadata.index {
            previous = SnapshotPosition(newest)
        }
        newest = metadata
        isNewestDamaged = false
        isNewestFull = isFull
        if isFull { (isFullWanted, fullFailures) = (false, 0) }
    }

    mutating func beginCounting() {
        appliedBytes = 0
        appliedCommands = 0
        appliedChanges = 0
    }
}

/// Identifies a snapshot.
struct SnapshotPosition: Sendable, Equatable {
    var index: LogIndex
    var term: Term

    init(index: LogIndex, term: Term) {
        self.index = index
        self.term = term
    }

    init(_ metadata: SnapshotMetadata) { self.init(index: metadata.index, term: metadata.term) }
}
