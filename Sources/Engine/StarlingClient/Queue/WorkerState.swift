import Queues
import Synchronization
import TupleSpace

/// The state that all places of a worker share.
final class WorkerState: Sendable {
    private struct State {
        var isStopping = false
        /// When the worker was asked to stop.
        var askedAt: ContinuousClock.Instant?
        var takes: Set<Task<JobFields, any Error>> = []
        var results = 0
        var error: (any Error)?
        /// The sessions that took the jobs which are running or being delivered.
        var busy: [SessionID: any JobSession] = [:]
        /// The busy sessions that have expired.
        var expired: Set<SessionID> = []
        /// The time when the last job that has failed here returns.
        var returning = ContinuousClock.now
        var lastRefusals: [Failure.Code: ContinuousClock.Instant] = [:]
    }

    private let state = Mutex(State())

    // MARK: - Stopping

    var isStopping: Bool { Task.isCancelled || state.withLock { $0.isStopping } }

    func stop() {
        let takes = state.withLock { state in
            state.isStopping = true
            return state.takes
        }
        for take in takes { take.cancel() }
    }

    /// - Returns: whether this is the first call, and jobs are running.
    func beginGrace() -> Bool {
        state.withLock { state in
            guard state.askedAt == nil else { return false }
            state.askedAt = .now
            return !state.busy.isEmpty
        }
    }

    /// Returns when the worker has been stopping for so long.
    func waitOut(_ grace: Duration) async throws {
        while true {
            if let asked = state.withLock({ $0.askedAt }) { return try await Task.sleep(until: asked + grace) }
            // A stop during this sleep has a grace that ends no earlier.
            try await Task.sleep(for: max(grace, .milliseconds(100)))
        }
    }

    /// Runs a take in a task that `stop` cancels.
    func untilStopped(_ take: @escaping @Sendable () async throws -> JobFields) async throws -> JobFields {
        let taking = Task { try await take() }
        state.withLock { _ = $0.takes.insert(taking) }
        defer { state.withLock { _ = $0.takes.remove(taking) } }
        // `stop` may have run before the task was in `takes`.
        if isStopping { taking.cancel() }
        return try await withTaskCancellationHandler {
            try await taking.value
        } onCancel: {
            taking.cancel()
        }
    }

    func noteResult() { state.withLock { $0.results += 1 } }
    func note(_ error: any Error) { state.withLock { $0.error = $0.error ?? error } }

    /// The number of results, or the first error of a place.
    func outcome() throws -> Int {
        try state.withLock { state in
            if let error = state.error { throw error }
            return state.results
        }
    }

    // MARK: - Jobs and their sessions

    /// A job whose session has expired is back in the queue. A take would count its death, and so discard the result that is still to come.
    var mayTake: Bool { !isStopping && state.withLock { $0.expired.isEmpty } }

    func beginJob(in session: any JobSession) { state.withLock { $0.busy[session.id] = session } }

    func endJob(in session: SessionID) {
        state.withLock { state in
            state.busy[session] = nil
            state.expired.remove(session)
        }
    }

    func noteEnd(of session: SessionID) {
        state.withLock { if $0.busy[session] != nil { $0.expired.insert(session) } }
    }

    /// Sessions usually expire together, but a place that runs a job learns of that late.
    func findExpiredSessions() async {
        let sessions = state.withLock { state in state.busy.values.filter { !state.expired.contains($0.id) } }
        for session in sessions where (try? await session.reply(to: .acknowledge)) == nil { noteEnd(of: session.id) }
    }

    // MARK: - Waiting

    /// A worker with a timeout waits for a retry, but only if that comes soon.
    func expectJob(after pause: Duration) {
        guard pause <= .seconds(300) else { return }
        state.withLock { $0.returning = max($0.returning, .now + pause + .milliseconds(200)) }
    }

    /// How long a place still waits for a job. Jobs that this worker is doing, or that return after a failure, may lead to more work.
    func rest(of timeout: Timeout, since start: ContinuousClock.Instant) -> Timeout {
        guard case .milliseconds(let time) = timeout else { return .forever }
        let left = Duration.milliseconds(time) - start.duration(to: .now)
        let expected = state.withLock {
            max(ContinuousClock.now.duration(to: $0.returning), .seconds($0.busy.isEmpty ? 0 : 1))
        }
        return .milliseconds(min(max(left, expected).wholeMilliseconds, Limits.timeoutMilliseconds))
    }

    /// - Returns: whether the refusal is worth a line in the log, because no place has met it for a minute.
    func noteRefusal(_ code: Failure.Code) -> Bool {
        let last = state.withLock { $0.lastRefusals.updateValue(.now, forKey: code) }
        return last.map { $0.duration(to: .now) > .seconds(60) } ?? true
    }
}
