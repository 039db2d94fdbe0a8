import Storage
import TupleSpace
import WriteAheadLog

/// Inserts and deletes the rows of a tuple file, many in each transaction. A file has one writer at a time.
struct TupleFileWriter {
    private typealias Rows = ArraySlice<FileTuple>

    private struct Posting: Comparable {
        var key: Int64
        var id: UInt64

        static func < (a: Self, b: Self) -> Bool { a.key != b.key ? a.key < b.key : a.id < b.id }
    }

    /// A transaction rewrites a page for most of its distinct keys, so large ones write less for each row.
    private static let bytesPerCommit = 16 << 20
    private static let pageBytes: UInt64 = 4_096

    var progress: FileProgress
    let file: TupleFile
    private let database: SQLiteDatabase
    private let folder: TupleFolder
    private var added: [FileTuple] = []
    private var removed: [FileTuple] = []
    private var bytes = 0

    init(_ file: TupleFile, in folder: TupleFolder) throws(TupleFileError) {
        self.file = file
        self.folder = folder
        let database = try storing { () throws(StorageError) in try SQLiteDatabase(file.database) }
        progress = try storing { () throws(StorageError) in try FileProgress(of: file.database, database) }
        self.database = database
    }

    // MARK: - Gathering changes

    /// - Precondition: the file has no row with that id, or it is being removed.
    /// - Returns: whether this has ended a transaction.
    @discardableResult
    mutating func insert(_ tuple: FileTuple) throws(TupleFileError) -> Bool {
        added.append(tuple)
        return try commitIfFull(after: tuple)
    }

    /// Does nothing if there is no such row.
    mutating func remove(_ id: UInt64) throws(TupleFileError) {
        guard let tuple = try storing({ () throws(StorageError) in try database.tuple(id) }) else { return }
        removed.append(tuple)
        _ = try commitIfFull(after: tuple)
    }

    mutating func removeAll(after id: UInt64) throws(TupleFileError) {
        var last = id
        while true {
            let rows = try storing { () throws(StorageError) in try TupleFile.tuples(after: last, in: database) }
            guard let end = rows.last?.id else { return }
            for row in rows { try remove(row.id) }
            last = end
        }
    }

    private mutating func commitIfFull(after tuple: FileTuple) throws(TupleFileError) -> Bool {
        bytes += tuple.bytes.count
        guard added.count + removed.count >= folder.settings.rowsPerCommit || bytes >= Self.bytesPerCommit else {
            return false
        }
        try commit()
        return true
    }

    // MARK: - Writing

    /// Makes all changes durable, as the contents for a state. Deleted rows are then in none of the database's files.
    mutating func finish(index: UInt64, lastID: UInt64) throws(TupleFileError) -> TupleFileReference {
        try commit()
        progress.finished = index
        progress.lastID = lastID
        try commit()
        guard try storing(database.checkpoint) else { throw .inUse(path: file.database.path) }
        // If a power cut loses this, the next move repeats the work of this one.
        progress.isAtRest = true
        try commit()
        return TupleFileReference(name: file.name, index: index, lastID: lastID)
    }

    /// Writes the gathered changes, deletions first. On a nearly full disk, it uses several smaller transactions.
    mutating func commit() throws(TupleFileError) {
        var rows = removed.count + added.count
        repeat {
            do throws(TupleFileError) {
                let gone = removed.prefix(rows)
                let new = added.prefix(rows - gone.count)
                try commit(removing: gone, adding: new)
                removed.removeFirst(gone.count)
                added.removeFirst(new.count)
            } catch {
                guard case .noRoom = error, rows > 1 else { throw error }
                rows /= 2
            }
        } while !removed.isEmpty || !added.isEmpty
        bytes = 0
    }

    private mutating func commit(removing removed: Rows, adding added: Rows) throws(TupleFileError) {
        let (gone, new) = (try postings(of: removed), try postings(of: added))
        try requireRoom(for: added, removing: removed.count, postings: gone.count + new.count)
        var progress = progress
        try storing { () throws(StorageError) in
            try database.execute("BEGIN")
            do throws(StorageError) {
                try delete(removed, gone, &progress)
                try insert(added, new, &progress)
                try progress.write(to: database)
                try database.execute("COMMIT")
            } catch {
                // This fails if SQLite has rolled back by itself. The caller gets the first error.
                try? database.execute("ROLLBACK")
                throw error
            }
        }
        self.progress = progress
    }

