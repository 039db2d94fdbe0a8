/// An input of a node. A node learns everything through these inputs.
public enum Input: Sendable {
    /// The present time. Send this before all other inputs that come together, at `Node.nextTick` at the latest, and never with an earlier time.
    case tick(MonotonicTime)
    case message(Message)
    /// Storage has made every write up to this one durable.
    case stored(WriteSequence)
    /// A linearizable read wants to begin. `confirmedReads` or `failedReads` answers it with the same context. With `Settings.leaseReads` the next
    /// tick judges the lease, so a tick right after the reads saves them the wait.
    case read(context: UInt64)
    /// The shell has made a snapshot of the applied state at this index durable. Entries before `keepFrom` may be dropped.
    case snapshotTaken(SnapshotMetadata, keepFrom: LogIndex)
    /// A snapshot streamed from `from` is complete and durable here.
    case snapshotReceived(SnapshotMetadata, from: NodeID)
    /// The stream of a snapshot to a peer, which a `snapshotsToSend` effect began, has ended. `index` is nil if it failed.
    case snapshotSent(to: NodeID, index: LogIndex?)
    /// A client of another server waits for this committed entry. So the leader announces its commit at once.
    case awaitedByPeer(LogIndex)
    /// The connection to a peer broke, as far as the transport can tell. If that was the leader, it is probably dead.
    case connectionLost(NodeID)
    /// Like `tick`, after this process has been paused. Messages from that time have not been processed yet, so silence of the others means nothing.
    case wake(MonotonicTime)
    /// A peer's log is on its disk up to `last`, and committed up to `commit` as far as the peer knows. `commit` is 0 if the peer did not say.
    /// The peer made this report after the time `madeAfter` of this server's clock.
    case peerLog(NodeID, last: LogIndex, commit: LogIndex, madeAfter: MonotonicTime = .zero)
    /// A peer remembers that this server had all entries up to this index, committed and on its disk. The peer was in this term.
    case reminded(of: LogIndex, in: Term)
}

/// Committed entries that the present leader does not have.
public struct LostEntries: Equatable, Sendable {
    public var from: LogIndex
    public var through: LogIndex
    /// Whether this server has applied the entries. Its state machine cannot undo them.
    public var areApplied: Bool

    public init(from: LogIndex, through: LogIndex, areApplied: Bool) {
        self.from = from
        self.through = through
        self.areApplied = areApplied
    }
}

/// The actions that the shell must perform. Reuse one value for all steps: `reset()` keeps the memory.
///
/// Messages in `messages` may be sent at once. A message that must wait for a write to the disk appears here only after `.stored` has reported that
/// write.
public struct Effects: Sendable {
    public var messages: [Message] = []
    /// At most one write for each step. Its sequence is one more than that of the last write.
    public var write: StorageWrite?
    /// Entries newly known to be committed, in log order, each exactly once in the life of the process. Apply all of them.
    public var committed: [Entry] = []
    /// Reads that may be served once the state machine has applied `index`.
    public var confirmedReads: [(context: UInt64, index: LogIndex)] = []
    /// Reads that cannot be confirmed now, because no leader is known, or because leadership was lost. Ask again later.
    public var failedReads: [UInt64] = []
    /// Peers that need entries from before the log's beginning. Each needs the newest snapshot.
    public var snapshotsToSend: [NodeID] = []
    /// A received snapshot that has replaced the log. Load it into the state machine before you apply anything in `committed`.
    public var snapshotToInstall: SnapshotMetadata?
    /// Whether the role, the term or the known leader changed in this step.
    public var roleChanged = false
    /// Whether `Node.reachableMembers` or `Node.isRemoved` may have changed in this step.
    public var membersChanged = false
    /// The target of a transfer of leadership that did not succeed in time. This server remains leader.
    public var transferFailed: NodeID?
    /// Members that report fewer committed entries than they had. Tell each of them (`Input.reminded`) that it had everything up to the index.
    /// Unless `isCertain`, the report may only be late.
    public var reminders: [(peer: NodeID, index: LogIndex, isCertain: Bool)] = []
    /// This server once had everything up to `had`, but its log now ends at `has`. It does not vote until the others have repaired it.
    public var forgotten: (had: LogIndex, has: LogIndex)?
    public var lostEntries: LostEntries?

    public init() {}

    public var isEmpty: Bool {
        messages.isEmpty && write == nil && committed.isEmpty && confirmedReads.isEmpty && failedReads.isEmpty
            && snapshotsToSend.isEmpty && snapshotToInstall == nil && !roleChanged && !membersChanged
            && transferFailed == nil && reminders.isEmpty && forgotten == nil && lostEntries == nil
    }

    public mutating func reset() {
        messages.removeAll(keepingCapacity: true)
        write = nil
        committed.removeAll(keepingCapacity: true)
        confirmedReads.removeAll(keepingCapacity: true)
        failedReads.removeAll(keepingCapacity: true)
        snapshotsToSend.removeAll(keepingCapacity: true)
        snapshotToInstall = nil
        roleChanged = false
        membersChanged = false
        transferFailed = nil
        reminders.removeAll(keepingCapacity: true)
        forgotten = nil
        lostEntries = nil
    }
}
