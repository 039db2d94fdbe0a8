/// The file operations of everything that a server stores: the log, snapshots, databases and pictures.
///
/// Real servers use `PosixFileSystem`. The simulator passes in a file system with the faults of real disks, and so tests
/// the same code. Callers may rely only on what is promised here: contents are durable after `syncData`, and names after
/// `syncDirectory`. A crash may keep any part of the rest.
///
/// The implementation defines the form of paths. Callers only join a directory and a name with `/`.
public protocol FileSystem: Sendable {
    associatedtype File: OpenFile
    associatedtype Lock: FileLock

    func open(_ path: String, _ access: FileAccess) throws(FileSystemError) -> File
    /// Creates a directory and its parents, and makes their names durable. Succeeds if the directory exists.
    func createDirectory(_ path: String) throws(FileSystemError)
    /// The names in a directory, sorted by their bytes, without `.` and `..`.
    func list(_ directory: String) throws(FileSystemError) -> [String]
    /// Renames a file, and atomically replaces a file that has the new name. Durable only after the directory is synced.
    func rename(_ path: String, to newPath: String) throws(FileSystemError)
    func remove(_ path: String) throws(FileSystemError)
    /// Makes created, renamed and removed names in a directory durable.
    func syncDirectory(_ path: String) throws(FileSystemError)
    /// The bytes that an unprivileged process may still use on the disk with `path`.
    func freeBytes(at path: String) throws(FileSystemError) -> UInt64
    /// Takes an exclusive lock on a file, and writes the text `holder` into it if there is room. Creates the file if it does not exist. The lock is
    /// held until it is closed or the process ends.
    /// - Throws: an error with the code `.locked` if another process holds the lock.
    func lock(_ path: String, holder: String) throws(FileSystemError) -> Lock
}

public enum FileAccess: Sendable {
    /// An existing file, for reading.
    case read
    /// An existing file, for reading and for overwriting at an offset.
    case update
    /// A new, empty file, for reading and writing. An existing file with this name loses its contents.
    case create
}

/// An open file. Use it from one thread at a time.
public protocol OpenFile: AnyObject, Sendable {
    var path: String { get }
    /// The file's length in bytes.
    func size() throws(FileSystemError) -> UInt64
    /// Reads until the buffer is full or the file ends.
    /// - Returns: the number of bytes that were read.
    func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(FileSystemError) -> Int
    /// Writes all bytes, and extends the file if necessary. Not durable before `syncData`.
    /// - Throws: an error if not all bytes were written. Some may have been.
    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileSystemError)
    /// Reserves blocks for the first `length` bytes, so that writing them needs no more space. Extends the file to that length. On a file system that
    /// never writes in place, writing may still fail with `.noSpace`.
    /// - Throws: an error with the code `.noSpace` if the disk is too full.
    func allocate(_ length: UInt64) throws(FileSystemError)
    /// Makes the contents and the length durable. After one failure, the state of all earlier writes is unknown, even if a later sync succeeds.
    func syncData() throws(FileSystemError)
    /// Makes the system write a range from its cache to the disk, and waits for this, so that later syncs of any file take less time. This does not
    /// make the range durable.
    /// - Throws: the error of writing. `syncData` does not report it again, so treat it like a failed sync.
    func writeOut(_ range: Range<UInt64>) throws(FileSystemError)
    /// Closes the file. A second call has no effect. The last reference also closes the file when it is released.
    func close()
}

extension OpenFile {
    /// The default does nothing: the system decides when to write.
    public func writeOut(_ range: Range<UInt64>) throws(FileSystemError) {}
}

public protocol FileLock: AnyObject, Sendable {
    /// Releases the lock. A second call has no effect.
    func close()
}

/// A failed file operation, with its path and the system's message.
public struct FileSystemError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The system's error number, with names for the errors that callers distinguish.
    public struct Code: Hashable, Sendable {
        public var rawValue: Int32
        public init(_ rawValue: Int32) { self.rawValue = rawValue }
        /// ENOENT
        public static let notFound = Code(2)
        /// EIO
        public static let inputOutput = Code(5)
        /// EBADF
        public static let closed = Code(9)
        /// EAGAIN, EWOULDBLOCK
        public static let locked = Code(11)
        /// EACCES
        public static let notPermitted = Code(13)
        /// ENOTDIR
        public static let notDirectory = Code(20)
        /// ENFILE: too many open files in the whole system.
        public static let tooManyOpenInAll = Code(23)
        /// EMFILE: too many open files in this process.
        public static let tooManyOpen = Code(24)
        /// ENOSPC
        public static let noSpace = Code(28)
        /// EDQUOT
        public static let quotaExceeded = Code(122)
    }

    /// A verb, e.g. "sync".
    public var operation: String
    public var path: String
    public var code: Code
    public var message: String

    public init(_ operation: String, _ path: String, _ code: Code, _ message: String) {
        self.operation = operation
        self.path = path
        self.code = code
        self.message = message
    }

    /// Whether the disk or the quota is full.
    public var isNoSpace: Bool { code == .noSpace || code == .quotaExceeded }

    /// Whether too many files and connections are open.
    public var isTooManyOpen: Bool { code == .tooManyOpen || code == .tooManyOpenInAll }

    /// Whether the same operation may succeed later. Nothing has changed, unless a sync failed.
    public var mayPass: Bool { isNoSpace || isTooManyOpen }

    public var description: String { "cannot \(operation) \(path): \(message) (error \(code.rawValue))" }
}

extension OpenFile {
    public func write(_ bytes: [UInt8], at offset: UInt64) throws(FileSystemError) {
        try bytes.withUnsafeBufferPointer { (buffer) throws(FileSystemError) in
            try write(UnsafeRawBufferPointer(buffer), at: offset)
        }
    }

    /// Reads the whole file.
    public func readAll() throws(FileSystemError) -> [UInt8] {
        try readRange(0, count: Int(clamping: try size()))
    }

    /// Reads up to `count` bytes from `offset`, or fewer if the file ends. Never reserves more memory than the file has bytes, because `count` may
    /// come from a damaged file.
    public func readRange(_ offset: UInt64, count: Int) throws(FileSystemError) -> [UInt8] {
        let size = try size()
        let count = offset < size ? Int(min(UInt64(count), size - offset)) : 0
        var failure: FileSystemError?
        let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, initialised in
            do throws(FileSystemError) {
                initialised = try read(into: UnsafeMutableRawBufferPointer(buffer), at: offset)
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return bytes
    }

    /// Reserves `length` bytes and fills them with zeros. It syncs after each MiB, so that it does not fill the journal or the device's queue, which
    /// would delay the log's own syncs.
    ///
    /// Blocks that are only reserved count as unwritten. The first write to each would also change metadata, and its sync would take a third longer.
    public func zeroFill(_ length: UInt64) throws(FileSystemError) {
        try allocate(length)
        // Write small pieces. Linux caches a large write as one unit, and looks at all its blocks for each later write. That cost the log's writes
        // and syncs about a seventh of their processor time.
        let piece = 64 << 10
        let zeros = [UInt8](repeating: 0, count: Int(min(length, UInt64(piece))))
        var offset: UInt64 = 0
        while offset < length {
            let count = Int(min(UInt64(piece), length - offset))
            try zeros.withUnsafeBufferPointer { (buffer) throws(FileSystemError) in
                try write(UnsafeRawBufferPointer(UnsafeBufferPointer(rebasing: buffer[..<count])), at: offset)
            }
            offset += UInt64(count)
            if offset.isMultiple(of: 1 << 20) || offset == length { try syncData() }
        }
    }
}
