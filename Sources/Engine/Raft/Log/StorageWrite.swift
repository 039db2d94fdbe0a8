/// An atomic write to the durable log. Storage performs its parts in the order of these properties.
public struct StorageWrite: Equatable, Sendable {
    public var sequence: WriteSequence
    /// The term and the vote, if they changed.
    public var hardState: HardState?
    /// The log now begins after this snapshot, whose file is durable already. Earlier entries are no longer needed. Later ones stay if `keepsTail`.
    public var snapshot: SnapshotMetadata?
    public var keepsTail: Bool
    /// Drop all entries from this index on, because they conflict with the leader's log.
    public var truncateFrom: LogIndex?
    /// New entries to append. Their indices follow the last entry without a gap.
    public var entries: [Entry]
    /// The index up to which the log is known to be committed; nil if that has not changed.
    public var committed: LogIndex?

    public init(
        sequence: WriteSequence, hardState: HardState? = nil, snapshot: SnapshotMetadata? = nil,
        keepsTail: Bool = false,
        truncateFrom: LogIndex? = nil, entries: [Entry] = [], committed: LogIndex? = nil
    ) {
        self.committed = committed
        self.sequence = sequence
        self.hardState = hardState
        self.snapshot = snapshot
        self.keepsTail = keepsTail
        self.truncateFrom = truncateFrom
        self.entries = entries
    }
}

/// The state that a server finds on its disk when it starts.
public struct RecoveredLog: Equatable, Sendable {
    public var hardState: HardState
    /// The newest usable snapshot; index 0 with the first configuration if none was taken yet.
    public var snapshot: SnapshotMetadata
    /// The entries of the log, ascending without a gap. They may begin before the snapshot, but then the entry at its index has its term.
    public var entries: [Entry]
    /// False if the log is damaged in the middle. Then the node neither votes nor leads until it is repaired.
    public var mayVote: Bool
    /// The index up to which the log was known to be committed; 0 if that was not written. It serves only to detect losses.
    public var committed: LogIndex

    public init(
        hardState: HardState, snapshot: SnapshotMetadata, entries: [Entry], mayVote: Bool = true,
        committed: LogIndex = .zero
    ) {
        self.committed = committed
        self.hardState = hardState
        self.snapshot = snapshot
        self.entries = entries
        self.mayVote = mayVote
    }
}
