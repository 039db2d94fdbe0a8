import Synchronization
import WriteAheadLog

/// An SQLite database on a `FileSystem`, with a checksum in each page. `SQLiteDatabase` connects to it.
///
/// - Only one `DatabaseFile` may use a path at a time, and only one of its connections may write. The others may read meanwhile.
/// - A crash keeps the transactions up to some point, which is no earlier than the last checkpoint. Closing writes nothing.
/// - After a page was damaged or the file system has failed, all statements fail. The caller must open the file again, or remove it.
package final class DatabaseFile: Sendable {
    /// Faults that tests plant, to show that they would be found.
    enum Mutation: Sendable {
        case ignoresChecksums
        case skipsLogSync
        case skipsDatabaseSync
        case ignoresSyncedLengths
    }

    static let logSuffix = "-wal"
    static let lengthsSuffix = "-synced"
    private static let temporarySuffix = ".tmp"

    package let path: String
    let files: any FileSystem
    let mutation: Mutation?
    let logIndex = LogIndexMemory()
    /// Counts how often the log was replaced by an empty file. Connections must then open it again.
    let logGeneration = Atomic(0)
    /// While SQLite reads the log at the start, the frame that it read last. Nil afterwards.
    let recoveredFrame = Mutex<Int?>(1)

    private let lengthsFile: any OpenFile
    /// The lengths in `lengthsFile`, and the number of pages at the last sync of the database.
    private let lengths: Mutex<(stored: SyncedLengths, pages: UInt32)>
    private let firstFailure = Mutex<StorageError?>(nil)
    private let hasFailed = Atomic(false)

    /// Opens a database, and creates it if no file has this path. Its directory must exist.
    package convenience init(path: String, in files: any FileSystem) throws(StorageError) {
        try self.init(path: path, in: files, mutation: nil)
    }

    init(path: String, in files: any FileSystem, mutation: Mutation?) throws(StorageError) {
        self.path = path
        self.files = files
        self.mutation = mutation
        lengthsFile = try accessing { () throws(FileSystemError) in
            try Self.createIfMissing(path, in: files)
            return try files.open(path + Self.lengthsSuffix, .update)
        }
        var stored = try SyncedLengths(readFrom: lengthsFile)
        if mutation == .ignoresSyncedLengths { stored = SyncedLengths(pages: 0, frames: 0) }
        lengths = Mutex((stored, stored.pages))
        try recover(expecting: stored)
    }

    /// Removes a database, also one that is damaged or incomplete. It must have no connections.
    package static func remove(path: String, in files: any FileSystem) throws(StorageError) {
        try accessing { () throws(FileSystemError) in
            for suffix in ["", logSuffix, lengthsSuffix, temporarySuffix] {
                do throws(FileSystemError) {
                    try files.remove(path + suffix)
                } catch {
                    guard error.code == .notFound else { throw error }
                    continue
                }
                // A power cut must not bring the database back without its log. The other files do no harm without it.
                if suffix.isEmpty { try files.syncDirectory(directory(of: path)) }
            }
        }
    }

    // MARK: - Opening

    static func directory(of path: String) -> String {
        path.utf8.lastIndex(of: UInt8(ascii: "/")).map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? "."
    }

    /// The database gets its name last, so it never exists without the other two files.
    private static func createIfMissing(_ path: String, in files: any FileSystem) throws(FileSystemError) {
        do throws(FileSystemError) {
            return try files.open(path, .read).close()
        } catch {
            guard error.code == .notFound else { throw error }
        }
        var page = PageFormat.firstPage
        page.withUnsafeMutableBytes { PageFormat.seal($0, at: 0) }
        let lengths = SyncedLengths(pages: 1, frames: 0).encoded
        for (suffix, bytes) in [(logSuffix, []), (lengthsSuffix, lengths), (temporarySuffix, page)] {
            let file = try files.open(path + suffix, .create)
            defer { file.close() }
            try file.write(bytes, at: 0)
            try file.syncData()
        }
        try files.syncDirectory(directory(of: path))
        try files.rename(path + temporarySuffix, to: path)
        try files.syncDirectory(directory(of: path))
    }

    /// Lets SQLite read the log, and checks that nothing is missing that was synced.
    private func recover(expecting synced: SyncedLengths) throws(StorageError) {
        let logPath = path + Self.logSuffix
        let (bytes, logBytes) = try accessing { () throws(FileSystemError) in
            (try files.open(path, .read).size(), try files.open(logPath, .read).size())
        }
        guard PageFormat.page(at: bytes) > synced.pages else {
            throw StorageError(path, page: PageFormat.page(at: bytes), .damage(PagedFile.cutShort))
        }
        guard PageFormat.frame(at: logBytes) > synced.frames else {
            throw StorageError(logPath, page: PageFormat.frame(at: logBytes), .damage(PagedFile.cutShort))
        }
        var problem: StorageError?
        do throws(StorageError) {
            try SQLiteDatabase(self).run("PRAGMA schema_version")
        } catch {
            problem = error
        }
        let lastFrame = recoveredFrame.withLock { $0.take() }
        // A log that ends too early explains any other problem, unless the disk has failed.
        if case .fileSystem? = problem?.cause, let problem { throw problem }
        guard logIndex.committedFrames >= synced.frames else {
            throw StorageError(logPath, page: lastFrame, .damage(PagedFile.wrongChecksum))
        }
        if let problem { throw problem }
    }

    // MARK: - Synced lengths

    /// The number is stored later, when the log gives up its copies of the pages.
    func databaseWasSynced(pages: UInt32) { lengths.withLock { $0.pages = pages } }

    /// Durably records how many frames of the log must survive a crash.
    func promise(frames: UInt32) throws(StorageError) {
        let (stored, pages) = lengths.withLock { $0 }
        guard frames != stored.frames else { return }
        let new = SyncedLengths(pages: pages, frames: frames)
        try accessing(page: 1) { () throws(FileSystemError) in
            try lengthsFile.write(new.encoded, at: 0)
            try lengthsFile.syncData()
        }
        lengths.withLock { $0.stored = new }
    }

    // MARK: - Failures

    /// The first failure of a page or of the file system. SQLite passes on only a number, and nothing at all if an automatic checkpoint fails.
    package var failure: StorageError? {
        hasFailed.load(ordering: .acquiring) ? firstFailure.withLock { $0 } : nil
    }

    func fail(_ error: StorageError) {
        firstFailure.withLock { $0 = $0 ?? error }
        hasFailed.store(true, ordering: .releasing)
    }
}
