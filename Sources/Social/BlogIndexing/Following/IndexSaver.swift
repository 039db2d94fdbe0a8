import BlogModel
import IndexRuntime
import Synchronization
import Timeouts
import TupleSpace

/// Saves an index that follows one feed: every few seconds, when many chunks have changed, before each snapshot, and at its end.
final class IndexSaver: Sendable {
    /// After a crash, the index applies the changes of this time again. Each save writes whole chunks, so frequent ones would write far more.
    private static let interval = Duration.seconds(10)
    private static let pauseAfterFailure = Duration.seconds(1)

    private let index: BlogIndex
    private let keeper: IndexKeeper
    private let feed: any ChangeFeed
    private let thread = BackgroundThread(named: "index", limit: 1, niceness: 0)
    private let (wakeups, alarm) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    /// The index has applied everything up to this entry. Its state knows only the last entry that changed it.
    private let reached = Atomic<UInt64>(0)

    private init(_ index: BlogIndex, _ keeper: IndexKeeper, _ feed: any ChangeFeed) {
        self.index = index
        self.keeper = keeper
        self.feed = feed
    }

    /// Saves while the body applies the feed, and once more afterwards. The body gets nil for an index without a file.
    static func saving(
        _ index: BlogIndex, following feed: any ChangeFeed, _ body: (IndexSaver?) async throws(Failure) -> Void
    ) async throws(Failure) {
        guard let keeper = index.keeper, let position = index.read({ $0.store?.position })
        else { return try await body(nil) }
        let saver = IndexSaver(index, keeper, feed)
        saver.reached.store(position, ordering: .releasing)
        keeper.enter(.following(saver))
        if let position = keeper.awaited { saver.request(position) }
        // This task is never cancelled, because a stop needs the last save.
        let saving = Task { await saver.run() }
        var failure: Failure?
        do throws(Failure) { try await body(saver) } catch { failure = error }
        saver.alarm.finish()
        await saving.value
        keeper.enter(failure == nil ? .opening : .building)
        if let failure { throw failure }
    }

    /// Asks for a save as soon as the index has applied an entry.
    func request(_ position: UInt64) {
        feed.requestProgress(to: Position(index: position, ordinal: 0))
        if isAwaited { alarm.yield() }
    }

    /// Notes a batch that was applied, and waits while too much is unsaved.
    func applied(upTo position: UInt64, backlog: IndexStore.Backlog) async {
        reached.store(position, ordering: .sequentiallyConsistent)
        if backlog != .small || isAwaited { alarm.yield() }
        var (backlog, pauses) = (backlog, Duration.microseconds(200))
        while backlog == .full, await Task.pause(for: pauses) {
            backlog = index.read { $0.store?.backlog ?? .small }
            pauses = min(pauses + pauses, Self.pauseAfterFailure)
            if backlog == .full { alarm.yield() }
        }
    }

    /// Whether a snapshot waits for a save that can begin now.
    private var isAwaited: Bool {
        keeper.awaited.map { $0 <= reached.load(ordering: .sequentiallyConsistent) } ?? false
    }

    private func run() async {
        let timer = Task { while await Task.pause(for: Self.interval) { alarm.yield() } }
        defer { timer.cancel() }
        for await _ in wakeups {
            if await !save(isDurable: isAwaited) { await Task.pause(for: Self.pauseAfterFailure) }
        }
        _ = await save(isDurable: true)
    }

    /// - Returns: false if the file could not be written. The changes then stay in memory, and the next save includes them.
    private func save(isDurable: Bool) async -> Bool {
        let reached = reached.load(ordering: .acquiring)
        let begun = await index.writeSoon { state -> (IndexFile, IndexFile.Changes, UInt64)? in
            for person in state.people.ids { state.people.saveNotifications(of: person) }
            guard let store = state.store, isDurable || store.cache.unsaved > 0 || store.cache.hasChangedTotals else {
                return nil
            }
            store.position = max(store.position, reached)
            return (store.cache.file, store.beginSave(isWhole: true), store.position)
        }
        guard let (file, changes, position) = begun else { return true }
        do {
            let isOnDisk = try await thread.run {
                try file.write(changes)
                return try isDurable && file.checkpoint()
            }
            await index.writeSoon { $0.store?.cache.finish(changes) }
            keeper.noteSave(hasFailed: false, durable: isOnDisk ? position : nil)
            return true
        } catch {
            index.log.record(error, failingTo: "save the index")
            keeper.noteSave(hasFailed: true, durable: nil)
            return false
        }
    }
}
