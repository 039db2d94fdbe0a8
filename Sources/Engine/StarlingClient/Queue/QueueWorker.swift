import ServerLogging
import Queues
import Synchronization
import Timeouts
import TupleSpace

#if canImport(Glibc)
import Glibc
#endif

/// A worker that does the jobs of a queue until no more come, or until it is stopped. It can do several jobs at the same time.
/// ``Queue/work(timeout:attempts:concurrency:limit:keep:backoff:onFailure:log:_:)`` makes and runs one.
public final class QueueWorker: Sendable {
    public typealias Function = @Sendable (QueueJob) async throws -> String
    public typealias FailureHook = @Sendable (JobFailure) async -> Void
    /// Runs on the worker's tasks, and so on several threads at once.
    public typealias LogHook = @Sendable (LogMessage) -> Void

    struct Rules: Sendable {
        var timeout: Timeout
        var attempts: Int?
        var concurrency: Int
        var limit: Duration?
        var keep: Duration?
        var backoff: [Duration]
        var logger: Logger
        var onFailure: FailureHook?
    }

    private struct State {
        var isStopping = false
        var done = 0
        /// The number of jobs that this worker is doing.
        var busy = 0
        /// The time when the last job that has failed here returns.
        var returning = ContinuousClock.now
        var turns = 0
        var takes: Set<Task<HeldTransaction?, any Error>> = []
        var error: (any Error)?
    }

    private let queue: Queue
    private let rules: Rules
    private let function: Function
    private let state = Mutex(State())
    private let outage: Outage
    private let turns = JobTurns()
    private let overtaking = Overtaking()
    /// The name under which the worker runs a job alone.
    private let ownName: String
    /// The name tells the next worker whether a job was alone when this one died.
    private var name: String { rules.concurrency > 1 ? "\(ownName) (\(rules.concurrency)\(Self.atOnce)" : ownName }

    private static let atOnce = " at once)"
    /// The attempts of a job that has no limit. Each failure of such a job ends a worker.
    private static let defaultAttempts = 5

    init(_ queue: Queue, _ rules: Rules, _ function: @escaping Function) {
        self.queue = queue
        self.rules = rules
        self.function = function
        outage = Outage(queue: queue.name, logger: rules.logger)
        var machine = [CChar](repeating: 0, count: 256)
        gethostname(&machine, machine.count - 1)
        ownName =
            "\(String(decoding: machine.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)) \(getpid())"
    }

    /// Stops taking jobs. `run` returns when the current jobs are done.
    public func stop() {
        let takes = state.withLock { state in
            state.isStopping = true
            return state.takes
        }
        outage.giveUp()
        for take in takes { take.cancel() }
    }

    /// Does jobs. The first SIGTERM acts like `stop`, unless the program handles that signal itself. The program then has 10 seconds to end.
    /// - Returns: the number of results.
    /// - Throws: the error of a function, if neither the worker nor the job has `attempts`. The other functions finish their current jobs first.
    @discardableResult
    public func run() async throws -> Int {
        try JobOptions(attempts: rules.attempts, limit: rules.limit, keep: rules.keep, backoff: rules.backoff)
            .validate(for: queue.spaces)
        let number = TerminationSignal.add { self.stop() }
        defer { TerminationSignal.remove(number) }
        let reporting = Task { await queue.keepReporting(worker: ownName) }
        await withTaskCancellationHandler {
            await Outage.$current.withValue(outage) {
                await withTaskGroup(of: Void.self) { group in
                    for _ in 0..<max(1, rules.concurrency) { group.addTask { await self.place() } }
                }
            }
        } onCancel: {
            outage.giveUp()
        }
        reporting.cancel()
        _ = await reporting.result(within: Self.timeToEnd)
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
                    if (error as? Failure)?.isLossOfSession != true { throw error }
                    rules.logger.warning("a worker of queue '\(queue.name)' has lost its session; its job has returned")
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
        var (stage, isLarge) = (QueueTaking.Stage.look, false)
        while !isStopping {
            let newer = stage == .look ? try await overtaking.transaction(in: queue) : nil
            let wanted = newer ?? transaction(stage, isLarge: isLarge, since: began)
            let found = await ask(wanted, in: session, finishing: over)
            // The transaction may have no room for the steps that begin a large job.
            if !isLarge, case .failure(let error as Failure) = found,
                [.statementFailed, .tupleTooLarge].contains(error.code)
            {
                isLarge = true
                continue
            }
            guard let held = try found.get() else {
                if isIdle(since: began) { return nil }
                stage = stage == .look ? .hold : .watch
                continue
            }
            over = held
            defer { stage = .look }
            if stage == .watch { continue }
            if var job = TakenJob(held, in: session, of: queue) {
                guard isStopping else {
                    try await job.begin(worker: name)
                    return job
                }
                try await job.release()
                return nil
            }
            if QueueTaking.kind(ofAlternative: held.alternative) == .tick {
                over = try await TakenTick(queue: queue, session: session, held: held).run(logger: rules.logger)
            } else {
                if isIdle(since: began) { return nil }
                try? await Task.sleep(for: Self.pauseBetweenLooks)
            }
        }
        return nil
    }

