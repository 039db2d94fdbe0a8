import Raft
import Synchronization
import TupleSpace
import WriteAheadLog
import ZeroMQ

/// Builds the state from the snapshot that is read anyway to check it while the log is opened. So a large snapshot is read once, and another thread
/// indexes its tuples meanwhile.
struct StateLoading {
    private var place: SnapshotPlace?
    private var restorer = StateMachine.Restorer(indexesApart: true)
    private var indexing: IndexingThread?
    private var failure: (any Error)?
    private var began = MonotonicTime.zero
    private var ended = MonotonicTime.zero

    mutating func visit(_ place: SnapshotPlace, _ chunk: [UInt8]?) {
        defer { ended = .current }
        guard let chunk else {
            self = StateLoading()
            self.place = place
            began = .current
            return
        }
        guard failure == nil else { return }
        do {
            try chunk.withUnsafeBytes { (bytes) throws in try restorer.consume(bytes) }
            guard let tuples = restorer.takeUnindexed() else { return }
            if indexing == nil { indexing = try IndexingThread() }
            indexing?.add(tuples)
        } catch {
            failure = error
        }
    }

    /// How long reading and building took.
    var nanoseconds: UInt64 { ended.since(began) }

    /// - Returns: the state of the snapshot; nil if another snapshot was read last.
    consuming func finish(_ metadata: SnapshotMetadata) throws -> StateMachine? {
        guard place == SnapshotPlace(index: metadata.index, term: metadata.term) else { return nil }
        if let failure { throw failure }
        return try restorer.finish(indexing?.finish() ?? StateMachine.IndexBuild())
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

    init() throws(ZeroMQError) {
        try startThread(named: "indexing") { [work] in work.run() }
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
