import Blobs
import BlogModel
import Foundation
import Glibc

/// A backup in the folder or bucket of a server.
package struct SavedBackup: Equatable, Sendable {
    package var name: String
    package var time: WallTime
    /// The size without the pictures.
    package var byteCount: Int

    package init(name: String, time: WallTime, byteCount: Int) {
        self.name = name
        self.time = time
        self.byteCount = byteCount
    }

    private static let (prefix, suffix, format) = ("starling-", ".snapshot", "%Y-%m-%d-%H%M%S")
    private static let extraSuffix = "-extra.snapshot"

    /// Whether a server made it because the copy of the log needed one. Such backups never take the place of the others.
    package var isExtra: Bool { name.hasSuffix(Self.extraSuffix) }

    /// The name of a backup that a server makes at this time, in UTC.
    package static func name(at time: WallTime, isExtra: Bool = false) -> String {
        var (seconds, parts) = (time_t(time.seconds), tm())
        gmtime_r(&seconds, &parts)
        var text = [CChar](repeating: 0, count: 32)
        let count = strftime(&text, text.count, format, &parts)
        let digits = String(decoding: text.prefix(count).map { UInt8(bitPattern: $0) }, as: UTF8.self)
        return prefix + digits + (isExtra ? extraSuffix : suffix)
    }

    /// The time in such a name; nil for a file that people named themselves. Servers delete only their own backups.
    package static func time(ofName name: String) -> WallTime? {
        guard name.hasPrefix(prefix), name.hasSuffix(suffix) else { return nil }
        let text = name.dropFirst(prefix.count).dropLast((name.hasSuffix(extraSuffix) ? extraSuffix : suffix).count)
        let numbers = text.split(separator: "-").compactMap { Int32($0) }
        guard numbers.count == 4, text.utf8.count == "2026-12-21-030000".utf8.count else { return nil }
        var parts = tm()
        parts.tm_year = numbers[0] - 1_900
        parts.tm_mon = numbers[1] - 1
        parts.tm_mday = numbers[2]
        parts.tm_hour = numbers[3] / 10_000
        parts.tm_min = numbers[3] / 100 % 100
        parts.tm_sec = numbers[3] % 100
        return WallTime(seconds: UInt64(max(0, timegm(&parts))))
    }
}

/// The result of a new backup, and of reading all earlier ones.
package struct BackupReport: Equatable, Sendable {
    package var backup: SavedBackup
    /// The path or address of the new backup.
    package var file: String
    package var machine: String
    package var keeper: Backup.Keeper?
    /// The number of pictures that no server could provide.
    package var missingPictures = 0
    /// Why earlier backups cannot be read, by their names.
    package var damaged: [String: String] = [:]

    package init(_ backup: SavedBackup, file: String, machine: String) {
        self.backup = backup
        self.file = file
        self.machine = machine
    }
}

/// The result of a server's search for the last backup.
package enum BackupFinding: Equatable, Sendable {
    /// The record is right, or only another server can tell.
    case unchanged
    /// This server keeps the backup from now on, with this record.
    case kept(Backup)
    case gone
}

/// The folder or bucket in which a server keeps its backups. The program provides it.
package protocol SiteBackups: Sendable {
    /// The path or address, for people.
    var place: String { get }
    /// Whether the settings name the place. Then there is a backup every night, unless an admin switches that off.
    var isNamed: Bool { get }
    /// Whether the backups are on the disk of the site itself, and would be lost with it.
    var isOnDataDisk: Bool { get async }
    /// The number of servers that make the nightly backup before this one does, if they can.
    var turn: Int { get }
    /// The time between two searches for the last backup.
    var searchPause: Duration { get }
    /// The time between two copies of the log.
    var copyPause: Duration { get }

    /// The oldest first.
    func backups() async throws -> [SavedBackup]
    /// Looks whether the site's last backup still exists.
    func find(_ last: Backup) async throws -> BackupFinding
    /// Checks before an automatic backup that the folder is still on the disk of the last one.
    /// - Throws: if that disk is not mounted, so that the backup would go to the disk below.
    func confirm(_ last: Backup) async throws
    /// Makes a backup, and reads it and all earlier ones. Deletes the oldest, and the pictures that no backup needs.
    /// - Parameter kept: the number of backups of servers that stay; nil for an extra backup, which replaces only the last extra one.
    func make(at time: WallTime, kept: Int?, in history: SiteHistory) async throws -> BackupReport
    /// Copies the new entries of the log beside the backups, with their pictures.
    /// - Parameters:
    ///   - last: the last backup. Somebody may have made it by hand, in another folder of this machine.
    ///   - isFinal: whether this server stops, and so must not leave the work to another one.
    func copyLog(of history: SiteHistory, beside last: Backup, isFinal: Bool) async throws -> LogCopyState
    /// Prepares the data of a backup, which replaces this server's own data at its next start.
    func restore(_ name: String, to goal: RestoreGoal) async throws
    /// The end of each history that has backups here, the newest first.
    func histories() async throws -> [HistoryEnd]
    /// Ends this server, and starts it again.
    func restart()
    /// This server's name in its cluster.
    var serverName: String { get }
    /// The id of its cluster.
    var cluster: String { get }
    /// Makes this server refuse native clients while the site waits for a restore, or serve them again.
    func setAwaitsRestore(_ awaits: Bool)
    /// Logs a warning for operators.
    func warn(_ sentence: String)

    // MARK: - For downloads

    func open(_ name: String) async throws -> any OpenBlob
    func pictures(neededBy name: String) async throws -> Set<BlobID>
    func picture(_ id: BlobID) async throws -> [UInt8]?
}

extension SiteBackups {
    package var isOnDataDisk: Bool { !isNamed }
    package var searchPause: Duration { .seconds(60) }
    package func find(_ last: Backup) async throws -> BackupFinding { .unchanged }
    package func confirm(_ last: Backup) async throws {}
    package var copyPause: Duration { .seconds(60) }
    package func copyLog(of history: SiteHistory, beside last: Backup, isFinal: Bool) async throws -> LogCopyState {
        .current
    }
    package func histories() async throws -> [HistoryEnd] { [] }
}
