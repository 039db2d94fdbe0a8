import FileSystems
import Glibc
import Storage
import Synchronization

/// The bytes of a chunk or a branch. An array shares them with its table until that changes them.
package protocol BlobBytes {
    func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) rethrows -> Result
}

extension ContiguousArray: BlobBytes {}

/// One file of the index: numbered blobs, and a head that leads to them. The first save creates it. One caller saves, and any thread may read.
package final class IndexFile: Sendable {
    package typealias NewBlob = (id: Int64, save: UInt32, bytes: any BlobBytes & Sendable)

    /// The contents of one transaction.
    package struct Changes: Sendable {
        package var save: UInt32
        package var removed: [Int64]
        package var blobs: [NewBlob] = []
        /// Nil while no start may use the file.
        package var head: [UInt8]?

        package init(save: UInt32, removed: [Int64], blobs: [NewBlob] = [], head: [UInt8]? = nil) {
            self.save = save
            self.removed = removed
            self.blobs = blobs
            self.head = head
        }
    }

    /// The number of the blob with the head.
    private static let headID: Int64 = 0
    /// How often a read is repeated while the process has no free descriptor, and the pause before each attempt.
    private static let attemptsWithoutDescriptors = 200
    private static let pauseMicroseconds: UInt32 = 50_000

    package let path: String
    private let files: any FileSystem
    private let endProcess: @Sendable (String) -> Never
    /// Both connections are open, or neither is. A caller that needs both locks `writer` first.
    private let writer = Mutex<SQLiteDatabase?>(nil)
    private let reader = Mutex<SQLiteDatabase?>(nil)
    /// Whether the file stays when this object ends.
    package let isKept = Atomic(false)

    /// - Parameter endProcess: is called with the reason if the file cannot be read.
    package init(path: String, in files: any FileSystem, endProcess: @escaping @Sendable (String) -> Never) {
        self.path = path
        self.files = files
        self.endProcess = endProcess
    }

    deinit {
        guard !isKept.load(ordering: .acquiring) else { return }
        writer.withLock { close(&$0) }
        // If this fails, the next start removes the file.
        try? DatabaseFile.remove(path: path, in: files)
    }

    // MARK: - Connections

    private func close(_ writer: inout SQLiteDatabase?) {
        writer = nil
        reader.withLock { $0 = nil }
    }

    /// Opens the file unless it is open. After a failure it is closed, because its connections would refuse all further statements.
    private func withWriter<Result: Sendable>(_ body: @Sendable (SQLiteDatabase) throws -> Result) throws -> Result {
        try writer.withLock { writer in
            do {
                if let writer { return try body(writer) }
                let file = try DatabaseFile(path: path, in: files)
                let database = try SQLiteDatabase(file)
                try database.execute("CREATE TABLE IF NOT EXISTS blobs (id INTEGER PRIMARY KEY, save, bytes)")
                try reader.withLock { $0 = try SQLiteDatabase(file, isReadOnly: true) }
                writer = database
                return try body(database)
            } catch {
                close(&writer)
                throw error
            }
        }
    }

    // MARK: - Reading

    private typealias Blob = (save: Int64, bytes: [UInt8])

    private static func blob(_ id: Int64, in database: SQLiteDatabase) throws -> Blob? {
        var found: Blob?
        try database.forEachRow("SELECT save, bytes FROM blobs WHERE id = ?", .int(id)) { row in
            found = (row.int(0), [UInt8](row.blob(1)))
            return false
        }
        return found
    }

    /// - Returns: nil if the file was never complete.
    package func readHead() throws -> [UInt8]? { try withWriter { try Self.blob(Self.headID, in: $0)?.bytes } }

    /// Never fails: a row that is missing from the index could reveal a private post, so the process ends instead.
    package func read(_ id: Int64, savedIn save: UInt32, count: Int) -> [UInt8] {
        // A failure of this connection may come from a write, as on a full disk. The second attempt tells.
        let known = try? reader.withLock { reader in try reader.flatMap { try Self.blob(id, in: $0) } }
        guard let blob = known ?? readAgain(id), blob.save == Int64(save), blob.bytes.count == count else {
            giveUp(StorageError(path, .damage("blob \(id) is not the one that was written last")))
        }
        return blob.bytes
    }

    private func readAgain(_ id: Int64) -> Blob? {
        var rest = Self.attemptsWithoutDescriptors
        while true {
            writer.withLock { close(&$0) }
            do {
                return try withWriter { try Self.blob(id, in: $0) }
            } catch {
                guard case .fileSystem(let cause)? = (error as? StorageError)?.cause, cause.isTooManyOpen, rest > 0
                else { giveUp(error) }
                rest -= 1
                usleep(Self.pauseMicroseconds)
            }
        }
    }

    /// Removes the file, so that the next start rebuilds it, and ends the process.
    package func giveUp(_ error: any Error) -> Never {
        do {
            try DatabaseFile.remove(path: path, in: files)
        } catch let other {
            endProcess("its index cannot be read: \(error). Remove that file, because the server could not: \(other)")
        }
        endProcess("its index cannot be read: \(error). The file was removed, and the next start rebuilds it")
    }

    // MARK: - Saving

    /// Writes all of the changes, or none. They survive the end of the process, but a power cut only after `checkpoint`.
    package func write(_ changes: Changes) throws {
        try saving { database in
            try database.transaction {
                for id in changes.removed { try database.run("DELETE FROM blobs WHERE id = ?", .int(id)) }
                for blob in changes.blobs.sorted(by: { $0.id < $1.id }) { try Self.put(blob, in: database) }
                guard let head = changes.head else { return }
                try Self.put((Self.headID, changes.save, ContiguousArray(head)), in: database)
            }
        }
    }

    private static func put(_ blob: NewBlob, in database: SQLiteDatabase) throws {
        _ = try blob.bytes.withUnsafeBytes { bytes in
            try database.run(
                "INSERT OR REPLACE INTO blobs VALUES (?, ?, ?)", .int(blob.id), .int(Int64(blob.save)), .blob(bytes))
        }
    }

    /// See `SQLiteDatabase.checkpoint`.
    package func checkpoint() throws -> Bool { try saving { try $0.checkpoint() } }

    private func saving<Result: Sendable>(_ body: @Sendable (SQLiteDatabase) throws -> Result) throws -> Result {
        do {
            return try withWriter(body)
        } catch let error as StorageError {
            if case .damage = error.cause { giveUp(error) }
            throw error
        }
    }
}
