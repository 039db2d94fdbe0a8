import BlogModel
import Synchronization
import Timeouts
import TupleSpace

/// The state of this server's view, the position up to which the index has applied everything, and the callers that wait for either.
package final class IndexProgress: Sendable {
    private struct Waiter {
        var position: Position
        var continuation: CheckedContinuation<Void, Never>
    }

    private struct State {
        var phase = ViewState.starting
        /// A reason from outside the index not to serve.
        var objection: ViewState?
        /// When `view` last changed.
        var since = ContinuousClock.now
        /// Nil until the index has been built.
        var position: Position?
        /// Nil while the index does not follow the log.
        var feed: (any ChangeFeed)?
        var waiters: [Waiter] = []
        var hasTimer = false
        /// A position that the server had applied at this time: see `lag`.
        var probe: (position: Position, time: ContinuousClock.Instant)?

        var view: ViewState { objection ?? phase }

        func hasReached(_ wanted: Position) -> Bool { position.map { $0 >= wanted } ?? false }
    }

    /// Waiting callers check their deadlines and their cancellation at this interval. So no wait needs a timer of its own.
    private static let tick = Duration.milliseconds(100)

    private let state = Mutex(State())
    /// See `Microblog.Settings.viewPatience`.
    private let patience: Duration

    package init(patience: Duration) { self.patience = patience }

    package var view: ViewState { state.withLock { $0.view } }

    /// Whether this process has ever had an index.
    package var hasBegun: Bool { state.withLock { $0.position != nil } }

    package func hasReached(_ position: Position) -> Bool { state.withLock { $0.hasReached(position) } }

    /// For how long the index has failed to reach the position of an earlier call.
    func lag(behind position: Position, at now: ContinuousClock.Instant) -> Duration {
        let (since, feed) = state.withLock { state -> (ContinuousClock.Instant, (any ChangeFeed)?) in
            if let probe = state.probe, !state.hasReached(probe.position) { return (probe.time, state.feed) }
            state.probe = (position, now)
            return (now, state.feed)
        }
        feed?.requestProgress(to: position)
        return now - since
    }

    // MARK: - Changes

    /// Notes that the index was built from the state at this position, and follows the feed from there.
    package func begin(at position: Position, following feed: any ChangeFeed) {
        change { ($0.phase, $0.position, $0.feed) = (.serving, position, feed) }
    }

    /// Notes that the index does not follow the log.
    package func interrupt(_ phase: ViewState) { change { ($0.phase, $0.feed) = (phase, nil) } }

    package func set(objection: ViewState?) { change { $0.objection = objection } }

    package func reached(_ position: Position) {
        let ready = state.withLock { state -> [Waiter] in
            state.position = position
            guard !state.waiters.isEmpty else { return [] }
            let ready = state.waiters.filter { $0.position <= position }
            state.waiters.removeAll { $0.position <= position }
            return ready
        }
        for waiter in ready { waiter.continuation.resume() }
    }

    /// Changes the state, and lets all waiting callers look at it again.
    private func change(_ body: (inout State) -> Void) {
        let waiters = state.withLock { state -> [Waiter] in
            let former = state.view
            body(&state)
            if state.view != former { state.since = .now }
            return exchange(&state.waiters, with: [])
        }
        for waiter in waiters { waiter.continuation.resume() }
    }

    // MARK: - Waiting

    /// See `BlogIndex.wait(for:)`.
    package func wait(forWriteAt position: Position) async {
        await wait(for: position) { state in
            if state.hasReached(position) { return true }
            let isRebuilt = state.position != nil && state.phase.isPassing && !Task.isCancelled
            return state.feed != nil || isRebuilt ? nil : false
        }
    }

    /// See `BlogIndex.reach(_:)`.
    /// - Returns: false if the caller must be refused.
    package func wait(toServe position: Position, _ request: RequestScope.Facts?) async -> Bool {
        var began: ContinuousClock.Instant?
        return await wait(for: position) { state in
            let isServing = state.view == .serving
            if isServing, state.hasReached(position) { return true }
            guard isServing || state.view.isPassing && !Task.isCancelled else { return false }
            if request?.hasWritten == true { return nil }
            let now = ContinuousClock.now
            guard isServing else { return now - state.since < patience ? nil : false }
            began = began ?? now
            return request == nil || now - (began ?? now) < patience * 2 ? nil : false
        }
    }

    /// - Parameter outcome: returns nil to go on waiting.
    @discardableResult
    private func wait(for position: Position, outcome: (State) -> Bool?) async -> Bool {
        while true {
            if let known = state.withLock({ outcome($0) }) { return known }
            await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
                let (waits, feed, needsTimer) = state.withLock { state -> (Bool, (any ChangeFeed)?, Bool) in
                    guard outcome(state) == nil else { return (false, nil, false) }
                    state.waiters.append(Waiter(position: position, continuation: continuation))
                    return (true, state.feed, !exchange(&state.hasTimer, with: true))
                }
                feed?.requestProgress(to: position)
                if needsTimer { startTimer() }
                if !waits { continuation.resume() }
            }
        }
    }

    private func startTimer() {
        Task.detached { [self] in
            await Task.pause(for: Self.tick)
            change { $0.hasTimer = false }
        }
    }
}
