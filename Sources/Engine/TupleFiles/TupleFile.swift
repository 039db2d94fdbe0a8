import Storage
import Synchronization
import TupleSpace
import WriteAheadLog

/// An open tuple file: an SQLite database with the old tuples of one server. See docs/formats/databases.md.
///
/// Any thread may read it. `TupleFileWriter` changes it.
final class TupleFile: TupleSource {
    private final class Connection: Sendable {
        let database: Mutex<SQLiteDatabase>

        init(_ file: DatabaseFile) throws(StorageError) { database = Mutex(try SQLiteDatabase(file, isReadOnly: true)) }
    }

    /// So many threads can read at once. The connections are opened at the start, so that no read needs a free descriptor.
    private static let readerCount = 4
    /// A scan reads rows up to one of these limits at once. Between two pages, it is not in the way of a checkpoint.
    private static let pageRows = 256
    private static let pageBytes = 1 << 20
    /// Rows that a search reads ahead may be of no use, so it reads less than a scan.
    private static let aheadBytes = 32 << 10

    let name: UInt64
    let database: DatabaseFile
    private let readers: [Connection]
    private let firstFailure = Mutex<StorageError?>(nil)
    private let onFailure: @Sendable (TupleFile, StorageError) -> Void

    /// - Parameter onFailure: called, on the thread that noticed it, whenever the file turns out to be unreadable.
    init(
        name: UInt64, _ database: DatabaseFile, onFailure: @escaping @Sendable (TupleFile, StorageError) -> Void
    ) throws(StorageError) {
        self.name = name
        self.database = database
        self.onFailure = onFailure
        var readers: [Connection] = []
        for _ in 0..<Self.readerCount { readers.append(try Connection(database)) }
        self.readers = readers
    }

    var failure: StorageError? { firstFailure.withLock { $0 } }

    func fail(_ error: StorageError) {
        firstFailure.withLock { $0 = $0 ?? error }
        onFailure(self, error)
    }

    // MARK: - Reading

    func tuple(_ id: UInt64) -> FileTuple? {
        read { (database) throws(StorageError) in try database.tuple(id) } ?? nil
    }

    func tuples(after id: UInt64) -> [FileTuple] {
        read { (database) throws(StorageError) in try Self.tuples(after: id, in: database) } ?? []
    }

    static func tuples(after id: UInt64, in database: SQLiteDatabase) throws(StorageError) -> [FileTuple] {
        var (rows, bytes) = ([FileTuple](), 0)
        try database.forEachRow("SELECT id, space, owner, bytes FROM tuples WHERE id > ? ORDER BY id", .word(id)) {
            row in
            rows.append(FileTuple(row))
            bytes += row.blob(3).count
            return rows.count < pageRows && bytes < pageBytes
        }
        return rows
    }

    func ids(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [UInt64] {
        let statement =
            descending
            ? "SELECT id FROM postings WHERE key = ? AND id <= ? ORDER BY id DESC"
            : "SELECT id FROM postings WHERE key = ? AND id >= ? ORDER BY id"
        let ids = read { (database) throws(StorageError) in
            var ids: [UInt64] = []
            try database.forEachRow(statement, .word(key), .word(id)) { row in
                ids.append(row.word(0))
                return ids.count < limit
            }
            return ids
        }
        return ids ?? []
    }

    func tuples(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [FileTuple] {
        let statement =
            descending
            ? "SELECT p.id, space, owner, bytes FROM postings p CROSS JOIN tuples t WHERE key = ? AND p.id <= ? AND t.id = p.id ORDER BY p.id DESC"
            : "SELECT p.id, space, owner, bytes FROM postings p CROSS JOIN tuples t WHERE key = ? AND p.id >= ? AND t.id = p.id ORDER BY p.id"
        let rows = read { (database) throws(StorageError) in
            var (rows, bytes) = ([FileTuple](), 0)
            try database.forEachRow(statement, .word(key), .word(id)) { row in
                let tuple = FileTuple(row)
                bytes += tuple.bytes.count
                rows.append(tuple)
                return rows.count < limit && bytes < Self.aheadBytes
            }
            return rows
        }
        return rows ?? []
    }

    /// Uses the first connection that is free, so that the usual one has the pages in its cache.
    private func read<Value: Sendable>(_ body: (SQLiteDatabase) throws(StorageError) -> Value) -> Value? {
        do throws(StorageError) {
            for reader in readers.dropLast() {
                if let value = try reader.database.withLockIfAvailable({ (database) throws(StorageError) in
                    try body(database)
                }) {
                    return value
                }
            }
            return try readers[readers.count - 1].database.withLock { (database) throws(StorageError) in
                try body(database)
            }
        } catch {
            fail(error)
            return nil
        }
    }
}

extension SQLiteDatabase {
    func tuple(_ id: UInt64) throws(StorageError) -> FileTuple? {
        var found: FileTuple?
        try forEachRow("SELECT id, space, owner, bytes FROM tuples WHERE id = ?", .word(id)) { row in
            found = FileTuple(row)
            return false
        }
        return found
    }
}

extension SQLiteDatabase.Parameter {
    /// SQLite's integers have a sign. Ids are below 2^63, so they keep their order.
    static func word(_ value: UInt64) -> Self { .int(Int64(bitPattern: value)) }
}

extension SQLiteDatabase.Row {
    func word(_ column: Int32) -> UInt64 { UInt64(bitPattern: int(column)) }
}

extension FileTuple {
    fileprivate init(_ row: SQLiteDatabase.Row) {
        self.init(id: row.word(0), space: Int(row.int(1)), owner: row.word(2), bytes: [UInt8](row.blob(3)))
    }
}
