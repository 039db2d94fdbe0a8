import ByteCoding

/// All records of a segment whose checksums hold, also those after damage. The segment's salt keeps other bytes from passing for a record.
struct IntactRecords {
    struct Record {
        let header: RecordHeader
        let offset: Int

        var end: Int { offset + header.byteCountInFile }
        var payload: Range<Int> {
            offset + RecordHeader.byteCount..<offset + RecordHeader.byteCount + header.payloadLength
        }
    }

    private(set) var all: [Record] = []
    /// The last batch that lacks nothing.
    private(set) var lastWholeBatch: (number: UInt64, range: Range<Int>)?
    /// The batches whose commit mark counts exactly one record more than is intact.
    private(set) var batchesLackingOne: Set<UInt64> = []

    /// - Parameter limit: the offset at which the segment ends, if that is known.
    init(_ bytes: UnsafeRawBufferPointer, salt: UInt32, limit: Int?) {
        let bytes = UnsafeRawBufferPointer(rebasing: bytes.prefix(limit ?? .max))
        var (offset, batchBegins) = (SegmentHeader.recordsBegin, 0)
        // The first eight bytes of a record contain its kind, which is not zero.
        while let start = firstNonZero(in: bytes, from: offset) {
            guard let record = Self.record(in: bytes, at: start, salt: salt) else {
                offset = start + 8
                continue
            }
            if record.header.batch != all.last?.header.batch { batchBegins = all.count }
            if record.header.kind == .commit { judge(all[batchBegins...], by: record) }
            all.append(record)
            offset = record.end
        }
    }

    /// The highest number of a batch that was certainly synced, or that is whole. A batch is begun only after the one before it was synced.
    var lastCountingBatch: UInt64 {
        max(lastWholeBatch?.number ?? 0, all.map { max($0.header.batch, 1) - 1 }.max() ?? 0)
    }

    private static func record(in bytes: UnsafeRawBufferPointer, at offset: Int, salt: UInt32) -> Record? {
        guard let header = RecordHeader.read(bytes, at: offset, salt: salt), header.batch < LogLimits.counterBound
        else { return nil }
        let record = Record(header: header, offset: offset)
        guard record.end <= bytes.count else { return nil }
        if header.kind == .commit { return record }
        return crc32c(UnsafeRawBufferPointer(rebasing: bytes[record.payload])) == header.payloadChecksum ? record : nil
    }

    private mutating func judge(_ records: ArraySlice<Record>, by mark: Record) {
        if mark.header.index == UInt64(records.count + 1) { batchesLackingOne.insert(mark.header.batch) }
        let begins = records.first?.offset ?? mark.offset
        let chain = records.reduce(0) { RecordHeader.chain($0, $1.header.checksum) }
        if mark.header.ends(records: records.count, bytes: mark.offset - begins, chain: chain) {
            lastWholeBatch = (mark.header.batch, begins..<mark.end)
        }
    }
}
