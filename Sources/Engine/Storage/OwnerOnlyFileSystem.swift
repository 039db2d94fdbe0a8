import FileSystems
import Glibc

/// The machine's file system, in which only their owner can read new files.
package struct OwnerOnlyFileSystem: FileSystem {
    package final class File: OpenFile {
        private let file: PosixFile
        private let syncs: Bool

        fileprivate init(_ file: PosixFile, syncs: Bool) { (self.file, self.syncs) = (file, syncs) }

        package var path: String { file.path }
        package func size() throws(FileSystemError) -> UInt64 { try file.size() }
        package func allocate(_ length: UInt64) throws(FileSystemError) { try file.allocate(length) }
        package func syncData() throws(FileSystemError) { if syncs { try file.syncData() } }
        package func close() { file.close() }

        package func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(FileSystemError) -> Int
        {
            try file.read(into: buffer, at: offset)
        }

        package func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileSystemError) {
            try file.write(bytes, at: offset)
        }
    }

    private let system = PosixFileSystem()
    private let syncs: Bool

    /// - Parameter syncs: false for temporary files, which no later process reads.
    package init(syncs: Bool = true) { self.syncs = syncs }

    package func open(_ path: String, _ access: FileAccess) throws(FileSystemError) -> File {
        if access == .create {
            // An existing file keeps its mode. If this fails, the next call fails for the same reason, and reports it.
            let descriptor = Glibc.open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
            if descriptor >= 0 { close(descriptor) }
        }
        let file = try system.open(path, access)
        // A copy of the data directory may have wider permissions. Only the owner can change them, so a failure is no reason to refuse the file.
        if access != .read { chmod(path, 0o600) }
        return File(file, syncs: syncs)
    }

    package func createDirectory(_ path: String) throws(FileSystemError) { try system.createDirectory(path) }
    package func list(_ directory: String) throws(FileSystemError) -> [String] { try system.list(directory) }
    package func rename(_ path: String, to newPath: String) throws(FileSystemError) {
        try system.rename(path, to: newPath)
    }
    package func remove(_ path: String) throws(FileSystemError) { try system.remove(path) }
    package func syncDirectory(_ path: String) throws(FileSystemError) { if syncs { try system.syncDirectory(path) } }
    package func freeBytes(at path: String) throws(FileSystemError) -> UInt64 { try system.freeBytes(at: path) }

    package func lock(_ path: String, holder: String) throws(FileSystemError) -> PosixLock {
        try system.lock(path, holder: holder)
    }
}
