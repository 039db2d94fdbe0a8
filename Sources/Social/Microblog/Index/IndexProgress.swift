import Synchronization
import TupleSpace

/// The position in the log up to which the index has applied everything, and the callers that wait for a later one.
final class IndexProgress: Sendable {
    private struct Waiter {
        var position: Position
        var continuation: CheckedContinuation<Void, Never>
    }

    private struct State {
        /// Nil until the index has been built.
        var position: Position?
        /// Nil while the index does not follow the log.
        var feed: (any ChangeFeed)?
        /// Ends the time in which callers wait for a rebuild; nil outside of that time.
        var rebuildTimer: Task<Void, Never>?
        var isComplete = false
        var waiters: [Waiter] = []

        func hasReached(_ wanted: Position) -> Bool { position.map { $0 >= wanted } ?? false }

        mutating func stopTimer() { rebuildTimer.take()?.cancel() }
    }

    private let state = Mutex(State())

    var isFollowing: Bool { state.withLock { $0.feed != nil } }

    /// Whether the index has ever been built. It may be rebuilding now.
    var hasBegun: Bool { state.withLock { $0.position != nil } }

    /// Whether the index has ever been built from everything that the cluster had, as far as this server may read it.
    var isComplete: Bool { state.withLock { $0.isComplete } }

    func hasReached(_ position: Position) -> Bool { state.withLock { $0.hasReached(position) } }

    /// Notes that the index was built from the state at this position, and follows the feed from there.
    func begin(at position: Position, following feed: any ChangeFeed, isComplete: Bool) {
        let awaited = state.withLock { state in
            state.position = position
            state.feed = feed
            state.stopTimer()
            if isComplete { state.isComplete = true }
            return state.waiters.map(\.position).max()
        }
        if let awaited { feed.requestProgress(to: awaited) }
        reached(position)
    }

    func complete() { state.withLock { $0.isComplete = true } }

    func reached(_ position: Position) {
        let ready = state.withLock { state -> [Waiter] in
            state.position = position
            guard !state.waiters.isEmpty else { return [] }
            let ready = state.waiters.filter { $0.position <= position }
            state.waiters.removeAll { $0.position <= position }
            return ready
        }
        for waiter in ready { waiter.continuation.resume() }
    }

    /// Notes that the feed has ended. Callers keep waiting for the rebuilt index, but only until the timeout.
    func interrupt(timeout: Duration) {
        state.withLock { state in
            guard state.feed.take() != nil else { return }
            state.rebuildTimer = Task {
                // The sleep throws only if the timer was stopped.
                guard (try? await Task.sleep(for: timeout)) != nil else { return }
                self.releaseWaiters()
            }
        }
    }

    /// Notes that the index no longer follows the log, and that nobody rebuilds it.
    func end() {
        state.withLock { $0.feed = nil }
        releaseWaiters()
    }

    /// Releases all waiting callers unless the index follows the log again, because their positions may never be reached.
    private func releaseWaiters() {
        let waiters = state.withLock { state -> [Waiter] in
            guard state.feed == nil else { return [] }
            state.stopTimer()
            defer { state.waiters.removeAll() }
            return state.waiters
        }
        for waiter in waiters { waiter.continuation.resume() }
    }

    /// See `BlogIndex.wait(for:)`.
    func wait(for position: Position) async {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let (waits, feed) = state.withLock { state -> (Bool, (any ChangeFeed)?) in
                guard !state.hasReached(position), state.feed != nil || state.rebuildTimer != nil else {
                    return (false, nil)
                }
                state.waiters.append(Waiter(position: position, continuation: continuation))
                return (true, state.feed)
            }
            feed?.requestProgress(to: position)
            if !waits { continuation.resume() }
        }
    }
}
