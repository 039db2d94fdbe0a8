import ServerLogging
import Synchronization
import TupleSpace

/// Lets the requests of one worker, or of one endless wait, wait for the cluster for as long as it takes, and logs that once for each outage.
final class Outage: Sendable {
    /// The requests that the current task makes have no time limit while this is set, and its worker runs.
    @TaskLocal static var current: Outage?

    /// The milliseconds after an outage in which no other is logged. Servers that return often answer one request, and not yet the next.
    private static let settling: UInt64 = 60_000

    private let waiter: String
    private let logger: Logger
    private let state = Mutex((isAwaited: true, isLogged: false, quietUntil: UInt64(0)))

    init(queue: String?, logger: Logger) {
        waiter = queue.map { "the worker of queue '\($0)'" } ?? "this program"
        self.logger = logger
    }

    /// Call this when a request's time is over.
    /// - Returns: whether the request goes on.
    func goesOn(at now: UInt64) -> Bool {
        let (isAwaited, isNew) = state.withLock { state in
            let isNew = state.isAwaited && !state.isLogged && now >= state.quietUntil
            if isNew { state.isLogged = true }
            return (state.isAwaited, isNew)
        }
        if isNew { logger.warning("\(waiter) waits for the cluster, which does not answer") }
        return isAwaited
    }

    /// Call this when the cluster has answered.
    func end(at now: UInt64) {
        state.withLock { state in
            if state.isLogged { (state.isLogged, state.quietUntil) = (false, now + Self.settling) }
        }
    }

    /// Gives requests their time limits back, because the worker stops.
    func giveUp() { state.withLock { $0.isAwaited = false } }

    /// Runs the requests of a wait. If it is endless, they wait for the cluster until the task is cancelled.
    static func outlasted<Value: Sendable>(
        by timeout: Timeout, _ body: () async throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        guard timeout == .forever, current == nil else { return try await body() }
        let outage = Outage(queue: nil, logger: Logger(label: "starling"))
        defer { outage.giveUp() }
        let result = await withTaskCancellationHandler { () async -> Result<Value, Failure> in
            do throws(Failure) { return .success(try await during(outage, body)) } catch { return .failure(error) }
        } onCancel: {
            outage.giveUp()
        }
        return try result.get()
    }

    /// Runs requests that wait for this outage's end, if there is one.
    static func during<Value: Sendable>(
        _ outage: Outage?, _ body: () async throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        let result = await $current.withValue(outage) { () async -> Result<Value, Failure> in
            do throws(Failure) { return .success(try await body()) } catch { return .failure(error) }
        }
        return try result.get()
    }
}
