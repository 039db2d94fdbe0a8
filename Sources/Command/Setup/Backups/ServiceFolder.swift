import Foundation
import Glibc

/// A folder for backups that the service's user must be able to use. It may be new, or be a copy that belongs to root,
/// or come from a machine where that user had another number.
struct ServiceFolder {
    let path: String
    /// Whether servers on other machines may be using the folder, which they would lose to a new owner.
    var mayBeShared = false

    private var real: String { UserDirectories.real(path) }
    var exists: Bool { FileManager.default.fileExists(atPath: real) }

    /// The folder's entries, apart from the `lost+found` of an ext4 file system.
    private var entries: [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: real)) ?? []).filter { $0 != "lost+found" }
    }

    /// The entries that servers have written. Without a backup or a log beside it, `pictures` may be somebody's photos.
    var ownEntries: [String] {
        let isBackup = { (name: String) in name.contains(".snapshot") || name.hasPrefix("copied-log") }
        let entries = entries
        guard entries.contains(where: isBackup) else { return [] }
        return entries.filter { name in
            isBackup(name) || name == "pictures" || BackupPlace.isOtherFile(name)
        }.sorted()
    }

    /// Whether `setup` may give the folder itself to the service. It never takes a folder with other people's files.
    var mayChangeOwner: Bool { ownEntries.count == entries.count && !isOfOtherServer }

    private var isOfOtherServer: Bool {
        var status = stat()
        return mayBeShared && stat(real, &status) == 0 && status.st_uid != 0
    }

    /// Finds the problems that `prepare` cannot solve.
    func check() throws(CLIError) {
        let parent = UserDirectories.parent(real)
        var (status, disk) = (stat(), statvfs())
        guard stat(parent, &status) == 0 else {
            throw CLIError(
                .failed, "there is no folder \(parent) for \(path): mount its disk, or make it with `mkdir -p`")
        }
        let nearest = exists ? real : parent
        guard stat(nearest, &status) == 0, status.st_mode & S_IFMT == S_IFDIR else {
            throw CLIError(.wrongUsage, "\(nearest) is a file: give --backups a folder")
        }
        if statvfs(nearest, &disk) == 0, disk.f_flag & UInt(ST_RDONLY) != 0 {
            throw CLIError(.failed, "the disk of \(path) is read-only: mount it for writing, or copy the backups")
        }
        guard Machine.canActAsService else { return }
        guard Machine.asService(["test", "-x", parent]) != nil else {
            throw CLIError(
                .failed,
                "the service, which runs as the user \(Machine.user), cannot enter \(parent): `chmod o+x` it and the folders above it"
            )
        }
        if exists, !mayChangeOwner, !isWritable { throw refusal(path) }
    }

    /// Makes the folder, and gives it and its backups to the service if the service cannot use them as they are.
    func prepare() throws(CLIError) {
        guard exists || mkdir(real, 0o700) == 0 else {
            throw CLIError(.failed, "the folder \(path) cannot be made: \(String(cString: strerror(errno)))")
        }
        guard Machine.canActAsService else { return }
        let own = ownEntries.map { "\(real)/\($0)" }
        if !isOfOtherServer, !isWritable || first(in: own, thatIsNot: "-writable") != nil || unreadable(own) != nil {
            // These follow no links. The service could put one there to get a file of root's.
            let (chown, owner) = (SystemTool("/bin/chown"), "\(Machine.user):")
            if !own.isEmpty { _ = try chown.run(["-R", "-P", "-h", owner] + own) }
            if mayChangeOwner { _ = try chown.run(["-h", owner, real]) }
            if !own.isEmpty { Terminal.progress("giving the backups in \(path) to the user \(Machine.user)\n") }
        }
        // Some file systems refuse or ignore a change of owner, so only the result counts.
        guard isWritable else { throw refusal(path) }
        if let file = unreadable(own) { throw refusal(file) }
    }

    private var isWritable: Bool { Machine.asService(["test", "-r", real, "-a", "-w", real, "-a", "-x", real]) != nil }

    private func unreadable(_ files: [String]) -> String? { first(in: files, thatIsNot: "-readable") }

    /// The first of these files, or of those within them, that fails a test of `find` for the service.
    private func first(in files: [String], thatIsNot test: String) -> String? {
        guard !files.isEmpty else { return nil }
        let search = ["env", "-C", "/", "find"] + files + ["!", "-type", "l", "!", test, "-print", "-quit"]
        guard let found = Machine.asService(search) else { return files[0] }
        return found.split(separator: "\n").first.map(String.init)
    }

    private func refusal(_ file: String) -> CLIError {
        CLIError(
            .failed,
            "the service, which runs as the user \(Machine.user), cannot use \(file). If nothing else needs the folder, run `sudo chown -R \(Machine.user): \(path.shellWord)`, or mount its disk for that user. Otherwise give --backups a folder of its own"
        )
    }
}
