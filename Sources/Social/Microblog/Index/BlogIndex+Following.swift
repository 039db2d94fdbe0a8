import Federation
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
    /// How long after the end of a feed callers wait for the rebuilt index. Later they get the old one.
    private static let rebuildTimeout = Duration.seconds(2)

    /// Waits until the index has applied the log up to a position that this server's store has returned.
    ///
    /// Returns early before the first build, and if a rebuild takes long. Callers that must not use an older index check `hasReached`.
    func wait(for position: Position) async { await progress.wait(for: position) }

    func hasReached(_ position: Position) -> Bool { progress.hasReached(position) }

    /// Builds the index, and keeps it up to date until the task is cancelled. After a failure it starts again, and the old index stays in use.
    /// - Parameter failed: is called with the cause of each failure.
    package func follow(_ store: any SharedTupleStore, failed: (Failure) -> Void = { _ in }) async {
        let store = store.acting(as: .user(BlogSpaces.server))
        var pauses = BackOff(from: .milliseconds(200), upTo: .seconds(1))
        while !Task.isCancelled {
            var loading: (start: ContinuousClock.Instant, end: ContinuousClock.Instant)?
            do throws(Failure) {
                if let current = try await positionOfCluster(store) {
                    let began = ContinuousClock.now
                    var next = try await load(from: store, upTo: current)
                    loading = (began, .now)
                    while let build = next.take() {
                        next = try await follow(begin(build, isComplete: true), rebuildingFrom: store)
                    }
                } else {
                    // An index that was built without a leader is meant to be replaced soon.
                    pauses.reset()
                    try await follow(untilLeaderOf: store)
                }
            } catch {
                // A policy keeps the servers from reading the microblog's tuples, so nobody must wait for them.
                if error.code == .notAllowed { progress.complete() }
                if !Task.isCancelled { failed(error) }
            }
            progress.interrupt(timeout: Self.rebuildTimeout)
            if let loading, ContinuousClock.now - loading.end > Self.steadyTime { pauses.reset() }
            // Without a cluster, each attempt fails at once. And under load, a server must not spend more than half of its time on loading.
            let next = ContinuousClock.now + pauses.next()
            // The sleep throws only if the task is cancelled, which ends the loop.
            try? await Task.sleep(until: loading.map { max(next, $0.end + ($0.end - $0.start)) } ?? next)
        }
        keeper?.enter(.stopped)
        progress.end()
    }

    /// Waits until this server has applied everything that the cluster has, which may be a lot after a restart. The index is then built from the
    /// state, and not event by event.
    /// - Returns: nil if there is no leader. The index is then built from what this server has now.
    private func positionOfCluster(_ store: any TupleStore) async throws(Failure) -> Position? {
        do throws(Failure) {
            return try await position(of: store, .linearizable)
        } catch {
            guard error.code == .noLeader else { throw error }
            return nil
        }
    }

    /// The last change that the cluster, or only this server, has applied.
    func position(of store: any TupleStore, _ consistency: Consistency) async throws(Failure) -> Position {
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
        return try await IndexBuild.building(self, from: store, isComplete: true)
    }

    /// Replaces the index.
    /// - Returns: the changes after the new one.
    private func begin(_ build: IndexBuild, isComplete: Bool) -> any ChangeFeed {
        adopt(build.takeState(), isComplete: isComplete)
        // The new index has the changes since the last feed ended, but no stream has them.
        if progress.isComplete { changeFeed.interrupt() }
        progress.begin(at: build.position, following: build.feed, isComplete: isComplete)
        return build.feed
    }

    /// Applies each batch under one lock, so that no reader sees a part of a transaction.
    /// - Parameter rebuild: is called while an operator wants a new index.
    private func apply(_ feed: any ChangeFeed, rebuild: () -> Void = {}) async throws(Failure) {
        if read(\.rebuildRequests.isPending) { rebuild() }
        try await IndexSaver.saving(self, following: feed) { saver throws(Failure) in
            while let batch = try await feed.next() {
                var backlog = IndexStore.Backlog.small
                if !batch.events.isEmpty {
                    if saver != nil { readAhead(for: batch.events) }
                    let result = await apply(batch)
                    changeFeed.publish(result.changes)
                    if result.mustRebuild { rebuild() }
                    backlog = result.backlog
                }
                if batch.events.contains(where: { BlogSpaces.withPictures.contains($0.space) }) { reportReferences() }
                progress.reached(batch.position)
                await saver?.applied(upTo: batch.position.index, backlog: backlog)
            }
        }
    }

    /// Loads the most important chunks about old tuples that change. A reader does that without the lock, and a writer cannot.
    private func readAhead(for events: [Event]) {
        _ = read(each: events.filter { $0.kind != .write }) { state, event in
            let id = event.tuple.id.rawValue
            let post = state.facts.post(marked: id) ?? id
            return state.claims(of: post) != nil || state.limited.tuple(of: post) != nil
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
                let build = try await IndexBuild.building(self, from: store, isComplete: true)
                return try await build?.catchUp(to: try await position(of: store, .local)) == true ? build : nil
            } catch {
                log.record(error, failingTo: "rebuild the index")
            }
        } while await Task.pause(for: Self.steadyTime)
        return nil
    }

    /// Builds an index from what this server has, and follows it until there is a leader. The index is loaded again then, even if an earlier one
    /// was complete: only then does the blob store hear which pictures are needed.
    private func follow(untilLeaderOf store: any TupleStore) async throws(Failure) {
        try await Self.first { [self] () throws(Failure) in
            guard let build = try await IndexBuild.building(self, from: store, isComplete: false) else { return }
            try await apply(begin(build, isComplete: false))
        } or: { [self] () throws(Failure) in
            // The request itself waits for a leader. The pause is for requests that are refused at once. Each failure means "not yet".
            var pauses = BackOff(from: .milliseconds(200), upTo: .seconds(1))
            while !Task.isCancelled, (try? await position(of: store, .linearizable)) == nil {
                try? await Task.sleep(for: pauses.next())
            }
        }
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

extension BlogDatabase {
    /// Waits until the index has everything that the cluster (`linearizable`) or this server (`local`) had applied before the call. Returns early
    /// in the same cases as `BlogIndex.wait(for:)`.
    /// - Returns: the position that it waited for.
    @discardableResult
    package func catchUp(_ consistency: Consistency) async throws(Failure) -> Position {
        let position = try await index.position(of: server, consistency)
        await index.wait(for: position)
        return position
    }
}
