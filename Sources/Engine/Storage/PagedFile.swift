import FileSystems
import Synchronization

/// A database or its log, as one connection has opened it. It adds a checksum to each page that it writes, and checks each page that it reads.
final class PagedFile {
    static let wrongChecksum = "its checksum is wrong"
    static let cutShort = "the file is cut short"
    static let outdated =
        "it is not what was written last, as after a write that the disk has lost, or if a file is an older copy"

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
        file = try reading { () throws(FileSystemError) in
            try database.files.open(database.path + (isLog ? DatabaseFile.logSuffix : ""), .update)
        }
    }

    deinit {
        file.close()
        page.deallocate()
        database.logIndex.unlock(.max, &locks)
    }

    func size() throws(StorageError) -> UInt64 {
        let file = try usableFile()
        return try reading { () throws(FileSystemError) in try file.size() }
    }

    // MARK: - Reading

    func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(StorageError) {
        if buffer.count == PageFormat.pageBytes { return try readPage(into: buffer, at: offset) }
        if isLog {
            if buffer.count == PageFormat.frameBytes { return try readFrame(into: buffer, at: offset) }
            // Headers have SQLite's own checksums.
            try readBytes(into: buffer, at: offset)
            if offset == 0, buffer.count == PageFormat.logHeaderBytes {
                let log = CurrentLog(header: UnsafeRawBufferPointer(buffer))
                database.currentLog.withLock { $0 = log }
            }
            return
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
        let (number, sum) = (number(at: offset), PageFormat.storedSum(of: buffer))
        guard isWhole(buffer, at: offset) else { throw damage(Self.wrongChecksum, at: offset) }
        let expected = isLog ? database.currentLog.withLock { $0.sums[number] } : database.synced.sum(of: number)
        guard sum == expected ?? sum || database.mutation == .ignoresOlderCopies else {
            throw damage(Self.outdated, at: offset)
        }
    }

    private func readFrame(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(StorageError) {
        try readBytes(into: buffer, at: offset)
        let number = UnsafeRawBufferPointer(buffer).bigEndian(at: 0, count: 4)
        let isRecovering = database.recoveredPages.withLock { pages in
            // Only consecutive frames from the first can be committed.
            if pages?.count == PageFormat.frame(at: offset) - 1 { pages?.append(number) }
            return pages != nil
        }
        let header = PageFormat.frameHeaderBytes
        guard !isWhole(.init(rebasing: buffer[header...]), at: offset + UInt64(header)) else { return }
        guard isRecovering else { throw damage(Self.wrongChecksum, at: offset) }
        // A power cut may have torn this frame. Zeros end the log here, and `DatabaseFile` then checks that no synced frame is lost.
        buffer.initializeMemory(as: UInt8.self, repeating: 0)
    }

    private func readBytes(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(StorageError) {
        let file = try usableFile()
        let count = try reading(page: number(at: offset)) { () throws(FileSystemError) in
            try file.read(into: buffer, at: offset)
        }
        // SQLite would take the missing bytes for zeros.
        guard count == buffer.count else { throw damage(Self.cutShort, at: offset) }
    }

    private func isWhole(_ page: UnsafeMutableRawBufferPointer, at offset: UInt64) -> Bool {
        PageFormat.unseal(page, at: offset) || database.mutation == .ignoresChecksums
    }

    // MARK: - Writing

    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(StorageError) {
        let file = try usableFile()
        let copy = UnsafeMutableRawBufferPointer(rebasing: page.prefix(bytes.count))
        guard copy.count == bytes.count else { throw unsupported("write across pages") }
        copy.copyMemory(from: bytes)
        if bytes.count == PageFormat.pageBytes {
            sealPage(at: offset)
        } else if isLog, offset == 0, bytes.count == PageFormat.logHeaderBytes {
            // A new header makes all frames invalid. SQLite has copied them to the database, and synced that.
            try database.promise(frames: 0)
            let log = CurrentLog(numbering: copy, database.synced.state.nextLog)
            database.currentLog.withLock { $0 = log }
        } else if isLog, bytes.count == PageFormat.frameHeaderBytes {
            database.currentLog.withLock { $0 }.correctSalts(inFrameHeader: copy)
        } else {
            throw unsupported("write a part of a page")
        }
        try accessing(page: number(at: offset)) { () throws(FileSystemError) in
            try file.write(UnsafeRawBufferPointer(copy), at: offset)
        }
    }

    private func sealPage(at offset: UInt64) {
        // In the log, SQLite's own checksums cover the unused bytes. A checkpoint empties that file.
        if !isLog, database.mutation != .keepsLeftovers,
            let tree = TreePage(UnsafeRawBufferPointer(page), among: database.logIndex.committedPages)
        {
            for range in tree.unused { page[range].initializeMemory(as: UInt8.self, repeating: 0) }
        }
        PageFormat.seal(page, at: offset)
        let (number, sum) = (number(at: offset), PageFormat.storedSum(of: page))
        if isLog {
            database.currentLog.withLock { $0.sums.set(sum, of: number) }
        } else {
            database.synced.pageWasWritten(number, sum: sum)
        }
    }

    func sync() throws(StorageError) {
        if database.mutation != (isLog ? .skipsLogSync : .skipsDatabaseSync) {
            let file = try usableFile()
            try accessing { () throws(FileSystemError) in try file.syncData() }
        }
        if isLog {
            try database.promise(frames: database.logIndex.committedFrames)
        } else {
            database.synced.databaseWasSynced(pages: UInt32(PageFormat.page(at: try size()) - 1))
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

    private func usableFile() throws(StorageError) -> any OpenFile {
        // After a failed write or sync, further writes could damage what the files still have.
        if let failure = database.failure { throw failure }
        if isLog, case let current = database.logGeneration.load(ordering: .acquiring), current != logGeneration {
            file = try reading { () throws(FileSystemError) in try database.files.open(file.path, .update) }
            logGeneration = current
        }
        return file
    }

    private func number(at offset: UInt64) -> Int { isLog ? PageFormat.frame(at: offset) : PageFormat.page(at: offset) }

    private func damage(_ detail: String, at offset: UInt64) -> StorageError {
        StorageError(file.path, page: number(at: offset), .damage(detail))
    }

    private func unsupported(_ operation: String) -> StorageError {
        StorageError(file.path, .statement("SQLite tried to \(operation), which is not supported"))
    }
}
