import Synchronization

/// The blobs that tuples refer to. They may be millions, so a store reads one folder at a time, and keeps no copy. Any thread may ask.
public protocol ReferredBlobs: Sendable {
    /// False while the answers may lack references. Nothing may be deleted then.
    var isCurrent: Bool { get }
    /// Whether the cluster has confirmed within the last minutes that these are all its references. A follower may lag by hours without knowing it.
    var isConfirmed: Bool { get }

    func contains(_ id: BlobID) -> Bool
    func blobs(inFolder folder: UInt8) -> [BlobID]
    /// The summary of `blobs(inFolder:)`. It must be quick.
    func summary(ofFolder folder: UInt8) -> BlobSummary
}

extension ReferredBlobs {
    /// Whether it is certain that no tuple refers to a blob.
    public func isUnused(_ id: BlobID) -> Bool { isConfirmed && isCurrent && !contains(id) && isCurrent }
}

/// Stands for a set of blobs. Different sets have different summaries, unless somebody has made up ids for that purpose.
public struct BlobSummary: Equatable, Sendable, BitwiseCopyable {
    public private(set) var count = 0
    /// The sum of 64 bits of each id.
    private(set) var sum: UInt64 = 0

    public init(of blobs: some Sequence<BlobID> = EmptyCollection()) {
        for blob in blobs { change(blob, isPresent: true) }
    }

    init(count: Int, sum: UInt64) { (self.count, self.sum) = (count, sum) }

    /// Adds a blob that the set lacks, or removes one that it has.
    public mutating func change(_ id: BlobID, isPresent: Bool) {
        count += isPresent ? 1 : -1
        sum = isPresent ? sum &+ id.summand : sum &- id.summand
    }
}

/// References that are few enough for the memory.
public final class BlobSet: ReferredBlobs {
    private let folders: Mutex<[UInt8: Set<BlobID>]>

    public init(_ blobs: some Sequence<BlobID> = EmptyCollection()) {
        folders = Mutex(Dictionary(grouping: blobs, by: \.folder).mapValues(Set.init))
    }

    public func change(_ id: BlobID, isPresent: Bool) {
        folders.withLock { folders in
            if isPresent { folders[id.folder, default: []].insert(id) } else { folders[id.folder]?.remove(id) }
        }
    }

    public var isCurrent: Bool { true }
    public var isConfirmed: Bool { true }

    public func contains(_ id: BlobID) -> Bool { folders.withLock { $0[id.folder]?.contains(id) ?? false } }
    public func blobs(inFolder folder: UInt8) -> [BlobID] { folders.withLock { $0[folder] ?? [] }.sorted() }
    public func summary(ofFolder folder: UInt8) -> BlobSummary { BlobSummary(of: blobs(inFolder: folder)) }
}
