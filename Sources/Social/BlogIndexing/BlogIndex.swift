import Blobs
import BlogModel
import Glibc
import IndexRuntime
import Synchronization
import TupleSpace

/// Everything that one server derives from the tuples of the microblog: who wrote what, topics, follows, notifications. It holds ids, not messages.
/// It is never the source of truth: a server can rebuild it from all matching tuples, whichever client wrote them.
///
/// Whatever follows from the tuples that `DiskRule` includes must be in stored containers, such as `StoredTable`. The index file keeps these, and
/// a start applies only the other tuples. `IndexFileTests` checks that nothing is lost, and that memory does not grow with the posts.
///
/// `State` is a set of tables. The index follows the log, and applies each entry whole under one lock, so a reader never sees half a
/// transaction. A table gets each of its tuples twice: when it is written, and when it is removed. It must end up the same for any history that
/// leaves the same tuples, because a server that starts sees only those. `NewIndexTests` checks that.
@usableFromInline package final class BlogIndex: Sendable {
    /// `lock` guards the state. The results of `read` and `write` are `Sendable`, so no table can leave it.
    /// Only `adopt` assigns it, under the lock, so Swift's checks for exclusive access would only cost time.
    @exclusivity(unchecked) private nonisolated(unsafe) var state: State
    let lock = IndexLock()
    package let clock: BlogClock
    let offers: @Sendable (Feature) -> Bool
    private let changes = Atomic<UInt64>(0)
    /// Changes whenever visible content changes. A caller that reads the revision before the index sees at least all changes up to it.
    package var revision: UInt64 { changes.load(ordering: .acquiring) }
    private let blobs: any BlobStore
    private let referring = Mutex(())
    /// See `Microblog.Settings.onAbsentIndexRead`.
    private let onAbsentRead: (@Sendable (String) -> Void)?
    let progress: IndexProgress
    package let changeFeed = BlogChanges()
    /// Nil for an index that is only in memory.
    let keeper: IndexKeeper?
    package let log: FailureLog
    private let shares: IndexShares?
    /// Whether the blob store may now delete the files that nothing refers to: see `BlobDeletionWindow`.
    let mayDeleteBlobs: @Sendable () -> Bool

    /// - Parameter blobs: the store that is told which blobs the pictures refer to.
    package init(
        blobs: any BlobStore = BlobsInMemory(), clock: BlogClock = BlogClock(), keeper: IndexKeeper? = nil,
        log: FailureLog = FailureLog(), shares: IndexShares? = nil, patience: Duration = .zero,
        onAbsentRead: (@Sendable (String) -> Void)? = nil, mayDeleteBlobs: @escaping @Sendable () -> Bool = { false },
        offers: @escaping @Sendable (Feature) -> Bool = { _ in true }
    ) {
        progress = IndexProgress(patience: patience)
        shares?.watch(progress, log: log)
        self.shares = shares
        self.keeper = keeper
        self.log = log
        self.onAbsentRead = onAbsentRead
        self.blobs = blobs
        self.mayDeleteBlobs = mayDeleteBlobs
        self.clock = clock
        self.offers = offers
        state = State(clock: clock, offers: offers)
    }

    /// Changes the state without an event. No stream or cache hears of it.
    func write<Result: Sendable>(_ body: (State) -> Result) -> Result { lock.writing { body(state) } }

    /// Like `write`, but caches hear of the change.
    func revise(_ body: (State) -> Void) {
        write { state in
            body(state)
            changes.add(1, ordering: .releasing)
        }
    }

    @usableFromInline package func read<Result: Sendable>(
        file: StaticString = #fileID, line: UInt = #line, _ body: (State) -> Result
    ) -> Result {
        onAbsentRead?("\(file):\(line)")
        return lock.reading { body(state) }
    }

    /// Reads something about each item. If an item needs the disk, waiting changes are applied before the next one. So results for different
    /// items may be from different positions.
    /// - Parameter isCostly: whether an item takes so long that other threads get the lock after it.
    @inlinable package func read<Items: Collection, Result: Sendable>(
        each items: Items, isCostly: (Items.Element) -> Bool = { _ in false }, _ body: (State, Items.Element) -> Result
    ) -> [Result] {
        var (results, next) = ([Result](), items.startIndex)
        results.reserveCapacity(items.count)
        while next < items.endIndex {
            var wasCostly = false
            read { state in
                let cache = state.store?.cache
                let reads = cache?.reads
                repeat {
                    results.append(body(state, items[next]))
                    wasCostly = isCostly(items[next])
                    items.formIndex(after: &next)
                } while next < items.endIndex && cache?.reads == reads && !wasCostly
            }
            // The lock is not fair. Without a pause, this thread would have it again before a waiting one wakes.
            if wasCostly, next < items.endIndex { usleep(50) }
        }
        return results
    }

    /// Like `write`, but does not block its thread while readers wait for the disk.
    func writeSoon<Result: Sendable>(_ body: @escaping @Sendable (State) -> Result) async -> Result {
        await lock.writingSoon { body(self.state) }
    }

    /// Like `read`, for code that commands run, too. Returns nil in a program without an index.
    @inlinable package func readIfPresent<Result: Sendable>(_ body: (State) -> Result?) -> Result? {
        isAbsent ? nil : read(body)
    }

    /// Whether this is a program without an index.
    @usableFromInline package var isAbsent: Bool { onAbsentRead != nil }

    /// The user whose session has a token with this digest. Nil also while this server does not hear of sessions that end.
    package func user(by digest: TokenDigest) -> SignedInUser? {
        guard isServing else { return nil }
        return read { state in
            // Earlier releases may have left sessions to somebody who is suspended.
            guard let session = state.accounts.session(for: digest), let account = state.accounts[session.name.key],
                account.standing == .active, !state.settings.isPaused(account.name)
            else { return nil }
            RequestScope.note(session: digest)
            let lacksFactor = session.kind == .browser && state.settings.factors.isUnmet(by: account)
            return SignedInUser(account: account, session: session, lacksSecondFactor: lacksFactor)
        }
    }

    /// Replaces the index by one that was built separately.
    func adopt(_ new: State) {
        _ = new.media.takeChanges()
        // The old index is returned, so that its memory is freed only after the lock is released. That takes a while.
        _ = lock.writing {
            let former = state
            former.store?.cache.file.isKept.store(false, ordering: .releasing)
            new.store?.cache.file.isKept.store(true, ordering: .releasing)
            new.store?.cache.lock = lock
            state = new
            changes.add(1, ordering: .releasing)
            return former
        }
        blobs.refer(.all(IndexedBlobs(index: self)))
    }

    /// Tells the blob store which blobs are needed now. The lock keeps the changes in order.
    func reportReferences() {
        referring.withLock { _ in
            for change in write({ $0.media.takeChanges() }) { blobs.refer(change) }
        }
    }

    /// - Returns: the changes that open pages and streams may show, and what the index needs next.
    func apply(_ batch: EventBatch) async -> (changes: [BlogChange], backlog: IndexStore.Backlog, mustRebuild: Bool) {
        await writeSoon { [self] state in
            var changes: [BlogChange] = []
            var rest = batch.events[...]
            while let caller = rest.first?.caller {
                let (events, began) = (rest.prefix { $0.caller == caller }, ContinuousClock.now)
                state.apply(events, changes: &changes)
                shares?.charge(caller, bytes: events.estimatedBytes, time: .now - began)
                rest = rest.dropFirst(events.count)
            }
            state.store?.position = batch.position.index
            self.changes.add(1, ordering: .releasing)
            return (changes, state.store?.backlog ?? .small, state.rebuildRequests.isPending)
        }
    }

    /// Makes a change that comes from the passing of time, and not from an event.
    func change(_ body: (State) -> Void) {
        changeFeed.publish(
            write { state in
                state.newNotifications.begin()
                body(state)
                let notifications = state.newNotifications.finish()
                if !notifications.isEmpty { changes.add(1, ordering: .releasing) }
                return notifications
            })
    }
}
