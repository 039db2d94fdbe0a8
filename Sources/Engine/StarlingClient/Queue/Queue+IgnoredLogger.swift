import Queues
import TupleSpace

// Programs for release 0.2.0 pass a `Logger` of swift-log. This library cannot name that type, so it accepts any value.
extension Queue {
    /// The type of the argument in `logger: .init(label: "jobs")`, which a generic parameter cannot take.
    public struct IgnoredLogger: Sendable {
        public init(label: String) {}
    }

    /// Ignores `logger`, and writes the worker's messages to standard error.
    @available(*, deprecated, message: "the logger is ignored; pass a closure as log: instead")
    @discardableResult
    public func work(
        timeout: Timeout = .forever, attempts: Int? = nil, concurrency: Int = 1, limit: Duration? = nil,
        keep: Duration? = nil, backoff: [Duration] = [], logger: some Sendable,
        onFailure: QueueWorker.FailureHook? = nil, _ function: @escaping QueueWorker.Function
    ) async throws -> Int {
        try await work(
            timeout: timeout, attempts: attempts, concurrency: concurrency, limit: limit, keep: keep, backoff: backoff,
            onFailure: onFailure, function)
    }

    /// Ignores `logger`, and writes the worker's messages to standard error.
    @available(*, deprecated, message: "the logger is ignored; pass a closure as log: instead")
    @discardableResult
    public func work(
        timeout: Timeout = .forever, attempts: Int? = nil, concurrency: Int = 1, limit: Duration? = nil,
        keep: Duration? = nil, backoff: [Duration] = [], logger: IgnoredLogger,
        onFailure: QueueWorker.FailureHook? = nil, _ function: @escaping QueueWorker.Function
    ) async throws -> Int {
        try await work(
            timeout: timeout, attempts: attempts, concurrency: concurrency, limit: limit, keep: keep, backoff: backoff,
            onFailure: onFailure, function)
    }

    /// Ignores `logger`, and writes the worker's messages to standard error.
    @available(*, deprecated, message: "the logger is ignored; pass a closure as log: instead")
    public func worker(
        timeout: Timeout = .forever, attempts: Int? = nil, concurrency: Int = 1, limit: Duration? = nil,
        keep: Duration? = nil, backoff: [Duration] = [], logger: some Sendable,
        onFailure: QueueWorker.FailureHook? = nil, _ function: @escaping QueueWorker.Function
    ) -> QueueWorker {
        worker(
            timeout: timeout, attempts: attempts, concurrency: concurrency, limit: limit, keep: keep, backoff: backoff,
            onFailure: onFailure, function)
    }

    /// Ignores `logger`, and writes the worker's messages to standard error.
    @available(*, deprecated, message: "the logger is ignored; pass a closure as log: instead")
    public func worker(
        timeout: Timeout = .forever, attempts: Int? = nil, concurrency: Int = 1, limit: Duration? = nil,
        keep: Duration? = nil, backoff: [Duration] = [], logger: IgnoredLogger,
        onFailure: QueueWorker.FailureHook? = nil, _ function: @escaping QueueWorker.Function
    ) -> QueueWorker {
        worker(
            timeout: timeout, attempts: attempts, concurrency: concurrency, limit: limit, keep: keep, backoff: backoff,
            onFailure: onFailure, function)
    }
}
