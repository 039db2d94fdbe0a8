import ByteCoding
import Raft

/// A segment's header. It is written and synced before the file gets a segment's name.
struct SegmentHeader: Equatable, Sendable {
    /// The offset of the first record. The header has its own page, which no later write touches.
    static let recordsBegin = 4096

    /// Unique, and ascending in the order of the log. Unlike an index, it is never used again after a truncation.
    var id: UInt64
    /// The number of the segment's first batch.
    var firstBatch: UInt64
    /// The previous segment, and the end of its last good batch. Everything after that is cut, and never counts. Both are 0 for the first segment.
    var previousID: UInt64
    var previousEnd: UInt64

    func fileHeader(_ identity: LogIdentity) -> FileHeader {
        FileHeader(
            magic: .segment, cluster: identity.cluster, node: identity.node,
            fields: (id, firstBatch, previousID, previousEnd))
    }

    init(id: UInt64, firstBatch: UInt64, previousID: UInt64, previousEnd: UInt64) {
        self.id = id
        self.firstBatch = firstBatch
        self.previousID = previousID
        self.previousEnd = previousEnd
    }

    init(_ header: FileHeader) {
        self.init(
            id: header.fields.0, firstBatch: header.fields.1, previousID: header.fields.2, previousEnd: header.fields.3)
    }

    /// Whether the numbers are plausible. Both count up from 1, so they never reach the bound.
    var isPossible: Bool { id < LogLimits.counterBound && firstBatch < LogLimits.counterBound }

    /// The initial value for the checksums of a segment's records.
    static func salt(_ identity: LogIdentity, id: UInt64) -> UInt32 {
        var writer = ByteWriter(reserving: 32)
        writer.write(identity.cluster.rawValue)
        writer.write(identity.node.rawValue)
        writer.write(id)
        if identity.secret != 0 { writer.write(identity.secret) }
        return crc32c(writer.bytes)
    }
}

/// A segment of the open log.
struct Segment: Sendable {
    var id: UInt64
    /// The highest index of the segment's entries that still count; 0 if there are none.
    var lastIndex: LogIndex
    /// Whether the segment has batches. The newest segment may have none yet.
    var hasBatches: Bool
}
