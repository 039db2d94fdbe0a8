import CommandArguments
import Foundation
import InputFiles
import Microblog
import Raft
import TupleJSON
import WriteAheadLog

struct OperatorSnapshotCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "snapshot", abstract: "Inspect, save and restore a server's snapshots.",
        subcommands: [
            SnapshotInspectCommand.self, SnapshotSaveCommand.self, SnapshotRestoreCommand.self,
            SnapshotTrialCommand.self,
        ])
}

struct SnapshotInspectCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "inspect",
        abstract: "Restore backups on trial, or verify a server's snapshots.",
        discussion: """
              starling operator snapshot inspect backups
              starling operator snapshot inspect https://s3.example/bucket --object-store-key-file key

            This reads every backup, the copied log and the pictures, and replays the log in a scratch folder. It \
            prints the latest time that you can restore. It changes nothing in the folder or bucket, and starts no site.

            If a restore would ask which site or history you mean, this lists them and exits with 2. Choose one by \
            naming a backup of it, with --until:

              starling operator snapshot inspect backups/monday.snapshot --until latest

              starling operator snapshot inspect data
              starling operator snapshot inspect backup.snapshot

            These verify the checksums of a server's snapshots, or of one backup and its pictures. All exit with 1 if \
            something is damaged or missing.
            """)

    @Argument(
        help: ArgumentHelp("A folder or bucket with backups, a data directory, or one backup.", valueName: "directory"))
    var directory: String
    @Flag(help: "Print JSON.")
    var json = false
    @Option(help: ArgumentHelp("Where the scratch folder goes. Default: $TMPDIR, or /var/tmp.", valueName: "directory"))
    var scratch: String?
    @Option(
        help: ArgumentHelp(
            "Restore on trial until a time in UTC, such as '2027-01-31 19:30', or until 'latest'.", valueName: "time"))
    var until: String?
    @OptionGroup var bucket: BucketOptions

    func run() async throws {
        let goal = try CommandChoice.goal(until: until)
        if try goal != nil || !OptionalFile.exists(path + "/identity") {
            if !directory.contains("://"), try !OptionalFile.exists(path) {
                throw CLIError(
                    .notFound, "\(directory) is not the data directory of a server, nor a backup: it is missing")
            }
            let (place, name) = try bucket.place(directory)
            if name == nil || goal != nil {
                let command = OfferCommand("inspect", directory, until: until, ["--scratch": scratch], bucket)
                return try await PlaceInspection(place: place, backup: name, goal: goal, command: command)
                    .show(in: scratch, asJSON: json)
            }
            guard isFile, access(path + ".0001", F_OK) != 0 else {
                throw CLIError(.wrongUsage, "\(directory) is not one file: inspect all of \(place)")
            }
        }
        let snapshots = try inspect()
        json ? Terminal.line(JSON.array(snapshots.map(\.json)).text) : show(snapshots)
        guard snapshots.allSatisfy({ $0.problem == nil }) else {
            throw CLIError(.failed, json ? "" : "a snapshot in \(directory) is damaged")
        }
        guard isFile else { return }
        try await BackupPictures(beside: path).check()
        let folder = UserDirectories.parent(path)
        if !json, access(folder + "/copied-log", F_OK) == 0 {
            Terminal.say("The copied log beside it was not read. To try a whole restore, inspect \(folder).")
        }
    }

    private var path: String { UserDirectories.expanded(directory) }

    private var isFile: Bool {
        var isDirectory: ObjCBool = false
        return FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory) && !isDirectory.boolValue
    }

    private func inspect() throws -> [SnapshotInspection] {
        isFile
            ? [try SnapshotInspection.inspect(file: path, files: PosixFileSystem())]
            : try SnapshotInspection.inspect(path, files: PosixFileSystem())
    }

    private func show(_ snapshots: [SnapshotInspection]) {
        guard !snapshots.isEmpty else {
            Terminal.line("there is no snapshot yet in \(directory)")
            return
        }
        for snapshot in snapshots {
            Terminal.line(
                "\(snapshot.file): \(snapshot.place), \(Figures.count(snapshot.fileBytes, "byte"))")
            let names = snapshot.members.map(\.name).joined(separator: ", ")
            Terminal.line("  " + (snapshot.problem ?? "sound; members \(names)"))
        }
    }
}

extension SnapshotInspection {
    fileprivate var json: JSON {
        [
            "file": .string(file), "index": .number(place.index.rawValue),
            "term": .number(place.term.rawValue), "file_bytes": .number(fileBytes),
            "payload_bytes": .number(payloadBytes), "members": .array(members.map { .string($0.name) }),
            "made_by": node.map { .string($0.description) } ?? .null,
            "problem": problem.map { .string($0) } ?? .null,
        ]
    }
}
