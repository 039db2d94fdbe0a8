import Raft
import Synchronization
import StarlingThreads
import TupleFiles
import TupleSpace
import WriteAheadLog

/// Builds the state from the snapshot that is read anyway to check it while the log is opened. So a large snapshot is read once, and another thread
/// indexes its tuples meanwhile.
struct StateLoading {
    private let states: StateStore<PosixFileSystem>
    private var loader: StateLoader<PosixFileSystem>?
    private var indexing: IndexingThread?
    private var failure: (any Error)?
    private var began = MonotonicTime.zero
    private var ended = MonotonicTime.zero
    /// The state of the last snapshot that was read, if it can be used.
    private(set) var machine: StateMachine?

    init(_ states: StateStore<PosixFileSystem>) { self.states = states }

    /// See `SnapshotVisit`.
    mutating func visit(_ place: SnapshotPlace, _ chunk: [UInt8]?) {
        defer { ended = .current }
        guard let chunk else {
            self = StateLoading(states)
            loader = StateLoader(place, from: states, indexesApart: true)
            began = .current
            return
        }
        guard failure == nil else { return }
        do {
            try loader?.consume(chunk)
            guard let tuples = loader?.takeUnindexed() else { return }
            if indexing == nil { indexing = try IndexingThread() }
            indexing?.add(tuples)
        } catch {
            failure = error
        }
    }

    /// See `SnapshotCheck`.
    mutating func check(_ metadata: SnapshotMetadata) throws(LogError) -> SnapshotProblem? {
        defer { ended = .current }
        do {
            machine = try finish(SnapshotPlace(index: metadata.index, term: metadata.term))
            return nil
        } catch {
            if let problem = (error as? TupleFileError)?.snapshotProblem { return problem }
            throw .notLoaded("the snapshot at log index \(metadata.index) cannot be loaded: \(error)")
        }
    }

    private mutating func finish(_ place: SnapshotPlace) throws -> StateMachine? {
        do {
            if let failure { throw failure }
            return try loader.take()?.finish(indexing?.finish() ?? StateMachine.IndexBuild())
        } catch TupleFileError.noRoom {
            // Only a full snapshot writes a tuple file. It is intact, so the file of the state before it can go.
            (loader, indexing) = (nil, nil)
            guard try states.snapshots.places().first == place else {
                throw TupleFileError.lost("the disk has no room for its tuples beside those of later snapshots")
            }
            return try states.loadInPlaceOfOthers(place)
        }
    }

    /// How long reading and building took.
    var nanoseconds: UInt64 { ended.since(began) }
}

/// Reports progress to people and programs that watch this server, or wait for it.
struct LoadingProgress {
    private var toldAt = MonotonicTime.current

    /// - Returns: nil unless it is time for another report.
    mutating func sentence(_ index: LogIndex, bytes: Int) -> String? {
        guard MonotonicTime.current.since(toldAt) > 10_000_000_000 else { return nil }
        toldAt = .current
        return "reading the snapshot at log index \(index): \(bytes >> 20) MiB so far"
    }
}

/// Indexes tuples on its own thread, which ends when this object is released. The tuples that wait for it take some 60 bytes each, and are at most
/// those of the snapshot.
private final class IndexingThread: Sendable {
    private final class Work: Sendable {
        let queue = WorkQueue<UnindexedTuples>()
        let ended = WorkQueue<Void>()
        /// The index is built in place. With a second reference, the first change of the state would copy the whole index.
        let index = Mutex(StateMachine.IndexBuild())

        func run() {
            while let batches = queue.takeAll() {
                index.withLock { index in
                    for batch in batches { index.add(batch) }
                }
            }
            index.withLock { $0.finish() }
            ended.close()
        }
    }

    private let work = Work()

    init() throws(ThreadError) {
        try spawnThread(named: "indexing") { [work] in work.run() }
    }

    deinit { work.queue.close() }

    func add(_ tuples: UnindexedTuples) { work.queue.add(tuples) }

    /// Waits until everything is indexed.
    func finish() -> StateMachine.IndexBuild {
        work.queue.close()
        work.ended.waitUntilClosed()
        var index = StateMachine.IndexBuild()
        work.index.withLock { swap(&$0, &index) }
        return index
    }
}
