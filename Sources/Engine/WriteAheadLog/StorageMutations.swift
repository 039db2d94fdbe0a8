/// Deliberate faults of storage, for tests only. Each switches off one safeguard, and a test must then find the violation. The numbers refer to the
/// scenarios in the documentation of consensus.
public struct StorageMutations: OptionSet, Hashable, Sendable {
    public let rawValue: UInt32

    public init(rawValue: UInt32) { self.rawValue = rawValue }

    /// 2: a snapshot gets its name and its mark in the log before its contents are durable.
    public static let snapshotNotSynced = StorageMutations(rawValue: 1 << 0)
    /// 3: entries in a new segment count before the segment's name is durable.
    public static let directoryNotSynced = StorageMutations(rawValue: 1 << 1)
    /// 16, 23: batches and segments do not repeat the term and the vote from before them.
    public static let hardStateNotRestated = StorageMutations(rawValue: 1 << 2)
    /// 26: a failed sync is repeated, and counts if the repetition succeeds.
    public static let syncRetried = StorageMutations(rawValue: 1 << 3)
    /// 26: opening trusts the page cache for the last batch.
    public static let lastBatchNotRewritten = StorageMutations(rawValue: 1 << 4)
    /// 27: no space is reserved for terms and votes on a full disk.
    public static let nothingReserved = StorageMutations(rawValue: 1 << 5)
    /// 28: the records of an unfinished batch count.
    public static let tornTailIncluded = StorageMutations(rawValue: 1 << 6)
    /// 28: the log continues in a segment whose tail was cut.
    public static let tornSegmentReused = StorageMutations(rawValue: 1 << 7)
    /// 29: a snapshot is used although entries between it and the log are missing.
    public static let gapAccepted = StorageMutations(rawValue: 1 << 8)
    /// Damage in the middle of the log is cut like a torn tail.
    public static let damageIsCut = StorageMutations(rawValue: 1 << 9)
    /// After damage, the terms in later records are ignored.
    public static let termOfDamageForgotten = StorageMutations(rawValue: 1 << 10)
    /// 22: a partly received snapshot is continued without being checked.
    public static let partialSnapshotBelieved = StorageMutations(rawValue: 1 << 11)
    /// A thin snapshot is loaded with its tuple file, whichever state that has.
    public static let anyTupleFileFits = StorageMutations(rawValue: 1 << 12)
    /// A move deletes rows of the tuple file that a long read still needs.
    public static let movesIgnoreReaders = StorageMutations(rawValue: 1 << 13)
    /// A server without a usable snapshot gives up its sound log, and its vote.
    public static let lostStateCostsLog = StorageMutations(rawValue: 1 << 14)
}
