import Federation
import TupleSpace

extension BlogIndex {
    static let spaces = [
        BlogSpaces.accounts, BlogSpaces.sessions, BlogSpaces.posts, BlogSpaces.limited, BlogSpaces.topics,
        BlogSpaces.relations,
        BlogSpaces.own,
        BlogSpaces.settings, BlogSpaces.media, BlogSpaces.reports, FederationSpaces.people, FederationSpaces.rules,
    ]

    /// Builds the index, and keeps it up to date until the task is cancelled. After a failure it starts again, and the old index stays in use.
    package func follow(_ store: any SharedTupleStore) async {
        let (shared, store) = (store, store.acting(as: .user(BlogSpaces.server)))
        var pauses = BackOff(from: .milliseconds(200), upTo: .seconds(1))
        while !Task.isCancelled {
            var loading: (start: ContinuousClock.Instant, end: ContinuousClock.Instant)?
            do {
                let (start, isComplete) = try await beginning(of: store)
                let began = ContinuousClock.now
                adopt(try await load(shared), isComplete: isComplete)
                // An index that was built without a leader is meant to be replaced soon.
                if isComplete { loading = (began, .now) } else { pauses.reset() }
                progress.begin(at: start, of: Self.spaces, isComplete: isComplete)
                try await listen(store, from: start, isComplete: isComplete)
            } catch let failure as Failure where failure.code == .notAllowed {
                // A policy keeps the servers from reading the microblog's tuples, so nobody must wait for them.
                progress.complete()
            } catch {}
            progress.end()
            if let loading, ContinuousClock.now - loading.end > Self.steadyTime { pauses.reset() }
            // Without a cluster, each attempt fails at once. And under load, a server must not spend more than half of its time on loading.
            let next = ContinuousClock.now + pauses.next()
            try? await Task.sleep(until: loading.map { max(next, $0.end + ($0.end - $0.start)) } ?? next)
        }
    }

    /// After an index has followed the changes for this time, a failure has nothing to do with earlier ones.
    private static let steadyTime = Duration.seconds(10)
    /// How long a busy server may refuse a stream before everything is read again. Meanwhile, the index does not learn of sessions that end.
    private static let busyTime = Duration.seconds(1)

    /// Waits for a change to reach the index, for a fifth of a second at most: a tuple that is removed at once never arrives.
    /// - Returns: whether the condition holds.
    @discardableResult
    func wait(until holds: (State) -> Bool) async -> Bool {
        for _ in 0..<100 {
            if read(holds) { return true }
            try? await Task.sleep(for: .milliseconds(2))
        }
        return false
    }

    /// Waits until this server has applied everything that the cluster has, which may be a lot after a restart. The index is then built from the
    /// state, and not event by event. Without a leader, it is built from what this server has now.
    private func beginning(of store: any TupleStore) async throws(Failure) -> (position: Position, isComplete: Bool) {
        do throws(Failure) {
            return (try await position(of: store, .linearizable), true)
        } catch {
            guard error.code == .noLeader else { throw error }
            return (try await position(of: store, .local), false)
        }
    }

    /// The last change that the cluster, or only this server, has applied.
    func position(of store: any TupleStore, _ consistency: Consistency) async throws(Failure) -> Position {
        try await store.count(Template([.any]), in: BlogSpaces.posts, consistency: consistency).position
    }

    /// Reads all tuples. Changes that happen meanwhile arrive again as events.
    private func load(_ store: any SharedTupleStore) async throws(Failure) -> State {
        let server = Credential.user(BlogSpaces.server)
        var loader = IndexLoader(clock: clock)
        try await store.forEachTuple(in: BlogSpaces.accounts, fields: 5...5, as: server) { id, fields in
            if let tuple = fields.decoded { loader.add(account: StoredTuple(id: id, tuple: tuple)) }
        }
        // The settings have the site's own addresses, and links to these get no previews. Facts come last: more of them are then about known people.
        let spaces = [
            (space: BlogSpaces.settings, fields: 2...2), (BlogSpaces.posts, 3...3), (BlogSpaces.limited, 5...5),
            (BlogSpaces.sessions, 6...6), (BlogSpaces.topics, 2...3), (BlogSpaces.media, 6...6),
            (BlogSpaces.reports, 4...5), (FederationSpaces.people, 3...4), (FederationSpaces.rules, 2...3),
        ]
        for (space, fields) in spaces + Fact.arities {
            try await store.forEachTuple(in: space, fields: fields, as: server) { loader.add($0, $1, in: space) }
        }
        return loader.finish(at: clock.certainNow)
    }

    /// - isComplete: whether the index was built from everything that the cluster had.
    private func listen(_ store: any TupleStore, from start: Position, isComplete: Bool) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for space in Self.spaces {
                group.addTask { [self] in try await listen(store, to: space, from: start) }
            }
            if !isComplete {
                // The index was built without a leader. Everything is read again once there is one, even if an earlier index was complete: only
                // then does the blob store hear which pictures are needed.
                group.addTask { [self] in
                    // The request itself waits for a leader. The pause is for requests that are refused at once.
                    var pauses = BackOff(from: .milliseconds(200), upTo: .seconds(1))
                    while (try? await position(of: store, .linearizable)) == nil {
                        try await Task.sleep(for: pauses.next())
                    }
                }
            }
            try await group.next()
            group.cancelAll()
        }
    }

    /// Follows one space. A stream ends if it is read too slowly, for example under high load. The next stream continues from there, as long as
    /// the server still has the events. Everything is read again only if a stream makes no progress.
    private func listen(_ store: any TupleStore, to space: String, from start: Position) async throws {
        var position = start
        while true {
            let begun = position
            do throws(Failure) {
                try await BackOff.whileBusy(for: Self.busyTime) { () async throws(Failure) in
                    try await follow(store, space, &position)
                }
                return
            } catch {
                guard [.positionGone, .busy].contains(error.code), position > begun else { throw error }
            }
        }
    }

    private func follow(_ store: any TupleStore, _ space: String, _ position: inout Position) async throws(Failure) {
        do {
            for try await batch in try await store.events(matching: nil, in: space, after: position) {
                if !batch.events.isEmpty { news.tell(apply(batch.events)) }
                if [BlogSpaces.media, BlogSpaces.reports].contains(space) { tellReferences() }
                position = batch.position
                progress.reached(position, in: space)
            }
        } catch let failure as Failure {
            throw failure
        } catch {
            throw Failure(.busy, "\(error)")
        }
    }
}
