import CommandArguments
import ByteCoding
import ClientProtocol
import Cluster
import Foundation
import Glibc
import InputFiles
import Microblog
import StarlingClient
import Timeouts
import TupleSpace
import WriteAheadLog

struct SnapshotSaveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "save",
        abstract: "Back up the state of a running cluster, or of a data directory, to a file.",
        discussion: """
              starling operator snapshot save --out backup.snapshot --operator-file operator.json

            This downloads a snapshot of everything that a server has applied, over the client port. With a data directory \
            it copies the newest valid snapshot there, which lacks later log entries; the server may be running, unless it has moved old \
            posts to its disk:

              starling operator snapshot save data --out backup.snapshot

            Pictures go to the folder `pictures` beside the file. All backups there share it, so each fetches only what is new.
            """, suggestedFor: ["backup", "backups"])

    @Argument(
        help: ArgumentHelp(
            "A server's data directory on this machine. Default: ask a running server.", valueName: "directory")
    )
    var directory: String?
    @Option(help: ArgumentHelp("The file to create.", valueName: "file"))
    var out: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let target = UserDirectories.expanded(out)
        guard try !OptionalFile.exists(target) else {
            throw CLIError(.failed, "\(target) exists already, and is not overwritten")
        }
        if let directory {
            try copyNewest(of: directory, to: target)
            try await BackupPictures(beside: target).save(fromDirectory: UserDirectories.expanded(directory))
        } else {
            try await fetch(to: target)
        }
    }

    private func copyNewest(of directory: String, to target: String) throws {
        let snapshots = try SnapshotInspection.inspect(dataDirectory(directory), files: PosixFileSystem())
        guard let newest = snapshots.first(where: { $0.problem == nil }) else {
            throw CLIError(.notFound, "there is no valid snapshot in \(directory)")
        }
        try BackupFile(target).copy(FullSnapshot.file(of: newest, in: dataDirectory(directory)))
        Terminal.line("\(newest.place) is in \(target)")
    }

    private func fetch(to target: String) async throws {
        try await connection.withClient(as: .operator) { client in
            // A server that is cut off from the others would send an old snapshot.
            do throws(Failure) {
                _ = try await client.ask(.policy(space: ""), consistency: .linearizable)
            } catch {
                guard error.code == .noLeader else { throw error }
                Terminal.complain("the servers have no leader: what was written last may be missing in this backup")
            }
            var index: UInt64 = 0
            // If another server has to continue the download, it starts again, because that server has other snapshots.
            for attempt in 1... {
                do throws(Failure) {
                    index = try await fetch(client, to: target)
                    break
                } catch {
                    guard error.code == .positionGone, attempt < 5 else { throw error }
                    Terminal.progress("begins anew: \(error.message)\n")
                }
            }
            Terminal.line("everything up to log index \(index) is in \(target)")
            try await BackupPictures(beside: target).save(from: client)
        }
        await tellAdmins(of: target)
    }

    /// Tells the admins' page the time and place of this backup.
    private func tellAdmins(of target: String) async {
        let file = URL(fileURLWithPath: target).standardizedFileURL.path
        do {
            try await OperatorStore.use(connection, duringUpgrade: true) {
                try await $0.site.remember(Backup(file: file, machine: ServerBackups.machine))
            }
        } catch {
            Terminal.complain("the backup is complete, but the page for admins does not know of it: \(error)")
        }
    }

    /// - Returns: the snapshot's log index.
    private func fetch(_ client: StarlingClient, to target: String) async throws(Failure) -> UInt64 {
        let notice = Task {
            guard await Task.pause(for: .seconds(2)) else { return }
            Terminal.progress("the server writes a snapshot; on a large site, that takes minutes\n")
        }
        defer { notice.cancel() }
        var piece = try await client.snapshotPiece(SnapshotPieceRequest())
        notice.cancel()
        let bar = ProgressBar(
            "fetching a snapshot of \(Figures.grouped(Int(clamping: piece.total >> 10))) KiB",
            total: Int(clamping: piece.total))
        let backup = BackupFile(target)
        do {
            try backup.begin()
            var offset: UInt64 = 0
            while true {
                try backup.append(piece.bytes)
                offset += UInt64(piece.bytes.count)
                bar.show(Int(clamping: offset))
                guard offset < piece.total else { break }
                let next = try await client.snapshotPiece(
                    SnapshotPieceRequest(index: piece.index, term: piece.term, offset: offset))
                guard next.offset == offset, next.total == piece.total, !next.bytes.isEmpty else {
                    throw Failure(.malformed, "the server sent the wrong piece of the snapshot")
                }
                piece = next
            }
            try backup.finish()
            bar.end()
            return piece.index
        } catch {
            backup.discard()
            if let failure = error as? Failure { throw failure }
            throw Failure(.diskFull, "\(error)")
        }
    }
}
