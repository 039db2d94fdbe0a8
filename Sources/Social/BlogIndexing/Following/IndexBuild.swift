import BlogModel
import Foundation
import IndexRuntime
import PluralNouns
import Synchronization
import TupleSpace

/// An index on its way into use. No reader sees it yet.
///
/// A build begins with all tuples (`building`), or with the index file and the resident tuples (`reopening`). `catchUp`
/// then applies the feed without telling streams, and `takeState` hands the tables over. Loading and saving block, so
/// they run on a thread of their own.
// One task owns it. That task waits while a thread works for it, and after a cancellation it no longer touches it.
final class IndexBuild: @unchecked Sendable {
    /// The time between two reports of progress, and the number of tuples between two looks at the clock.
    private static let reportInterval = Duration.seconds(10)
    private static let tuplesPerLook = 1 << 14

    private var state: BlogIndex.State
    /// The last change that the index has.
    private(set) var position: Position
    let feed: any ChangeFeed
    private let index: BlogIndex
    private var hasHead = false
    private let isCancelled = Atomic(false)

    private init(
        _ index: BlogIndex, at position: Position, _ feed: any ChangeFeed, in file: IndexFile?
    ) {
        self.index = index
        self.position = position
        self.feed = feed
        state = BlogIndex.State(clock: index.clock, offers: index.offers)
        state.leftOut = index.log.leftOut
        guard let file, let keeper = index.keeper else { return }
        state.store = IndexStore(
            for: state, in: file, origin: keeper.origin, cacheBytes: keeper.cacheBytes)
        state.store?.position = position.index
    }

    /// Builds an index from all tuples that this server has now.
    /// - Returns: nil if the task is cancelled.
    static func building(
        _ index: BlogIndex, from store: any TupleStore
    ) async throws(Failure) -> IndexBuild? {
        let (tuples, feed) = try await store.changeSource().follow(IndexKeeper.spaces)
        let build = IndexBuild(
            index, at: tuples.lastPosition, feed, in: index.keeper?.newFile())
        let isDone = try await build.onThread { () throws(Failure) in
            let began = ContinuousClock.now
            let count = try build.load(tuples)
            build.state.rebuildRequests.noteBuild()
            build.endPolls()
            build.saveAll()
            guard !build.isCancelled.load(ordering: .relaxed) else { return }
            index.keeper?.tell("built the index from \(count, "tuple") in \(Self.milliseconds(since: began)) ms")
        }
        return isDone ? build : nil
    }

    /// Continues the index in a file. This reads no tuple that `DiskRule` includes.
    /// - Parameter tuples: those at the file's position.
    /// - Returns: nil if the task is cancelled.
    static func reopening(
        _ index: BlogIndex, _ file: IndexFile, _ head: IndexHead, _ tuples: StateMachine, _ feed: any ChangeFeed
    ) async throws(Failure) -> IndexBuild? {
        let build = IndexBuild(index, at: tuples.lastPosition, feed, in: file)
        let isDone = try await build.onThread { () throws(Failure) in
            let began = ContinuousClock.now
            build.hasHead = true
            build.state.store?.open(head)
            build.state.reopen()
            build.setReopening(true)
            let count = try build.load(tuples)
            build.setReopening(false)
            index.keeper?.tell(
                "opened the index at log index \(head.position) in \(Self.milliseconds(since: began)) ms, and added \(count, "tuple")"
            )
        }
        return isDone ? build : nil
    }

    /// Applies the feed up to a position. Nobody is told of these changes, nor of the polls that have ended meanwhile.
    /// - Returns: false if the task is cancelled or the server stops.
    func catchUp(to target: Position) async throws(Failure) -> Bool {
        feed.requestProgress(to: target)
        while position < target {
            guard let batch = try await feed.next() else { return false }
            state.fanOut.gather()
            for event in batch.events { _ = state.apply(event) }
            state.fanOut.finish()
            position = batch.position
            state.store?.position = position.index
            guard state.store?.backlog ?? .small != .small else { continue }
            guard try await onThread({ [self] in saveAll() }) else { return false }
        }
        endPolls()
        return true
    }

    /// The caller gets the only reference, so that the file ends with the index.
    func takeState() -> BlogIndex.State { exchange(&state, with: BlogIndex.State()) }

    // MARK: - Loading

    private func setReopening(_ isReopening: Bool) {
        state.isReopening = isReopening
        state.store?.cache.isFrozen = isReopening
    }

    private func endPolls() { if let now = index.clock.certainNow { state.notifier.endPolls(upTo: now) } }

    private static func milliseconds(since time: ContinuousClock.Instant) -> Int {
        Int((.now - time) / .milliseconds(1))
    }

    /// - Returns: the number of tuples that were read.
    private func load(_ tuples: StateMachine) throws(Failure) -> Int {
        let (store, onlyResident) = (state.store, state.isReopening)
        var loader = IndexLoader(state)
        var (count, reported) = (0, ContinuousClock.now)
        for (space, fields) in BlogIndex.spaces where !isCancelled.load(ordering: .relaxed) {
            try tuples.forEachTuple(in: space, fields: fields, as: IndexKeeper.reader, onlyResident: onlyResident) {
                guard !isCancelled.load(ordering: .relaxed) else { return }
                loader.add($0, $1, in: space)
                if let store, store.backlog != .small { save(store, isWhole: false) }
                count += 1
                guard count % Self.tuplesPerLook == 0, .now - reported > Self.reportInterval else { return }
                reported = .now
                index.keeper?.tell("building the index: \(count) of at most \(tuples.tupleCount, "tuple")")
            }
        }
        state = loader.finish()
        return count
    }

    // MARK: - Saving

    private func saveAll() {
        guard let store = state.store else { return }
        // A file with a head must stay at its position, so it gets all changes in one save.
        for person in state.people.ids {
            state.people.saveNotifications(of: person)
            if !hasHead, store.backlog != .small { save(store, isWhole: false) }
        }
        guard !isCancelled.load(ordering: .relaxed) else { return }
        hasHead = true
        save(store, isWhole: true)
    }

    /// If the file cannot be written, the index continues in memory for as long as it fits. Then this waits.
    private func save(_ store: IndexStore, isWhole: Bool) {
        while !isCancelled.load(ordering: .relaxed) {
            let changes = store.beginSave(isWhole: isWhole)
            do {
                try store.cache.file.write(changes)
                return store.cache.finish(changes)
            } catch {
                index.log.record(error, failingTo: "save the index")
                guard store.backlog == .full else { return }
                Thread.sleep(forTimeInterval: 1)
            }
        }
    }

    /// Runs long work on a thread of its own. If the task is cancelled, this returns at once, and the work ends as soon as it can.
    /// - Returns: false if the task is cancelled.
    private func onThread(_ body: @escaping @Sendable () throws(Failure) -> Void) async throws(Failure) -> Bool {
        let (results, result) = AsyncStream<Failure?>.makeStream()
        let thread = Thread {
            do throws(Failure) {
                try body()
                result.yield(nil)
            } catch {
                result.yield(error)
            }
        }
        thread.name = "index load"
        thread.start()
        for await failure in results {
            if let failure { throw failure }
            return true
        }
        isCancelled.store(true, ordering: .relaxed)
        return false
    }
}
