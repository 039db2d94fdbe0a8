internal import CSQLite

/// A connection to a `DatabaseFile`. Used by one thread at a time.
package final class SQLiteDatabase {
    package enum Parameter {
        case int(Int64)
        case text(String)
        /// The memory must stay valid until the statement has ended.
        case blob(UnsafeRawBufferPointer)
    }

    /// A row of a result. It and its blobs are valid only during the visit.
    package struct Row {
        fileprivate let statement: OpaquePointer?

        package func int(_ column: Int32) -> Int64 { sqlite3_column_int64(statement, column) }

        package func blob(_ column: Int32) -> UnsafeRawBufferPointer {
            let start = sqlite3_column_blob(statement, column)
            return UnsafeRawBufferPointer(start: start, count: Int(sqlite3_column_bytes(statement, column)))
        }
    }

    /// The memory of all connections in this process, in bytes.
    package static var memory: Int { Int(sqlite3_memory_used()) }

    /// The number of frames in the log at which a commit begins a checkpoint. Each checkpoint costs five syncs.
    private static let checkpointFrames = 4_000
    /// How long `checkpoint()` waits for readers.
    private static let busyMilliseconds: Int32 = 5_000

    let file: DatabaseFile
    private let system: VirtualFileSystem
    private var handle: OpaquePointer?
    /// Prepared statements by their text. To prepare one costs more than to run it.
    private var prepared: [String: OpaquePointer] = [:]

    /// - Parameter isReadOnly: true for all but one connection. Before 3.51.3, SQLite can corrupt a file if two write or checkpoint at once.
    package init(_ file: DatabaseFile, isReadOnly: Bool = false) throws(StorageError) {
        self.file = file
        system = VirtualFileSystem(file)
        let access = isReadOnly ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE
        // The file system knows the path, so SQLite needs only some name.
        try check(sqlite3_open_v2("database", &handle, access | SQLITE_OPEN_NOMUTEX, system.name))
        sqlite3_busy_timeout(handle, Self.busyMilliseconds)
        // Temporary files would have no checksums. So a statement within a transaction must change few pages: their old contents stay in memory.
        try execute(
            """
            PRAGMA temp_store = MEMORY;
            PRAGMA synchronous = NORMAL;
            PRAGMA secure_delete = ON;
            PRAGMA wal_autocheckpoint = \(Self.checkpointFrames);
            """)
    }

    deinit {
        for statement in prepared.values { sqlite3_finalize(statement) }
        sqlite3_close_v2(handle)
    }

    /// Runs several statements without parameters or results.
    package func execute(_ statements: String) throws(StorageError) {
        try check(sqlite3_exec(handle, statements, nil, nil, nil))
    }

    /// Makes all changes of the body, or none. If the file fails during the commit, either may have happened.
    package func transaction<Result>(_ body: () throws -> Result) throws -> Result {
        try execute("BEGIN")
        do {
            let result = try body()
            try execute("COMMIT")
            return result
        } catch {
            // This fails if SQLite has rolled back by itself. The caller gets the first error.
            try? execute("ROLLBACK")
            throw error
        }
    }

    /// Makes all commits durable, and empties the log. Deleted rows are then in neither file.
    /// - Returns: false if a long read kept the log in use.
    package func checkpoint() throws(StorageError) -> Bool {
        // Cached pages still have their unused bytes, and would carry deleted rows into the next log.
        defer { sqlite3_db_release_memory(handle) }
        return try run("PRAGMA wal_checkpoint(TRUNCATE)") == [0]
    }

    /// Whether release 0.3.0 has written the file, and no `LeftoverSweep` has finished since.
    package var hasLeftovers: Bool { !file.synced.state.isCleared }

    /// - Returns: the first column of each row as an integer; 0 if it is not a number.
    @discardableResult
    package func run(_ statement: String, _ parameters: Parameter...) throws(StorageError) -> [Int64] {
        var rows: [Int64] = []
        try step(statement, parameters) { row in
            rows.append(sqlite3_column_int64(row, 0))
            return true
        }
        return rows
    }

    /// Calls `visit` with each row, until it returns false. It must not run the same statement.
    package func forEachRow(_ statement: String, _ parameters: Parameter..., visit: (Row) -> Bool) throws(StorageError)
    {
        try step(statement, parameters) { visit(Row(statement: $0)) }
    }

    /// The number of rows that the last INSERT, UPDATE or DELETE has changed.
    package var changedRows: Int { Int(sqlite3_changes(handle)) }

    /// - Returns: the columns of each row as texts, with an empty one for NULL.
    package func rows(_ statement: String, _ parameters: Parameter...) throws(StorageError) -> [[String]] {
        var rows: [[String]] = []
        try step(statement, parameters) { row in
            let texts = (0..<sqlite3_column_count(row)).map { column in
                guard let text = sqlite3_column_text(row, column) else { return "" }
                // Programs may write texts with zeros.
                let bytes = UnsafeBufferPointer(start: text, count: Int(sqlite3_column_bytes(row, column)))
                return String(decoding: bytes, as: UTF8.self)
            }
            rows.append(texts)
            return true
        }
        return rows
    }

    private func step(
        _ statement: String, _ parameters: [Parameter], _ visit: (OpaquePointer?) -> Bool
    ) throws(StorageError) {
        let prepared = try prepare(statement)
        defer { sqlite3_reset(prepared) }
        for (index, parameter) in zip(1..., parameters) {
            switch parameter {
            case .int(let number): sqlite3_bind_int64(prepared, Int32(index), number)
            case .text(let text):
                // SQLITE_TRANSIENT: SQLite makes its own copy of the text.
                sqlite3_bind_text(
                    prepared, Int32(index), text, Int32(text.utf8.count),
                    unsafeBitCast(-1, to: sqlite3_destructor_type.self))
            // Without an address, SQLite would store NULL.
            case .blob(let bytes) where bytes.isEmpty: sqlite3_bind_zeroblob(prepared, Int32(index), 0)
            case .blob(let bytes): sqlite3_bind_blob(prepared, Int32(index), bytes.baseAddress, Int32(bytes.count), nil)
            }
        }
        while true {
            let code = sqlite3_step(prepared)
            guard code == SQLITE_ROW else { return try check(code) }
            guard visit(prepared) else { return try check(SQLITE_OK) }
        }
    }

    private func prepare(_ statement: String) throws(StorageError) -> OpaquePointer? {
        if let known = prepared[statement] { return known }
        var new: OpaquePointer?
        let code = sqlite3_prepare_v2(handle, statement, -1, &new, nil)
        prepared[statement] = new
        try check(code)
        return new
    }

    /// The file's failure counts even if SQLite reports success, so that no result rests on a page that could not be read.
    private func check(_ code: Int32) throws(StorageError) {
        if let failure = file.failure { throw failure }
        guard code != SQLITE_OK, code != SQLITE_DONE else { return }
        let message = String(cString: sqlite3_errmsg(handle))
        guard code == SQLITE_CORRUPT || code == SQLITE_NOTADB else {
            throw StorageError(file.path, .statement(message))
        }
        // Whole pages contradict each other, as after a write that the disk has lost.
        let error = StorageError(file.path, .damage(message))
        file.fail(error)
        throw error
    }
}
