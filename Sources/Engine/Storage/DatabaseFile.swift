import FileSystems
import Synchronization

/// An SQLite database on a `FileSystem`, with a checksum in each page. `SQLiteDatabase` connects to it.
///
/// - Only one `DatabaseFile` may use a path at a time, and only one of its connections may write. The others may read meanwhile.
/// - A crash keeps the transactions up to some point, which is no earlier than the last checkpoint. Closing writes nothing.
/// - An older version of a page, or of one or two of the three files, counts as damage. The caller must notice an older copy of all three.
/// - After a page was damaged or the file system has failed, all statements fail. The caller must open the file again, or remove it.
package final class DatabaseFile: Sendable {
    /// Faults that tests plant, to show that they would be found.
    enum Mutation: Sendable {
        case ignoresChecksums
        case skipsLogSync
        case skipsDatabaseSync
        case ignoresSyncedLengths
        case ignoresOlderCopies
        case keepsLeftovers
    }

    static let logSuffix = "-wal"
    static let syncedSuffix = "-synced"
    private static let temporarySuffix = ".tmp"

    package let path: String
    let files: any FileSystem
    let mutation: Mutation?
    let logIndex = LogIndexMemory()
    /// Counts how often the log was replaced by an empty file. Connections must then open it again.
    let logGeneration = Atomic(0)
    /// While SQLite reads the log at the start, the page of each frame so far. Nil afterwards.
    let recoveredPages = Mutex<[Int]?>([])
    let currentLog = Mutex(CurrentLog())
    let synced: SyncedFile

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
        if try !Self.exists(path, in: files) {
            try accessing { () throws(FileSystemError) in try Self.create(path, in: files) }
        }
        synced = try SyncedFile(path + Self.syncedSuffix, in: files)
        try recover(
            expecting: mutation == .ignoresSyncedLengths ? SyncedState(pages: 0, frames: 0) : synced.found)
    }

    /// Removes a database, also one that is damaged or incomplete. It must have no connections.
    package static func remove(path: String, in files: any FileSystem) throws(StorageError) {
        try accessing { () throws(FileSystemError) in
            for suffix in ["", logSuffix, syncedSuffix, temporarySuffix] {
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

    private static func exists(_ path: String, in files: any FileSystem) throws(StorageError) -> Bool {
        do throws(StorageError) {
            try reading { () throws(FileSystemError) in try files.open(path, .read).close() }
            return true
        } catch {
            guard case .fileSystem(let cause) = error.cause, cause.code == .notFound else { throw error }
            return false
        }
    }

    /// The database gets its name last, so it never exists without the other two files.
    private static func create(_ path: String, in files: any FileSystem) throws(FileSystemError) {
        var page = PageFormat.firstPage
        page.withUnsafeMutableBytes { PageFormat.seal($0, at: 0) }
        for (suffix, bytes) in [(logSuffix, []), (syncedSuffix, SyncedFile.first.encoded), (temporarySuffix, page)] {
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
    private func recover(expecting synced: SyncedState) throws(StorageError) {
        let logPath = path + Self.logSuffix
        let (bytes, logBytes) = try reading { () throws(FileSystemError) in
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
        let pages = recoveredPages.withLock { $0.take() } ?? []
        // A log that ends too early explains any other problem, unless the disk has failed.
        if case .fileSystem? = problem?.cause, let problem { throw problem }
        guard logIndex.committedFrames >= synced.frames else {
            throw StorageError(logPath, page: max(1, pages.count), .damage(PagedFile.wrongChecksum))
        }
        if mutation != .ignoresOlderCopies {
            try refuseOlderCopies(pagesInLog: pages.prefix(Int(logIndex.committedFrames)))
        }
        if let problem { throw problem }
    }

    /// Checks that the three files are from the same time.
    private func refuseOlderCopies(pagesInLog: ArraySlice<Int>) throws(StorageError) {
        let number = currentLog.withLock { $0.number }
        let fits =
            synced.predatesLogNumbers
            ? number == 0 : synced.found.accepts(log: number, frames: UInt32(pagesInLog.count))
        guard fits || pagesInLog.isEmpty else {
            let detail = "it does not belong to the database's other files: one of them is an older copy"
            throw StorageError(path + Self.logSuffix, .damage(detail))
        }
        let file = try reading { () throws(FileSystemError) in try files.open(path, .read) }
        for page in synced.found.witnesses.map({ Int($0) }) where !pagesInLog.contains(page) {
            // An unreadable page may be a free one. Otherwise its readers report it.
            guard let expected = synced.sum(of: page),
                let found = try? file.wholePage(at: PageFormat.offset(ofPage: page))
            else { continue }
            guard found.sum == expected else { throw StorageError(path, page: page, .damage(PagedFile.outdated)) }
        }
    }

    /// See `SyncedFile.promise`.
    func promise(frames: UInt32) throws(StorageError) {
        try synced.promise(frames: frames, ofLog: currentLog.withLock { $0.number })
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
