import Foundation
import Glibc
import InputFiles
import WriteAheadLog

/// A restored state that replaces the data of a new server at its next start.
///
/// The server cannot replace its own files while it runs. So the restore makes a data directory within the server's own one. The next start first
/// sets the server's files aside, then moves the restored ones into their place. Each step can be repeated after a crash.
struct StagedRestore {
    /// The server's data directory.
    let data: String
    /// The folder with the backups, which may be in the data directory.
    var backups = ""

    /// The directory in which the restore works. A later one begins anew.
    var workPath: String { data + "/restoring" }
    /// The directory for its temporary files.
    var scratchPath: String { data + "/restoring-scratch" }
    /// Exists once the restored data is complete.
    private var completePath: String { data + "/restored" }
    /// Exists once the server's own files are gone.
    private var acceptedPath: String { data + "/restored-accepted" }

    /// The folder for the replaced files. A cluster without accounts may have had queues or other tuples.
    static let formerName = "before-restore"
    /// The beginnings of the names of a cluster's data. All other files belong to the machine or to people, and stay in their places.
    private static let replaced = [
        "identity", "genesis", "repair", "removed", "origin", "recovery", "segment-", "snapshot-", "full-snapshot-",
        "receiving-", "tuples-", "index-", "search.sqlite", "blobs", "latest-state", "trusted-time", "used-invitations",
        "remote-pictures", "moved", "admin-contacts",
    ]

    /// The name in the data directory of what has the backups; nil if they are elsewhere.
    private var backupsName: Substring? {
        let (own, backupPath) = (Self.wholePath(data) + "/", Self.wholePath(backups))
        return backupPath.hasPrefix(own) ? backupPath.dropFirst(own.count).prefix { $0 != "/" } : nil
    }

    private static func wholePath(_ path: String) -> String {
        URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    }

    func removeScratch() { try? FileManager.default.removeItem(atPath: scratchPath) }

    func begin() throws {
        removeScratch()
        try? FileManager.default.removeItem(atPath: workPath)
        try FileManager.default.createDirectory(
            atPath: workPath, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    }

    func complete() throws {
        try PosixFileSystem().rename(workPath, to: completePath)
        try PosixFileSystem().syncDirectory(data)
    }

    /// Puts the restored data into its place, if there is any. Call this before the server opens its data directory.
    /// - Returns: whether there was any.
    func finish() throws -> Bool {
        let files = PosixFileSystem()
        let isAccepted = try OptionalFile.exists(acceptedPath)
        guard try isAccepted || OptionalFile.exists(completePath) else { return false }
        let lock: PosixLock
        do throws(FileSystemError) {
            lock = try files.lock(data + "/lock", holder: "pid \(getpid()), a restore")
        } catch {
            // If another process uses the directory, this server cannot start anyway.
            guard error.code == .locked else { throw error }
            return false
        }
        defer { lock.close() }
        if !isAccepted {
            try setAside(files)
            try files.syncDirectory(data)
            try files.rename(completePath, to: acceptedPath)
            try files.syncDirectory(data)
        }
        // The identity comes last. Without it, no server could start with half of the files.
        let names = try files.list(acceptedPath).filter { $0 != "lock" }
        for name in names.sorted(by: { $1 == "identity" && $0 != "identity" }) {
            try files.rename("\(acceptedPath)/\(name)", to: "\(data)/\(name)")
        }
        try files.syncDirectory(data)
        try FileManager.default.removeItem(atPath: acceptedPath)
        return true
    }

    /// Moves the server's files to a folder among the restored ones, with which it comes to the data directory.
    private func setAside(_ files: PosixFileSystem) throws {
        let (names, backups) = (try files.list(data), backupsName)
        var number = 1
        while names.contains("\(Self.formerName)-\(number)") { number += 1 }
        let folder = "\(completePath)/\(Self.formerName)-\(number)"
        try files.createDirectory(folder)
        for name in names
        where Self.replaced.contains(where: { name.hasPrefix($0) }) && !name.hasSuffix(".pem") && name[...] != backups {
            try files.rename("\(data)/\(name)", to: "\(folder)/\(name)")
        }
        try files.syncDirectory(folder)
    }
}
