import Synchronization
import TupleSpace

/// The position that the index has reached in each space. Callers wait here until the index has what they just wrote.
final class IndexProgress: Sendable {
    private struct Waiter {
        var space: String
        var position: Position
        var continuation: CheckedContinuation<Void, Never>
    }

    private struct State {
        var positions: [String: Position] = [:]
        var isFollowing = false
        var hasBegun = false
        var isComplete = false
        var waiters: [Waiter] = []
    }

    private let state = Mutex(State())

    var isFollowing: Bool { state.withLock { $0.isFollowing } }

    /// Whether the index has ever been built. It may be rebuilding now.
    var hasBegun: Bool { state.withLock { $0.hasBegun } }

    /// Whether the index has ever been built from everything that the cluster had, as far as this server may read it.
    var isComplete: Bool { state.withLock { $0.isComplete } }

    func begin(at position: Position, of spaces: [String], isComplete: Bool) {
        state.withLock { state in
            (state.isFollowing, state.hasBegun) = (true, true)
            if isComplete { state.isComplete = true }
            for space in spaces { state.positions[space] = position }
        }
    }

    func complete() { state.withLock { $0.isComplete = true } }

    /// Releases all waiting callers, because their events may never arrive.
    func end() {
        let waiters = state.withLock { state in
            state.isFollowing = false
            defer { state.waiters.removeAll() }
            return state.waiters
        }
        for waiter in waiters { waiter.continuation.resume() }
    }

    func reached(_ position: Position, in space: String) {
        let ready = state.withLock { state -> [Waiter] in
            state.positions[space] = position
            guard !state.waiters.isEmpty else { return [] }
            let ready = state.waiters.filter { $0.space == space && $0.position <= position }
            if !ready.isEmpty { state.waiters.removeAll { $0.space == space && $0.position <= position } }
            return ready
        }
        for waiter in ready { waiter.continuation.resume() }
    }

    /// Returns when the index has reached this position of the space, or at once while the index is being built.
    func wait(for position: Position, in space: String) async {
        await withCheckedContinuation { continuation in
            let waits = state.withLock { state in
                guard state.isFollowing, let reached = state.positions[space], reached < position else { return false }
                state.waiters.append(Waiter(space: space, position: position, continuation: continuation))
                return true
            }
            if !waits { continuation.resume() }
        }
    }
}
