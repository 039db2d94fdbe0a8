import Storage
import Synchronization
import TupleSpace

/// Reads all tuples of a file once, in order, and adds them up. So a write that the disk has lost cannot reach a backup or another server.
///
/// No move may run meanwhile.
final class CheckedScan: TupleSource {
    static let wrongSum = "its rows do not add up to their checksum, as after a write that the disk has lost"

    private let file: TupleFile
    private let expected: UInt64
    private let sum = Atomic<UInt64>(0)

    init(_ file: TupleFile) throws(TupleFileError) {
        self.file = file
        expected = try storing { () throws(StorageError) in
            try FileProgress(of: file.database, SQLiteDatabase(file.database, isReadOnly: true)).tupleSum
        }
    }

    func tuples(after id: UInt64) -> [FileTuple] {
        let rows = file.tuples(after: id)
        sum.wrappingAdd(rows.reduce(0) { $0 &+ FileProgress.checksum(of: $1) }, ordering: .relaxed)
        return rows
    }

    func tuple(_ id: UInt64) -> FileTuple? { file.tuple(id) }

    func ids(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [UInt64] {
        file.ids(under: key, from: id, descending: descending, limit: limit)
    }

    /// - Throws: unless all rows were read, and are those that were written.
    func finish() throws(TupleFileError) {
        if file.failure == nil, sum.load(ordering: .relaxed) != expected {
            file.fail(StorageError(file.database.path, .damage(Self.wrongSum)))
        }
        if let failure = file.failure { throw .storage(failure) }
    }
}
