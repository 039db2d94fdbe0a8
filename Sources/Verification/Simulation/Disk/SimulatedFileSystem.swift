import Synchronization
import WriteAheadLog

/// The disk of a simulated server. It keeps the promises of a file system, and simulates the faults of real disks on demand.
///
/// It has two versions of everything: that in the page cache and that on the medium. Syncing a file or a directory copies the
/// first one to the second. `crash` drops the cache, after some unsynced sectors and names have reached the medium in any order.
/// All random decisions depend on the seed.
///
/// Any thread may use it. Files that were opened before a crash belong to the dead process, so using them is an error.
package final class SimulatedFileSystem: FileSystem {
    /// The size of a sector. A crash keeps or loses a sector as a whole, as on a real disk.
    package static let sector = SimulatedContents.sector

    let disk: Mutex<SimulatedDisk>

    /// - Parameter capacity: the maximum size of all files, in bytes.
    package init(seed: UInt64, capacity: UInt64 = .max) {
        disk = Mutex(SimulatedDisk(seed: seed, capacity: capacity))
    }

    package func open(_ path: String, _ access: FileAccess) throws(FileSystemError) -> SimulatedFile {
        let (file, life) = try disk.withLock { (disk) throws(FileSystemError) in
            (try disk.open(path, access), disk.life)
        }
        return SimulatedFile(path: path, number: file, life: life, system: self)
    }

    package func createDirectory(_ path: String) throws(FileSystemError) {
        try disk.withLock { (disk) throws(FileSystemError) in try disk.createDirectory(path) }
    }

    package func list(_ directory: String) throws(FileSystemError) -> [String] {
        try disk.withLock { (disk) throws(FileSystemError) in try disk.list(directory) }
    }

    package func rename(_ path: String, to newPath: String) throws(FileSystemError) {
        try disk.withLock { (disk) throws(FileSystemError) in try disk.rename(path, to: newPath) }
    }

    package func remove(_ path: String) throws(FileSystemError) {
        try disk.withLock { (disk) throws(FileSystemError) in try disk.remove(path) }
    }

    package func syncDirectory(_ path: String) throws(FileSystemError) {
        try disk.withLock { (disk) throws(FileSystemError) in try disk.syncDirectory(path) }
    }

    package func freeBytes(at path: String) throws(FileSystemError) -> UInt64 {
        disk.withLock { $0.free }
    }

    package func lock(_ path: String, holder: String) throws(FileSystemError) -> SimulatedLock {
        let life = try disk.withLock { (disk) throws(FileSystemError) in
            try disk.takeLock(path, holder: holder)
            return disk.life
        }
        return SimulatedLock(path: path, life: life, system: self)
    }

    // MARK: - Faults

    /// How a crash treats unsynced sectors and names.
    package enum CrashLoss: CaseIterable, Sendable {
        /// All are lost.
        case everything
        /// All are kept, because only the process has died, and not the machine.
        case nothing
        /// Some are lost at random.
        case some
    }

    /// Ends the process that used the disk. Its open files and locks are gone.
    package func crash(_ loss: CrashLoss = .some) {
        disk.withLock { $0.crash(loss) }
    }

    /// A copy of the whole disk.
    var contents: SimulatedDisk { disk.withLock { $0 } }

    /// Ends the process that used the disk, and restores an earlier state, as after a power loss at that time.
    func putBack(_ earlier: SimulatedDisk) {
        disk.withLock { disk in
            let life = disk.life
            disk = earlier
            disk.life = life
            disk.crash(.everything)
        }
    }

    /// Makes the next data sync after `count` successful ones fail. A part of the data is lost, but the page cache still contains it and counts it as
    /// written. So a later sync succeeds without writing it.
    package func failSync(after count: Int = 0) {
        disk.withLock { $0.syncsUntilFailure = count }
    }

    package func failNextSync() { failSync() }

    /// Makes the next write after `count` successful ones fail. Some of its sectors are written.
    package func failWrite(after count: Int = 0) {
        disk.withLock { $0.writesUntilFailure = count }
    }

    /// Ends the process after `count` more changes (writes, syncs, new names). All later ones fail until `crash`. With every possible count, a test
    /// can stop a procedure at each of its steps.
    package func endProcess(after count: Int) {
        disk.withLock { $0.changesUntilEnd = count }
    }

    /// The number of attempted changes.
    package var changeCount: Int { disk.withLock { $0.changes } }

    /// Makes the next directory sync fail. It makes no name durable.
    package func failNextDirectorySync(_ code: FileSystemError.Code = .inputOutput) {
        disk.withLock { $0.failsNextDirectorySync = code }
    }

    /// Makes every attempt to open a file fail with this error. Nil ends this.
    package func refuseToOpen(_ code: FileSystemError.Code?) {
        disk.withLock { $0.refusesToOpen = code }
    }

    /// Makes every write need new space, as on ZFS, or on btrfs after a snapshot. This includes overwriting data, even in reserved space.
    package func makeCopyOnWrite() {
        disk.withLock { $0.isCopyOnWrite = true }
    }

    /// Changes the maximum size of all files, in bytes. Existing data stays, even if it is larger.
    package func setCapacity(_ bytes: UInt64) {
        disk.withLock { $0.capacity = bytes }
    }

    package var usedBytes: UInt64 { disk.withLock { $0.used } }

    /// Inverts one bit, on the medium and in the cache.
    /// - Returns: false if the byte does not exist.
    @discardableResult
    package func rot(_ path: String, at offset: Int, bit: Int = 0) -> Bool {
        disk.withLock { $0.rot(path, at: offset, bit: bit) }
    }

    /// Makes reads of this byte fail, even if the file gets another name.
    /// - Returns: false if the file does not exist.
    @discardableResult
    package func makeUnreadable(_ path: String, at offset: UInt64) -> Bool {
        disk.withLock { $0.makeUnreadable(path, at: offset) }
    }

    /// Makes the next `count` data syncs take long. This type does not know the virtual time. The caller gets the number of slow syncs from
    /// `takeStalls`, and delays their completion.
    package func stallSyncs(_ count: Int) {
        disk.withLock { $0.stallsAhead = count }
    }

    /// The number of slow data syncs since the last call.
    package func takeStalls() -> Int {
        disk.withLock { disk in
            defer { disk.stalls = 0 }
            return disk.stalls
        }
    }

    /// The number of data syncs, for measuring group commit.
    package var syncCount: Int { disk.withLock { $0.syncs } }
}

