import Glibc
import InputFiles
import Replica

/// The disk that a server may use, in bytes.
enum ServerDisk {
    /// The size of the file system that has a data directory, or will have it; 0 if that is unknown.
    static func size(at directory: String) -> UInt64 {
        var (path, disk) = (directory, statvfs())
        while statvfs(path, &disk) != 0 {
            guard path != "/", path != "." else { return 0 }
            path = UserDirectories.parent(path)
        }
        return UInt64(disk.f_blocks) * UInt64(disk.f_frsize)
    }
}

extension ReplicaSettings {
    /// Posts get a quarter, by the estimate of the limits. With their indexes and a full snapshot, they then fill more than half of the disk.
    /// - Parameter room: the disk of this server, in bytes.
    mutating func useDisk(_ room: UInt64) { diskForTuples = max(room / 4, 1) }
}
