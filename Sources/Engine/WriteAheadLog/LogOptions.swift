/// The sizes of one server's durable log.
public struct LogOptions: Sendable, Equatable {
    /// The bytes of a segment's file. A larger batch gets a segment that is as large as necessary.
    public var segmentBytes: UInt64 = 16 << 20
    /// The number of files that are reserved for terms, votes and snapshot marks on a full disk. Each becomes a small segment when it is needed. A
    /// restart that must cut a torn tail also uses one.
    public var reserveFiles = 4
    /// The bytes of each reserved file. 256 KiB are enough for about 3,000 elections.
    public var reserveBytes: UInt64 = 256 << 10
    /// The bytes that must stay free when a segment is prepared, so that a snapshot can still be written, which makes room.
    public var freeBytesKept: UInt64 = 64 << 20
    /// The number of segments to prepare in advance.
    public var preparedSegments = 1
    /// The maximum payload of one entry, in bytes.
    public var maximumPayload = 256 << 20
    /// Whether a needed place in a segment that the disk cannot read counts as damage. The error may pass, so only an operator may decide this.
    public var givesUpUnreadable = false
    /// Deliberate faults, for tests only.
    public var mutations: StorageMutations = []

    public init() {}

    /// The minimum size of a segment, with room for the header and for what each segment repeats.
    static let minimumSegmentBytes: UInt64 = 16 << 10
    var usableSegmentBytes: UInt64 { max(segmentBytes, LogOptions.minimumSegmentBytes) & ~511 }
    var usableReserveBytes: UInt64 { max(reserveBytes, LogOptions.minimumSegmentBytes) & ~511 }
}