package final class SimulatedFile: OpenFile {
    package let path: String
    private let number: Int
    private let life: Int
    private let system: SimulatedFileSystem
    private let isClosed = Atomic(false)

    init(path: String, number: Int, life: Int, system: SimulatedFileSystem) {
        self.path = path
        self.number = number
        self.life = life
        self.system = system
    }

    package func close() { isClosed.store(true, ordering: .relaxed) }

    package func size() throws(FileSystemError) -> UInt64 {
        try using("examine") { (disk) throws(FileSystemError) in disk.size(number) }
    }

    package func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(FileSystemError) -> Int {
        // Copy the bytes afterwards, because the caller's memory cannot be used inside the lock.
        let bytes = try using("read") { (disk) throws(FileSystemError) in
            try disk.read(number, path, offset, buffer.count)
        }
        buffer.copyBytes(from: bytes)
        return bytes.count
    }

    package func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileSystemError) {
        let copy = Array(bytes)
        try using("write") { (disk) throws(FileSystemError) in
            try disk.write(copy, number, path, offset)
        }
    }

    package func allocate(_ length: UInt64) throws(FileSystemError) {
        try using("allocate") { (disk) throws(FileSystemError) in try disk.allocate(number, path, length) }
    }

    package func syncData() throws(FileSystemError) {
        try using("sync") { (disk) throws(FileSystemError) in try disk.sync(number, path) }
    }

    private func using<Result: Sendable>(
        _ operation: String, _ body: (inout SimulatedDisk) throws(FileSystemError) -> Result
    ) throws(FileSystemError) -> Result {
        try system.disk.withLock { (disk) throws(FileSystemError) in
            guard !isClosed.load(ordering: .relaxed) else {
                throw FileSystemError(operation, path, .closed, "the file is closed")
            }
            guard life == disk.life else {
                throw FileSystemError(operation, path, .closed, "the process that opened the file has crashed")
            }
            return try body(&disk)
        }
    }
}

package final class SimulatedLock: FileLock {
    private let path: String
    private let life: Int
    private let system: SimulatedFileSystem

    init(path: String, life: Int, system: SimulatedFileSystem) {
        self.path = path
        self.life = life
        self.system = system
    }

    deinit { close() }

    package func close() {
        system.disk.withLock { disk in
            // The lock of a dead process is gone already.
            if disk.life == life { disk.locks.removeAll { $0 == path } }
        }
    }
}
