import Glibc
import WriteAheadLog

/// The machine's file system, in which only their owner can read new files.
package struct OwnerOnlyFileSystem: FileSystem {
    private let system = PosixFileSystem()

    package init() {}

    package func open(_ path: String, _ access: FileAccess) throws(FileSystemError) -> PosixFile {
        if access == .create {
            // An existing file keeps its mode. If this fails, the next call fails for the same reason, and reports it.
            let descriptor = Glibc.open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
            if descriptor >= 0 { close(descriptor) }
        }
        let file = try system.open(path, access)
        // A copy of the data directory may have wider permissions. Only the owner can change them, so a failure is no reason to refuse the file.
        if access != .read { chmod(path, 0o600) }
        return file
    }

    package func createDirectory(_ path: String) throws(FileSystemError) { try system.createDirectory(path) }
    package func list(_ directory: String) throws(FileSystemError) -> [String] { try system.list(directory) }
    package func rename(_ path: String, to newPath: String) throws(FileSystemError) {
        try system.rename(path, to: newPath)
    }
    package func remove(_ path: String) throws(FileSystemError) { try system.remove(path) }
    package func syncDirectory(_ path: String) throws(FileSystemError) { try system.syncDirectory(path) }
    package func freeBytes(at path: String) throws(FileSystemError) -> UInt64 { try system.freeBytes(at: path) }

    package func lock(_ path: String, holder: String) throws(FileSystemError) -> PosixLock {
        try system.lock(path, holder: holder)
    }
}
