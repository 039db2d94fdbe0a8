import Foundation
import Glibc
import TupleFiles
import TupleSpace
import WriteAheadLog

/// Finds or makes the full form of a snapshot in a data directory, without a server.
enum FullSnapshot {
    /// - Returns: the path of the snapshot itself, or of its copy with the tuples of the tuple file.
    static func file(of snapshot: SnapshotInspection, in data: String) throws -> String {
        guard StateImage.isThin(snapshot.beginning) else { return snapshot.file }
        let copy = try? SnapshotInspection.inspect(file: snapshot.fullCopy, files: PosixFileSystem())
        if let copy, copy.problem == nil { return copy.file }
        let directory: LogDirectory<PosixFileSystem>
        do throws(LogDirectoryError) {
            directory = try LogDirectory.open(
                data, files: PosixFileSystem(), holder: "pid \(getpid()), operator snapshot save")
        } catch {
            guard case .inUse = error else { throw error }
            throw CLIError(
                .failed,
                "the server of \(data) has moved old posts to its tuple file, which only it can read while it runs: "
                    + "name an operator file instead of the directory, or stop the server")
        }
        defer { directory.close() }
        // The scan reports a failure of the file itself.
        let tuples = TupleFolder(data, files: PosixFileSystem(), settings: .init()) { _ in }
        let states = StateStore(snapshots: try SnapshotStore(directory), tuples: tuples)
        let metadata = try states.snapshots.reader(snapshot.place).metadata
        Terminal.progress("reading the tuple file\n")
        try states.writeFull(states.load(snapshot.place).capture(), as: metadata) { true }
        return snapshot.fullCopy
    }
}
