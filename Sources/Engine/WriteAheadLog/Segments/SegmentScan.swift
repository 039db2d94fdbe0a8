import ByteCoding
import PluralNouns
import Raft

/// The result of reading a segment.
struct SegmentScan: Equatable {
    /// The bytes after the last good batch.
    enum Rest: Equatable {
        /// The rest is zeros, as in a prepared file. Nothing was ever written there.
        case zeros
        /// Other bytes, but no record of a later batch. This is a write that never finished. Damage to the last batches looks the same.
        case unfinished
        /// A record of a later batch, at this offset. So the missing batch was synced, and has been damaged since.
        case laterBatch(offset: Int)
    }

    /// The offsets at which the last good batch begins and ends. If there is none, both are the offset of the first record.
    var lastBatchBegins: Int
    var end: Int
    /// The number of the next expected batch.
    var nextBatch: UInt64
    var rest: Rest
    /// Why reading stopped, if it stopped at a complete batch whose contents make no sense.
    var nonsense: String?
}

/// Reads a segment from its beginning, and passes each good batch to `replay`.
struct SegmentScanner {
    private let bytes: UnsafeRawBufferPointer
    private let salt: UInt32
    private var batch: UInt64
    private var records: [(header: RecordHeader, payload: Range<Int>)] = []
    private let mutations: StorageMutations

    /// - Parameters:
    ///   - bytes: the whole file of the segment.
    ///   - firstBatch: the number of the segment's first batch.
    init(_ bytes: UnsafeRawBufferPointer, salt: UInt32, firstBatch: UInt64, mutations: StorageMutations = []) {
        self.mutations = mutations
        self.bytes = bytes
        self.salt = salt
        batch = firstBatch
    }

    /// - Parameter limit: the offset at which the segment ends. Everything after it is ignored.
    mutating func scan(limit: Int?, into replay: inout LogReplay, visit: (Int, RecordHeader) -> Void = { _, _ in })
        -> SegmentScan
    {
        let stop = min(limit ?? bytes.count, bytes.count)
        var scan = SegmentScan(
            lastBatchBegins: SegmentHeader.recordsBegin, end: SegmentHeader.recordsBegin, nextBatch: batch, rest: .zeros
        )
        guard bytes.count >= SegmentHeader.recordsBegin else {
            scan.nonsense = "the file is cut short: it has \(bytes.count, "byte")"
            return scan
        }
        while scan.end < stop, let end = readBatch(from: scan.end, stop: stop, visit) {
            let payloads = bytes
            do throws(MalformedBytes) {
                try replay.apply(records, in: payloads)
            } catch {
                scan.nonsense = error.what
                break
            }
            scan.lastBatchBegins = scan.end
            scan.end = end
            // Batch numbers ascend one by one, so they never reach 2^64.
            batch &+= 1
        }
        if mutations.contains(.tornTailIncluded), limit == nil, scan.nonsense == nil {
            try? replay.apply(records, in: bytes)
        }
        scan.nextBatch = batch
        scan.rest = limit == nil ? examineRest(from: scan.end) : .zeros
        return scan
    }

    /// - Returns: the end of the batch at `start`, whose records are then in `records`; nil if the batch is incomplete.
    private mutating func readBatch(from start: Int, stop: Int, _ visit: (Int, RecordHeader) -> Void) -> Int? {
        records.removeAll(keepingCapacity: true)
        var offset = start
        var chain: UInt32 = 0
        while offset < stop, let header = RecordHeader.read(bytes, at: offset, salt: salt) {
            guard header.batch == batch else { return nil }
            let end = offset + header.byteCountInFile
            guard end <= stop else { return nil }
            visit(offset, header)
            if header.kind == .commit {
                return header.ends(records: records.count, bytes: offset - start, chain: chain) ? end : nil
            }
            let payload = offset + RecordHeader.byteCount..<offset + RecordHeader.byteCount + header.payloadLength
            guard crc32c(UnsafeRawBufferPointer(rebasing: bytes[payload])) == header.payloadChecksum else { return nil }
            chain = RecordHeader.chain(chain, header.checksum)
            records.append((header, payload))
            offset = end
        }
        return nil
    }

    /// The maximum distance from a certain term to a plausible one. No cluster has that many elections. If a damaged record raised the term to the
    /// highest possible one, nobody could ever be elected again.
    static let farthestTerm: UInt64 = 1 << 32

    /// The highest term of all records with a valid header, or the certain one. Payloads of valid records are skipped: they contain users' data.
    static func highestTerm(in bytes: UnsafeRawBufferPointer, salt: UInt32, certain: UInt64) -> UInt64 {
        var highest = certain
        let bound = min(certain + farthestTerm, LogLimits.counterBound)
        var offset = SegmentHeader.recordsBegin
        while offset < bytes.count, bytes.count - offset >= RecordHeader.byteCount {
            guard let header = RecordHeader.read(bytes, at: offset, salt: salt) else {
                offset += 8
                continue
            }
            // A commit mark has a length in this field.
            if header.kind != .commit, header.term < bound { highest = max(highest, header.term) }
            let payload = offset + RecordHeader.byteCount
            let body = UnsafeRawBufferPointer(rebasing: bytes[payload..<payload + header.payloadLength])
            // A commit mark has no payload. Its `payloadChecksum` is the chain.
            let isWhole = header.kind != .commit && crc32c(body) == header.payloadChecksum
            offset += isWhole ? header.byteCountInFile : RecordHeader.byteCount
        }
        return highest
    }

    private func examineRest(from start: Int) -> SegmentScan.Rest {
        guard let first = firstNonZero(in: bytes, from: start) else { return .zeros }
        var offset = max(start, first & ~7)
        // A record may begin with zeros, so its header may begin up to a header's size before the first other byte.
        offset = max(start, offset - RecordHeader.byteCount)
        while bytes.count - offset >= RecordHeader.byteCount {
            if let header = RecordHeader.read(bytes, at: offset, salt: salt), header.batch > batch {
                return .laterBatch(offset: offset)
            }
            offset += 8
        }
        return .unfinished
    }
}

/// The offset of the first byte that is not zero, or of the eight bytes that contain it.
func firstNonZero(in bytes: UnsafeRawBufferPointer, from start: Int) -> Int? {
    var offset = start
    while offset + 8 <= bytes.count {
        if bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self) != 0 { return offset }
        offset += 8
    }
    return bytes[min(offset, bytes.count)...].firstIndex { $0 != 0 }
}
