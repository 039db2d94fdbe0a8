import Blobs
import Foundation
import Glibc
import InputFiles
import Microblog
import Raft
import StarlingThreads
import WriteAheadLog

/// Backups in a folder. Their pictures are in its folder `pictures`. The files' names do not matter, so people can add backups that they made
/// themselves.
struct BackupFolder: BackupLocation {
    private typealias Pictures = BlobDirectory<PosixFileSystem>

    let path: String
    var description: String { path }

    var picturesPath: String { path + "/pictures" }
    private var files: PosixFileSystem { PosixFileSystem() }

    /// Only the folder's owner may open it, because some posts and pictures are private.
    private func make(_ path: String) throws {
        mkdir(path, 0o700)
        try files.createDirectory(path)
    }

    /// The directory at which the folder's disk is mounted. If the folder is missing, the disk to which it would go.
    func mountPoint() async -> String {
        await blocking {
            var directory = UserDirectories.real(URL(fileURLWithPath: path).path)
            var (own, above) = (stat(), stat())
            while stat(directory, &own) != 0, directory != "/" { directory = UserDirectories.parent(directory) }
            while directory != "/", stat(UserDirectories.parent(directory), &above) == 0, above.st_dev == own.st_dev {
                directory = UserDirectories.parent(directory)
            }
            return directory
        }
    }

    // MARK: - Backups

    func has(_ name: String) async throws -> Bool {
        try await blocking { () throws in try Self.exists("\(path)/\(name)") }
    }

    /// Whether a file exists and is not empty.
    /// - Throws: if that is unknown, for example because this user may not look into its folder.
    static func exists(_ file: String) throws -> Bool {
        var status = stat()
        guard stat(file, &status) != 0 else { return status.st_size > 0 }
        let code = errno
        guard code == ENOENT || code == ENOTDIR else {
            throw CLIError(.failed, "\(file) cannot be examined: \(String(cString: strerror(code)))")
        }
        return false
    }

    func backups() async throws -> [SavedBackup] {
        try await entries().filter { $0.kind == .backup }.map(\.backup).sorted {
            ($0.time, $0.name) < ($1.time, $1.name)
        }
    }

    func possibleBackups() async throws -> [String] { try await entries().map(\.backup.name) }

    private enum Kind {
        /// A backup, or perhaps a damaged one, or one that cannot be read now.
        case backup
        /// No restore can use it as it is: a compressed or encrypted file, or a link to a missing disk.
        case stowed
    }

    /// The first bytes of gzip, zstd, xz, bzip2, lz4 and age.
    private static let packedBeginnings: [[UInt8]] = [
        [0x1F, 0x8B], [0x28, 0xB5, 0x2F, 0xFD], [0xFD, 0x37, 0x7A, 0x58, 0x5A], Array("BZh".utf8),
        [0x04, 0x22, 0x4D, 0x18], Array("age-encr".utf8),
    ]

    private func entries() async throws -> [(backup: SavedBackup, kind: Kind)] {
        try await blocking { () throws in
            guard try OptionalFile.exists(path) else { return [] }
            return try files.list(path).compactMap(entry)
        }
    }

    /// Nil only if this is known to be no backup.
    private func entry(_ name: String) -> (backup: SavedBackup, kind: Kind)? {
        guard !name.hasSuffix(".tmp"), !name.hasPrefix(Self.latestStatePrefix), name != "pictures" else { return nil }
        var status = stat()
        let code = stat("\(path)/\(name)", &status) == 0 ? 0 : errno
        let time = SavedBackup.time(ofName: name)
        let backup = SavedBackup(
            name: name, time: time ?? WallTime(seconds: UInt64(max(0, status.st_mtim.tv_sec))),
            byteCount: Int(status.st_size))
        guard code == 0 else { return (backup, code == ENOENT ? .stowed : .backup) }
        guard status.st_mode & S_IFMT == S_IFREG else { return nil }
        guard time == nil, let start = try? OptionalFile.contents("\(path)/\(name)", upTo: 8),
            start != Array("STARSNAP".utf8)
        else { return (backup, .backup) }
        // Files with a backup's checksum have its name, too.
        let isNamedSo = name.contains(".snapshot") && !start.allSatisfy { (0x20...0x7E).contains($0) }
        let isPacked = Self.packedBeginnings.contains { start.starts(with: $0) }
        return isPacked || isNamedSo || name.hasSuffix(".snapshot") ? (backup, .stowed) : nil
    }

    func save(_ snapshot: String, as name: String) async throws {
        try await blocking { () throws in
            try make(path)
            try removeUnfinished(before: name)
            try BackupFile("\(path)/\(name)").copy(snapshot)
        }
    }

    /// Removes what crashes left. Another server may still write a younger file.
    private func removeUnfinished(before name: String) throws {
        guard let now = SavedBackup.time(ofName: name) else { return }
        for file in try files.list(path) where file.hasSuffix(".tmp") {
            guard let time = SavedBackup.time(ofName: String(file.dropLast(4))), time + .days(1) < now else {
                continue
            }
            try files.remove("\(path)/\(file)")
        }
    }

    func fetch(_ name: String, to file: String) async throws {
        try await blocking { () throws in try BackupFile(file).copy("\(path)/\(name)") }
    }

