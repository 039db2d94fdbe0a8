import Foundation
import Glibc
import InputFiles
import Microblog
import StarlingThreads
import WriteAheadLog

/// A folder with backups. People can add backups that they made themselves, under any name.
struct BackupFolder: BackupFiles {
    let path: String
    var description: String { path }

    private var files: PosixFileSystem { PosixFileSystem() }

    /// The directory at which the folder's disk is mounted, and whether another directory is on the same disk. If the folder is missing, this
    /// is the disk to which it would go.
    func disk(comparedWith other: String) async -> (mountPoint: String, isSame: Bool) {
        await blocking {
            var directory = UserDirectories.real(URL(fileURLWithPath: path).path)
            var (own, next) = (stat(), stat())
            while stat(directory, &own) != 0, directory != "/" { directory = UserDirectories.parent(directory) }
            while directory != "/", stat(UserDirectories.parent(directory), &next) == 0, next.st_dev == own.st_dev {
                directory = UserDirectories.parent(directory)
            }
            return (directory, stat(other, &next) == 0 && next.st_dev == own.st_dev)
        }
    }

    /// Makes the folder, and one within it. Only the owner may open them, because some posts and pictures are private.
    func make(_ inner: String) async throws {
        try await blocking { () throws in
            for folder in [path, "\(path)/\(inner)"] {
                mkdir(folder, 0o700)
                try files.createDirectory(folder)
            }
        }
    }

    /// Makes one backup wait for the other. Otherwise, one could delete the pictures of the other.
    /// - Parameter onWait: called once if another backup is in progress.
    /// - Returns: nil if the disk does not support locks.
    func lock(onWait: () -> Void = {}) async throws -> PosixLock? {
        try await make("pictures")
        var isTold = false
        while true {
            do throws(FileSystemError) {
                // A network disk may hang when it is asked for a lock.
                return try await blocking { () throws(FileSystemError) in
                    try files.lock("\(path)/pictures/lock", holder: "a backup saves pictures here\n")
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

    /// Throws unless a server on the same disk could go on after so many bytes are written. It blocks.
    func requireRoom(for bytes: Int) throws {
        let needed = UInt64(bytes) + 2 * LogOptions().freeBytesKept
        guard try files.freeBytes(at: path) < needed else { return }
        throw CLIError(.failed, "its disk has less than \(needed >> 20) MiB free")
    }

    // MARK: - Files

    private func names(in folder: String) throws -> [String] {
        try OptionalFile.exists("\(path)/\(folder)") ? files.list("\(path)/\(folder)") : []
    }

    func paths(_ prefix: String, after first: String) async throws -> [String] {
        try await blocking { () throws in
            let folder = prefix.lastIndex(of: "/").map { String(prefix[...$0]) } ?? ""
            // Only the pictures have another level of folders.
            let inner = folder == "pictures/" ? try names(in: folder).filter { $0.count == 2 }.map { $0 + "/" } : [""]
            return try inner.map { folder + $0 }.flatMap { folder in try names(in: folder).map { folder + $0 } }
                .filter { $0 > first && $0.hasPrefix(prefix) }
        }
    }

    func content(of file: String, upTo count: Int?) async throws -> [UInt8]? {
        try await blocking { () throws in try OptionalFile.contents("\(path)/\(file)", upTo: count ?? .max) }
    }

    /// Only pictures get a folder here, so no log goes to the disk below one that is no longer mounted.
    func save(_ content: [UInt8], as file: String) async throws {
        try await blocking { () throws in
            let folder = UserDirectories.parent("\(path)/\(file)")
            if file.hasPrefix("pictures/") { try files.createDirectory(folder) }
            // The folder may be on the disk of the server's own log, which must be able to grow.
            if file.hasPrefix("copied-log/") { try requireRoom(for: content.count) }
            // Two servers may write the same file at once.
            let temporary = "\(path)/\(file).\(UInt64.random(in: 0 ... .max)).tmp"
            defer { unlink(temporary) }
            try NewFile.make(temporary, content, mode: 0o600)
            try files.rename(temporary, to: "\(path)/\(file)")
            try files.syncDirectory(folder)
        }
    }

    func delete(_ file: String) async throws {
        try await blocking { () throws in
            do throws(FileSystemError) { try files.remove("\(path)/\(file)") } catch {
                guard error.code == .notFound else { throw error }
            }
        }
    }

    /// Removes what crashes left. Another server may still write a younger file.
    func removeUnfinished() async throws {
        for prefix in ["starling-", BackupPlace.planPrefix, "pictures/", "copied-log/"] {
            for file in try await paths(prefix, after: "") where file.hasSuffix(".tmp") {
                if await modified(file) + .days(1) < WallTime(seconds: UInt64(time(nil))) { try await delete(file) }
            }
        }
    }

    // MARK: - Backups with any name

    /// The first bytes of gzip, zstd, xz, bzip2, lz4 and age.
    private static let packedBeginnings: [[UInt8]] = [
        [0x1F, 0x8B], [0x28, 0xB5, 0x2F, 0xFD], [0xFD, 0x37, 0x7A, 0x58, 0x5A], Array("BZh".utf8),
        [0x04, 0x22, 0x4D, 0x18], Array("age-encr".utf8),
    ]

    func topFiles() async throws -> [String: Int] { try await candidates().sizes }

    /// - Returns: the sizes of backups and their parts. And the files that no restore can use as they are, but that may be backups: compressed or
    ///   encrypted ones, and links to a missing disk.
    func candidates() async throws -> (sizes: [String: Int], stowed: [String]) {
        try await blocking { () throws in
            var (sizes, stowed): ([String: Int], [String]) = ([:], [])
            for name in try names(in: "") where !name.hasSuffix(".tmp") && !BackupPlace.isOtherFile(name) {
                var status = stat()
                let code = stat("\(path)/\(name)", &status) == 0 ? 0 : errno
                if code == ENOENT { stowed.append(name) }
                guard code == 0 ? status.st_mode & S_IFMT == S_IFREG : code != ENOENT else { continue }
                // A file that cannot be read now may be a backup.
                guard BackupPlace.serverBackup(ofFile: name) == nil,
                    let start = try? OptionalFile.contents("\(path)/\(name)", upTo: 8), start != Array("STARSNAP".utf8)
                else {
                    sizes[name] = Int(status.st_size)
                    continue
                }
                // Files with a backup's checksum have its name, too.
                let isNamedSo = name.contains(".snapshot") && !start.allSatisfy { (0x20...0x7E).contains($0) }
                let isPacked = Self.packedBeginnings.contains { start.starts(with: $0) }
                if isPacked || isNamedSo || name.hasSuffix(".snapshot") { stowed.append(name) }
            }
            return (sizes, stowed)
        }
    }

    func modified(_ file: String) async -> WallTime {
        await blocking {
            var status = stat()
            return WallTime(seconds: stat("\(path)/\(file)", &status) == 0 ? UInt64(max(0, status.st_mtim.tv_sec)) : 0)
        }
    }
}
