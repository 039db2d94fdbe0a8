import Synchronization
import TupleSpace

/// The running workers of one client. The client stops them before it ends their sessions, because that would count as their death.
final class ClientWorkers: Sendable {
    /// The workers to which the current task belongs: that of a job's function, or of a hook.
    @TaskLocal private static var current: ClientWorkers?

    private struct State {
        var running: [QueueWorker] = []
        var isClosing = false
        var waiters: [CheckedContinuation<Void, Never>] = []
    }

    private let state = Mutex(State())

    /// Whether a worker waits for the current task, which therefore cannot wait for the workers.
    var containsCurrentTask: Bool { Self.current === self }

    /// Runs a worker's `body`.
    /// - Throws: a failure instead, if the client is closing or closed.
    func run(_ worker: QueueWorker, _ body: () async -> Void) async throws(Failure) {
        let isAdmitted = state.withLock { state in
            if !state.isClosing { state.running.append(worker) }
            return !state.isClosing
        }
        guard isAdmitted else { throw .closed }
        await Self.$current.withValue(self) { await body() }
        let waiters = state.withLock { state -> [CheckedContinuation<Void, Never>] in
            if let place = state.running.firstIndex(where: { $0 === worker }) { state.running.remove(at: place) }
            guard state.running.isEmpty else { return [] }
            defer { state.waiters = [] }
            return state.waiters
        }
        for waiter in waiters { waiter.resume() }
    }

    /// Stops all workers, and admits no more.
    func stop() {
        let running = state.withLock { state in
            state.isClosing = true
            return state.running
        }
        for worker in running { worker.stop() }
    }

    func untilEnded() async {
        await withCheckedContinuation { (waiter: CheckedContinuation<Void, Never>) in
            state.withLock { if $0.running.isEmpty { waiter.resume() } else { $0.waiters.append(waiter) } }
        }
    }
}

extension TupleStore {
    /// Nil for a store that nobody can close, such as that of a test.
    var clientWorkers: ClientWorkers? { (self as? StarlingClient ?? (self as? TupleSession)?.client)?.workers }
}
