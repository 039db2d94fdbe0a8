import Blobs
import BlogModel

/// What a server finds in its folder or bucket.
package struct PlaceSurvey: Equatable, Sendable {
    /// The backups of the site's present history, the oldest first.
    package var backups: [SavedBackup] = []
    /// Whether a server has made a backup there, in any history.
    package var isInUse = false
    /// Whether the backups would be lost with the site's own disk.
    package var isOnDataDisk = false
    /// The mount point of the folder's disk; nil for a bucket.
    package var mountPoint: String?
    /// Whether strangers can read the bucket. Nothing is written to such a bucket.
    package var isPublic = false

    package init() {}
}

/// What a rotation leaves in a place.
package struct RotationResult: Equatable, Sendable {
    /// Whether the site is known to have no backup left there. A folder whose disk is missing may have some.
    package var isEmptied = false
    /// Why backups or their files stay longer than planned; nil if none do.
    package var keptReason: String?
    /// Why some backups cannot be read, by their names.
    package var damaged: [String: String] = [:]

    package init() {}
}

/// The folder or bucket in which a server keeps its backups. The program provides it.
package protocol SiteBackups: SiteRestores {
    /// The path or address, for people.
    var place: String { get }
    /// Whether the settings name the place. Then there is a backup every night, unless an admin switches that off.
    var isNamed: Bool { get }
    /// A bucket has no locks, and each request costs a little.
    var isBucket: Bool { get }
    /// The number of running servers before this one, by their names.
    var turn: Int { get }
    /// This server's name in its cluster, and the name of its machine.
    var serverName: String { get }
    var machine: String { get }
    /// The id of its cluster, and the ids of the members by their names.
    var cluster: String { get }
    var members: [String: String] { get }

    /// All backups there, the oldest first.
    func backups() async throws -> [SavedBackup]
    func survey(_ history: SiteHistory) async throws -> PlaceSurvey
    /// Whether the file of a backup that somebody saved on this machine is known to be gone.
    func isGone(_ saved: Backup) async -> Bool

    /// Makes a backup, unless another server has added one to those that are known.
    /// - Parameter known: nil to make one in any case.
    /// - Returns: the backup from which the copied log should lead to the new one, which is the new one if there is no such log. Nil if no
    ///   backup was made.
    func make(_ name: String, in history: SiteHistory, unlessBeyond known: [SavedBackup]?) async throws -> String?
    /// Restores a backup on trial, replays the log until another, and reads pictures. The place records a success.
    /// - Throws: what is damaged or differs.
    func tryRestore(of base: String, until backup: String) async throws
    /// Deletes the backups that later ones have replaced, and the pictures and the log that only these need.
    /// - Parameter former: a folder that the settings no longer name, to rotate that instead of the place.
    func rotate(_ history: SiteHistory, by plan: BackupPlan, inFormer former: String?) async throws -> RotationResult
    /// The newest plan that the place, or a former folder, has recorded for the site.
    func recordedPlan(of history: SiteHistory, inFormer former: String?) async throws -> BackupPlan?
    func record(_ plan: BackupPlan, of history: SiteHistory) async throws

    /// Copies the new entries of the log beside the backups, with their pictures.
    /// - Parameters:
    ///   - saved: the last backup that somebody saved by hand. If it is on this machine, its folder gets the log, too.
    ///   - isFinal: whether this server stops, and so must not leave the work to another one.
    func copyLog(of history: SiteHistory, beside saved: Backup?, isFinal: Bool) async throws -> LogCopyState

    /// Ends this server, and starts it again.
    func restart()
    /// Makes this server refuse native clients while the site waits for a restore, or serve them again.
    func setAwaitsRestore(_ awaits: Bool)
    /// Does the same for clients without a token, while the site waits for its first admin.
    func setRefusesStrangers(_ refuses: Bool)
    /// Logs a warning for operators.
    func warn(_ sentence: String)

    // MARK: - For downloads

    func open(_ name: String) async throws -> any OpenBlob
    func pictures(neededBy name: String) async throws -> Set<BlobID>
    func picture(_ id: BlobID) async throws -> [UInt8]?
}

extension SiteBackups {
    /// The time between two looks at the place.
    var searchPause: Duration { isBucket ? .seconds(60) : .seconds(2) }
    /// The time between two copies of the log.
    var copyPause: Duration { isBucket ? .seconds(3) : .seconds(2) }
}
