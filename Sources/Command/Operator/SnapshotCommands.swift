import CommandArguments
import Foundation
import InputFiles
import Raft
import TupleJSON
import WriteAheadLog

struct OperatorSnapshotCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "snapshot", abstract: "Inspect, save and restore a server's snapshots.",
        subcommands: [SnapshotInspectCommand.self, SnapshotSaveCommand.self, SnapshotRestoreCommand.self])
}

struct SnapshotInspectCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "inspect",
        abstract: "Show a server's snapshots, and verify every checksum.",
        discussion: """
              starling operator snapshot inspect data
              starling operator snapshot inspect backup.snapshot

            Exits with 1 if a snapshot is damaged, or if pictures of a saved one are damaged or missing beside it.
            """)

    @Argument(help: ArgumentHelp("The server's data directory, or a saved snapshot.", valueName: "directory"))
    var directory: String
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let snapshots = try inspect()
        json ? Terminal.line(JSON.array(snapshots.map(\.json)).text) : show(snapshots)
        guard snapshots.allSatisfy({ $0.problem == nil }) else {
            throw CLIError(.failed, json ? "" : "a snapshot in \(directory) is damaged")
        }
        if isFile { try await BackupPictures(beside: path).check() }
    }

    private var path: String { UserDirectories.expanded(directory) }

    private var isFile: Bool {
        var isDirectory: ObjCBool = false
        return FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory) && !isDirectory.boolValue
    }

    private func inspect() throws -> [SnapshotInspection] {
        if isFile { try InputFile.check(path) } else { _ = try dataDirectory(directory) }
        return isFile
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
