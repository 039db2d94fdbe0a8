import IndexRuntime

/// Counts the blobs that the tables of one index have in memory, and makes the tables drop some if there are too many.
///
/// A blob that has changed stays until it is saved. Saves have ascending numbers, and each link has the number of the save that writes its blob.
@usableFromInline final class ChunkCache {
    /// The largest blob. It fits into one page of the file.
    static let blobBytes = 4_000

    let file: IndexFile
    /// The number of blobs to keep in memory.
    let limit: Int
    var parts: [any StoredPart] = []
    /// The lock under which the tables are used; nil while only their loader knows them.
    var lock: IndexLock?
    /// While this is true, the tables ignore all changes: see `BlogIndex.State.isReopening`.
    @exclusivity(unchecked) var isFrozen = false
    @exclusivity(unchecked) var blobsInMemory = 0
    /// Whether a `StoredTotal` has changed since the last save began.
    var hasChangedTotals = false
    /// The number of blobs that were read from the file.
    @usableFromInline private(set) var reads = 0

    private(set) var nextID: Int64 = 1
    /// The last save that has succeeded, and the one that will have the present changes.
    private(set) var saved: UInt32 = 0
    @exclusivity(unchecked) private(set) var nextSave: UInt32 = 1
    /// The number of blobs that have changed since the last save began.
    @exclusivity(unchecked) private(set) var changed = 0
    /// The number of changed blobs in saves that have begun, but not succeeded.
    @exclusivity(unchecked) private var saving = 0
    /// Blobs that no link leads to any more, and that the file may still have.
    private var removed: [Int64] = []
    /// The index of the part that `trim` looks at next.
    private var sweepsNext = 0

    init(_ file: IndexFile, bytes: Int) {
        self.file = file
        limit = bytes / Self.blobBytes
    }

    /// At least the number of blobs that must stay in memory.
    var unsaved: Int { changed + saving }

    // MARK: - For tables

    /// Other readers continue while this one waits for the disk.
    func read(_ id: Int64, savedIn save: UInt32, count: Int) -> [UInt8] {
        reads += 1
        guard let lock else { return file.read(id, savedIn: save, count: count) }
        return lock.steppingAside { [file] in file.read(id, savedIn: save, count: count) }
    }

    /// - Parameter save: that of a link whose blob changes.
    @inline(__always)
    func noteChange(_ save: inout UInt32) {
        if save != nextSave { (save, changed) = (nextSave, changed + 1) }
    }

    /// - Returns: the number of a new blob in memory.
    func addBlob() -> Int64 {
        blobsInMemory += 1
        defer { nextID += 1 }
        return nextID
    }

    func removeBlob(_ id: Int64) {
        blobsInMemory -= 1
        removed.append(id)
    }

    /// Drops blobs if there are too many. A table calls this only before it looks for a chunk, so it never loses one that it is about to change.
    @inline(__always)
    func trim() { if blobsInMemory > limit { sweep() } }

    private func sweep() {
        // If nearly all blobs are unsaved, each look at them would be in vain.
        let allowed = max(limit, unsaved + limit / 4)
        // The first round may only clear the marks of use.
        var steps = 3 * parts.count
        while blobsInMemory > allowed, steps > 0 {
            if let dropped = parts[sweepsNext].sweep(savedUpTo: saved) {
                blobsInMemory -= dropped
            } else {
                (sweepsNext, steps) = ((sweepsNext + 1) % parts.count, steps - 1)
            }
        }
    }

    // MARK: - Saves

    /// Continues with the numbers of an existing file.
    func open(saved: UInt32, nextID: Int64) { (self.saved, nextSave, self.nextID) = (saved, saved + 1, nextID) }

    /// Later changes belong to the next save. Only one save may be in progress. If it fails, the next one includes its changes.
    /// - Parameter collect: adds the blobs that have changed after `saved`.
    func beginSave(_ collect: (inout IndexFile.Changes) -> Void) -> IndexFile.Changes {
        var changes = IndexFile.Changes(save: nextSave, removed: removed)
        collect(&changes)
        (nextSave, saving, changed, hasChangedTotals) = (nextSave + 1, changes.blobs.count, 0, false)
        return changes
    }

    func finish(_ changes: IndexFile.Changes) {
        (saved, saving) = (changes.save, 0)
        removed.removeFirst(changes.removed.count)
        trim()
    }
}
