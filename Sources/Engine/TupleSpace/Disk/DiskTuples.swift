/// The part of a `TupleTable` that concerns its tuple file.
///
/// **A row of the file counts if its id is at most `lastID`, the tuple has not changed since the row was written, and memory has no tuple with that
/// id.** `apply` never writes the file. A tuple that changes returns to memory first, and its id is noted here.
///
/// The file is changed by a `TupleMove`, but only in rows that do not count for the state of that move or any later one. So a copy of this value
/// needs no transaction to see fixed contents.
struct DiskTuples: Sendable {
    /// Shared by all copies of a state that are made between the beginnings of two moves. A move can so tell whether older copies exist.
    final class Generation: Sendable {}

    struct EarlierGeneration: Sendable {
        weak var generation: Generation?
    }

    private(set) var file: (any TupleSource)?
    private(set) var reference: TupleFileReference?
    /// Limits the reads of a trial.
    var meter: ReadMeter?

    /// The tuples that only the file has: their number, in total and by shape, and their bytes by `MemoryCost`.
    private(set) var count = 0
    private(set) var counts: [ReservationTable.Shape: Int] = [:]
    var bytes = 0

    /// Changes of tuples are noted up to this id. No move knows of higher ones.
    private(set) var watchedID: UInt64 = 0
    /// The tuples that have changed before the last move began, and since. A finished move has dealt with the former.
    private var changedBefore = IDList()
    private var changedSince = IDList()
    /// Memory may have copies of rows above this id. Nil if it has none.
    var evictedID: UInt64?
    /// See `StateMachine.wasSpilled`.
    var wasSpilled = false

    private var generation: Generation?
    private var earlier: [EarlierGeneration] = []

    var lastID: UInt64 { reference?.lastID ?? 0 }

    // MARK: - Reading

    func hasChanged(_ id: UInt64) -> Bool { changedSince.contains(id) || changedBefore.contains(id) }

    /// Whether the row of a tuple is up to date, if there is one.
    func isCurrent(_ id: UInt64) -> Bool { id <= lastID && !hasChanged(id) }

    func tuple(_ id: UInt64) -> FileTuple? { isCurrent(id) && mayRead() ? file?.tuple(id) : nil }

    /// Includes rows that do not count.
    func rows(after id: UInt64) -> [FileTuple] { mayRead(pages: 16) ? file?.tuples(after: id) ?? [] : [] }

    /// Includes ids that do not count.
    func ids(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [UInt64] {
        mayRead() ? file?.ids(under: key, from: id, descending: descending, limit: limit) ?? [] : []
    }

    /// Includes rows that do not count.
    func rows(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [FileTuple] {
        mayRead(pages: limit) ? file?.tuples(under: key, from: id, descending: descending, limit: limit) ?? [] : []
    }

    private func mayRead(pages: Int = 1) -> Bool { meter?.spend(pages * ReadMeter.read) ?? true }

    /// All noted ids, ascending.
    var changed: IDList {
        guard !changedBefore.isEmpty else { return changedSince }
        var all = changedBefore
        for id in changedSince.ascending { all.insert(id) }
        return all
    }

    // MARK: - Changing

    mutating func noteChange(of id: UInt64) { changedSince.insert(id) }

    /// Counts tuples that have left memory; with negative numbers, those that have returned.
    mutating func add(_ number: Int, of shape: ReservationTable.Shape, bytes: Int) {
        count += number
        self.bytes += bytes
        let total = counts[shape, default: 0] + number
        counts[shape] = total > 0 ? total : nil
    }

    /// - Returns: the tuples whose rows the move must replace, and the copies of this value for which those rows still count.
    mutating func beginMove(lastTupleID: UInt64) -> (changed: IDList, readers: [EarlierGeneration]) {
        changedBefore = changed
        changedSince = IDList()
        watchedID = lastTupleID
        wasSpilled = false
        earlier = (earlier + [EarlierGeneration(generation: generation)]).filter { $0.generation != nil }
        generation = Generation()
        return (changedBefore, earlier)
    }

    /// Takes over the file, which has everything that the last move was given.
    mutating func finishMove(to file: any TupleSource, _ reference: TupleFileReference) {
        changedBefore = IDList()
        attach(file, reference, lastTupleID: watchedID)
    }

    /// - Parameter changed: the ids that a snapshot lists.
    mutating func restore(changed: IDList) { changedBefore = changed }

    mutating func attach(_ file: any TupleSource, _ reference: TupleFileReference, lastTupleID: UInt64) {
        self.file = file
        self.reference = reference
        watchedID = lastTupleID
        evictedID = 0
        if generation == nil { generation = Generation() }
    }
}