    func delete(_ name: String) async throws {
        try await blocking { () throws in
            try files.remove("\(path)/\(name)")
            try files.syncDirectory(path)
        }
    }

    func pictures(neededBy name: String) async throws -> Set<BlobID> {
        try await blocking { () throws in
            guard entry(name)?.kind != .stowed else {
                throw CLIError(.failed, "\(path)/\(name) is compressed, encrypted, damaged or out of reach")
            }
            return try BackupContents(of: "\(path)/\(name)").pictures
        }
    }

    func header(of name: String) async throws -> [UInt8] {
        try await blocking { () throws in
            let file = try files.open("\(path)/\(name)", .read)
            defer { file.close() }
            return try file.readRange(0, count: SnapshotRestoration<PosixFileSystem>.headerBytes)
        }
    }

    // MARK: - Pictures

    func lockPictures(onWait: () -> Void) async throws -> PosixLock? {
        try await blocking { () throws in
            try make(path)
            try make(picturesPath)
        }
        var isTold = false
        while true {
            do throws(FileSystemError) {
                // A network disk may hang when it is asked for a lock.
                return try await blocking { () throws(FileSystemError) in
                    try files.lock("\(picturesPath)/lock", holder: "a backup saves pictures here\n")
                }
            } catch {
                guard error.code == .locked else { return nil }
            }
            if !isTold { onWait() }
            isTold = true
            // The system does not tell when the lock is free, and waiting for it would block a thread.
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    func pictures() async throws -> Set<BlobID> {
        try await blocking { () throws in
            var directory = Pictures(picturesPath, files: files)
            return Set(try directory.list())
        }
    }

    func whole(_ pictures: Set<BlobID>) async throws -> Set<BlobID> {
        try await blocking { () throws in
            let directory = Pictures(picturesPath, files: files)
            return try pictures.filter { picture in
                guard let file = try directory.open(picture) else { return false }
                defer { file.close() }
                return try Pictures.isSound(file, picture)
            }
        }
    }

    func picture(_ id: BlobID) async throws -> [UInt8]? {
        try await blocking { () throws in
            guard let file = try Pictures(picturesPath, files: files).open(id) else { return nil }
            defer { file.close() }
            let content = try file.readAll()
            return BlobID(of: content) == id ? content : nil
        }
    }

    func save(_ content: [UInt8], as picture: BlobID) async throws {
        try await blocking { () throws in
            var directory = Pictures(picturesPath, files: files)
            try directory.add(content, as: picture)
        }
    }

    func delete(_ picture: BlobID) async throws {
        try await blocking { () throws in
            var directory = Pictures(picturesPath, files: files)
            try directory.remove(picture)
        }
    }

    // MARK: - The copied log

    private var logPath: String { path + "/copied-log" }

    func prepareLog() async throws {
        try await blocking { () throws in
            try make(logPath)
            // A crash may have left these. Another server may still write a younger one.
            for name in try files.list(logPath) where name.hasSuffix(".tmp") {
                var status = stat()
                guard stat("\(logPath)/\(name)", &status) == 0, status.st_mtim.tv_sec + 3_600 < time(nil) else {
                    continue
                }
                unlink("\(logPath)/\(name)")
            }
        }
    }

    func logFiles(of history: SiteHistory?, from index: LogIndex) async throws -> [LogFile] {
        try await blocking { () throws in
            guard try OptionalFile.exists(logPath) else { return [] }
            let (prefix, start) = history.map { ("\($0)-", LogFile.beginning(of: $0, last: index)) } ?? ("", "")
            return try files.list(logPath).filter { $0 > start && $0.hasPrefix(prefix) }.compactMap(LogFile.init)
        }
    }

    func content(of file: LogFile) async throws -> [UInt8]? {
        try await blocking { () throws in try OptionalFile.contents("\(logPath)/\(file.name)") }
    }

    /// This makes no folder, so nothing goes to the disk below one that is no longer mounted.
    func save(_ content: [UInt8], as file: LogFile) async throws {
        try await blocking { () throws in
            // The folder may be on the disk of the server's own log, which must be able to grow.
            let needed = UInt64(content.count) + 2 * LogOptions().freeBytesKept
            guard try files.freeBytes(at: logPath) >= needed else {
                throw CLIError(.failed, "its disk has less than \(needed >> 20) MiB free")
            }
            // Two servers may write the same piece at once.
            let temporary = "\(logPath)/\(UInt64.random(in: 0 ... .max)).tmp"
            defer { unlink(temporary) }
            try NewFile.make(temporary, content, mode: 0o600)
            try files.rename(temporary, to: "\(logPath)/\(file.name)")
            try files.syncDirectory(logPath)
        }
    }

    func delete(_ file: LogFile) async throws {
        try await blocking { () throws in try files.remove("\(logPath)/\(file.name)") }
    }

    // MARK: - The latest state

    func deleteLatestState(of cluster: ClusterID) async throws {
        try await blocking { () throws in try files.remove("\(path)/\(Self.latestState(of: cluster))") }
    }

    func latestState(of cluster: ClusterID, upTo count: Int?) async throws -> [UInt8]? {
        try await blocking { () throws in
            try OptionalFile.contents("\(path)/\(Self.latestState(of: cluster))", upTo: count ?? .max)
        }
    }

}
