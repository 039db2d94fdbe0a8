import Blobs
import ByteCoding
import Cluster
import ClusterStatus
import Foundation
import Glibc
import Localization
import Microblog
import ObjectStorage
import PluralNouns
import Raft
import Synchronization
import StarlingThreads
import TupleSpace
import WriteAheadLog

/// The backups that a running server makes.
final class ServerBackups: SiteBackups {
    private struct State {
        /// The place's backups at the last survey, and those among them that are of a history.
        var survey: (all: [SavedBackup], history: SiteHistory, own: [SavedBackup], isComplete: Bool)?
        /// For the folder of a backup that somebody saved by hand. A disk that hangs gets no second request.
        var second: (path: String, copier: LogCopier, isBusy: Bool)?
        /// Its last result.
        var secondResult: (history: SiteHistory, result: LogCopyState?)?
    }

    private let setting: BackupSetting
    let server: Server
    let data: String
    let log: ServerLog
    private let onRestart: @Sendable () -> Void
    private let copier: LogCopier
    private let state = Mutex(State())

    /// - Parameters:
    ///   - data: the server's data directory.
    ///   - onRestart: ends this server and starts it again.
    init(
        _ setting: BackupSetting, _ server: Server, data: String, log: ServerLog,
        onRestart: @escaping @Sendable () -> Void
    ) {
        (self.setting, self.server, self.data, self.log, self.onRestart) = (setting, server, data, log, onRestart)
        copier = LogCopier(to: setting.place, from: server)
    }

    var location: BackupPlace { setting.place }
    private var trial: NightlyTrial { NightlyTrial(setting: setting, source: server, scratch: data + "/trial-restore") }

    var place: String { "\(location)" }
    var isNamed: Bool { setting.isNamed }
    var isBucket: Bool { location.folder == nil }
    var serverName: String { server.name }
    var machine: String { Self.machine }
    var cluster: String { "\(server.cluster)" }
    var members: [String: String] { Dictionary(server.status.cluster.members.map { ($0.name, "\($0.id)") }) { $1 } }

    var turn: Int {
        let status = server.status.cluster
        return status.members.count { $0.isReachable && $0.name < status.server }
    }

    func setAwaitsRestore(_ awaits: Bool) { server.setAwaitsRestore(awaits) }
    func setRefusesStrangers(_ refuses: Bool) { server.setRefusesStrangers(refuses) }
    func warn(_ sentence: String) { log.warn(sentence) }
    func restart() { onRestart() }

    // MARK: - Looking

    func backups() async throws -> [SavedBackup] { try await location.backups() }

    func survey(_ history: SiteHistory) async throws -> PlaceSurvey {
        let (all, known) = (try await location.backups(), state.withLock { $0.survey })
        var survey = PlaceSurvey()
        if let known, known.isComplete, known.all == all, known.history == history {
            survey.backups = known.own
        } else {
            let catalog = all.isEmpty ? BackupCatalog() : try await BackupCatalog(of: location)
            var own = catalog.backups(of: history, upTo: try await server.applied()).map(\.saved)
            // A backup that cannot be read just now is not gone.
            if let known, known.history == history, catalog.failure != nil { own += known.own }
            survey.backups = all.filter { saved in own.contains { $0.name == saved.name } }
            state.withLock { [survey] in $0.survey = (all, history, survey.backups, catalog.failure == nil) }
        }
        survey.isInUse = all.contains { $0.kind != nil }
        survey.isPublic = await (location.files as? BackupBucket)?.privacy.isPublicNow() ?? false
        if let disk = await location.folder?.disk(comparedWith: data) {
            (survey.mountPoint, survey.isOnDataDisk) = disk
        }
        return survey
    }

    func isGone(_ saved: Backup) async -> Bool {
        await blocking {
            // Under systemd, a server sees neither homes nor the machine's `/tmp`.
            let isHidden =
                ["/tmp/", "/var/tmp/"].contains(where: saved.file.hasPrefix)
                && SystemFile.text("/proc/self/mountinfo").contains("/systemd-private-")
            var status = stat()
            return !isHidden
                && (stat(saved.file, &status) == 0 ? status.st_size == 0 : errno == ENOENT || errno == ENOTDIR)
        }
    }

    // MARK: - Making

