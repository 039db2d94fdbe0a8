import Blobs
import CommandArguments
import Foundation
import Glibc
import Microblog
import PluralNouns
import Raft
import StarlingThreads
import Timeouts
import TupleSpace
import WriteAheadLog

/// A server's trial of its newest backup: the backup before it and the copied log must lead to the same state, and its pictures must be readable.
///
/// The replay runs in a process of its own. That yields the processor to the server, is the first to be ended if memory runs out, and gives all its
/// memory back.
struct NightlyTrial {
    private static let longestHours = 4
    /// Downloads cost money, so each night reads only a share of a bucket's pictures, unless they are few.
    private static let (nightsForAllPictures, fewPictures) = (30, 100)

    let setting: BackupSetting
    let source: any LogSource
    /// A folder on the server's own disk, which exists only during the trial.
    let scratch: String

    func run(from base: String, until backup: String) async throws {
        try? FileManager.default.removeItem(atPath: scratch)
        defer { try? FileManager.default.removeItem(atPath: scratch) }
        try PosixFileSystem().createDirectory(scratch)
        try await requireRoom(for: backup)
        let failure = try await replay(from: base, until: backup)
        let problems = [failure, try await checkPictures(of: backup)].compactMap(\.self)
        guard problems.isEmpty else { throw CLIError(.failed, problems.joined(separator: "; ")) }
    }

    /// The trial writes a tuple file, and a copy of the backup if that is in a bucket.
    private func requireRoom(for backup: String) async throws {
        let size = try await setting.place.backups().first { $0.name == backup }?.byteCount ?? 0
        let needed = 4 * UInt64(size) + 2 * LogOptions().freeBytesKept
        guard try PosixFileSystem().freeBytes(at: scratch) < needed else { return }
        throw CLIError(.failed, "it was skipped, because the server's own disk has less than \(needed >> 20) MiB free")
    }

    /// - Returns: why it has failed.
    private func replay(from base: String, until backup: String) async throws -> String? {
        let output = scratch + "/output"
        // A bucket's key is no argument, because everybody can read those.
        let environment = ProcessInfo.processInfo.environment.filter { !$0.key.hasPrefix("STARLING_") }
            .merging(setting.settings.map { ($0.key.environmentName, $0.value) }) { $1 }
        let arguments = ["operator", "snapshot", "trial", "--scratch", scratch, "--", "\(setting.place)", base, backup]
        let child = try ChildProcess("/proc/self/exe", arguments, environment: environment, log: output)
        guard let exit = await Task(operation: child.exit).value(within: .seconds(Self.longestHours * 3_600)) else {
            _ = await child.stop(within: .seconds(1))
            try Task.checkCancellation()
            return "it took over \(Self.longestHours, "hour")"
        }
        switch exit {
        case .code(0): return nil
        // A service manager stops all processes of the service at once.
        case .signal(SIGTERM): throw CancellationError()
        case .signal(SIGKILL): return "it was killed, probably because the machine has too little memory for it"
        case .code, .signal:
            let said = SystemFile.text(output).split(separator: "\n").last?.trimmingPrefix("starling: ")
            return exit == .code(1) ? said.map(String.init) ?? exit.text : "it \(exit.text): \(said ?? "")"
        }
    }

    /// Replaces the damaged ones.
    /// - Returns: what was wrong.
    private func checkPictures(of backup: String) async throws -> String? {
        let place = setting.place
        // The replay reports a backup that cannot be read, and the backup the pictures that it lacks.
        guard let needed = try? await place.pictures(neededBy: backup) else { return nil }
        var pictures = needed.intersection(try await place.pictures().keys)
        if place.folder == nil, pictures.count > Self.fewPictures {
            let night = Int(source.now.seconds / 86_400) % Self.nightsForAllPictures
            pictures = pictures.filter {
                (Int($0.bytes[0]) << 8 | Int($0.bytes[1])) % Self.nightsForAllPictures == night
            }
        }
        let damaged = try await place.unreadable(pictures)
        guard !damaged.isEmpty else { return nil }
        let lost = try await place.save(damaged, from: source.pictureForBackup)
        return "damaged: \(BackupPictures.list(damaged)), of which \(damaged.count - lost.count) could be saved again"
    }
}

/// The process of a `NightlyTrial`.
struct SnapshotTrialCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "trial", abstract: "Replay the copied log from one backup to a later one, and compare the states.",
        discussion: """
            Servers run this after each nightly backup. It exits when its standard input is closed.

              starling operator snapshot trial backups monday.snapshot tuesday.snapshot --scratch empty
            """, shouldDisplay: false)

    @Argument(help: "The folder or bucket.") var place: String
    @Argument(help: "The earlier backup.") var base: String
    @Argument(help: "The later backup.") var backup: String
    @Option(help: "An empty folder for temporary files.") var scratch: String
    @OptionGroup var bucket: BucketOptions

    private static let niceness: Int32 = 10

    func run() async throws {
        yieldToServer()
        let place = try bucket.place(place).place
        let goal = try await open(backup, in: place)
        let replayed = ReplayedBackup(
            base, base == backup ? goal : try await open(base, in: place), scratch: scratch + "/state", isFrugal: true)
        if let history = goal.history, let log = try await BackupCatalog(of: place).log(of: history) {
            try await replayed.replay(log, from: place, through: goal.metadata.index)
        }
        let (reached, digest) = (replayed.progress, try await replayed.machine().digest)
        guard reached.index == goal.metadata.index, digest == goal.digest else {
            let reason = reached.gap ?? (reached.index == goal.metadata.index ? "the states differ" : "it is missing")
            throw CLIError(.failed, "the log does not lead from \(base) to \(backup): \(reason)")
        }
        if let file = reached.damaged.first { throw CLIError(.failed, "\(file.path) is damaged") }
    }

    private func open(_ name: String, in place: BackupPlace) async throws -> BackupContents {
        do { return try await place.contents(of: name, orCopyAt: "\(scratch)/\(name)") } catch {
            throw CLIError(.failed, "the backup \(name) cannot be used: \(error)")
        }
    }

    private func yieldToServer() {
        // Each thread has a priority of its own, which later ones inherit.
        for thread in (try? PosixFileSystem().list("/proc/self/task")) ?? [] {
            setpriority(Int32(PRIO_PROCESS.rawValue), id_t(thread) ?? 0, Self.niceness)
        }
        FileHandle(forWritingAtPath: "/proc/self/oom_score_adj").map { try? $0.write(contentsOf: Data("1000".utf8)) }
        Thread.detachNewThread {
            _ = try? FileHandle.standardInput.readToEnd()
            _exit(128 + SIGHUP)
        }
    }
}
