import Queues
import Synchronization
import Timeouts
import TupleSpace

#if canImport(Glibc)
import Glibc
#endif

/// A worker that does the jobs of a queue until no more come, or until it is stopped. It can do several jobs at the same time.
/// ``Queue/work(timeout:attempts:concurrency:limit:keep:_:)`` makes and runs one.
public final class QueueWorker: Sendable {
    public typealias Function = @Sendable (QueueJob) async throws -> String

    struct Rules: Sendable {
        var timeout: Timeout
        var attempts: Int?
        var concurrency: Int
        var limit: Duration?
        var keep: Duration?
    }

    private struct State {
        var isStopping = false
        var done = 0
        /// The number of jobs that this worker is doing.
        var busy = 0
        /// The time when the last job that has failed here returns.
        var returning = ContinuousClock.now
        var turns = 0
        var takes: [Int: Task<HeldTransaction?, any Error>] = [:]
        var error: (any Error)?
    }

    private let queue: Queue
    private let rules: Rules
    private let function: Function
    private let state = Mutex(State())
    private let name: String

    init(_ queue: Queue, _ rules: Rules, _ function: @escaping Function) {
        (self.queue, self.rules, self.function) = (queue, rules, function)
        var machine = [CChar](repeating: 0, count: 256)
        gethostname(&machine, machine.count - 1)
        name = "\(String(decoding: machine.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)) \(getpid())"
    }

    /// Stops taking jobs. `run` returns when the current jobs are done.
    public func stop() {
        let takes = state.withLock { state in
            state.isStopping = true
            return state.takes.values
        }
        for take in takes { take.cancel() }
    }

    /// Does jobs. The first SIGTERM stops the worker, and then the program, unless the program handles that signal itself.
    /// - Returns: the number of results.
    /// - Throws: the error of a function, if the number of attempts is not limited. The other functions finish their current jobs first.
    @discardableResult
    public func run() async throws -> Int {
        let number = TerminationSignal.add { self.stop() }
        defer { TerminationSignal.remove(number) }
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<max(1, rules.concurrency) { group.addTask { await self.place() } }
        }
        return try state.withLock { state in
            if let error = state.error { throw error }
            return state.done
        }
    }

    private var isStopping: Bool { Task.isCancelled || state.withLock { $0.isStopping } }

    /// Does one job after another, in a session of its own.
    private func place() async {
        while !isStopping {
            do {
                let session = try await queue.store.jobSession()
                do {
                    try await work(in: session)
                    try await session.end()
                    return
                } catch {
                    // The end of the session returns a job that it may hold.
                    try? await session.end()
                    if (error as? Failure)?.code != .sessionExpired { throw error }
                }
            } catch {
                state.withLock { $0.error = $0.error ?? error }
                stop()
            }
        }
    }

    /// Does jobs until there are no more.
    private func work(in session: any JobSession) async throws {
        let current = CurrentFunction()
        // This task ends with the session, or with the client.
        Task {
            await session.untilOver()
            // Another worker may have the job now.
            current.task.withLock { $0 }?.cancel()
        }
        while let job = try await next(in: session) { try await work(on: job, current) }
    }

    // MARK: - Taking

    private func next(in session: any JobSession) async throws -> TakenJob? {
        let began = ContinuousClock.now
        /// The last transaction, if it holds no job or the job is finished. The next one acknowledges it.
        var over: HeldTransaction?
        var isLarge = false
        while !isStopping {
            let (number, transaction) = state.withLock { state in
                state.turns += 1
                return (
                    state.turns,
                    QueueTaking.transaction(
                        queue.spaces, worker: name, turn: state.turns, timeout: waitTime(state), isLarge: isLarge)
                )
            }
            let taking = Task { [over] in try await session.hold(transaction, finishing: over) }
            state.withLock { $0.takes[number] = taking }
            // `stop` may have run before the task was in `takes`.
            if isStopping { taking.cancel() }
            let found = await withTaskCancellationHandler {
                await taking.result
            } onCancel: {
                taking.cancel()
            }
            state.withLock { $0.takes[number] = nil }
            // The transaction may have no room for the steps that begin a large job.
            if !isLarge, case .failure(let error as Failure) = found,
                [.statementFailed, .tupleTooLarge].contains(error.code)
            {
                isLarge = true
                continue
            }
            guard let held = try found.get() else {
                if isIdle(since: began) { return nil }
                continue
            }
            if var job = TakenJob(held, in: session, of: queue) {
                guard isStopping else {
                    if isLarge { try await job.begin(worker: name) }
                    return job
                }
                try await job.release()
                return nil
            }
            over = held
            switch QueueTaking.kind(ofAlternative: held.alternative) {
            case .tick: over = try await add(held, in: session)
            default:
                if isIdle(since: began) { return nil }
                try? await Task.sleep(for: Self.pauseBetweenLooks)
            }
        }
        return nil
    }

    /// The time between two checks whether a paused queue has resumed. A transaction can wait for a tuple, but not until one is gone.
    private static let pauseBetweenLooks = Duration.seconds(2)

    /// Whether no job has come for the worker's whole timeout, and none is expected.
    private func isIdle(since began: ContinuousClock.Instant) -> Bool {
        guard case .milliseconds(let time) = rules.timeout else { return false }
        return state.withLock { state in
            state.busy == 0 && state.returning <= .now && .now - began >= .milliseconds(Int64(clamping: time))
        }
    }

    /// How long to wait for a job. Jobs that this worker is doing, or that return after a failure, may lead to more work.
    private func waitTime(_ state: State) -> Timeout {
        guard case .milliseconds(let time) = rules.timeout else { return .forever }
        let rest = (state.returning - .now).wholeMilliseconds
        return .milliseconds(max(time, rest, state.busy > 0 ? 1_000 : 0))
    }

    /// Adds the job of a schedule that is due.
    /// - Returns: the transaction if it still has to be acknowledged.
    private func add(_ held: HeldTransaction, in session: any JobSession) async throws(Failure) -> HeldTransaction? {
        guard let tuple = held.held?.tuple, case .tick(let id, let due)? = QueuedTuple(tuple),
            case .written(let now, _)? = held.results.last,
            let steps = try await QueueSchedules(queue.spaces, of: queue.store)
                .steps(ofTick: id, due: due, now: now.milliseconds)
        else { return held }
        do throws(Failure) {
            _ = try await session.hold(Transaction([.init(.always, steps)]), finishing: held)
        } catch {
            // The schedule was replaced at this moment.
            guard error.code == .statementFailed else { throw error }
        }
        return nil
    }

    // MARK: - Working

    private func work(on job: TakenJob, _ current: CurrentFunction) async throws {
        state.withLock { $0.busy += 1 }
        defer { state.withLock { $0.busy -= 1 } }
        let attempts = job.options.attempts ?? rules.attempts
        if job.hasLostItsWorker, let attempts, try await job.countDeath("its worker died", attempts: attempts) {
            return
        }
        let function = function
        let work = QueueJob(id: job.id, text: job.text, queue: queue)
        let running = Task { try await function(work) }
        current.task.withLock { $0 = running }
        let limit = job.options.limit ?? rules.limit
        let result = await withTaskCancellationHandler {
            await Self.result(of: running, within: limit)
        } onCancel: {
            running.cancel()
        }
        if Task.isCancelled {
            _ = await running.result
            return try await job.release()
        }
        do {
            guard let result else { throw TookTooLong(limit: limit ?? .zero) }
            if try await job.store(try result.get(), keep: rules.keep) { state.withLock { $0.done += 1 } }
        } catch {
            guard let attempts else {
                try await job.release()
                throw error
            }
            if let pause = try await job.fail(String(describing: error), attempts: attempts) {
                state.withLock { $0.returning = max($0.returning, .now + pause) }
            }
        }
        // A function that ignores its cancellation may still be running.
        _ = await running.result
    }

    /// Returns nil if the function takes longer than the limit. It is cancelled then, but may ignore that.
    private static func result(
        of running: Task<String, any Error>, within limit: Duration?
    ) async -> Result<String, any Error>? {
        guard let limit else { return await running.result }
        let result = await running.result(within: limit)
        if result == nil { running.cancel() }
        return result
    }
}

