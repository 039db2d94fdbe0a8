import Foundation
import Glibc
import InputFiles
import WriteAheadLog

/// A restored state that replaces the data of a new server at its next start.
///
/// The server cannot replace its own files while it runs. So the restore makes a data directory within the server's own one. The next start first
/// removes the server's files, then moves the restored ones into their place. Each step can be repeated after a crash.
struct StagedRestore {
    /// The server's data directory.
    let data: String
    /// The folder with the backups, which may be in the data directory.
    var backups = ""

    /// The directory in which the restore works. A later one begins anew.
    var workPath: String { data + "/restoring" }
    /// Exists once the restored data is complete.
    private var completePath: String { data + "/restored" }
    /// Exists once the server's own files are gone.
    private var acceptedPath: String { data + "/restored-accepted" }

    /// The files that belong to the machine, not to the site. PEM files are certificates, and a disk of its own has `lost+found`.
    private static let kept: Set = ["lock", "plan.json", "backups", "acme-challenges", "restored", "lost+found"]

    /// The name in the data directory of what has the backups; nil if they are elsewhere.
    private var backupsName: Substring? {
        let (own, backupPath) = (Self.wholePath(data) + "/", Self.wholePath(backups))
        return backupPath.hasPrefix(own) ? backupPath.dropFirst(own.count).prefix { $0 != "/" } : nil
    }

    private static func wholePath(_ path: String) -> String {
        URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    }

    func begin() throws {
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
        func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: path) }
        guard exists(completePath) || exists(acceptedPath) else { return false }
        // If another process uses the directory, this server cannot start anyway.
        guard let lock = try? files.lock(data + "/lock", holder: "pid \(getpid()), a restore") else { return false }
        defer { lock.close() }
        if !exists(acceptedPath) {
            let backups = backupsName
            for name in try files.list(data)
            where !Self.kept.contains(name) && !name.hasSuffix(".pem") && name[...] != backups {
                try FileManager.default.removeItem(atPath: "\(data)/\(name)")
            }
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
}
