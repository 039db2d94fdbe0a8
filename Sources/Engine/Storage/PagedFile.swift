import Synchronization
import WriteAheadLog

/// A database or its log, as one connection has opened it. It adds a checksum to each page that it writes, and checks each page that it reads.
final class PagedFile {
    static let wrongChecksum = "its checksum is wrong"
    static let cutShort = "the file is cut short"

    let database: DatabaseFile
    /// The connection's locks in `DatabaseFile.logIndex`.
    var locks = LogIndexMemory.Held()

    private let isLog: Bool
    private var file: any OpenFile
    private var logGeneration: Int
    private let page = UnsafeMutableRawBufferPointer.allocate(byteCount: PageFormat.pageBytes, alignment: 8)

    init(_ database: DatabaseFile, isLog: Bool) throws(StorageError) {
        self.database = database
        self.isLog = isLog
        logGeneration = database.logGeneration.load(ordering: .acquiring)
        file = try accessing { () throws(FileSystemError) in
            try database.files.open(database.path + (isLog ? DatabaseFile.logSuffix : ""), .update)
        }
    }

    deinit {
        file.close()
        page.deallocate()
        database.logIndex.unlock(.max, &locks)
    }

    func size() throws(StorageError) -> UInt64 {
        try using { (file) throws(FileSystemError) in try file.size() }
    }

    // MARK: - Reading

    func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(StorageError) {
        if buffer.count == PageFormat.pageBytes { return try readPage(into: buffer, at: offset) }
        if isLog {
            if buffer.count == PageFormat.frameBytes { return try readFrame(into: buffer, at: offset) }
            // Headers have SQLite's own checksums.
            return try readBytes(into: buffer, at: offset)
        }
        let start = Int(offset) % PageFormat.pageBytes
        guard start + buffer.count <= PageFormat.pageBytes else { throw unsupported("read across pages") }
        if Int(offset) + buffer.count <= PageFormat.databaseHeaderBytes {
            // SQLite reads the page size before it opens the log. After a power cut, only the log may have a whole first page.
            return buffer.copyBytes(from: PageFormat.firstPage[start..<start + buffer.count])
        }
        try readPage(into: page, at: offset - UInt64(start))
        buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: page[start..<start + buffer.count]))
    }

    private func readPage(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(StorageError) {
        try readBytes(into: buffer, at: offset)
        guard isWhole(buffer, at: offset) else { throw damage(Self.wrongChecksum, at: offset) }
    }

    private func readFrame(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(StorageError) {
        try readBytes(into: buffer, at: offset)
        let isRecovering = database.recoveredFrame.withLock { frame in
            if frame != nil { frame = PageFormat.frame(at: offset) }
            return frame != nil
        }
        let header = PageFormat.frameHeaderBytes
        guard !isWhole(.init(rebasing: buffer[header...]), at: offset + UInt64(header)) else { return }
        guard isRecovering else { throw damage(Self.wrongChecksum, at: offset) }
        // A power cut may have torn this frame. Zeros end the log here, and `DatabaseFile` then checks that no synced frame is lost.
        buffer.initializeMemory(as: UInt8.self, repeating: 0)
    }

    private func readBytes(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(StorageError) {
        let count = try using(at: offset) { (file) throws(FileSystemError) in try file.read(into: buffer, at: offset) }
        // SQLite would take the missing bytes for zeros.
        guard count == buffer.count else { throw damage(Self.cutShort, at: offset) }
    }

    private func isWhole(_ page: UnsafeMutableRawBufferPointer, at offset: UInt64) -> Bool {
        PageFormat.unseal(page, at: offset) || database.mutation == .ignoresChecksums
    }

    // MARK: - Writing

    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(StorageError) {
        var bytes = bytes
        if bytes.count == PageFormat.pageBytes {
            page.copyMemory(from: bytes)
            PageFormat.seal(page, at: offset)
            bytes = UnsafeRawBufferPointer(page)
        } else if isLog, offset == 0, bytes.count == PageFormat.logHeaderBytes {
            // A new header makes all frames invalid. SQLite has copied them to the database, and synced that.
            try database.promise(frames: 0)
        } else if !isLog || bytes.count != PageFormat.frameHeaderBytes {
            throw unsupported("write a part of a page")
        }
        try using(at: offset) { (file) throws(FileSystemError) in try file.write(bytes, at: offset) }
    }

    func sync() throws(StorageError) {
        if database.mutation != (isLog ? .skipsLogSync : .skipsDatabaseSync) {
            try using { (file) throws(FileSystemError) in try file.syncData() }
        }
        if isLog {
            try database.promise(frames: database.logIndex.committedFrames)
        } else {
            database.databaseWasSynced(pages: UInt32(PageFormat.page(at: try size()) - 1))
        }
    }

    /// A `FileSystem` can only empty a file. That is enough, because a database never shrinks without `VACUUM`.
    func truncate(to length: UInt64) throws(StorageError) {
        guard length < (try size()) else { return }
        guard isLog, length == 0 else { throw unsupported("shorten the file") }
        try database.promise(frames: 0)
        try accessing { () throws(FileSystemError) in
            file = try database.files.open(file.path, .create)
            logGeneration = database.logGeneration.add(1, ordering: .releasing).newValue
            // The old frames may contain deleted data, and must not return after a power cut.
            try file.syncData()
            try database.files.syncDirectory(DatabaseFile.directory(of: file.path))
        }
    }

    // MARK: - The open file

    private func using<Result>(
        at offset: UInt64? = nil, _ body: (any OpenFile) throws(FileSystemError) -> Result
    ) throws(StorageError) -> Result {
        // After a failed write or sync, further writes could damage what the files still have.
        if let failure = database.failure { throw failure }
        return try accessing(page: offset.map(number(at:))) { () throws(FileSystemError) in
            if isLog, case let current = database.logGeneration.load(ordering: .acquiring), current != logGeneration {
                file = try database.files.open(file.path, .update)
                logGeneration = current
            }
            return try body(file)
        }
    }

    private func number(at offset: UInt64) -> Int { isLog ? PageFormat.frame(at: offset) : PageFormat.page(at: offset) }

    private func damage(_ detail: String, at offset: UInt64) -> StorageError {
        StorageError(file.path, page: number(at: offset), .damage(detail))
    }

    private func unsupported(_ operation: String) -> StorageError {
        StorageError(file.path, .statement("SQLite tried to \(operation), which is not supported"))
    }
}
