import Raft

/// Reads a damaged log record by record, and continues after each loss. It changes nothing.
///
/// Batches make a write atomic across a crash. Once a batch is known to have been synced, each of its intact records counts by itself.
struct LogRemains {
    private(set) var replay: PartialReplay
    private(set) var segments: [Segment] = []
    /// The number of the batch that the next record belongs to.
    private(set) var nextBatch: UInt64 = 1
    /// The offsets of the newest segment's last whole batch.
    private(set) var lastBatch = SegmentHeader.recordsBegin..<SegmentHeader.recordsBegin
    /// Whether other bytes than zeros follow that batch.
    private(set) var hasTornTail = false
    /// The first place that the disk could not read.
    private(set) var unreadable: FileSystemError?

    /// The offset at which the next record is expected, and whether it is the first of its batch.
    private var offset = SegmentHeader.recordsBegin
    private var isBetweenBatches = true

    /// - Parameters:
    ///   - found: the segments, oldest first.
    ///   - base: the state before the first record.
    init(
        of found: [SegmentFile], in path: String, identity: LogIdentity, base: SnapshotMetadata, files: some FileSystem
    ) throws(LogError) {
        replay = PartialReplay(base: base)
        if found.isEmpty { replay.loseRecords() }
        for (position, segment) in found.enumerated() {
            let file = join(path, segment.name)
            let (bytes, unread) = try reading { () throws(FileSystemError) in try files.readableContents(of: file) }
            if let unread, unreadable == nil { unreadable = .unreadable(file, at: unread.lowerBound) }
            let next = found.dropFirst(position + 1).first?.header
            let successor = next?.previousID == segment.id ? next : nil
            bytes.withUnsafeBytes { read(segment, $0, salt: SegmentHeader.salt(identity, id: segment.id), successor) }
            // A place that cannot be read looks like the zeros after the last batch.
            if successor == nil, unread?.upperBound ?? 0 >= lastBatch.upperBound { replay.loseRecords() }
        }
    }

    /// - Parameter successor: the header of the next segment, if it is intact and names this one.
    private mutating func read(
        _ segment: SegmentFile, _ bytes: UnsafeRawBufferPointer, salt: UInt32, _ successor: SegmentHeader?
    ) {
        let limit = successor.map { Int(clamping: $0.previousEnd) }
        let intact = IntactRecords(bytes, salt: salt, limit: limit)
        // Without a stated end, the last batch may be an unfinished write.
        let lastCounting = successor == nil ? intact.lastCountingBatch : .max
        begin(segment, withRecord: intact.all.first)
        for record in intact.all where record.header.batch >= nextBatch && record.header.batch <= lastCounting {
            let (batch, kind) = (record.header.batch, record.header.kind)
            let isOne = batch == nextBatch && intact.batchesLackingOne.contains(batch)
            skip(to: record.offset, inBatch: batch, mayBeginIt: kind == .hardState, isOne: isOne)
            replay.apply(record, in: bytes)
            (offset, isBetweenBatches) = (record.end, kind == .commit)
            if isBetweenBatches { nextBatch += 1 }
        }
        lastBatch = intact.lastWholeBatch?.range ?? SegmentHeader.recordsBegin..<SegmentHeader.recordsBegin
        hasTornTail = firstNonZero(in: bytes, from: lastBatch.upperBound) != nil
        if let successor, let limit {
            skip(to: limit, inBatch: successor.firstBatch, mayBeginIt: true, isOne: false)
        } else if offset != lastBatch.upperBound || lastCounting >= nextBatch || bytes.count < offset
            || segment.id >= LogLimits.counterBound
        {
            replay.loseRecords()
        }
        let lastIndex = replay.runs.last?.last?.index ?? .zero
        segments.append(Segment(id: segment.id, lastIndex: lastIndex, hasBatches: intact.lastWholeBatch != nil))
    }

    /// Notes a loss unless the segment follows the one before. Without its header, its id and the number of its first batch must show that.
    private mutating func begin(_ segment: SegmentFile, withRecord first: IntactRecords.Record?) {
        (offset, isBetweenBatches) = (SegmentHeader.recordsBegin, true)
        let firstBatch = segment.header?.firstBatch ?? (first?.offset == offset ? first?.header.batch : nil)
        let previousID = segment.header?.previousID ?? segment.id &- 1
        let follows = segments.last.map { $0.id == previousID && nextBatch == firstBatch } ?? (firstBatch != nil)
        if !follows { replay.loseRecords() }
        nextBatch = firstBatch ?? 1
    }

    /// Notes what the bytes before the next intact record may have contained.
    ///
    /// Each batch begins with a hard state, and ends with a commit mark. If the bytes have no room for another record, no entry is affected.
    /// - Parameters:
    ///   - mayBeginIt: whether that record may be the first of its batch.
    ///   - isOne: whether exactly one record is lost.
    private mutating func skip(to next: Int, inBatch batch: UInt64, mayBeginIt: Bool, isOne: Bool) {
        guard next != offset || batch != nextBatch else { return }
        defer { nextBatch = batch }
        guard batch >= nextBatch, next > offset else { return replay.loseRecords() }
        let marks = batch - nextBatch
        let hardStates = max(1, marks + (isBetweenBatches ? 1 : 0) + (mayBeginIt ? 0 : 1)) - 1
        let room = UInt64((next - offset) / RecordHeader.byteCount)
        room >= marks && room - marks == hardStates ? replay.loseVote() : replay.loseRecords(isOne: isOne)
    }
}
