import Blobs
import ByteCoding
import Cluster
import ClusterStatus
import Foundation
import Glibc
import Localization
import Microblog
import PluralNouns
import Raft
import Synchronization
import StarlingThreads
import TupleSpace
import WriteAheadLog

/// The backups that a running server makes.
final class ServerBackups: SiteBackups {
    let isNamed: Bool
    private let location: any BackupLocation
    private let server: Server
    private let data: String
    private let log: ServerLog
    private let onRestart: @Sendable () -> Void

    private let copier: LogCopier
    /// For the folder of the last backup, if somebody saved that by hand. A disk that hangs gets no second request.
    private let secondCopier = Mutex<(path: String, copier: LogCopier, isBusy: Bool)?>(nil)

    /// - Parameters:
    ///   - data: the server's data directory.
    ///   - onRestart: ends this server and starts it again.
    init(
        _ place: BackupSetting, _ server: Server, data: String, log: ServerLog,
        onRestart: @escaping @Sendable () -> Void
    ) {
        location = place.location
        isNamed = place.isNamed
        copier = LogCopier(to: place.location, from: server)
        self.server = server
        self.data = data
        self.log = log
        self.onRestart = onRestart
    }

    var place: String { "\(location)" }

    /// Servers take turns by their names, so that the same one makes all backups as long as it runs.
    var turn: Int {
        let status = server.status.cluster
        return status.members.count { $0.isReachable && $0.name < status.server }
    }

    var isOnDataDisk: Bool {
        get async {
            guard let folder = location as? BackupFolder else { return false }
            return await blocking { [data] in
                var path = folder.path
                var (place, own) = (stat(), stat())
                // The first backup makes the folder.
                while stat(path, &place) != 0, path != "/", path != "." { path = UserDirectories.parent(path) }
                return stat(data, &own) == 0 && place.st_dev == own.st_dev
            }
        }
    }

    /// Each request to a bucket costs a little.
    var searchPause: Duration { location is BackupBucket ? .seconds(15) : .seconds(2) }

    var copyPause: Duration { location is BackupBucket ? .seconds(3) : .seconds(2) }

    private var search: BackupSearch {
        BackupSearch(
            location: location, status: server.status.cluster,
            restored: WallTime(milliseconds: server.origin?.time ?? 0))
    }

    func find(_ last: Backup) async throws -> BackupFinding { try await search.find(last) }

    func confirm(_ last: Backup) async throws {
        guard let former = last.keeper, let own = await search.keeper(), former.member == own.member,
            former.place == own.place, let disk = former.mountPoint, let now = own.mountPoint, disk != now,
            disk.hasPrefix(now)
        else { return }
        throw CLIError(
            .failed,
            "the disk of \(location) is missing: mount it at \(disk), or make a backup on the page /admin/backups")
    }

    var serverName: String { server.name }
    var cluster: String { "\(server.cluster)" }

    func setAwaitsRestore(_ awaits: Bool) { server.setAwaitsRestore(awaits) }
    func warn(_ sentence: String) { log.warn(sentence) }
    func restart() { onRestart() }

    func backups() async throws -> [SavedBackup] { try await location.backups() }

    // MARK: - Making

