import Queues
import TupleSpace

extension Queue {
    /// Does the jobs of the queue until none has come for `timeout`. If a worker dies or is cut off, another one may do
    /// its job again, but only one result is kept.
    /// - Parameters:
    ///   - timeout: how long to wait for another job before this function returns.
    ///   - attempts: the number of failures after which a job fails for good. Until then, a job whose function throws an error returns after 1, 2, 4 …
    ///     seconds. The death of a worker counts as a failure. Nil means that this function throws the error, and the job returns at once,
    ///     up to its fifth failure.
    ///   - concurrency: how many jobs to do at the same time.
    ///   - limit: the time limit for an attempt. The function's task is cancelled after that.
    ///   - keep: how long results are kept; nil means a week. The job's own options have a higher precedence.
    ///   - backoff: the pauses before the first, second and later retries, for jobs that have none of their own. The last one repeats.
    ///   - grace: how long jobs may go on after SIGTERM, `stop` or `close`. Their tasks are then cancelled, and they return to the queue without using an
    ///     attempt. Nil means until they are done.
    ///   - onFailure: is called after each failed attempt, for example to tell an error tracker.
    ///   - log: gets a message for each failed attempt, and for other trouble, such as a cluster that does not answer. Nil writes the messages
    ///     to standard error.
    ///   - function: returns the result of a job, which may be empty. If it throws ``PermanentError``, the job is not retried.
    /// - Returns: the number of results.
    @discardableResult
    public func work(
        timeout: Timeout = .forever, attempts: Int? = nil, concurrency: Int = 1, limit: Duration? = nil,
        keep: Duration? = nil, backoff: [Duration] = [], grace: Duration? = nil,
        onFailure: QueueWorker.FailureHook? = nil,
        log: QueueWorker.LogHook? = nil, _ function: @escaping QueueWorker.Function
    ) async throws -> Int {
        try await worker(
            timeout: timeout, attempts: attempts, concurrency: concurrency, limit: limit, keep: keep, backoff: backoff,
            grace: grace, onFailure: onFailure, log: log, function
        ).run()
    }

    /// Makes a worker with the parameters of `work`, which can be stopped: ``QueueWorker/stop()``.
    public func worker(
        timeout: Timeout = .forever, attempts: Int? = nil, concurrency: Int = 1, limit: Duration? = nil,
        keep: Duration? = nil, backoff: [Duration] = [], grace: Duration? = nil,
        onFailure: QueueWorker.FailureHook? = nil,
        log: QueueWorker.LogHook? = nil, _ function: @escaping QueueWorker.Function
    ) -> QueueWorker {
        QueueWorker(
            self,
            .init(
                timeout: timeout, attempts: attempts, concurrency: concurrency, limit: limit, keep: keep,
                backoff: backoff, grace: grace, logger: QueueWorker.logger(for: log), onFailure: onFailure),
            function)
    }
}
