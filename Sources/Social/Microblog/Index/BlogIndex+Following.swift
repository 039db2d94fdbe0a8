import Federation
import TupleSpace

/// The index is the log up to one position. It is built from the state at a position, and then applies whole log entries in their order.
extension BlogIndex {
    /// The indexed spaces in the order in which they are loaded, each with the numbers of fields that its tuples have.
    ///
    /// Accounts come first, because only users with an account get notifications. The settings come before the posts, because links to the site's
    /// own addresses get no previews. Facts come last: more of them are then about known people.
    private static let spaces: [(space: String, fields: ClosedRange<Int>)] =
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
                let isComplete = try await hasLeader(store)
                let began = ContinuousClock.now
                guard let feed = try await rebuild(from: store, isComplete: isComplete) else { break }
                if isComplete {
                    loading = (began, .now)
                    try await apply(feed)
                } else {
                    // An index that was built without a leader is meant to be replaced soon.
                    pauses.reset()
                    try await apply(feed, untilLeaderOf: store)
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
        progress.end()
    }

    /// Waits until this server has applied everything that the cluster has, which may be a lot after a restart. The index is then built from the
    /// state, and not event by event.
    /// - Returns: false if there is no leader. The index is then built from what this server has now.
    private func hasLeader(_ store: any TupleStore) async throws(Failure) -> Bool {
        do throws(Failure) {
            _ = try await position(of: store, .linearizable)
            return true
        } catch {
            guard error.code == .noLeader else { throw error }
            return false
        }
    }

    /// The last change that the cluster, or only this server, has applied.
    func position(of store: any TupleStore, _ consistency: Consistency) async throws(Failure) -> Position {
        try await store.count(Template([.any]), in: BlogSpaces.posts, consistency: consistency).position
    }

    /// Replaces the index by one of all tuples that this server has now.
    /// - Returns: the changes after these tuples; nil if the task is cancelled.
    private func rebuild(from store: any TupleStore, isComplete: Bool) async throws(Failure) -> (any ChangeFeed)? {
        let (tuples, feed) = try await store.changeSource().follow(Self.spaces.map(\.space))
        var loader = IndexLoader(clock: clock)
        for (space, fields) in Self.spaces {
            // Loading takes seconds on a large site, and other tasks need this thread, too.
            await Task.yield()
            guard !Task.isCancelled else { return nil }
            try tuples.forEachTuple(in: space, fields: fields, as: .user(BlogSpaces.server)) {
                loader.add($0, $1, in: space)
            }
        }
        adopt(loader.finish(at: clock.certainNow), isComplete: isComplete)
        // The new index has the changes since the last feed ended, but no stream has them.
        if progress.isComplete { changeFeed.interrupt() }
        progress.begin(at: tuples.lastPosition, following: feed, isComplete: isComplete)
        return feed
    }

    /// Applies each batch under one lock, so that no reader sees a part of a transaction.
    private func apply(_ feed: any ChangeFeed) async throws(Failure) {
        while let batch = try await feed.next() {
            if !batch.events.isEmpty { changeFeed.publish(apply(batch.events)) }
            if batch.events.contains(where: { BlogSpaces.withPictures.contains($0.space) }) { reportReferences() }
            progress.reached(batch.position)
        }
    }

    /// Follows the feed until there is a leader. Everything is read again then, even if an earlier index was complete: only then does the blob store
    /// hear which pictures are needed.
    private func apply(_ feed: any ChangeFeed, untilLeaderOf store: any TupleStore) async throws(Failure) {
        let failure = await withTaskGroup(of: Failure?.self) { group -> Failure? in
            group.addTask { [self] in
                do throws(Failure) { try await apply(feed) } catch { return error }
                return nil
            }
            group.addTask { [self] in
                // The request itself waits for a leader. The pause is for requests that are refused at once. Each failure means "not yet".
                var pauses = BackOff(from: .milliseconds(200), upTo: .seconds(1))
                while !Task.isCancelled, (try? await position(of: store, .linearizable)) == nil {
                    try? await Task.sleep(for: pauses.next())
                }
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
        if let failure { throw failure }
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
