import Raft

/// The state behind `WriteAheadLog`.
struct LogCore<Files: FileSystem>: Sendable {
    let files: Files
    let path: String
    let identity: LogIdentity
    let options: LogOptions
    var directory: LogDirectory<Files>

    /// The newest segment's file, and the offset of the next batch in it.
    var file: Files.File?
    var offset: UInt64 = 0
    var length: UInt64 = 0
    var salt: UInt32 = 0

    /// The segments, oldest first. The last one is being written.
    var segments: [Segment]
    var nextBatch: UInt64
    var nextSegmentID: UInt64
    var prepared: [PreparedSegment] = []
    var nextPreparation: UInt64 = 1
    var isPreparing = false

    /// The values that a new segment repeats.
    var hardState: HardState
    var committed: LogIndex?
    var snapshot: SnapshotMetadata
    /// The newest entry's index, or that of the snapshot if there is no later entry.
    var last: LogIndex

    /// The names of the existing reserve files.
    var reserves: [String] = []
    /// Why entries are refused, until `checkRoom` finds room.
    var refusal: FileSystemError?
    var isFull: Bool { refusal != nil }
    /// The length of the segment for which there was no room; 0 if there is none.
    var lengthRefused: UInt64 = 0
    var poison: String?
    var encoder = BatchEncoder()

    init(_ opening: LogOpening<Files>, _ options: LogOptions) {
        files = opening.files
        path = opening.path
        identity = opening.identity
        directory = opening.directory
        self.options = options
        segments = opening.segments
        nextBatch = opening.nextBatch
        nextSegmentID = opening.nextSegmentID
        hardState = opening.replay.hardState
        committed = opening.replay.committed
        snapshot = opening.replay.snapshot
        last = max(opening.replay.entries.last?.index ?? .zero, opening.replay.snapshot.index)
    }

    // MARK: - Checking writes

    /// Refuses writes that would leave a gap in the log, before anything is written.
    /// - Returns: the last index after these writes.
    func check(_ writes: some Collection<StorageWrite>) throws(LogError) -> LogIndex {
        var last = self.last
        for write in writes {
            if let snapshot = write.snapshot {
                guard snapshot.isReadable else { throw .invalidWrite("a malformed configuration in a snapshot mark") }
                last = write.keepsTail ? max(last, snapshot.index) : snapshot.index
            }
            if let index = write.truncateFrom {
                guard index > .zero else { throw .invalidWrite("a truncation from index 0") }
                last = min(last, index.previous)
            }
            for entry in write.entries {
                guard entry.index == last.next else {
                    throw .invalidWrite("entry \(entry.index) does not follow entry \(last)")
                }
                guard entry.payload.count <= options.maximumPayload else {
                    throw .invalidWrite(
                        "entry \(entry.index) has \(entry.payload.count) bytes, more than \(options.maximumPayload)")
                }
                last = entry.index
            }
        }
        return last
    }

    /// Writes a snapshot mark by itself. This is necessary if opening has chosen another snapshot than that in the log.
    mutating func writeMark(keepsTail: Bool) throws(LogError) {
        let write = StorageWrite(sequence: .zero, hardState: hardState, snapshot: snapshot, keepsTail: keepsTail)
        try append(CollectionOfOne(write))
    }

    /// Makes snapshot marks durable while entries wait for room, and removes them from the waiting writes. So the segments that they make superfluous
    /// can be deleted. This is possible only for marks that do not depend on earlier waiting writes.
    /// - Returns: whether all marks are durable.
    mutating func markAhead(_ writes: inout [StorageWrite]) throws(LogError) -> Bool {
        var agreed = last
        for i in writes.indices {
            guard let mark = writes[i].snapshot else {
                agreed = min(agreed, writes[i].truncateFrom?.previous ?? agreed)
                continue
            }
            guard writes[i].keepsTail, mark.index <= agreed else { return false }
            writes[i].snapshot = nil
            agreed = min(agreed, writes[i].truncateFrom?.previous ?? agreed)
            guard mark.index > snapshot.index else { continue }
            try append(CollectionOfOne(StorageWrite(sequence: .zero, snapshot: mark, keepsTail: true)))
        }
        return true
    }

    // MARK: - Failure

    func refuseIfPoisoned() throws(LogError) {
        if let poison { throw .poisoned(poison) }
    }

    /// Poisons the log for good after the first failure (scenario 26), because the contents of the disk are unknown after it.
    mutating func poisoned(by error: FileSystemError) -> LogError {
        poison = error.description
        return .failed(error)
    }

    mutating func poisoned(by reason: String) -> LogError {
        poison = reason
        return .poisoned(reason)
    }

    mutating func demandRepair(_ reason: String, term: Term) throws(LogError) {
        try changeDirectory { (directory) throws(LogDirectoryError) in try directory.demandRepair(reason, term: term) }
    }

    mutating func markRepaired() throws(LogError) {
        try changeDirectory { (directory) throws(LogDirectoryError) in try directory.endRepair() }
    }

    private mutating func changeDirectory(
        _ change: (inout LogDirectory<Files>) throws(LogDirectoryError) -> Void
    ) throws(LogError) {
        try refuseIfPoisoned()
        do throws(LogDirectoryError) {
            try change(&directory)
        } catch {
            poison = error.description
            throw .directory(error)
        }
    }

    mutating func close() {
        file?.close()
        file = nil
        if poison == nil { poison = "it was closed" }
    }
}
