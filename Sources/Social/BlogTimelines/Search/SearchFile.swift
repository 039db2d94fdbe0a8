import BlogModel
import BlogText
import FileSystems
import Foundation
import Localization
import Storage
import Synchronization

/// The file of the search index, and the connections to it. One caller opens, writes and closes it, and any thread may read.
///
/// The file holds only derived data, so it is made anew if it is missing or has another origin. Searches are refused
/// while it is closed or incomplete. They use several connections, so that a slow one does not delay the others.
final class SearchFile: Sendable {
    /// A connection that opens on first use. One caller uses it at a time.
    private final class Connection: Sendable {
        private let open = Mutex<SQLiteDatabase?>(nil)
        private let isReadOnly: Bool

        init(isReadOnly: Bool) { self.isReadOnly = isReadOnly }

        func use<Result: Sendable>(
            _ file: SearchFile, _ body: @Sendable (SQLiteDatabase) throws -> Result
        ) throws -> Result {
            try open.withLock { try use(&$0, file, body) }
        }

        /// - Returns: nil if somebody else uses the connection.
        func useIfFree<Result: Sendable>(
            _ file: SearchFile, _ body: @Sendable (SQLiteDatabase) throws -> Result
        ) throws -> Result? {
            try open.withLockIfAvailable { try use(&$0, file, body) }
        }

        private func use<Result: Sendable>(
            _ open: inout SQLiteDatabase?, _ file: SearchFile, _ body: @Sendable (SQLiteDatabase) throws -> Result
        ) throws -> Result {
            let database = try open ?? file.connect(isReadOnly: isReadOnly)
            open = database
            return try body(database)
        }

        func close() { open.withLock { $0 = nil } }
    }

    /// The answer to searches while the file is closed or incomplete.
    static var notReady: BlogError { BlogError(.notReady, "The posts are still being indexed. Try again in a moment.") }

    private static let form = "words \(SearchWords.version) in parts"

    private let path: String
    private let isTemporary: Bool
    private let files: any FileSystem
    private let origin: String
    private let file = Mutex<DatabaseFile?>(nil)
    private let writing = Connection(isReadOnly: false)
    /// A search for a rare word between common ones takes long, and others need not wait for it.
    private let reading = (0..<3).map { _ in Connection(isReadOnly: true) }
    private let nextReader = Atomic<Int>(0)

    /// - Parameters:
    ///   - directory: nil for a temporary file.
    ///   - restored: the time of the last restore or recovery. Either may have undone changes that an older file has.
    init(directory: String?, restored: WallTime?, in files: any FileSystem) {
        self.files = files
        isTemporary = directory == nil
        path =
            directory.map { "\($0)/search.sqlite" }
            ?? "\(NSTemporaryDirectory())/starling-search-\(UInt64.random(in: 1 ... .max)).sqlite"
        origin = "\(Self.form), restored \(restored ?? .epoch)"
    }

    // Nobody is left to hear of a failure.
    deinit { if isTemporary { try? DatabaseFile.remove(path: path, in: files) } }

    // MARK: - Opening and closing

    /// Opens the file unless it is open. It is made anew if it is missing, or if it has another `origin`.
    /// - Parameter onUpgrade: called before the file of another release is deleted.
    /// - Returns: whether an existing file was opened.
    func open(onUpgrade: () -> Void = {}) throws -> Bool {
        guard file.withLock({ $0 == nil }) else { return false }
        try removeFileOfEarlierRelease(onUpgrade)
        let opened = try DatabaseFile(path: path, in: files)
        file.withLock { $0 = opened }
        let known = try write { [origin] database in
            try database.execute(SQLiteDatabase.searchTables)
            if let known = try database.rows("SELECT origin FROM origin").first { return Optional(known[0]) }
            try database.run("INSERT INTO origin VALUES (?)", .text(origin))
            return nil
        }
        guard let known, known != origin else { return known != nil }
        if !known.hasPrefix(Self.form) { onUpgrade() }
        try discard()
        return try open()
    }

    /// Waits for the searches that are in flight.
    func close() {
        file.withLock { $0 = nil }
        for connection in [writing] + reading { connection.close() }
    }

    func discard() throws {
        close()
        try DatabaseFile.remove(path: path, in: files)
    }

    /// The files of releases up to 0.2.0 have no checksums. Those releases trust a file only if their note lies beside it. So they discard ours
    /// after a downgrade, and the note must go last.
    private func removeFileOfEarlierRelease(_ onUpgrade: () -> Void) throws {
        let note = path + ".boot"
        guard try isFound({ try files.open(note, .read).close() }) else { return }
        onUpgrade()
        try DatabaseFile.remove(path: path, in: files)
        for other in [path + "-shm", note] { _ = try isFound { try files.remove(other) } }
    }

    private func isFound(_ operation: () throws -> Void) throws -> Bool {
        do {
            try operation()
            return true
        } catch let error as FileSystemError where error.code == .notFound {
            return false
        }
    }

    private func connect(isReadOnly: Bool) throws -> SQLiteDatabase {
        guard let file = file.withLock({ $0 }) else { throw Self.notReady }
        return try SQLiteDatabase(file, isReadOnly: isReadOnly)
    }

    // MARK: - Using

    /// See `DatabaseFile.failure`.
    var failure: StorageError? { file.withLock { $0?.failure } }

    /// Runs the body as one transaction.
    func write<Result: Sendable>(_ body: @Sendable (SQLiteDatabase) throws -> Result) throws -> Result {
        try writing.use(self) { database in try database.transaction { try body(database) } }
    }

    /// Makes all transactions durable, and removes the former contents of pages from the log.
    /// - Returns: false if a long search was in the way.
    func checkpoint() throws -> Bool { try writing.use(self) { try $0.checkpoint() } }

    func read<Result: Sendable>(_ body: @Sendable (SQLiteDatabase) throws -> Result) throws -> Result {
        // The first connections are preferred, because their caches have what was read last.
        for connection in reading { if let result = try connection.useIfFree(self, body) { return result } }
        let next = nextReader.wrappingAdd(1, ordering: .relaxed).newValue
        return try reading[Int(next.magnitude % UInt(reading.count))].use(self, body)
    }
}