    private func transaction(_ stage: QueueTaking.Stage, isLarge: Bool, since began: ContinuousClock.Instant)
        -> Transaction
    {
        let (turn, wait) = state.withLock { state in
            state.turns += 1
            return (state.turns, waitTime(state, since: began))
        }
        switch stage {
        case .look:
            return QueueTaking.transaction(queue.spaces, beginningAs: isLarge ? nil : name, turn: turn, timeout: .none)
        case .hold:
            let timeout = Timeout.milliseconds(min(wait ?? .max, QueueTaking.holdMilliseconds))
            return QueueTaking.transaction(queue.spaces, beginningAs: nil, turn: turn, timeout: timeout)
        case .watch: return QueueTaking.watching(queue.spaces, timeout: wait.map { .milliseconds($0) } ?? .forever)
        }
    }

    /// Runs a transaction. `stop` cancels it if it waits.
    private func ask(
        _ transaction: Transaction, in session: any JobSession, finishing over: HeldTransaction?
    ) async -> Result<HeldTransaction?, any Error> {
        let taking = Task<HeldTransaction?, any Error> { try await session.hold(transaction, finishing: over) }
        // A cancelled transaction that has begun a job would leave the job's running tuple, as if its worker had died.
        guard transaction.timeout != .none else { return await taking.result }
        state.withLock { _ = $0.takes.insert(taking) }
        defer { state.withLock { _ = $0.takes.remove(taking) } }
        // `stop` may have run before the task was in `takes`.
        if isStopping { taking.cancel() }
        return await withTaskCancellationHandler {
            await taking.result
        } onCancel: {
            taking.cancel()
        }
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

    /// The milliseconds to wait for a job; nil for ever. Jobs that this worker is doing, or that return after a failure, may lead to more work.
    private func waitTime(_ state: State, since began: ContinuousClock.Instant) -> UInt64? {
        guard case .milliseconds(let time) = rules.timeout else { return nil }
        let left = (Duration.milliseconds(Int64(clamping: time)) - (ContinuousClock.now - began)).wholeMilliseconds
        let returning = (state.returning - ContinuousClock.now).wholeMilliseconds
        return max(left, returning, state.busy > 0 ? 1_000 : 0)
    }

    // MARK: - Working

    private func work(on job: TakenJob, _ current: CurrentFunction) async throws {
        state.withLock { $0.busy += 1 }
        defer { state.withLock { $0.busy -= 1 } }
        if let worker = job.lostWorker, try await !survives(job, deathOf: worker) { return }
        guard rules.concurrency > 1 else { return try await run(job, current) }
        // The job may have killed its worker. It runs alone, so that another death can be blamed on it.
        await turns.begin(alone: job.lostWorker != nil)
        do {
            if job.lostWorker != nil { try await job.rename(worker: ownName) }
            try await run(job, current)
            await turns.end()
        } catch {
            await turns.end()
            throw error
        }
    }

    /// Counts a death against a job that was alone with its worker.
    /// - Returns: whether the job runs again.
    private func survives(_ job: TakenJob, deathOf worker: String) async throws -> Bool {
        guard try await !queue.actions.isCancelled(tuple: job.id) else {
            try await fail(job, JobCancelled(), attempts: 1)
            return false
        }
        if !worker.hasSuffix(Self.atOnce) {
            let attempts = job.options.attempts ?? rules.attempts ?? Self.defaultAttempts
            let failure = try await job.count(WorkerDied(), attempts: attempts, backoff: [.zero])
            await report(failure)
            if failure.retryIn == nil { return false }
        }
        rules.logger.warning("job \(job.view.id) of queue '\(queue.name)' runs again, because its worker died")
        return true
    }

    private func run(_ job: TakenJob, _ current: CurrentFunction) async throws {
        let attempts = job.options.attempts ?? rules.attempts
        let (function, work) = (function, job.view)
        // The function's own requests keep their time limits.
        let running = Task { try await Outage.$current.withValue(nil) { try await function(work) } }
        current.task.withLock { $0 = running }
        let limit = job.options.limit ?? rules.limit
        let result = await withTaskCancellationHandler {
            await job.result(of: running, within: limit)
        } onCancel: {
            running.cancel()
        }
        if Task.isCancelled {
            _ = await running.result
            return try await job.release()
        }
        switch result {
        case .success(let text): try await store(text, of: job)
        case .failure(let error): try await end(job, with: error, attempts: attempts)
        }
        if running.isCancelled, await running.result(within: Self.timeToEnd) == nil {
            rules.logger.error("job \(job.id) of queue '\(queue.name)' ignores its cancellation; the worker goes on")
        }
    }

    /// The time for which a worker waits for a function that has exceeded its limit, and for its own last report.
    private static let timeToEnd = Duration.seconds(3)

    /// Ends an attempt that has no result.
    private func end(_ job: TakenJob, with error: any Error, attempts: Int?) async throws {
        if error is PermanentError || error is JobCancelled { return try await fail(job, error, attempts: 1) }
        // A short attempt ends before the first check.
        if try await queue.actions.isCancelled(tuple: job.id) {
            return try await fail(job, JobCancelled(), attempts: 1)
        }
        switch error {
        case let later as RetryLater: try await release(job, after: min(later.delay, QueueTimes.longestBackoff))
        default: try await fail(job, error, attempts: attempts)
        }
    }

    private func store(_ result: String, of job: TakenJob) async throws {
        do throws(Failure) {
            switch try await job.store(result, keep: rules.keep) {
            case .done: state.withLock { $0.done += 1 }
            case .tooLate:
                rules.logger.warning(
                    "job \(job.id) of queue '\(queue.name)' has a result already, or has passed to another worker")
            case .refused(let error):
                await report(job.failure(error, attempt: try await job.view.attempt(), retryIn: nil))
            }
        } catch {
            guard error.code.isFinal else { throw error }
            // The function has done its work, and another attempt would give an invalid result again.
            try await fail(job, error, attempts: 1)
        }
    }

    /// Counts a failed attempt. Without a limit on attempts, this also throws the error.
    private func fail(_ job: TakenJob, _ error: any Error, attempts: Int?) async throws {
        let backoff = job.options.backoff.isEmpty ? (attempts == nil ? [.zero] : rules.backoff) : job.options.backoff
        let failure = try await job.count(error, attempts: attempts ?? Self.defaultAttempts, backoff: backoff)
        if let pause = failure.retryIn { try await release(job, after: pause) }
        await report(failure)
        if attempts == nil { throw error }
    }

    private func release(_ job: TakenJob, after pause: Duration) async throws {
        try await job.release(after: pause)
        overtaking.notePutBack(job)
        // A worker with a timeout waits only for retries that come soon.
        if pause <= .seconds(300) {
            state.withLock { $0.returning = max($0.returning, .now + pause + .milliseconds(200)) }
        }
    }

    private func report(_ failure: JobFailure) async {
        failure.log(to: rules.logger)
        await rules.onFailure?(failure)
    }
}

private final class CurrentFunction: Sendable {
    let task = Mutex<Task<String, any Error>?>(nil)
}