private final class CurrentFunction: Sendable {
    let task = Mutex<Task<String, any Error>?>(nil)
}

private struct TookTooLong: Error, CustomStringConvertible {
    var limit: Duration
    var description: String { "it took longer than its limit of \(limit)" }
}

extension Queue {
    /// Does the jobs of the queue until none has come for `timeout`. If a worker dies or is cut off, another one may do
    /// its job again, but only one result is kept.
    /// - Parameters:
    ///   - timeout: how long to wait for another job before this function returns.
    ///   - attempts: the number of failures after which a job is given up. Until then, a job whose function throws an error returns after 1, 2, 4 …
    ///     seconds. The death of a worker counts as a failure. Nil means that this function throws the error, and the job returns.
    ///   - concurrency: how many jobs to do at the same time.
    ///   - limit: the time limit for an attempt. The function's task is cancelled after that.
    ///   - keep: how long results are kept; nil means a week. The job's own options have a higher precedence.
    ///   - function: returns the result of a job.
    /// - Returns: the number of results.
    @discardableResult
    public func work(
        timeout: Timeout = .forever, attempts: Int? = nil, concurrency: Int = 1, limit: Duration? = nil,
        keep: Duration? = nil, _ function: @escaping QueueWorker.Function
    ) async throws -> Int {
        try await worker(
            timeout: timeout, attempts: attempts, concurrency: concurrency, limit: limit, keep: keep, function
        ).run()
    }

    /// Makes a worker with the parameters of `work`, which can be stopped: ``QueueWorker/stop()``.
    public func worker(
        timeout: Timeout = .forever, attempts: Int? = nil, concurrency: Int = 1, limit: Duration? = nil,
        keep: Duration? = nil, _ function: @escaping QueueWorker.Function
    ) -> QueueWorker {
        QueueWorker(
            self,
            .init(timeout: timeout, attempts: attempts, concurrency: concurrency, limit: limit, keep: keep),
            function)
    }
}
