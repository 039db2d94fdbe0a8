import Raft
import Synchronization

/// The durable log of one server: an ordered stream of term and vote, entries, truncations and snapshot marks.
///
/// `append` makes a group of writes durable by one write and one data sync, or throws. After the first failure the log is poisoned, and the process
/// must end: a failed sync may have discarded data, and the success of a later one proves nothing.
///
/// The storage thread alone uses the log. Its lock is never contended, and only lets the compiler check this. Meanwhile, other threads may only
/// prepare the next segment's file: see `preparation`.
public final class WriteAheadLog<Files: FileSystem>: Sendable {
    private let core: Mutex<LogCore<Files>>

    private init(_ core: consuming sending LogCore<Files>) {
        self.core = Mutex(core)
    }

    /// Opens the log of a directory that has an identity and a first configuration, and repairs the effects of a crash.
    ///
    /// The returned data is durable, because the last batch, which may have been only in the page cache, is written and synced again.
    /// - Parameter visit: lets the caller build the state while the snapshot is being checked, so that it is read only once.
    public static func open(
        _ directory: LogDirectory<Files>, snapshots: SnapshotStore<Files>, options: LogOptions = LogOptions(),
        visit: SnapshotVisit = { _, _ in }, check: SnapshotCheck = { _ in nil }
    ) throws(LogError) -> (log: WriteAheadLog, recovered: RecoveredLog, report: OpenReport) {
        var opening = try LogOpening(directory, mutations: options.mutations)
        opening.givesUpUnreadable = options.givesUpUnreadable
        try opening.readSegments(snapshots)
        let mustMark = try opening.chooseSnapshot(snapshots, visit: visit, check: check)
        try opening.recordDamage()
        opening.raiseTerm()
        if opening.hasNeedlessDamage { opening.replay.dropCovered() }
        var core = LogCore(opening, options)
        let recovered = RecoveredLog(
            hardState: opening.replay.hardState, snapshot: opening.replay.snapshot, entries: opening.replay.entries,
            mayVote: opening.directory.pendingRepair == nil, committed: opening.replay.committed ?? .zero)
        try core.start(
            opening, marking: mustMark, report: &opening.report)
        return (WriteAheadLog(core), recovered, opening.report)
    }

    /// Makes all writes durable together, in order. After a crash, either all of them or none are there.
    ///
    /// - Throws: `.failed`, and then always `.poisoned`. `.diskFull` and `.invalidWrite` mean that nothing was written, and that the log is still
    ///   usable. After `.diskFull`, writes without entries are still accepted. Repeat those with entries once `checkRoom` returns true.
    public func append(_ writes: some Collection<StorageWrite> & Sendable) throws(LogError) {
        try core.withLock { (core) throws(LogError) in try core.append(writes) }
    }

    /// Deletes the segments whose entries are all before `index`, or have been dropped. Never deletes entries after the newest snapshot mark, nor the
    /// newest segment.
    /// - Returns: how many segments were removed.
    @discardableResult
    public func compact(before index: LogIndex) throws(LogError) -> Int {
        try core.withLock { (core) throws(LogError) in try core.compact(before: index) }
    }

    /// Ends the newest segment before it is full, so that `compact` can delete it. Does nothing unless another one is prepared.
    public func endSegment() throws(LogError) {
        try core.withLock { (core) throws(LogError) in try core.endSegment() }
    }

    // MARK: - Preparing segments

    /// The next segment to prepare; nil if enough are ready, or if one is being prepared. Run it on any thread, and pass the outcome to `finish`.
    public func preparation() -> SegmentPreparation<Files>? {
        core.withLock { $0.preparation() }
    }

    /// Takes over the outcome of a preparation.
    /// - Throws: the preparation's own error. `.diskFull` is no reason to stop; the next preparation may succeed.
    public func finish(_ outcome: SegmentPreparation<Files>.Outcome) throws(LogError) {
        try core.withLock { (core) throws(LogError) in try core.finish(outcome) }
    }

    /// Prepares a segment on this thread, if one is missing.
    public func prepareNextSegment() throws(LogError) {
        while let preparation = preparation() { try finish(preparation.run()) }
    }

    // MARK: - A full disk

    /// False after entries were refused for lack of room, until `checkRoom` finds room.
    public var hasRoom: Bool { core.withLock { !$0.isFull } }

    /// While entries are refused, checks whether the reserve and a segment can be created now. If so, this takes a while.
    /// - Returns: `hasRoom`.
    public func checkRoom() throws(LogError) -> Bool {
        try core.withLock { (core) throws(LogError) in try core.checkRoom() }
    }

    /// While entries are refused, makes the snapshot marks among the waiting writes durable, and removes them from the writes. They have reserved
    /// room, and `compact` can then make more. A mark that depends on earlier waiting writes stays, with all later ones.
    /// - Returns: whether no mark is left.
    /// - Throws: the same errors as `append`. `.diskFull` means that even the reserved room is used up.
    public func markAhead(_ writes: inout [StorageWrite]) throws(LogError) -> Bool {
        var waiting = writes
        defer { writes = waiting }
        return try core.withLock { (core) throws(LogError) in try core.markAhead(&waiting) }
    }

    /// The index of the newest durable snapshot mark. Keep that snapshot's file.
    public var markedIndex: LogIndex { core.withLock { $0.snapshot.index } }

    // MARK: - Repair

    /// Whether this server must neither vote nor lead for now.
    public var isRepairPending: Bool { core.withLock { $0.directory.pendingRepair != nil } }

    /// Makes durable that this server must neither vote nor lead until its peers have repaired it.
    /// - Parameter term: the highest term in which it may have voted, or acknowledged entries that it has lost.
    public func demandRepair(_ reason: String, term: Term) throws(LogError) {
        try core.withLock { (core) throws(LogError) in try core.demandRepair(reason, term: term) }
    }

    /// Makes durable that the server's peers have repaired it, so that it may vote again.
    public func markRepaired() throws(LogError) {
        try core.withLock { (core) throws(LogError) in try core.markRepaired() }
    }

    // MARK: - For operators

    /// Why the log is poisoned; nil if it is not.
    public var poison: String? { core.withLock { $0.poison } }

    /// The ids of the segments in use, oldest first.
    public var segments: [UInt64] { core.withLock { $0.segments.map(\.id) } }

    /// Closes the files. Every later call throws `.poisoned`.
    public func close() {
        core.withLock { $0.close() }
    }
}
