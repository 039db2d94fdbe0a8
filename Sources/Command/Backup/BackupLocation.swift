import Blobs
import Microblog
import Raft
import WriteAheadLog

/// A folder or a bucket with backups. Each backup is a snapshot file. All backups in the same place share their pictures, named by their hashes.
protocol BackupLocation: Sendable, CustomStringConvertible {
    /// All backups, the oldest first.
    func backups() async throws -> [SavedBackup]
    /// The names of the backups, and of all else that could be one. Their pictures must stay.
    func possibleBackups() async throws -> [String]
    /// Whether a backup exists. It may be damaged.
    func has(_ name: String) async throws -> Bool
    /// Copies a snapshot file here. The backup gets its name once it is complete, and was read back without errors.
    func save(_ snapshot: String, as name: String) async throws
    /// Copies a backup to a new file.
    func fetch(_ name: String, to file: String) async throws
    func delete(_ name: String) async throws
    /// Reads a backup.
    /// - Returns: the pictures that its posts and profiles show.
    /// - Throws: if the backup is damaged.
    func pictures(neededBy name: String) async throws -> Set<BlobID>
    /// The first bytes of a backup, which name its cluster and log index. Fewer if the backup is damaged.
    func header(of name: String) async throws -> [UInt8]

    /// Makes one backup wait for the other. Otherwise, one could delete the pictures of the other.
    /// - Parameter onWait: called once if another backup is in progress.
    /// - Returns: nil if the place does not support locks.
    func lockPictures(onWait: () -> Void) async throws -> PosixLock?
    /// The names of all pictures here. Some may be damaged.
    func pictures() async throws -> Set<BlobID>
    /// The pictures of a list that are here, and are not damaged.
    func whole(_ pictures: Set<BlobID>) async throws -> Set<BlobID>
    /// Nil if the picture is missing or damaged.
    func picture(_ id: BlobID) async throws -> [UInt8]?
    func save(_ content: [UInt8], as picture: BlobID) async throws
    func delete(_ picture: BlobID) async throws

    /// Makes the place ready for files of the copied log.
    func prepareLog() async throws
    /// The files of the copied log: all of them, or those of one history that end at an index or later.
    func logFiles(of history: SiteHistory?, from index: LogIndex) async throws -> [LogFile]
    /// Nil if the file is missing.
    func content(of file: LogFile) async throws -> [UInt8]?
    /// The file gets its name once it is complete.
    func save(_ content: [UInt8], as file: LogFile) async throws
    func delete(_ file: LogFile) async throws

    /// The latest state that a server of this cluster wrote here, before all its servers had release 0.5.0: see `RestoreService`.
    /// - Parameter count: the number of bytes to read from its beginning; nil for all.
    func latestState(of cluster: ClusterID, upTo count: Int?) async throws -> [UInt8]?
    func deleteLatestState(of cluster: ClusterID) async throws
}

/// The earlier backups that a new one replaces.
struct BackupRotation {
    /// The number of sound backups of servers that stay, without the extra ones. Nil if the new one is an extra backup, which replaces only the
    /// other extra ones of its history.
    var kept: Int?
    /// When the present history began.
    var began = WallTime.epoch
    /// The clusters of the site's earlier histories. Their backups from before `began` rotate, too.
    var formerClusters: Set<String> = []
}

extension BackupLocation {
    static var latestStatePrefix: String { "latest-state-" }
    static func latestState(of cluster: ClusterID) -> String { "\(latestStatePrefix)\(cluster)" }

    func has(_ name: String) async throws -> Bool { try await backups().contains { $0.name == name } }

    func possibleBackups() async throws -> [String] { try await backups().map(\.name) }
    func latestState(of cluster: ClusterID) async throws -> [UInt8]? { try await latestState(of: cluster, upTo: nil) }

    func stampOfLatestState(of cluster: ClusterID) async throws -> LatestStateStamp {
        LatestStateStamp(try await latestState(of: cluster, upTo: LatestStateStamp.byteCount) ?? [])
    }

    /// Reads a picture; nil if it does not exist.
    typealias PictureSource = (BlobID) async throws -> [UInt8]?

