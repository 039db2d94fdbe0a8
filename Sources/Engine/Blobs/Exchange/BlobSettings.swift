/// The times and limits for the exchange of blobs. They are the same at all servers, except in tests.
public struct BlobSettings: Sendable {
    /// A folder with at most this many blobs is listed at each start, which takes next to no time.
    static let smallFolder = 64

    /// A blob without references is deleted this long after it was last added or referred to.
    public var keptMilliseconds: UInt64 = 7_200_000
    /// Adding a blob fails if no server has taken any of it for this long, and after `longestAddingMilliseconds` in any case.
    public var addingTimeoutMilliseconds: UInt64 = 10_000
    public var longestAddingMilliseconds: UInt64 = 300_000
    public var offerMilliseconds: UInt64 = 1_000
    /// The least time to wait for an answer. Then the question is repeated, and then another server is asked.
    public var answerMilliseconds: UInt64 = 1_000
    /// A blob that no server had is asked for again after this time.
    public var missingMilliseconds: UInt64 = 60_000
    /// While a server owes this many blobs, it looks for no further ones.
    public var owedAtOnce = 50_000
    public var mutations: BlobMutations = []

    public init() {}
}

/// Deliberate faults, for tests only. Each switches off one defence, and a test must then find the consequence.
public struct BlobMutations: OptionSet, Hashable, Sendable {
    public let rawValue: UInt32

    public init(rawValue: UInt32) { self.rawValue = rawValue }

    /// A blob counts as added even if no other server has it.
    public static let addedAlone = BlobMutations(rawValue: 1 << 0)
    /// An answer to an earlier offer of the same bytes counts.
    public static let lateAnswersCount = BlobMutations(rawValue: 1 << 1)
    /// If an existing blob is added again, it is still deleted at the former time.
    public static let addingRenewsNothing = BlobMutations(rawValue: 1 << 2)
    /// A server deletes blobs that seem to have no references, although it has not heard of new ones for hours.
    public static let deletesWhileBehind = BlobMutations(rawValue: 1 << 3)
    /// The hash of received bytes is not checked.
    public static let hashNotChecked = BlobMutations(rawValue: 1 << 4)
    /// A blob counts as stored before its name is durable.
    public static let nameNotSynced = BlobMutations(rawValue: 1 << 5)
    /// A server counts as ready before it has fetched its share of the blobs.
    public static let readyWithoutFiles = BlobMutations(rawValue: 1 << 6)
}
