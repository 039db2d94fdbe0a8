import TupleSpace

/// The index follows the tuples with a delay. These functions keep callers from judging newer tuples by an older index.
extension BlogIndex {
    /// Whether this server may serve the site, and why not. Any thread may ask, and it costs one short lock.
    package var view: ViewState { progress.view }

    package var isServing: Bool { view == .serving }

    /// Sets a reason not to serve that the index cannot know; nil removes it.
    package func withhold(as state: ViewState?) {
        progress.set(objection: state)
        if state?.isSuperseded == true { changeFeed.interrupt() }
    }

    /// Returns the view's state after a short wait, if it may be about to serve.
    package func awaitView() async -> ViewState {
        await progress.wait(toServe: Position(index: 0, ordinal: 0), RequestScope.current) ? .serving : view
    }

    /// Waits until the index has applied a write. This never fails, because the write is done, and it outlasts a rebuild.
    ///
    /// Returns early before the first build, if no index will come, and if the task is cancelled during a rebuild.
    func wait(for position: Position) async {
        RequestScope.noteWrite()
        await progress.wait(forWriteAt: position)
    }

    /// Waits until a serving index has applied the log up to a position that this server's store has returned.
    /// - Throws: `busy` if that takes too long. A request that has written something waits as long as it takes.
    func reach(_ position: Position) async throws(Failure) {
        guard await progress.wait(toServe: position, RequestScope.current) else {
            throw Failure(.busy, "this server's index of posts is catching up; try again, or ask another server")
        }
    }

    func hasReached(_ position: Position) -> Bool { progress.hasReached(position) }
}

extension BlogDatabase {
    /// Waits until the index has everything that the cluster (`linearizable`) or this server (`local`) had applied before the call. Commands have
    /// no index, and do not wait.
    /// - Returns: the position that it waited for.
    /// - Throws: `busy` like `BlogIndex.reach(_:)`.
    @discardableResult
    package func catchUp(_ consistency: Consistency) async throws(Failure) -> Position {
        let position = try await index.position(of: server, consistency)
        if !index.isAbsent { try await index.reach(position) }
        return position
    }

    /// Returns once a serving index has everything that the cluster had committed before the call. Call this before irreversible work.
    /// - Throws: if this server does not serve, or reaches no leader.
    @discardableResult
    package func confirmView() async throws -> Position {
        if let refusal = index.view.refusal { throw refusal }
        return try await catchUp(.linearizable)
    }

    /// Waits until the index is at least as new as the tuples that `store.find` has returned so far.
    func catchUpWithFoundTuples() async throws(Failure) {
        if let foundPosition { try await index.reach(foundPosition()) } else { try await catchUp(.local) }
    }
}
