import ByteCoding

/// The tuples of one state that another thread writes to the tuple file, while the state machine goes on.
///
/// The move deletes rows that earlier states need. So it may begin only when a snapshot of its state is durable, and when `isUnobserved`.
package struct TupleMove: Sendable {
    /// The log index of the state.
    package let index: UInt64
    /// The cluster's time then, in ms since 1970.
    package let time: UInt64
    /// The state's file. If it has none, a new file gets `newName`.
    package let file: (source: any TupleSource, reference: TupleFileReference)?
    package let newName: UInt64

    private let records: SlabStore
    private let spaces: SpaceTable
    private let changed: IDList
    private let readers: [DiskTuples.EarlierGeneration]
    private let sizes: (kept: Int, step: Int)

    fileprivate init(_ machine: inout StateMachine, sizes: (kept: Int, step: Int)) {
        self.sizes = sizes
        (changed, readers) = machine.tuples.disk.beginMove(lastTupleID: machine.lastTupleID)
        index = machine.appliedIndex
        time = machine.wallStamp
        let disk = machine.tuples.disk
        file = disk.file.flatMap { source in disk.reference.map { (source, $0) } }
        newName = machine.nameOfNewFile
        records = machine.tuples.records
        spaces = machine.tuples.spaces
    }

    private var formerLastID: UInt64 { file?.reference.lastID ?? 0 }

    /// The rows to delete, ascending. The file may lack some of them.
    package var outdated: [UInt64] { changed.ascending.filter { $0 <= formerLastID } }

    /// Whether no copy of an earlier state exists any more that could read the outdated rows.
    package var isUnobserved: Bool { readers.allSatisfy { $0.generation == nil } }

    /// How far the move goes: the highest id that the file will have, and the bytes of the tuples that move for the first time.
    package var extent: (lastID: UInt64, bytes: Int) {
        var total = 0
        records.forEach(after: formerLastID) { record in
            if record.isMovable(spaces) { total += MemoryCost.of(tuple: record.bytes) }
            return true
        }
        let wanted = min(total - min(total, sizes.kept), max(sizes.step, total / 4))
        var (lastID, bytes) = (formerLastID, 0)
        records.forEach(after: formerLastID) { record in
            guard bytes < wanted else { return false }
            if record.isMovable(spaces) { (lastID, bytes) = (record.id, bytes + MemoryCost.of(tuple: record.bytes)) }
            return true
        }
        return (lastID, bytes)
    }

    /// Calls `visit` with the rows to insert, ascending, and with the bytes of the `extent` so far.
    package func forEachRow(upTo lastID: UInt64, _ visit: (FileTuple, Int) throws -> Void) rethrows {
        var moved = 0
        try records.forEach { record in
            guard record.id <= lastID else { return false }
            guard record.isMovable(spaces), record.id > formerLastID || changed.contains(record.id) else { return true }
            let space = spaces.rules[Int(record.label)].fileSpace
            if record.id > formerLastID { moved += MemoryCost.of(tuple: record.bytes) }
            try visit(FileTuple(id: record.id, space: space, owner: record.owner, bytes: [UInt8](record.bytes)), moved)
            return true
        }
    }
}

/// The result of a move, which is durable.
package struct MovedTuples: Sendable {
    let file: any TupleSource
    let reference: TupleFileReference
    /// See `TupleMove.extent`.
    package let bytes: Int

    package init(file: any TupleSource, reference: TupleFileReference, bytes: Int) {
        self.file = file
        self.reference = reference
        self.bytes = bytes
    }
}

extension StateMachine {
    /// The tuple file that this state needs; nil if memory has all tuples.
    package var tupleFile: TupleFileReference? { tuples.disk.reference }
    /// The number of tuples that only the file has.
    package var tuplesInFile: Int { tuples.disk.count }
    /// Bytes, by the estimate of the limits, of the tuples in memory that count against the disk.
    package var movableBytes: Int { tuples.movableBytes }
    /// Whether memory may have tuples that are in the file, too: see `evict`.
    package var hasCopies: Bool { tuples.disk.evictedID != nil }
    /// Whether the tuple file was filled from a full snapshot, and no move has begun since. No snapshot names the file yet.
    package var wasSpilled: Bool { tuples.disk.wasSpilled }

    /// Begins to note changes for a move of the present tuples. Capture the snapshot right after this. A move that is never finished does no harm.
    /// - Parameters:
    ///   - kept: how many `movableBytes` of the newest tuples stay in memory.
    ///   - step: the move ends after this many bytes, or after a quarter of all if that is more. A large site so frees its memory in steps.
    /// - Returns: nil if the state has no file, and needs none.
    package mutating func beginMove(keeping kept: Int, inStepsOf step: Int) -> TupleMove? {
        guard tupleFile != nil || featureLevel >= FeatureLevels.disk && movableBytes > kept else {
            tuples.disk = DiskTuples()
            return nil
        }
        return TupleMove(&self, sizes: (kept, step))
    }

    /// Takes over the result of the last move that began.
    package mutating func finish(_ move: MovedTuples) { tuples.disk.finishMove(to: move.file, move.reference) }

    /// Drops some tuples from memory that the file has, too. This changes no result.
    package mutating func evict(atMost limit: Int) { tuples.evict(atMost: limit) }

    /// No other state has the same, in this cluster or another.
    var nameOfNewFile: UInt64 {
        var hash = decisions
        hash.mix(appliedIndex)
        return hash.value
    }
}
