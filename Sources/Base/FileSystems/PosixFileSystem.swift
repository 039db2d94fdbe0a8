import Glibc
import Synchronization

/// The machine's file system.
///
/// It calls the C library directly. swift-system lacks most of the functions that it needs (`fdatasync`, `posix_fallocate`, `flock`, syncing a
/// directory, `statvfs`). For the rest, direct calls show which system call is made, which matters for durability.
public struct PosixFileSystem: FileSystem {
    public init() {}

    public func open(_ path: String, _ access: FileAccess) throws(FileSystemError) -> PosixFile {
        let flags: Int32
        switch access {
        case .read: flags = O_RDONLY | O_CLOEXEC
        case .update: flags = O_RDWR | O_CLOEXEC
        case .create: flags = O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC
        }
        return PosixFile(path: path, descriptor: try openDescriptor(path, flags, "open"))
    }

    public func createDirectory(_ path: String) throws(FileSystemError) {
        var code = mkdir(path, 0o750) == 0 ? 0 : errno
        if code == ENOENT, let parent = parent(of: path) {
            try createDirectory(parent)
            code = mkdir(path, 0o750) == 0 ? 0 : errno
        }
        guard code == 0 || code == EEXIST else { throw .numbered("create directory", path, code) }
        var status = stat()
        guard stat(path, &status) == 0 else { throw .last("examine", path) }
        guard status.st_mode & S_IFMT == S_IFDIR else { throw .numbered("create directory", path, ENOTDIR) }
        do throws(FileSystemError) {
            try syncDirectory(path + "/..")
        } catch {
            // Sync the name even if the directory existed, because an earlier process may have created it and crashed. But do not fail if this
            // process may not read the parent.
            if code == 0 { throw error }
        }
    }

