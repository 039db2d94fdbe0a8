import Raft
import TupleSpace
import WriteAheadLog

/// The data that a server finds on its own disk: the log, the snapshots, and the state in the newest snapshot. Later entries of the log are applied
/// again once a leader says that they are committed.
struct Recovery {
    let log: WriteAheadLog<PosixFileSystem>
    let snapshots: SnapshotStore<PosixFileSystem>
    let recovered: RecoveredLog
    let machine: StateMachine
    /// The size of the snapshot's file; 0 if there is none.
    let snapshotBytes: Int

    init(
        _ directory: LogDirectory<PosixFileSystem>, options: LogOptions, _ tell: (String) -> Void
    ) throws(StartFailure) {
        let began = MonotonicTime.current
        var loading = StateLoading()
        var (bytes, toldAt) = (0, began)
        do throws(SnapshotError) {
            snapshots = try SnapshotStore(directory)
        } catch {
            throw StartFailure(error.description)
        }
        do throws(LogError) {
            let report: OpenReport
            (log, recovered, report) = try WriteAheadLog.open(directory, snapshots: snapshots, options: options) {
                loading.visit($0, $1)
                bytes += $1?.count ?? -bytes
                // Report progress to people and programs that watch this server, or wait for it.
                guard MonotonicTime.current.since(toldAt) > 10_000_000_000 else { return }
                toldAt = .current
                tell("reading the snapshot at log index \($0.index): \(bytes >> 20) MiB so far")
            }
            for finding in report.findings { tell(finding.description) }
        } catch {
            throw StartFailure(error.description)
        }
        let opening = MonotonicTime.current.since(began)
        tell("opened the log in \((opening - loading.nanoseconds) / 1_000_000) ms: \(recovered.entries.count) entries")
        guard recovered.snapshot.index > .zero else {
            machine = StateMachine()
            snapshotBytes = 0
            return
        }
        (machine, snapshotBytes) = try Self.load(recovered.snapshot, loading, from: snapshots, of: directory, tell)
    }

    /// Loads the state, and returns it with the size of its file.
    private static func load(
        _ metadata: SnapshotMetadata, _ loading: consuming StateLoading, from snapshots: SnapshotStore<PosixFileSystem>,
        of directory: LogDirectory<PosixFileSystem>, _ tell: (String) -> Void
    ) throws(StartFailure) -> (StateMachine, Int) {
        do {
            let (began, reading) = (MonotonicTime.current, loading.nanoseconds)
            let machine = try loading.finish(metadata) ?? StateMachine(restoring: metadata, from: snapshots)
            let bytes = Int(
                clamping: try snapshots.size(SnapshotPlace(index: metadata.index, term: metadata.term)))
            let milliseconds = (reading + MonotonicTime.current.since(began)) / 1_000_000
            tell(
                "loaded the snapshot at log index \(metadata.index) in \(milliseconds) ms: \(machine.tupleCount) tuples, "
                    + "\(bytes) bytes")
            return (machine, bytes)
        } catch {
            throw StartFailure(
                "the snapshot at log index \(metadata.index) in \(directory.path) cannot be loaded: \(error)")
        }
    }
}
