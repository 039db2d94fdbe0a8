import BlogModel
import IndexRuntime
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
    package func wait(for position: Position) async {
        RequestScope.noteWrite()
        await progress.wait(forWriteAt: position)
    }

    /// Waits until a serving index has applied the log up to a position that this server's store has returned.
    /// - Throws: `busy` if that takes too long. A request that has written something waits as long as it takes.
    package func reach(_ position: Position) async throws(Failure) {
        guard await progress.wait(toServe: position, RequestScope.current) else {
            throw Failure(.busy, "this server's index of posts is catching up; try again, or ask another server")
        }
    }

    func hasReached(_ position: Position) -> Bool { progress.hasReached(position) }
}
