import PluralNouns
import Raft
import TupleFiles
import TupleSpace
import WriteAheadLog

/// The data that a server finds on its own disk: the log, the snapshots, and the state in the newest snapshot. Later entries of the log are applied
/// again once a leader says that they are committed.
struct Recovery {
    let log: WriteAheadLog<PosixFileSystem>
    let states: StateStore<PosixFileSystem>
    let recovered: RecoveredLog
    /// Nil if a peer must send the state.
    let machine: StateMachine?
    /// The size of the snapshot's file; 0 if there is none.
    let snapshotBytes: Int

    init(
        _ directory: LogDirectory<PosixFileSystem>, tuples: TupleFolder, options: LogOptions, _ tell: (String) -> Void
    ) throws(StartFailure) {
        let began = MonotonicTime.current
        do throws(SnapshotError) {
            states = StateStore(snapshots: try SnapshotStore(directory), tuples: tuples)
        } catch {
            throw StartFailure(error.description)
        }
        var (loading, progress, bytes) = (StateLoading(states), LoadingProgress(), 0)
        let report: OpenReport
        do throws(LogError) {
            (log, recovered, report) = try WriteAheadLog.open(directory, snapshots: states.snapshots, options: options)
            {
                loading.visit($0, $1)
                bytes += $1?.count ?? -bytes
                if let sentence = progress.sentence($0.index, bytes: bytes) { tell(sentence) }
            } check: { (metadata) throws(LogError) in
                try loading.check(metadata)
            }
            for finding in report.findings { tell(finding.description) }
        } catch {
            var failure = StartFailure(error.description)
            if case .noState = error { failure.needsBackup = true }
            throw failure
        }
        let opening = MonotonicTime.current.since(began)
        tell(
            "opened the log in \((opening - loading.nanoseconds) / 1_000_000) ms: \(recovered.entries.count, "entry", "entries")"
        )
        let snapshot = SnapshotPlace(index: recovered.snapshot.index, term: recovered.snapshot.term)
        guard snapshot.index > .zero, !report.lacksState else {
            self.machine = report.lacksState ? nil : StateMachine()
            snapshotBytes = 0
            return
        }
        let machine: StateMachine
        do {
            machine = try loading.machine ?? states.load(snapshot)
            snapshotBytes = Int(clamping: try states.snapshots.size(snapshot))
        } catch {
            throw StartFailure(
                "the snapshot at log index \(snapshot.index) in \(directory.path) cannot be loaded: \(error)")
        }
        self.machine = machine
        let inFile = machine.tupleFile == nil ? "" : "; \(machine.tuplesInFile) of the tuples are in the tuple file"
        tell(
            "loaded the snapshot at log index \(snapshot.index) in \(loading.nanoseconds / 1_000_000) ms: \(machine.tupleCount, "tuple"), "
                + "\(snapshotBytes, "byte")\(inFile)")
    }
}