    /// Adds a server's backup with its pictures. Then it deletes the cluster's oldest ones, and the pictures that no backup needs.
    /// - Parameters:
    ///   - snapshot: the path of a snapshot file.
    ///   - needed: its pictures.
    /// - Returns: the numbers of new pictures and of those that the source does not have, why some backups cannot be read, and why old files
    ///   could not be deleted. A bucket may lock its files for some time, so the next backup tries again.
    /// - Throws: if the backup is not complete. Then all earlier ones are still here.
    func add(
        _ snapshot: String, needing needed: Set<BlobID>, as name: String, _ rotation: BackupRotation,
        from source: PictureSource
    ) async throws -> (new: Int, missing: Int, damaged: [String: String], undeleted: String?) {
        let lock = try await lockPictures {}
        defer { lock?.close() }
        // The pictures come first, so that a stop leaves no backup without them.
        let saved = try await save(needed, from: source)
        try await save(snapshot, as: name)
        // Without a lock, another server may have taken the new pictures for unused ones.
        if lock == nil { _ = try await save(needed.subtracting(saved.missing).subtracting(pictures()), from: source) }
        let earlier = try await earlier(than: name, rotation)
        var undeleted: String?
        guard let kept = rotation.kept else {
            for old in earlier where old.isExtra && old.time >= rotation.began {
                do { try await delete(old.name) } catch { undeleted = undeleted ?? "\(error)" }
            }
            return (saved.new, saved.missing.count, [:], undeleted)
        }
        var (sound, count): ((names: Set<String>, pictures: Set<BlobID>), Int) = (([name], needed), 1)
        // A backup goes only if enough newer ones were read without an error just now.
        for old in earlier.reversed() {
            if count >= kept {
                do { try await delete(old.name) } catch { undeleted = undeleted ?? "\(error)" }
            } else if let needed = try? await pictures(neededBy: old.name) {
                sound.names.insert(old.name)
                sound.pictures.formUnion(needed)
                if !old.isExtra { count += 1 }
            }
        }
        var damaged: [String: String] = [:]
        do { damaged = try await deleteUnusedPictures(knowing: sound).damaged } catch {
            undeleted = undeleted ?? "\(error)"
        }
        return (saved.new, saved.missing.count, damaged, undeleted)
    }

    /// The other backups that servers of the same site made. People may have added backups of their own, and other clusters may use this place.
    private func earlier(than name: String, _ rotation: BackupRotation) async throws -> [SavedBackup] {
        typealias Snapshot = SnapshotRestoration<PosixFileSystem>
        let own = Snapshot.origin(inHeader: try await header(of: name))?.cluster
        var found: [SavedBackup] = []
        for backup in try await backups() where SavedBackup.time(ofName: backup.name) != nil && backup.name != name {
            // A backup that this server may not read belongs to somebody else.
            guard let header = try? await header(of: backup.name) else { continue }
            let cluster = Snapshot.origin(inHeader: header)?.cluster
            let isFormer = cluster.map { rotation.formerClusters.contains("\($0)") && backup.time < rotation.began }
            // Nobody can use a damaged backup, so it goes in its turn.
            if isFormer != false || cluster == own { found.append(backup) }
        }
        return found
    }

    /// Saves the pictures that a backup needs and that are not here yet, and replaces damaged ones.
    /// - Parameter show: called with the number of pictures that are done.
    /// - Returns: the number of saved pictures, and those that the source does not have.
    func save(
        _ needed: Set<BlobID>, from source: PictureSource, show: (Int) -> Void = { _ in }
    ) async throws -> (new: Int, missing: [BlobID]) {
        let lacking = needed.subtracting(try await whole(needed)).sorted()
        var missing: [BlobID] = []
        for (number, id) in lacking.enumerated() {
            if let content = try await source(id), BlobID(of: content) == id {
                try await save(content, as: id)
            } else {
                missing.append(id)
            }
            show(needed.count - lacking.count + number + 1)
        }
        return (lacking.count - missing.count, missing)
    }

    /// Reads all backups, and deletes the pictures that none of them needs.
    /// - Parameter read: backups that were read already, and their pictures.
    /// - Returns: the number of deleted pictures, and why some backups cannot be read. If there are such backups, all pictures stay, because those
    ///   backups may need them.
    func deleteUnusedPictures(knowing read: (names: Set<String>, pictures: Set<BlobID>) = ([], [])) async throws -> (
        deleted: Int, damaged: [String: String]
    ) {
        // Ask for the pictures first. Another server may be saving a backup, and saves missing pictures again after it.
        let all = try await pictures()
        var (used, damaged): (Set<BlobID>, [String: String]) = (read.pictures, [:])
        for name in try await possibleBackups() where !read.names.contains(name) {
            do { used.formUnion(try await pictures(neededBy: name)) } catch { damaged[name] = "\(error)" }
        }
        guard damaged.isEmpty else { return (0, damaged) }
        let unused = all.subtracting(used)
        // A locked picture must not keep the others.
        var problem: (any Error)?
        for picture in unused {
            try Task.checkCancellation()
            do { try await delete(picture) } catch { problem = problem ?? error }
        }
        if let problem { throw problem }
        return (unused.count, [:])
    }
}

/// The place for the backups of a server, by its settings.
struct BackupSetting: Sendable {
    var location: any BackupLocation
    /// False for the default folder.
    var isNamed: Bool
}
