import HexCoding
import Storage
import Synchronization
import TupleSpace
import WriteAheadLog

/// The tuple files in a data directory. A state needs at most one. A server that receives a snapshot has two for a while.
package final class TupleFolder: Sendable {
    package struct Settings: Sendable {
        /// A full snapshot with more bytes does not fit into memory, so its tuples are loaded into a new file.
        package var spilledAbove = UInt64.max
        /// No write leaves less room on the disk.
        package var freeBytesKept: UInt64 = 0
        /// The time after which a move compares the whole file with its checksums.
        package var checkMilliseconds: UInt64 = 86_400_000
        package var rowsPerCommit = 100_000
        /// Only tests change these.
        package var rule = DiskRule.standard
        package var tupleMutations: TupleMutations = []
        package var mutations: StorageMutations = []

        package init() {}
    }

    private struct Opened {
        let name: UInt64
        weak var file: TupleFile?
    }

    private static let prefix = "tuples-"
    private static let suffix = ".sqlite"

    let path: String
    let files: any FileSystem
    let settings: Settings
    private let onFailure: @Sendable (String) -> Void
    private let onCheck: @Sendable (_ file: String) -> Void
    /// The lock also keeps a file from being removed while it is opened.
    private let opened = Mutex<[Opened]>([])

    /// - Parameter onFailure: called, on any thread, when a file that a state uses cannot be read or written. A read then finds nothing, so this
    ///   must not let the caller's results leave the process.
    /// - Parameter onCheck: called again and again while a file that has failed before is read as a whole.
    package init(
        _ path: String, files: any FileSystem, settings: Settings,
        onCheck: @escaping @Sendable (_ file: String) -> Void = { _ in },
        onFailure: @escaping @Sendable (String) -> Void
    ) {
        self.path = path
        self.files = files
        self.settings = settings
        self.onFailure = onFailure
        self.onCheck = onCheck
    }

    private func file(_ name: UInt64) -> String {
        "\(path)/\(Self.prefix)\(Hex.encode(name))\(Self.suffix)"
    }

    func requireRoom(for bytes: UInt64) throws(TupleFileError) {
        let free = try accessing { () throws(FileSystemError) in try files.freeBytes(at: path) }
        let needed = bytes + settings.freeBytesKept
        guard free >= needed else { throw .noRoom(path: path, needed: needed, free: free) }
    }

    // MARK: - Opening

    /// Makes an empty file, in place of any that has this name.
    func create(_ name: UInt64) throws(TupleFileError) -> TupleFile {
        try opened.withLock { (opened) throws(TupleFileError) in
            guard !opened.contains(where: { $0.name == name && $0.file != nil }) else { throw .inUse(path: file(name)) }
            try remove(name)
            return try storing { () throws(StorageError) in
                let database = try DatabaseFile(path: file(name), in: files)
                try FileProgress.createTables(in: SQLiteDatabase(database))
                return try register(name, database, in: &opened)
            }
        }
    }

    /// Opens the file of a thin snapshot.
    /// - Parameter index: the log index of the snapshot's state.
    func open(_ reference: TupleFileReference, at index: UInt64) throws(TupleFileError) -> (TupleFile, FileProgress) {
        let file = file(reference.name)
        let names = try accessing { () throws(FileSystemError) in try files.list(path) }.map { "\(path)/\($0)" }
        guard names.contains(file) else { throw .lost("\(file) is missing") }
        if FailureMark.allCases.contains(where: { names.contains(file + $0.rawValue) }) { try recheck(reference.name) }
        let found: (file: TupleFile, progress: FileProgress)
        do throws(StorageError) {
            found = try opened.withLock { (opened) throws(StorageError) in
                let database = try DatabaseFile(path: file, in: files)
                let progress = try FileProgress(of: database, SQLiteDatabase(database))
                return (try register(reference.name, database, in: &opened), progress)
            }
        } catch {
            throw error.isLoss ? .lost(error.description) : .storage(error)
        }
        if let mismatch = found.progress.mismatch(with: reference, at: index),
            !settings.mutations.contains(.anyTupleFileFits)
        {
            throw found.progress.deleting > index ? .overtaken("\(file) \(mismatch)") : .lost("\(file) \(mismatch)")
        }
        return found
    }

    /// Reads all of a marked file, and removes the mark if it is sound. The error may have passed, or an operator may have put an intact copy back.
    private func recheck(_ name: UInt64) throws(TupleFileError) {
        let path = file(name)
        do throws(TupleFileError) {
            let file = try storing { () throws(StorageError) in
                try TupleFile(name: name, DatabaseFile(path: path, in: files)) { _, _ in }
            }
            try TupleFileWriter(file, in: self).check {
                onCheck(path)
                return true
            }
            // The sums cover neither the list of free pages nor the order of the trees.
            let verdict: String = try storing { () throws(StorageError) in
                try SQLiteDatabase(file.database).rows("PRAGMA quick_check(1)").joined().joined()
            }
            if let failure = file.database.failure { throw .storage(failure) }
            guard verdict == "ok" else { throw .storage(StorageError(path, .damage(verdict))) }
        } catch .storage(let error) where error.isLoss {
            throw .lost(error.description)
        }
        try FailureMark.removeAll(beside: path, in: self)
    }

    private func register(_ name: UInt64, _ database: DatabaseFile, in opened: inout [Opened]) throws(StorageError)
        -> TupleFile
    {
        let file = try TupleFile(name: name, database) { [self] file, error in
            FailureMark(error)?.write(error.description, beside: file.database.path, in: self)
            onFailure(error.description)
        }
        opened = opened.filter { $0.file != nil } + [Opened(name: name, file: file)]
        return file
    }

    // MARK: - Removing

    /// Removes the files that are neither open nor needed by a start.
    /// - Parameter needed: reads the names of the latter from the disk. It is called only if a file is not open, and if it throws, all files stay.
    func removeAll(except needed: () throws(TupleFileError) -> Set<UInt64>) throws(TupleFileError) {
        try opened.withLock { (opened) throws(TupleFileError) in
            // This comes first. Only an open file can be named by a snapshot that is written meanwhile.
            let closed = try names().subtracting(opened.filter { $0.file != nil }.map(\.name))
            guard !closed.isEmpty else { return }
            for name in try closed.subtracting(needed()).sorted() { try remove(name) }
        }
    }

    /// The names of all tuple files, also of incomplete ones.
    func names() throws(TupleFileError) -> Set<UInt64> {
        let listed = try accessing { () throws(FileSystemError) in try files.list(path) }
        return Set(
            listed.filter { $0.hasPrefix(Self.prefix) }.compactMap {
                UInt64($0.dropFirst(Self.prefix.count).prefix(16), radix: 16)
            })
    }

    private func remove(_ name: UInt64) throws(TupleFileError) {
        try storing { () throws(StorageError) in try DatabaseFile.remove(path: file(name), in: files) }
        try FailureMark.removeAll(beside: file(name), in: self)
    }
}
