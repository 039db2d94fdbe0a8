import Storage
import TupleSpace
import WriteAheadLog

extension TupleFolder {
    /// Brings the tuple file up to the state of a move, and creates it if there is none. This may take minutes.
    ///
    /// A failure or a crash at any step does no harm, because no row changes that the state needs.
    /// - Parameter goesOn: is told now and then how many of how many bytes have moved, and can stop the move.
    /// - Returns: nil if there is no file, and nothing to put into one.
    package func perform(
        _ move: TupleMove, goesOn: (_ moved: Int, _ total: Int) -> Bool = { _, _ in true }
    ) throws(TupleFileError) -> MovedTuples? {
        let extent = move.extent
        guard let file = move.file?.source as? TupleFile else {
            return extent.bytes == 0 ? nil : try write(move, extent, to: create(move.newName), goesOn)
        }
        do throws(TupleFileError) {
            return try write(move, extent, to: file, goesOn)
        } catch {
            // After such a failure, the state cannot read its file either.
            if case .storage(let failure) = error, failure.isLoss || file.database.failure != nil { file.fail(failure) }
            throw error
        }
    }

    private func write(
        _ move: TupleMove, _ extent: (lastID: UInt64, bytes: Int), to file: TupleFile, _ goesOn: (Int, Int) -> Bool
    ) throws(TupleFileError) -> MovedTuples {
        var writer = try TupleFileWriter(file, in: self)
        try writer.clearLeftovers { goesOn(0, extent.bytes) }
        let former = move.file?.reference ?? TupleFileReference(name: file.name, index: 0, lastID: 0)
        let outdated = move.outdated
        guard outdated.isEmpty || move.isUnobserved || settings.mutations.contains(.movesIgnoreReaders) else {
            throw .inUse(path: file.database.path)
        }
        try checkIfDue(&writer, at: move.time) { goesOn(0, extent.bytes) }
        // Otherwise a move was interrupted, or this state does not know that it has finished.
        let isExpected =
            writer.progress.isAtRest && writer.progress.finished == former.index
            && writer.progress.lastID == former.lastID
        if isExpected, outdated.isEmpty, extent.bytes == 0 {
            return MovedTuples(file: file, reference: former, bytes: 0)
        }
        if !isExpected || !outdated.isEmpty { writer.progress.deleting = move.index }
        writer.progress.finished = former.index
        writer.progress.lastID = former.lastID
        writer.progress.isAtRest = false
        try writer.removeAll(after: former.lastID)
        for id in outdated { try writer.remove(id) }
        try rethrowing {
            try move.forEachRow(upTo: extent.lastID) { row, moved in
                if try writer.insert(row), !goesOn(moved, extent.bytes) { throw TupleFileError.stopped }
            }
        }
        let reference = try writer.finish(index: move.index, lastID: extent.lastID)
        return MovedTuples(file: file, reference: reference, bytes: extent.bytes)
    }

    private func checkIfDue(_ writer: inout TupleFileWriter, at time: UInt64, goesOn: () -> Bool) throws(TupleFileError)
    {
        let last = writer.progress.checked
        // The cluster's clock may have been ahead.
        guard max(time, last) - min(time, last) >= settings.checkMilliseconds else { return }
        if last > 0 { try writer.check(goesOn: goesOn) }
        writer.progress.checked = time
        try writer.commit()
    }
}