    func make(_ name: String, in history: SiteHistory, unlessBeyond known: [SavedBackup]?) async throws -> String? {
        let lock = try await location.folder?.lock()
        defer { lock?.close() }
        let survey = try await survey(history)
        let earlier = survey.backups
        if let known, !Set(earlier.map(\.name)).isSubset(of: known.map(\.name)) { return nil }
        // Another site may have taken the name. The next attempt has another.
        guard !names.contains(name) else { return nil }
        // The server may delete this snapshot while the pictures are saved, but an open file outlives its name.
        let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: try await newestSnapshot()))
        defer { try? file.close() }
        let snapshot = "/proc/self/fd/\(file.fileDescriptor)"
        let backup = try await blocking { () throws in try BackupContents(of: snapshot) }
        // The log must reach this backup. A new name makes the copier look at the place again. If the copy fails, the trial says so.
        let copy = try? await copier.copy(history, backups: [name], turn: 0, isFinal: true)
        if case .diverged(let reason) = copy { throw Failure(.busy, reason) }
        // The pictures come first, so that a stop leaves no backup without them.
        let ownDisk = survey.isOnDataDisk ? location.folder : nil
        let (new, missing) = try await save(picturesOf: backup, sparing: ownDisk)
        try await blocking { () throws in try ownDisk?.requireRoom(for: Int(file.seekToEnd())) }
        try await location.save(backup, as: name)
        // Without a lock, another server may have taken the new pictures for unused ones.
        if lock == nil { _ = try await save(picturesOf: backup, sparing: ownDisk) }
        log.say("the backup \(location)/\(name) is complete, with \(new, "new picture")")
        if missing > 0 { warn("the backup \(location)/\(name) lacks \(missing, "picture") that cannot be read") }
        // Admins were told of a gap that this backup closes.
        if case .interrupted = copy { return name }
        return earlier.last { $0.name != name && $0.time <= server.now }?.name ?? name
    }

    /// - Parameter ownDisk: the folder, if it is on the disk of this server's data. A backup must not fill that.
    private func save(
        picturesOf backup: BackupContents, sparing ownDisk: BackupFolder?
    ) async throws -> (new: Int, missing: Int) {
        let lacking = backup.pictures.subtracting(try await location.pictures().keys)
        let source: BackupPlace.PictureSource = { [server] id in
            let content = try await server.pictureForBackup(id)
            try await blocking { () throws in try ownDisk?.requireRoom(for: content?.count ?? 0) }
            return content
        }
        let missing = try await location.save(lacking, from: source).count
        return (lacking.count - missing, missing)
    }

    func tryRestore(of base: String, until backup: String) async throws {
        try await trial.run(from: base, until: backup)
        try await location.notePassedTrial(of: backup)
        log.say("the trial restore of \(location)/\(backup) has succeeded")
    }

    // MARK: - Rotating

    func rotate(_ history: SiteHistory, by plan: BackupPlan, inFormer former: String?) async throws -> RotationResult {
        let rotation = BackupRotation(
            place: former.map { BackupPlace(folder: $0) } ?? location, history: history, plan: plan,
            formerCluster: server.origin?.cluster.description, successor: former == nil ? nil : location)
        // The lock would make a folder that is missing.
        guard try await !rotation.place.backups().isEmpty else {
            var result = RotationResult()
            result.isEmptied = try await !rotation.place.files.paths("pictures", after: "").isEmpty
            return result
        }
        let lock = try await rotation.place.folder?.lock()
        defer { lock?.close() }
        let result = try await rotation.run(at: server.now)
        for (name, problem) in result.damaged.sorted(by: { $0.key < $1.key }) {
            warn(
                "the older backup \(name) in \(rotation.place) is damaged or unreadable, so no unused pictures are deleted there: \(problem)"
            )
        }
        return result
    }

    func recordedPlan(of history: SiteHistory, inFormer former: String?) async throws -> BackupPlan? {
        try await (former.map { BackupPlace(folder: $0) } ?? location).recordedPlan(of: history)
    }

    func record(_ plan: BackupPlan, of history: SiteHistory) async throws {
        // The folder's disk may not be mounted.
        if try await !location.backups().isEmpty { try await location.record(plan, of: history) }
    }

    // MARK: - Snapshots

    /// The path of a snapshot with everything that the cluster had when this was called.
    private func newestSnapshot() async throws -> String {
        while true {
            // A server that is cut off from the others would save an old state.
            _ = try await server.store.acting(as: .operator).ask(.policy(space: ""), consistency: .linearizable)
            // After a long outage, the events have deleted texts for some more seconds. A backup would keep them for days.
            guard await server.hasOverdueEvents() else { break }
            // A purge causes no event here.
            try await Task.sleep(for: .milliseconds(500))
        }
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

    private var names: [String] { state.withLock { $0.survey?.all.map(\.name) ?? [] } }

    func copyLog(of history: SiteHistory, beside saved: Backup?, isFinal: Bool) async throws -> LogCopyState {
        let second = saved.map { saved in Task { await copyLog(of: history, besideSaved: saved, isFinal: isFinal) } }
        let result = try await copier.copy(history, backups: names + [saved?.file ?? ""], turn: turn, isFinal: isFinal)
        if isFinal { await second?.value }
        guard case (history, .diverged(let reason)?)? = state.withLock({ $0.secondResult }) else { return result }
        return .diverged(reason)
    }

    /// Copies to the folder of a backup that somebody has saved by hand on this machine, outside this server's place.
    private func copyLog(of history: SiteHistory, besideSaved saved: Backup, isFinal: Bool) async {
        let path = UserDirectories.parent(saved.file)
        guard saved.place == nil, saved.file.hasPrefix("/"), saved.machine == Self.machine,
            path != URL(fileURLWithPath: place).standardizedFileURL.path
        else { return }
        let copier = state.withLock { state -> LogCopier? in
            if state.second?.path != path {
                state.second = (path, LogCopier(to: BackupPlace(folder: path), from: server), false)
            }
            guard state.second?.isBusy == false || isFinal else { return nil }
            state.second?.isBusy = true
            return state.second?.copier
        }
        guard let copier else { return }
        // The server may lack the right to write to a folder that somebody else chose. A restore from it says how far it knows the site.
        let result = try? await copier.copy(history, backups: [saved.file], turn: turn, isFinal: isFinal)
        state.withLock { state in
            if state.second?.path == path { state.second?.isBusy = false }
            state.secondResult = (history, result)
        }
    }

    // MARK: - Downloads

    func open(_ name: String) async throws -> any OpenBlob {
        let path = "\(data)/download-\(UInt64.random(in: 0 ... .max)).tmp"
        defer { unlink(path) }
        return try FetchedBackup(await location.file(of: name, orCopyAt: path))
    }

    func pictures(neededBy name: String) async throws -> Set<BlobID> { try await location.pictures(neededBy: name) }
    func picture(_ id: BlobID) async throws -> [UInt8]? { try await location.picture(id) }
}

/// An open backup, which stays readable although it is deleted.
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
