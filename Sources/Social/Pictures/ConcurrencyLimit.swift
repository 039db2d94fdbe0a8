import Synchronization

/// Runs a few operations at the same time. The others wait, in the order in which they came.
public final class ConcurrencyLimit: Sendable {
    private struct State {
        var free: Int
        var waiting: [CheckedContinuation<Bool, Never>] = []
    }

    private let state: Mutex<State>
    private let waitingLimit: Int

    public init(_ places: Int, waiting limit: Int) {
        state = Mutex(State(free: places))
        waitingLimit = limit
    }

    /// - Throws: `busy` if too many wait already; otherwise the closure's error.
    public func run<Result>(_ body: () async throws -> Result) async throws -> Result {
        let isIn = await withCheckedContinuation { continuation in
            let now: Bool? = state.withLock { state in
                if state.free > 0 {
                    state.free -= 1
                    return true
                }
                guard state.waiting.count < waitingLimit else { return false }
                state.waiting.append(continuation)
                return nil
            }
            if let now { continuation.resume(returning: now) }
        }
        guard isIn else {
            throw PictureError.busy("Too many pictures come in at this moment. Try again in a minute.")
        }
        defer { leave() }
        // The caller may have gone while it waited.
        try Task.checkCancellation()
        return try await body()
    }

    private func leave() {
        let next: CheckedContinuation<Bool, Never>? = state.withLock { state in
            guard state.waiting.isEmpty else { return state.waiting.removeFirst() }
            state.free += 1
            return nil
        }
        next?.resume(returning: true)
    }
}
