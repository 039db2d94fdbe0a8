import Foundation
import Glibc

/// Writes files that contain secrets, or that a running process reads.
public enum NewFile {
    /// Creates a file that must not exist, and makes it durable. It has its mode from the start, so that others can
    /// never read a secret.
    public static func make(_ path: String, _ bytes: [UInt8], mode: mode_t) throws(InputError) {
        try make(path, bytes, mode: mode, sync: fsync)
    }

    /// - Parameter sync: makes the file or directory of a descriptor durable, as `fsync` does.
    static func make(_ path: String, _ bytes: [UInt8], mode: mode_t, sync: (Int32) -> Int32) throws(InputError) {
        try put(bytes, into: path, mode: mode, sync: sync)
        try syncDirectory(of: path, sync: sync)
    }

    private static func put(
        _ bytes: [UInt8], into path: String, mode: mode_t, sync: (Int32) -> Int32
    ) throws(InputError) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
        guard descriptor >= 0 else { throw failure(path, "made") }
        defer { close(descriptor) }
        guard OpenDescriptor.write(bytes, to: descriptor) else { throw failure(path, "written") }
        guard sync(descriptor) == 0 else { throw failure(path, "synced") }
    }

    /// Without this a new file may disappear in a power cut, even if the file itself was synced.
    private static func syncDirectory(of path: String, sync: (Int32) -> Int32) throws(InputError) {
        let directory = path.lastIndex(of: "/").map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? "."
        let descriptor = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw failure(path, "found again in its directory") }
        defer { close(descriptor) }
        // Some file systems have nothing to sync there, and return EINVAL.
        guard sync(descriptor) == 0 || errno == EINVAL else { throw failure(path, "synced in its directory") }
    }

    /// Creates or replaces a file atomically: readers see the old or the new contents, also after a crash.
    /// - Parameters:
    ///   - mode: the mode of a new file.
    ///   - forSameReaders: whether a replaced file keeps its owner, group and mode. Otherwise the new file has `mode`.
    public static func replace(
        _ path: String, _ bytes: [UInt8], mode: mode_t, forSameReaders: Bool = true
    ) throws(InputError) {
        let temporary = path + ".tmp"
        // An earlier attempt may have left this file.
        unlink(temporary)
        try put(bytes, into: temporary, mode: mode, sync: fsync)
        // Users who could read the old file must be able to read the new one. The server may run as such a user.
        if forSameReaders, let old = try? FileManager.default.attributesOfItem(atPath: path),
            let owner = (old[.ownerAccountID] as? NSNumber)?.uint32Value,
            let group = (old[.groupOwnerAccountID] as? NSNumber)?.uint32Value,
            let mode = (old[.posixPermissions] as? NSNumber)?.uint32Value
        {
            guard lchown(temporary, owner, group) == 0, chmod(temporary, mode & 0o777) == 0 else {
                let problem = failure(path, "replaced by a file of the same owner")
                unlink(temporary)
                throw problem
            }
        }
        guard rename(temporary, path) == 0 else { throw failure(path, "put in its place") }
        try syncDirectory(of: path, sync: fsync)
    }

    private static func failure(_ path: String, _ what: String) -> InputError {
        InputError(path, "cannot be \(what): \(String(cString: strerror(errno)))")
    }
}
