import Raft
import TupleSpace
import WriteAheadLog

/// The saved states of a data directory: snapshots, and the tuple files that complete them. Real and simulated servers use it alike.
///
/// The snapshot of a state with a tuple file is *thin*: it has only what was in memory. Other servers and backups need a *full* snapshot. It is
/// written on request, as a copy beside the thin one, and goes when that one goes.
package final class StateStore<Files: FileSystem>: Sendable {
    package let snapshots: SnapshotStore<Files>
    package let tuples: TupleFolder

    package init(snapshots: SnapshotStore<Files>, tuples: TupleFolder) {
        self.snapshots = snapshots
        self.tuples = tuples
    }

    // MARK: - Writing

    /// Makes a snapshot durable. If that fails, no unfinished file remains.
    /// - Parameters:
    ///   - needsFull: whether `full` must find it afterwards.
    ///   - goesOn: called after each piece, and can stop the work.
    ///   - mayFinish: called before the snapshot gets its name, and can stop the work, too.
    /// - Returns: the bytes of the state in the snapshot.
    package func write(
        _ image: StateImage, as metadata: SnapshotMetadata, needsFull: Bool, goesOn: () -> Bool = { true },
        mayFinish: () -> Bool = { true }
    ) throws(TupleFileError) -> UInt64 {
        if needsFull, image.file != nil { try writeFull(image, as: metadata, goesOn) }
        return try write(image, isThin: image.file != nil, metadata, to: snapshots, goesOn) {
            () throws(TupleFileError) in
            guard mayFinish() else { throw .stopped }
        }
    }

    /// Writes only the full copy of a state that has a tuple file.
    package func writeFull(_ image: StateImage, as metadata: SnapshotMetadata, _ goesOn: () -> Bool)
        throws(TupleFileError)
    {
        guard let file = image.file as? TupleFile else { return }
        let scan = try CheckedScan(file)
        _ = try write(image.reading(from: scan), isThin: false, metadata, to: snapshots.fullCopies, goesOn) {
            () throws(TupleFileError) in try scan.finish()
        }
    }

    private func write(
        _ image: StateImage, isThin: Bool, _ metadata: SnapshotMetadata, to store: SnapshotStore<Files>,
        _ goesOn: () -> Bool, _ beforeFinishing: () throws(TupleFileError) -> Void
    ) throws(TupleFileError) -> UInt64 {
        var writer = try snapshotting { () throws(SnapshotError) in try store.writer(metadata) }
        do throws(TupleFileError) {
            try rethrowing {
                try image.encode(isThin: isThin) { piece in
                    // A full copy may be larger than the free space, which the log needs.
                    if !isThin, image.file != nil { try tuples.requireRoom(for: UInt64(piece.count)) }
                    try snapshotting { () throws(SnapshotError) in try writer.write(piece) }
                    guard goesOn() else { throw TupleFileError.stopped }
                }
            }
            try beforeFinishing()
            try snapshotting { () throws(SnapshotError) in try writer.finish() }
        } catch {
            writer.discard()
            throw error
        }
        return writer.payloadBytes
    }

    // MARK: - Reading

    /// The store that has the full snapshot for a place.
    /// - Parameter isBeginning: false for the later pieces of a transfer, which need not look into the file again.
    /// - Throws: if there is only a thin one.
    package func full(_ place: SnapshotPlace, isBeginning: Bool = true) throws(SnapshotError) -> SnapshotStore<Files> {
        if (try? snapshots.fullCopies.places())?.contains(place) == true { return snapshots.fullCopies }
        guard isBeginning, try isThin(place) else { return snapshots }
        throw .damaged(
            file: snapshots.file(place), reason: "it lacks the tuples of the tuple file, and has no full copy")
    }

    /// Builds the state of a snapshot on this thread.
    /// - Parameter goesOn: is told the bytes that have been read, and can stop the work.
    package func load(_ place: SnapshotPlace, goesOn: (Int) -> Bool = { _ in true }) throws(TupleFileError)
        -> StateMachine
    {
        var reader = try snapshotting { () throws(SnapshotError) in try snapshots.reader(place) }
        var loader = StateLoader(place, from: self, indexesApart: false)
        var bytes = 0
        while let chunk = try snapshotting({ () throws(SnapshotError) in try reader.nextChunk() }) {
            try loader.consume(chunk)
            bytes += chunk.count
            guard goesOn(bytes) else { throw .stopped }
        }
        return try loader.finish(nil)
    }

    /// Removes the tuple files of earlier snapshots, and then loads a full snapshot. This is for a disk without room for two files.
    /// - Precondition: the snapshot fits the log.
    package func loadInPlaceOfOthers(_ place: SnapshotPlace) throws(TupleFileError) -> StateMachine {
        try removeTupleFiles(unneededFrom: place.index)
        return try load(place)
    }

    /// Reads all of a snapshot's tuple file, if it has one, and compares it with its sums.
    /// - Parameter begins: called if there is such a file.
    package func verifyTupleFile(of place: SnapshotPlace, begins: () -> Void) throws(TupleFileError) {
        let isThin = try snapshotting { () throws(SnapshotError) in try self.isThin(place) }
        guard isThin, let file = try load(place).capture().file as? TupleFile else { return }
        begins()
        try TupleFileWriter(file, in: tuples).check { true }
    }

    func isThin(_ place: SnapshotPlace) throws(SnapshotError) -> Bool {
        var reader = try snapshots.reader(place)
        return try reader.nextChunk().map(StateImage.isThin) ?? false
    }

    // MARK: - Pruning

    /// Deletes old snapshots, and the full copies and tuple files that no longer belong to one.
    /// - Parameters:
    ///   - needed: the snapshots that are being sent.
    ///   - marked: the snapshot with which the log would be opened now.
    package func prune(keeping needed: Set<LogIndex>, marked: LogIndex) throws(TupleFileError) {
        try snapshotting { () throws(SnapshotError) in try snapshots.prune(keeping: needed.union([marked])) }
        try removeTupleFiles(unneededFrom: marked)
    }

    /// Removes the tuple files that neither this snapshot nor a later one names. If one of these cannot be read, all files stay.
    private func removeTupleFiles(unneededFrom first: LogIndex) throws(TupleFileError) {
        try tuples.removeAll { () throws(TupleFileError) in
            let places = try accessing { () throws(FileSystemError) in try snapshots.places() }
            guard first == .zero || places.contains(where: { $0.index == first }) else {
                throw .lost("the snapshot at log index \(first) is missing")
            }
            var names: Set<UInt64> = []
            for place in places where place.index >= first {
                var finder = TupleFileFinder()
                _ = try snapshotting { () throws(SnapshotError) in try snapshots.verify(place) { finder.consume($0) } }
                if let name = finder.name { names.insert(name) }
            }
            return names
        }
    }
}
