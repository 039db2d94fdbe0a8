import ByteCoding
import Raft
import TupleSpace
import WriteAheadLog

/// Builds a state from the pieces of a snapshot. It opens the tuple file of a thin snapshot, and makes a new one for a large full snapshot.
package struct StateLoader<Files: FileSystem> {
    private let place: SnapshotPlace
    private let store: StateStore<Files>
    private var restorer: StateMachine.Restorer
    /// Writes the new file.
    private var writer: TupleFileWriter?

    /// - Parameter indexesApart: see `StateMachine.Restorer`.
    package init(_ place: SnapshotPlace, from store: StateStore<Files>, indexesApart: Bool) {
        self.place = place
        self.store = store
        let settings = store.tuples.settings
        // If the size cannot be read, neither can the pieces.
        let spills = (try? store.snapshots.size(place)) ?? 0 > settings.spilledAbove
        restorer = .init(
            indexesApart: indexesApart, spills: spills, mutations: settings.tupleMutations, rule: settings.rule)
    }

    package mutating func takeUnindexed() -> UnindexedTuples? { restorer.takeUnindexed() }

    package mutating func consume(_ chunk: [UInt8]) throws(TupleFileError) {
        do throws(MalformedBytes) {
            try chunk.withUnsafeBufferPointer { (bytes) throws(MalformedBytes) in
                try restorer.consume(UnsafeRawBufferPointer(bytes))
            }
        } catch {
            throw .malformed(error)
        }
        let rows = restorer.takeSpilled()
        if writer == nil, !rows.isEmpty, let name = restorer.neededFile?.name {
            if try store.tuples.names().contains(name) {
                // Later snapshots may need the present file of that name, so only an intact snapshot may replace it.
                _ = try snapshotting { [store, place] () throws(SnapshotError) in try store.snapshots.verify(place) }
            }
            writer = try TupleFileWriter(store.tuples.create(name), in: store.tuples)
        }
        for row in rows { try writer?.insert(row) }
    }

    /// - Throws: `lost` or `overtaken` if another snapshot may still be usable.
    package consuming func finish(_ index: consuming StateMachine.IndexBuild?) throws(TupleFileError) -> StateMachine {
        var (file, progress) = (writer?.file, FileProgress?.none)
        if let needed = restorer.neededFile {
            if restorer.isThin {
                (file, progress) = try store.tuples.open(needed, at: restorer.appliedIndex)
            } else {
                _ = try writer?.finish(index: needed.index, lastID: needed.lastID)
            }
        }
        var machine: StateMachine
        do throws(MalformedBytes) {
            machine = try restorer.finish(index, file: file)
        } catch {
            throw .malformed(error)
        }
        // Each snapshot is written before its move. If that has finished, it need not be done again.
        if let file, let progress, progress.isAtRest, progress.finished == machine.appliedIndex {
            let reference = TupleFileReference(name: file.name, index: progress.finished, lastID: progress.lastID)
            machine.finish(MovedTuples(file: file, reference: reference, bytes: 0))
        }
        return machine
    }
}
