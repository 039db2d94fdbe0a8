import Foundation
import Glibc

/// The part of `setup` that checks and prepares the place of the backups.
struct BackupSetup {
    enum Origin: Equatable {
        case flag
        /// The place of the server that was reset.
        case reset
        /// The settings or the default, for a server that is set up for the first time.
        case newServer
        /// The settings of a server that exists. A problem of that place must not hold up other changes.
        case unchanged
    }

    let place: PlaceChoice
    let origin: Origin
    /// The place in the current settings, if they name one.
    private let former: PlaceChoice?
    private let isNewServer: Bool
    private let isJoining: Bool
    private let paths: ServicePaths

    /// - Parameter settings: the values in the current settings file.
    init(_ command: SetupCommand, former settings: [Setting: String], paths: ServicePaths) throws(CLIError) {
        self.paths = paths
        former = PlaceChoice(settings)
        isNewServer = settings[.peer] == nil
        isJoining = command.join != nil
        let kept = isNewServer && former == nil ? KeptBackupPlace(paths: paths) : nil
        let keptValues = (try? kept?.read())?.values ?? [:]
        if let named = PlaceChoice(command, former: settings.merging(keptValues) { own, _ in own }) {
            (place, origin) = (named, .flag)
        } else if let last = try kept?.read() {
            (place, origin) = (last, .reset)
        } else {
            place = former ?? PlaceChoice(folder: paths.backups)
            origin = isNewServer ? .newServer : .unchanged
        }
    }

    /// The place to write into the settings, or nil if they stay as they are.
    var newPlace: PlaceChoice? { origin == .flag || origin == .reset ? place : nil }

    private var folder: ServiceFolder? { place.folder.map { ServiceFolder(path: $0, mayBeShared: isJoining) } }
    private var isDefault: Bool { place.folder == paths.backups }

    /// Refuses a place that the service cannot use, before `setup` writes anything.
    /// - Parameter sandbox: nil if the service may write everywhere.
    func check(in sandbox: ServiceSandbox?) async throws(CLIError) {
        guard origin == .flag || origin == .reset && !isDefault else { return }
        do throws(CLIError) {
            if let folder { try check(folder, in: sandbox) } else { try await checkBucket() }
        } catch  where origin == .reset {
            throw CLIError(
                .failed,
                "the backups of the server that was reset are in \(place.name), but \(error.text)\nFor another place, give --backups FOLDER or --backup-store URL."
            )
        }
    }

    private func check(_ folder: ServiceFolder, in sandbox: ServiceSandbox?) throws(CLIError) {
        // A new, empty folder would hide that the disk with the backups is missing.
        guard origin != .reset || folder.exists else {
            throw CLIError(.failed, "that folder is missing: mount its disk")
        }
        if let problem = sandbox?.problem(writingTo: folder.path) {
            throw CLIError(.wrongUsage, problem + (folder.ownEntries.isEmpty ? "" : ", and move the backups to it"))
        }
        guard !ServiceSandbox.packagedPlaces.contains(UserDirectories.real(folder.path)) else {
            throw CLIError(
                .wrongUsage,
                "other programs use \(folder.path), too: give a folder in it, such as \(folder.path)/starling")
        }
        try folder.check()
    }

    private func checkBucket() async throws(CLIError) {
        guard place.keyFile != nil || place.values[.objectStoreKey] != nil else {
            throw CLIError(
                .wrongUsage,
                "the bucket needs a key: write ID:SECRET into a file in \(paths.settings), and name it with --object-store-key-file"
            )
        }
        if let file = place.keyFile, Machine.canActAsService, FileManager.default.fileExists(atPath: file),
            !Machine.serviceReads(file)
        {
            throw CLIError(
                .failed,
                "the service, which runs as the user \(Machine.user), cannot read \(file): copy it to \(paths.settings), then `chgrp \(Machine.user)` and `chmod 640` it"
            )
        }
        do {
            _ = try await place.hasBackups()
        } catch {
            throw error as? CLIError ?? CLIError(.failed, "\(place.name) cannot be read. \(error)")
        }
        do { try await place.requirePrivate() } catch { throw CLIError(.failed, "\(place.name) is refused. \(error)") }
    }

    /// The lines that the admin reads before confirming.
    var notes: [String] {
        var lines: [String] = []
        if origin == .reset { lines.append("The backups stay in \(place.name), as before the reset.") }
        if let former, former.name != place.name {
            lines.append("The earlier backups stay in \(former.name). Delete them when \(place.name) has a backup.")
        }
        if origin == .flag, let folder, !folder.exists {
            var (parent, system) = (stat(), stat())
            stat(UserDirectories.parent(folder.path), &parent)
            stat("/", &system)
            let warning = " It is on the system's own disk: if you meant another disk, mount that first."
            lines.append("The folder \(folder.path) is new." + (parent.st_dev == system.st_dev ? warning : ""))
        }
        return lines
    }

    /// Makes the folder usable. The service may not do that itself.
    func prepare() throws(CLIError) {
        guard let folder else { return }
        if origin == .flag || origin == .reset { return try folder.prepare() }
        // If the service cannot write there, the server warns.
        if isDefault || origin == .newServer && folder.exists { try? folder.prepare() }
    }

    /// Call this once the settings file has the place.
    func finish() {
        if isNewServer { KeptBackupPlace(paths: paths).forget() }
    }
}
