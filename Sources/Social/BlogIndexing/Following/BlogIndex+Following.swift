import BlogModel
import Federation
import IndexRuntime
import Synchronization
import Timeouts
import TupleSpace

/// The index is the log up to one position. It is built from the state at a position, and then applies whole log entries in their order.
extension BlogIndex {
    /// The indexed spaces in the order in which they are loaded, each with the numbers of fields that its tuples have.
    ///
    /// Accounts come first, because only users with an account get notifications. The settings come before the posts, because links to the site's
    /// own addresses get no previews. Facts come last: more of them are then about known people.
    static let spaces: [(space: String, fields: ClosedRange<Int>)] =
        [
            (BlogSpaces.accounts, 5...5), (BlogSpaces.settings, 2...Int.max), (BlogSpaces.posts, 3...3),
            (BlogSpaces.limited, 5...5), (BlogSpaces.sessions, 6...6), (BlogSpaces.topics, 2...3),
            (BlogSpaces.media, 6...6), (BlogSpaces.reports, 3...5), (FederationSpaces.people, 3...4),
            (FederationSpaces.rules, 2...3),
        ] + Fact.arities

    /// After an index has followed the log for this time, a failure has nothing to do with earlier ones.
    private static let steadyTime = Duration.seconds(10)

    /// Builds the index, and keeps it up to date until the task is cancelled. After a failure it starts again, and does not serve meanwhile.
    /// - Parameter failed: is called with the cause of each failure.
    package func follow(_ store: any SharedTupleStore, failed: (Failure) -> Void = { _ in }) async {
        let store = store.acting(as: .user(BlogSpaces.server))
        var pauses = BackOff(from: .milliseconds(200), upTo: .seconds(1))
        while !Task.isCancelled {
            var loading: (start: ContinuousClock.Instant, end: ContinuousClock.Instant)?
            do throws(Failure) {
                let floor = try await awaitFloor(of: store)
                if view != .forbidden { interrupt(.loading) }
                var next: IndexBuild?
                do {
                    let began = ContinuousClock.now
                    defer { loading = (began, .now) }
                    next = try await load(from: store, upTo: floor)
                }
                while let build = next.take() { next = try await follow(begin(build), rebuildingFrom: store) }
                interrupt(.stopped)
            } catch {
                interrupt(error.code == .notAllowed ? .forbidden : progress.hasBegun ? .loading : .starting)
                if !Task.isCancelled { failed(error) }
            }
            if let loading, ContinuousClock.now - loading.end > Self.steadyTime { pauses.reset() }
            // Without a cluster, each attempt fails at once. And under load, a server must not spend more than half of its time on loading.
            let next = ContinuousClock.now + pauses.next()
            // The sleep throws only if the task is cancelled, which ends the loop.
            try? await Task.sleep(until: loading.map { max(next, $0.end + ($0.end - $0.start)) } ?? next)
        }
        keeper?.enter(.stopped)
        interrupt(.stopped)
    }

    /// Stops serving, and ends the streams, so that their clients go to another server.
    private func interrupt(_ state: ViewState) {
        let wasServing = isServing
        progress.interrupt(state)
        if wasServing, state != .stopped { changeFeed.interrupt() }
    }

    /// Waits until this server has applied everything that the cluster has, which may be a lot after a restart. The index is then built from the
    /// state, and not event by event.
    ///
    /// Only a leader knows how much an earlier process may have shown. Later, this server's own tuples are enough, because they never go back.
    /// - Returns: the position that the index must reach before it serves.
    private func awaitFloor(of store: any TupleStore) async throws(Failure) -> Position {
        defer { log.setAwaitsLeader(false) }
        var warning: ContinuousClock.Instant? = .now + .seconds(2)
        while true {
            do throws(Failure) {
                return try await position(of: store, .linearizable)
            } catch {
                guard error.code == .noLeader else { throw error }
                if progress.hasBegun { return try await position(of: store, .local) }
                // The request itself waits for a leader. The pause is for requests that are refused at once.
                guard await Task.pause(for: .milliseconds(50)) else { throw error }
            }
            guard let due = warning, due < .now else { continue }
            warning = nil
            keeper?.tell("pages and apps get 503 until this server has caught up with a leader")
        }
    }

    /// The last change that the cluster, or only this server, has applied.
    package func position(of store: any TupleStore, _ consistency: Consistency) async throws(Failure) -> Position {
        try await store.count(Template([.any]), in: BlogSpaces.posts, consistency: consistency).position
    }

