import FileSystems
import Simulation
import Synchronization
import Testing

@testable import Storage

@Suite("A database on a disk with passing read errors")
struct ReadErrorTests {
    /// Fails some of the operations that open, measure or read a file.
    private final class ShakyDisk: FileSystem {
        final class File: OpenFile {
            let file: SimulatedFile
            let disk: ShakyDisk

            init(_ file: SimulatedFile, _ disk: ShakyDisk) { (self.file, self.disk) = (file, disk) }

            var path: String { file.path }
            func allocate(_ length: UInt64) throws(FileSystemError) { try file.allocate(length) }
            func syncData() throws(FileSystemError) { try file.syncData() }
            func close() { file.close() }
            func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileSystemError) {
                try file.write(bytes, at: offset)
            }

            func size() throws(FileSystemError) -> UInt64 {
                try disk.shake("examine", path, .inputOutput)
                return try file.size()
            }

            func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(FileSystemError) -> Int {
                try disk.shake("read", path, .inputOutput)
                return try file.read(into: buffer, at: offset)
            }
        }

        let disk: SimulatedFileSystem
        let failing: Range<Int>
        let count = Atomic(0)

        init(_ disk: SimulatedFileSystem, failing: Range<Int>) { (self.disk, self.failing) = (disk, failing) }

        func shake(_ operation: String, _ path: String, _ code: FileSystemError.Code) throws(FileSystemError) {
            if failing.contains(count.add(1, ordering: .relaxed).oldValue) {
                throw FileSystemError(operation, path, code, "shaky")
            }
        }

        func open(_ path: String, _ access: FileAccess) throws(FileSystemError) -> File {
            try shake("open", path, .notPermitted)
            return File(try disk.open(path, access), self)
        }

        func createDirectory(_ path: String) throws(FileSystemError) { try disk.createDirectory(path) }
        func list(_ directory: String) throws(FileSystemError) -> [String] { try disk.list(directory) }
        func rename(_ path: String, to new: String) throws(FileSystemError) { try disk.rename(path, to: new) }
        func remove(_ path: String) throws(FileSystemError) { try disk.remove(path) }
        func syncDirectory(_ path: String) throws(FileSystemError) { try disk.syncDirectory(path) }
        func freeBytes(at path: String) throws(FileSystemError) -> UInt64 { try disk.freeBytes(at: path) }
        func lock(_ path: String, holder: String) throws(FileSystemError) -> SimulatedLock {
            try disk.lock(path, holder: holder)
        }
    }

    private func filled() throws -> Ledger {
        let ledger = try Ledger(seed: 1)
        let database = try SQLiteDatabase(ledger.open())
        try ledger.commit(1, to: database)
        #expect(try database.checkpoint())
        try ledger.commit(2, to: database)
        return ledger
    }

    @Test("reads everything, whichever operation fails once")
    func passing() throws {
        let ledger = try filled()
        for operation in 0... {
            let disk = ShakyDisk(ledger.disk, failing: operation..<operation + 1)
            #expect(try ledger.transactions(in: SQLiteDatabase(DatabaseFile(path: Ledger.path, in: disk))) == 2)
            if disk.count.load(ordering: .relaxed) <= operation { break }
        }
    }

    @Test("takes a lasting error neither for a missing file nor for the end of the log")
    func lasting() throws {
        let ledger = try filled()
        #expect(throws: StorageError.self) {
            try DatabaseFile(path: Ledger.path, in: ShakyDisk(ledger.disk, failing: 0..<5))
        }
        #expect(try ledger.transactions() == 2)
        #expect(ledger.disk.makeUnreadable(Ledger.logPath, at: 9_000))
        let error = try #require(throws: StorageError.self) { try ledger.open() }
        guard case .fileSystem = error.cause else { throw error }
    }
}