    private func delete(_ removed: Rows, _ postings: [Posting], _ progress: inout FileProgress) throws(StorageError) {
        for tuple in removed {
            try database.run("DELETE FROM tuples WHERE id = ?", .word(tuple.id))
            progress.tupleSum &-= FileProgress.checksum(of: tuple)
        }
        for posting in postings {
            try database.run("DELETE FROM postings WHERE key = ? AND id = ?", .int(posting.key), .word(posting.id))
            guard database.changedRows == 1 else { throw damage("its index lacks tuple \(posting.id)") }
            progress.postingSum &-= FileProgress.checksum(key: UInt64(bitPattern: posting.key), id: posting.id)
        }
    }

    private func insert(_ added: Rows, _ postings: [Posting], _ progress: inout FileProgress) throws(StorageError) {
        for tuple in added {
            try tuple.bytes.withUnsafeBufferPointer { (bytes) throws(StorageError) in
                _ = try database.run(
                    "INSERT OR IGNORE INTO tuples VALUES (?, ?, ?, ?)", .word(tuple.id), .int(Int64(tuple.space)),
                    .word(tuple.owner), .blob(UnsafeRawBufferPointer(bytes)))
            }
            guard database.changedRows == 1 else { throw damage("it has tuple \(tuple.id), which was deleted") }
            progress.tupleSum &+= FileProgress.checksum(of: tuple)
        }
        for posting in postings {
            try database.run("INSERT OR IGNORE INTO postings VALUES (?, ?)", .int(posting.key), .word(posting.id))
            guard database.changedRows == 1 else {
                throw damage("its index has tuple \(posting.id), which was deleted")
            }
            progress.postingSum &+= FileProgress.checksum(key: UInt64(bitPattern: posting.key), id: posting.id)
        }
    }

    /// In the order of the table, so that each page is written once.
    private func postings(of tuples: Rows) throws(TupleFileError) -> [Posting] {
        var postings: [Posting] = []
        for tuple in tuples {
            let start = postings.count
            let isValid = FileKeys.forEach(of: tuple, by: folder.settings.rule) { key in
                let posting = Posting(key: Int64(bitPattern: key), id: tuple.id)
                // Two fields may have the same key.
                if !postings[start...].contains(posting) { postings.append(posting) }
            }
            guard isValid else { throw .storage(damage("tuple \(tuple.id) is malformed")) }
        }
        postings.sort()
        return postings
    }

    /// A failed write would end the process, because the readers share the file. So a transaction begins only if its worst case fits.
    private func requireRoom(for added: Rows, removing removed: Int, postings: Int) throws(TupleFileError) {
        let pages = try storing { () throws(StorageError) in try database.run("PRAGMA page_count").first ?? 0 }
        let rewritten = UInt64(min(Int64(postings + removed), pages)) * Self.pageBytes
        // New rows are written twice, to the log and to the database, and pages may be half empty.
        let bytes = added.reduce(0) { $0 + $1.bytes.count }
        try folder.requireRoom(for: rewritten + 4 * UInt64(bytes + 32 * postings))
    }

    private func damage(_ detail: String) -> StorageError { StorageError(file.database.path, .damage(detail)) }

    /// See `LeftoverSweep`. This reads the whole file, once after an upgrade.
    func clearLeftovers(goesOn: () -> Bool) throws(TupleFileError) {
        var sweep = LeftoverSweep()
        while database.hasLeftovers {
            guard goesOn() else { throw .stopped }
            // A step needs less than the room that is always kept free.
            try folder.requireRoom(for: 0)
            guard try storing({ () throws(StorageError) in try sweep.step(in: database, tables: ["tuples"]) }) else {
                throw .inUse(path: file.database.path)
            }
        }
    }

    // MARK: - Checking

    /// Reads the whole file, and compares it with its sums.
    /// - Parameter goesOn: is asked now and then.
    func check(goesOn: () -> Bool) throws(TupleFileError) {
        let scan = try CheckedScan(file)
        var last: UInt64 = 0
        while let end = scan.tuples(after: last).last?.id {
            guard goesOn() else { throw .stopped }
            last = end
        }
        try scan.finish()
        var (sum, count, isStopped) = (UInt64(0), 0, false)
        try storing { () throws(StorageError) in
            try database.forEachRow("SELECT key, id FROM postings") { row in
                sum &+= FileProgress.checksum(key: row.word(0), id: row.word(1))
                count += 1
                isStopped = count.isMultiple(of: 1 << 16) && !goesOn()
                return !isStopped
            }
        }
        if isStopped { throw .stopped }
        guard sum == progress.postingSum else { throw .storage(damage(CheckedScan.wrongSum)) }
    }
}
