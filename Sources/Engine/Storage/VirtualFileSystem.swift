internal import CSQLite
import Glibc
import Synchronization

/// The functions through which one connection of SQLite reaches a `DatabaseFile` (https://sqlite.org/vfs.html). It must outlive the connection.
final class VirtualFileSystem {
    /// The memory that SQLite keeps for each open file.
    private struct Handle {
        var base: sqlite3_file
        var file: Unmanaged<PagedFile>
    }

    private static let instances = Atomic(0)
    private static let longestPath: Int32 = 512

    /// The name to pass to `sqlite3_open_v2`.
    let name = "starling-\(instances.add(1, ordering: .relaxed).newValue)"
    private let database: DatabaseFile
    private let registered = UnsafeMutablePointer<sqlite3_vfs>.allocate(capacity: 1)

    init(_ database: DatabaseFile) {
        self.database = database
        // The system's functions stay for time, sleep and random numbers. All that concern files are replaced.
        var functions = sqlite3_vfs_find(nil).pointee
        functions.iVersion = 2
        functions.pNext = nil
        functions.szOsFile = Int32(MemoryLayout<Handle>.stride)
        functions.mxPathname = Self.longestPath
        functions.zName = UnsafePointer(strdup(name))
        functions.pAppData = Unmanaged.passUnretained(database).toOpaque()
        functions.xOpen = { system, _, handle, flags, granted in
            granted?.pointee = flags
            return VirtualFileSystem.open(handle, flags: flags, in: system)
        }
        functions.xDelete = { _, _, _ in SQLITE_IOERR }
        // The log always exists, and a rollback journal never.
        functions.xAccess = { _, name, _, exists in
            exists?.pointee = name.map { String(cString: $0).hasSuffix(DatabaseFile.logSuffix) } == true ? 1 : 0
            return SQLITE_OK
        }
        functions.xFullPathname = { _, name, capacity, full in
            guard let name, let full, strlen(name) < capacity else { return SQLITE_CANTOPEN }
            strcpy(full, name)
            return SQLITE_OK
        }
        registered.initialize(to: functions)
        sqlite3_vfs_register(registered, 0)
    }

    deinit {
        sqlite3_vfs_unregister(registered)
        free(UnsafeMutablePointer(mutating: registered.pointee.zName))
        registered.deallocate()
    }

    private typealias File = UnsafeMutablePointer<sqlite3_file>?

    private static func open(_ handle: File, flags: Int32, in system: UnsafeMutablePointer<sqlite3_vfs>?) -> Int32 {
        handle?.pointee.pMethods = nil
        // Temporary data stays in memory: see `SQLiteDatabase.init`.
        guard flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_WAL) != 0, let handle, let context = system?.pointee.pAppData
        else { return SQLITE_CANTOPEN }
        let database = Unmanaged<DatabaseFile>.fromOpaque(context).takeUnretainedValue()
        do {
            let file = try PagedFile(database, isLog: flags & SQLITE_OPEN_WAL != 0)
            let new = Handle(base: sqlite3_file(pMethods: methods), file: .passRetained(file))
            UnsafeMutableRawPointer(handle).storeBytes(of: new, as: Handle.self)
            return SQLITE_OK
        } catch {
            database.fail(error)
            return SQLITE_CANTOPEN
        }
    }

    private static func reference(_ handle: File) -> Unmanaged<PagedFile> {
        // SQLite passes only handles that `open` has filled.
        UnsafeRawPointer(handle!).load(as: Handle.self).file
    }

    /// Runs an operation of a file, and keeps its error for the connections.
    private static func perform(_ handle: File, _ body: (PagedFile) throws(StorageError) -> Void) -> Int32 {
        let file = reference(handle).takeUnretainedValue()
        do {
            try body(file)
            return SQLITE_OK
        } catch {
            file.database.fail(error)
            return SQLITE_IOERR
        }
    }

    /// Safe to share: this never changes after its initialisation, and is never freed.
    nonisolated(unsafe) private static let methods: UnsafePointer<sqlite3_io_methods> = {
        var methods = sqlite3_io_methods()
        methods.iVersion = 2
        addContents(to: &methods)
        addSharing(to: &methods)
        let pointer = UnsafeMutablePointer<sqlite3_io_methods>.allocate(capacity: 1)
        pointer.initialize(to: methods)
        return UnsafePointer(pointer)
    }()

    private static func addContents(to methods: inout sqlite3_io_methods) {
        methods.xClose = { handle in
            VirtualFileSystem.reference(handle).release()
            return SQLITE_OK
        }
        methods.xRead = { handle, bytes, count, offset in
            VirtualFileSystem.perform(handle) { (file) throws(StorageError) in
                try file.read(into: .init(start: bytes, count: Int(count)), at: UInt64(offset))
            }
        }
        methods.xWrite = { handle, bytes, count, offset in
            VirtualFileSystem.perform(handle) { (file) throws(StorageError) in
                try file.write(.init(start: bytes, count: Int(count)), at: UInt64(offset))
            }
        }
        methods.xTruncate = { handle, length in
            VirtualFileSystem.perform(handle) { (file) throws(StorageError) in try file.truncate(to: UInt64(length)) }
        }
        methods.xSync = { handle, _ in
            VirtualFileSystem.perform(handle) { (file) throws(StorageError) in try file.sync() }
        }
        methods.xFileSize = { handle, size in
            VirtualFileSystem.perform(handle) { (file) throws(StorageError) in size?.pointee = Int64(try file.size()) }
        }
        methods.xFileControl = { _, _, _ in SQLITE_NOTFOUND }
        methods.xSectorSize = { _ in 512 }
        // A power cut changes no bytes beside those that were being written.
        methods.xDeviceCharacteristics = { _ in SQLITE_IOCAP_POWERSAFE_OVERWRITE }
    }

    private static func addSharing(to methods: inout sqlite3_io_methods) {
        // SQLite wants the whole file only to copy and delete the log when a connection closes. Without the lock, it leaves both files alone.
        methods.xLock = { _, level in level == SQLITE_LOCK_SHARED ? SQLITE_OK : SQLITE_BUSY }
        methods.xUnlock = { _, _ in SQLITE_OK }
        methods.xCheckReservedLock = { _, isReserved in
            isReserved?.pointee = 0
            return SQLITE_OK
        }
        methods.xShmMap = { handle, number, bytes, extends, region in
            let memory = VirtualFileSystem.reference(handle).takeUnretainedValue().database.logIndex
            region?.pointee = memory.region(Int(number), bytes: Int(bytes), extending: extends != 0)
            return SQLITE_OK
        }
        methods.xShmLock = { handle, first, count, flags in
            let file = VirtualFileSystem.reference(handle).takeUnretainedValue()
            let (memory, locks) = (file.database.logIndex, UInt8(truncatingIfNeeded: (1 << count - 1) << first))
            guard flags & SQLITE_SHM_UNLOCK == 0 else {
                memory.unlock(locks, &file.locks)
                return SQLITE_OK
            }
            let isLocked = memory.lock(locks, exclusively: flags & SQLITE_SHM_EXCLUSIVE != 0, &file.locks)
            return isLocked ? SQLITE_OK : SQLITE_BUSY
        }
        methods.xShmBarrier = { _ in atomicMemoryFence(ordering: .sequentiallyConsistent) }
        methods.xShmUnmap = { _, _ in SQLITE_OK }
    }
}