    public func list(_ directory: String) throws(FileSystemError) -> [String] {
        guard let stream = opendir(directory) else { throw .last("list", directory) }
        defer { closedir(stream) }
        var names: [String] = []
        while true {
            errno = 0
            guard let entry = readdir(stream) else { break }
            let name = withUnsafeBytes(of: &entry.pointee.d_name) { raw in
                String(decoding: raw.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name != ".", name != ".." { names.append(name) }
        }
        if errno != 0 { throw .last("list", directory) }
        return names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    public func rename(_ path: String, to newPath: String) throws(FileSystemError) {
        guard Glibc.rename(path, newPath) == 0 else { throw .last("rename to \(newPath)", path) }
    }

    public func remove(_ path: String) throws(FileSystemError) {
        guard unlink(path) == 0 else { throw .last("remove", path) }
    }

    public func syncDirectory(_ path: String) throws(FileSystemError) {
        let descriptor = try openToSync(path)
        defer { _ = Glibc.close(descriptor) }
        while fsync(descriptor) != 0 {
            switch errno {
            case EINTR: continue
            // The file system is read-only, or keeps no directories in memory.
            case EROFS, EINVAL: return
            default: throw .last("sync directory", path)
            }
        }
    }

    /// Opens a directory to sync it. The caller cannot continue before its changed names are durable. So if too many files are open, this waits until
    /// one is closed.
    private func openToSync(_ directory: String) throws(FileSystemError) -> Int32 {
        while true {
            do throws(FileSystemError) {
                return try openDescriptor(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC, "open directory")
            } catch {
                guard error.isTooManyOpen else { throw error }
                usleep(10_000)
            }
        }
    }

    public func freeBytes(at path: String) throws(FileSystemError) -> UInt64 {
        var status = statvfs()
        guard statvfs(path, &status) == 0 else { throw .last("measure free space", path) }
        let (bytes, overflow) = UInt64(status.f_bavail).multipliedReportingOverflow(by: UInt64(status.f_frsize))
        return overflow ? .max : bytes
    }

    public func lock(_ path: String, holder: String) throws(FileSystemError) -> PosixLock {
        let descriptor = try openDescriptor(path, O_RDWR | O_CREAT | O_CLOEXEC, "open lock")
        let file = PosixFile(path: path, descriptor: descriptor)
        while flock(descriptor, LOCK_EX | LOCK_NB) != 0 {
            if errno != EINTR { throw .last("lock", path) }
        }
        // The text is only for people. If a full disk has no room for it, the lock is still valid.
        if ftruncate(descriptor, 0) == 0 { try? file.write([UInt8](holder.utf8), at: 0) }
        return PosixLock(file: file)
    }
}

/// A file descriptor, closed when the last reference goes.
public final class PosixFile: OpenFile {
    public let path: String
    /// The descriptor; -1 once the file is closed.
    private let descriptor: Atomic<Int32>

    init(path: String, descriptor: Int32) {
        self.path = path
        self.descriptor = Atomic(descriptor)
    }

    deinit { close() }

    public func close() {
        let open = descriptor.exchange(-1, ordering: .relaxed)
        // Do not repeat this on EINTR, because Linux has already freed the descriptor.
        if open >= 0 { _ = Glibc.close(open) }
    }

    public func size() throws(FileSystemError) -> UInt64 {
        var status = stat()
        guard fstat(number, &status) == 0 else { throw .last("examine", path) }
        return UInt64(status.st_size)
    }

    public func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(FileSystemError) -> Int {
        guard let base = buffer.baseAddress else { return 0 }
        var (done, retries) = (0, 2)
        while done < buffer.count {
            let count = pread(number, base + done, buffer.count - done, off_t(clamping: offset) + off_t(done))
            if count == 0 { break }
            if count < 0 {
                if errno == EINTR { continue }
                guard errno == EIO, retries > 0 else { throw .last("read", path) }
                // A loose cable or a network disk can fail for a moment.
                retries -= 1
                usleep(10_000)
                continue
            }
            done += count
        }
        return done
    }

    public func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileSystemError) {
        guard let base = bytes.baseAddress else { return }
        var done = 0
        while done < bytes.count {
            let count = pwrite(number, base + done, bytes.count - done, off_t(clamping: offset) + off_t(done))
            if count < 0 {
                if errno == EINTR { continue }
                throw .last("write", path)
            }
            done += count
        }
    }

    public func allocate(_ length: UInt64) throws(FileSystemError) {
        guard length > 0 else { return }
        if try size() == 0 { writeInPlace() }
        while true {
            // posix_fallocate returns its error instead of setting errno.
            let code = posix_fallocate(number, 0, off_t(clamping: length))
            if code == 0 { return }
            if code != EINTR { throw .numbered("allocate \(length) bytes for", path, code) }
        }
    }

    /// Makes btrfs write to the reserved blocks (`chattr +C`), and not to new ones, for which there may be no room. This works only for an empty
    /// file. Other file systems do this anyway, or cannot.
    private func writeInPlace() {
        // FS_IOC_GETFLAGS, FS_IOC_SETFLAGS and FS_NOCOW_FL of linux/fs.h, which Swift does not import.
        let (get, set, noCopyOnWrite) = (UInt(0x8008_6601), UInt(0x4008_6602), Int32(0x0080_0000))
        var flags: Int32 = 0
        guard ioctl(number, get, &flags) == 0 else { return }
        flags |= noCopyOnWrite
        _ = ioctl(number, set, &flags)
    }

    public func syncData() throws(FileSystemError) {
        while fdatasync(number) != 0 {
            if errno != EINTR { throw .last("sync", path) }
        }
    }

    public func writeOut(_ range: Range<UInt64>) throws(FileSystemError) {
        guard let writeOut = SyncFileRange.function else { return }
        let (offset, count) = (Int64(clamping: range.lowerBound), Int64(clamping: range.count))
        while writeOut(number, offset, count, SyncFileRange.writeAndWait) != 0 {
            switch errno {
            case EINTR: continue
            // Not every file system supports this.
            case EINVAL, ENOSYS, EOPNOTSUPP, ESPIPE: return
            default: throw .last("write out", path)
            }
        }
    }

    private var number: Int32 { descriptor.load(ordering: .relaxed) }
}

/// Holds `flock` on an open file. The kernel releases it when the process ends, in whatever way.
public final class PosixLock: FileLock {
    private let file: PosixFile

    init(file: PosixFile) { self.file = file }

    public func close() { file.close() }
}

/// The parent of a path; nil for the root, and for a path without a slash.
private func parent(of path: String) -> String? {
    let slash = UInt8(ascii: "/")
    var rest = path.utf8[...]
    while rest.last == slash { rest.removeLast() }
    while let last = rest.last, last != slash { rest.removeLast() }
    while rest.last == slash { rest.removeLast() }
    return rest.isEmpty ? nil : String(decoding: rest, as: UTF8.self)
}

private func openDescriptor(_ path: String, _ flags: Int32, _ operation: String) throws(FileSystemError) -> Int32 {
    while true {
        let descriptor = Glibc.open(path, flags, 0o640)
        if descriptor >= 0 { return descriptor }
        if errno != EINTR { throw .last(operation, path) }
    }
}

extension FileSystemError {
    /// The error in the calling thread's `errno`.
    fileprivate static func last(_ operation: String, _ path: String) -> FileSystemError {
        numbered(operation, path, errno)
    }

    fileprivate static func numbered(_ operation: String, _ path: String, _ code: Int32) -> FileSystemError {
        FileSystemError(operation, path, Code(code), String(cString: strerror(code)))
    }
}

/// Linux's `sync_file_range(2)`. It is looked up by name, because the C library declares it only with `_GNU_SOURCE`.
private enum SyncFileRange {
    typealias Function = @convention(c) @Sendable (Int32, Int64, Int64, UInt32) -> Int32
    /// SYNC_FILE_RANGE_WAIT_BEFORE, WRITE and WAIT_AFTER.
    static let writeAndWait: UInt32 = 1 | 2 | 4

    /// Nil if the system lacks the function. The type follows the manual page: `off64_t` has 64 bits.
    static let function: Function? = dlsym(nil, "sync_file_range").map { unsafeBitCast($0, to: Function.self) }
}