    func make(at time: WallTime, kept: Int?, in history: SiteHistory) async throws -> BackupReport {
        let name = SavedBackup.name(at: time, isExtra: kept == nil)
        let blobs = server.blobs
        // The server may delete this snapshot while the pictures are saved, but an open file outlives its name.
        let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: try await newestSnapshot()))
        defer { try? file.close() }
        let snapshot = "/proc/self/fd/\(file.fileDescriptor)"
        let needed = try await blocking { () throws in try BackupContents(of: snapshot).pictures }
        let rotation = BackupRotation(
            kept: kept, began: history.began, formerClusters: try await clusters(before: history))
        let saved = try await location.add(snapshot, needing: needed, as: name, rotation) { id in
            do throws(BlobFailure) {
                return try await blobs.open(id)?.bytes()
            } catch {
                // While a file cannot be read, or the object store is out of order, a backup without some new pictures is better than none. The next one gets them.
                guard error.kind == .outOfOrder else { throw error }
                return nil
            }
        }
        let backups = try await location.backups()
        let backup = backups.last { $0.name == name }
        if kept != nil, let oldest = backups.first {
            await deleteLatestStates(of: rotation.formerClusters.union([history.cluster]), before: oldest.time)
        }
        var report = BackupReport(
            backup ?? SavedBackup(name: name, time: time, byteCount: 0), file: "\(location)/\(name)",
            machine: Self.machine)
        report.keeper = await search.keeper()
        report.missingPictures = saved.missing
        report.damaged = saved.damaged
        log.say("the backup \(report.file) is complete, with \(saved.new, "new picture")")
        if let reason = saved.undeleted {
            log.warn(
                "old backups or pictures stay in \(location), and the next backup tries again to delete them: \(reason)"
            )
        }
        return report
    }

    private func clusters(before history: SiteHistory) async throws -> Set<String> {
        guard history.began > .epoch else { return [] }
        let logs = try await location.logFiles(of: nil, from: .zero).map(\.history).filter { $0.site == history.site }
        // Releases before 0.5.0 copied no log.
        return Set(logs.map(\.cluster) + [history.site] + [server.origin].compactMap { $0?.cluster.description })
    }

    /// A state that is older than all backups helps no restore, and has the passwords of deleted accounts.
    private func deleteLatestStates(of clusters: Set<String>, before time: WallTime) async {
        for cluster in clusters.compactMap({ UInt64($0, radix: 16).map(ClusterID.init) }) {
            // The next backup tries again.
            guard let stamp = try? await location.stampOfLatestState(of: cluster), stamp.time > .epoch,
                stamp.time < time
            else { continue }
            try? await location.deleteLatestState(of: cluster)
        }
    }

    /// The path of a snapshot with everything that the cluster had when this was called.
    private func newestSnapshot() async throws -> String {
        // A server that is cut off from the others would save an old state.
        _ = try await server.store.acting(as: .operator).ask(.policy(space: ""), consistency: .linearizable)
        guard let index = await server.saveSnapshot() else {
            throw CLIError(.failed, "no snapshot could be written within five minutes: see this server's log")
        }
        return try await blocking { [server] () throws in
            let file = try server.fileOfSnapshot(at: index)
            if let problem = try SnapshotInspection.inspect(file: file, files: PosixFileSystem()).problem {
                throw CLIError(.failed, "the snapshot at log index \(index) cannot be read: \(problem)")
            }
            return file
        }
    }

    /// This machine's name.
    static var machine: String {
        let name = FileManager.default.contents(atPath: "/proc/sys/kernel/hostname") ?? Data()
        return String(decoding: name, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
    }

    // MARK: - Copying later changes

    func copyLog(of history: SiteHistory, beside last: Backup, isFinal: Bool) async throws -> LogCopyState {
        let second = Task { await copyLog(of: history, besideOther: last, isFinal: isFinal) }
        let state = try await copier.copy(history, last: last, turn: turn, isFinal: isFinal)
        if isFinal { await second.value }
        return state
    }

    private func copyLog(of history: SiteHistory, besideOther last: Backup, isFinal: Bool) async {
        guard let path = otherFolder(of: last) else { return }
        let copier = secondCopier.withLock { second -> LogCopier? in
            if second?.path != path { second = (path, LogCopier(to: BackupFolder(path: path), from: server), false) }
            guard second?.isBusy == false || isFinal else { return nil }
            second?.isBusy = true
            return second?.copier
        }
        guard let copier else { return }
        // The server may lack the right to write to a folder that somebody else chose. A restore from it says how far it knows the site.
        _ = try? await copier.copy(history, last: last, turn: turn, isFinal: isFinal)
        secondCopier.withLock { if $0?.path == path { $0?.isBusy = false } }
    }

    /// The folder of a backup that somebody has saved by hand on this machine, outside this server's place.
    private func otherFolder(of last: Backup) -> String? {
        let folder = UserDirectories.parent(last.file)
        guard last.keeper?.place == nil, last.file.hasPrefix("/"), last.machine == Self.machine else { return nil }
        return folder == URL(fileURLWithPath: place).standardizedFileURL.path ? nil : folder
    }

    // MARK: - Restoring

    func histories() async throws -> [HistoryEnd] { try await BackupCatalog(of: location).ends }

    func restore(_ name: String, to goal: RestoreGoal) async throws {
        guard server.status.cluster.members.count == 1 else {
            throw CLIError(.failed, "a backup is restored to one new server: add the others afterwards")
        }
        let staged = StagedRestore(data: data)
        try staged.begin()
        defer { staged.removeScratch() }
        let search = RestoreSearch(
            location: location, scratch: staged.scratchPath, tell: { [log] in log.say($0) }, warn: warn)
        let found = try await search.find(name, goal)
        let missing = try await found.restorePictures(from: location, to: staged.workPath)
        if !missing.isEmpty { log.warn("the backup \(found.backup) lacks \(BackupPictures.count(missing.count))") }
        for sentence in found.reach.sentences { log.warn(sentence.description) }
        try await found.restore(
            to: staged.workPath, cluster: server.cluster,
            own: server.plan.own.member(id: NodeID(.random(in: 1 ... .max))),
            holder: "pid \(getpid()), a restore")
        try await blocking { () throws in try staged.complete() }
        log.say("the backup \(found.backup) is restored: the server starts again with it")
    }

    // MARK: - Downloads

    func open(_ name: String) async throws -> any OpenBlob {
        let path = "\(data)/download-\(UInt64.random(in: 0 ... .max)).tmp"
        try await location.fetch(name, to: path)
        defer { unlink(path) }
        return try FetchedBackup(path)
    }

    func pictures(neededBy name: String) async throws -> Set<BlobID> { try await location.pictures(neededBy: name) }
    func picture(_ id: BlobID) async throws -> [UInt8]? { try await location.picture(id) }
}

/// A copy of a backup that has no name any more. It disappears with this object.
private final class FetchedBackup: OpenBlob {
    private let file: PosixFile
    let byteCount: Int

    init(_ path: String) throws {
        file = try PosixFileSystem().open(path, .read)
        byteCount = Int(try file.size())
    }

    func read(at offset: Int, upTo count: Int) async throws(BlobFailure) -> [UInt8] {
        do throws(FileSystemError) {
            return try file.readRange(UInt64(offset), count: count)
        } catch {
            throw BlobFailure(error)
        }
    }
}