    /// Continues the index in its file, or else builds it from all tuples.
    /// - Parameter current: a position that this server has applied.
    /// - Returns: nil if the task is cancelled.
    private func load(from store: any TupleStore, upTo current: Position) async throws(Failure) -> IndexBuild? {
        if let start = keeper?.takeStart() {
            do throws(Failure) {
                guard let (tuples, feed) = start.source else {
                    throw Failure(.positionGone, "this server has skipped log index \(start.head.position)")
                }
                let build = try await IndexBuild.reopening(self, start.file, start.head, tuples, feed)
                return try await build?.catchUp(to: current) == true ? build : nil
            } catch {
                keeper?.tell("\(start.file.path) is removed, because it cannot be continued: \(error)")
                start.file.isKept.store(false, ordering: .releasing)
            }
        }
        keeper?.enter(.building)
        return try await buildAnew(from: store)
    }

    /// Builds an index from all tuples, and adds the changes that were made meanwhile.
    private func buildAnew(from store: any TupleStore) async throws(Failure) -> IndexBuild? {
        let build = try await IndexBuild.building(self, from: store)
        return try await build?.catchUp(to: try await position(of: store, .local)) == true ? build : nil
    }

    /// Replaces the index.
    /// - Returns: the changes after the new one.
    private func begin(_ build: IndexBuild) -> any ChangeFeed {
        adopt(build.takeState())
        // The new index has the changes since the last feed ended, but no stream has them.
        if progress.hasBegun { changeFeed.interrupt() }
        progress.begin(at: build.position, following: build.feed)
        return build.feed
    }

    /// Applies each batch under one lock, so that no reader sees a part of a transaction.
    /// - Parameter rebuild: is called while an operator wants a new index.
    private func apply(_ feed: any ChangeFeed, rebuild: () -> Void) async throws(Failure) {
        if read(\.rebuildRequests.isPending) { rebuild() }
        try await IndexSaver.saving(self, following: feed) { saver throws(Failure) in
            while let batch = try await nextBatch(of: feed) {
                var backlog = IndexStore.Backlog.small
                if !batch.events.isEmpty {
                    if saver != nil { readAhead(for: batch.events) }
                    let result = await apply(batch)
                    changeFeed.publish(result.changes, tupleBytes: batch.events.estimatedBytes)
                    if result.mustRebuild { rebuild() }
                    backlog = result.backlog
                }
                if batch.events.contains(where: { BlogSpaces.withPictures.contains($0.space) }) { reportReferences() }
                progress.reached(batch.position)
                await saver?.applied(upTo: batch.position.index, backlog: backlog)
            }
        }
    }

    /// Stops serving as soon as the feed fails, because the last save may take long.
    private func nextBatch(of feed: any ChangeFeed) async throws(Failure) -> EventBatch? {
        do throws(Failure) {
            return try await feed.next()
        } catch {
            interrupt(.loading)
            throw error
        }
    }

    /// Loads the most important chunks about old tuples that change. A reader does that without the lock, and a writer cannot.
    private func readAhead(for events: [Event]) {
        _ = read(each: events.filter { $0.kind != .write }) { state, event in
            let id = event.tuple.id
            let post = state.facts.post(marked: id) ?? id
            return state.claims.all(of: post) != nil || state.limited.tuple(of: post) != nil
        }
    }

    /// Follows the feed. If an operator asks for it, this builds a new index meanwhile.
    /// - Returns: the new index; nil if the task is cancelled or the server stops.
    private func follow(_ feed: any ChangeFeed, rebuildingFrom store: any TupleStore) async throws(Failure)
        -> IndexBuild?
    {
        let (requests, request) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        let build = try await Self.first { [self] () throws(Failure) -> IndexBuild? in
            try await apply(feed) { request.yield() }
            return nil
        } or: { [self] () throws(Failure) -> IndexBuild? in
            guard await requests.first(where: { true }) != nil else { return nil }
            return await buildSuccessor(from: store)
        }
        // The present index has advanced meanwhile, and readers must never go back in time.
        guard let build, try await build.catchUp(to: try await position(of: store, .local)) else { return nil }
        return build
    }

    /// Tries until it succeeds. A failure, such as too many writes during the build, must not end the index that is in use.
    /// - Returns: nil if the task is cancelled or the server stops.
    private func buildSuccessor(from store: any TupleStore) async -> IndexBuild? {
        repeat {
            do throws(Failure) {
                return try await buildAnew(from: store)
            } catch {
                log.record(error, failingTo: "rebuild the index")
            }
        } while await Task.pause(for: Self.steadyTime)
        return nil
    }

    /// Runs two jobs until one ends. Then it cancels the other one, and waits for it.
    private static func first<Value: Sendable>(
        _ one: @escaping @Sendable () async throws(Failure) -> Value,
        or other: @escaping @Sendable () async throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        let result = await withTaskGroup(of: Result<Value, Failure>.self) { group in
            for job in [one, other] {
                group.addTask {
                    do throws(Failure) { return .success(try await job()) } catch { return .failure(error) }
                }
            }
            defer { group.cancelAll() }
            return await group.next()
        }
        guard let result else { preconditionFailure("the group has two tasks") }
        return try result.get()
    }
}
