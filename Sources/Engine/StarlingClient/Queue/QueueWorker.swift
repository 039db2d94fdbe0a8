import ServerLogging
import Queues
import Timeouts
import TupleSpace

#if canImport(Glibc)
import Glibc
#endif

/// A worker that does the jobs of a queue until no more come, or until it is stopped. It can do several jobs at the same time.
/// ``Queue/work(timeout:attempts:concurrency:limit:keep:backoff:grace:onFailure:log:_:)`` makes and runs one.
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
        var grace: Duration?
        var logger: Logger
        var onFailure: FailureHook?
    }

    /// The time for which a worker waits for a function that has exceeded its limit, and for its own last report.
    static let timeToEnd = Duration.seconds(3)

    let queue: Queue
    let rules: Rules
    let function: Function
    let name: String
    let state = WorkerState()
    private let outage: Outage

    init(_ queue: Queue, _ rules: Rules, _ function: @escaping Function) {
        self.queue = queue
        self.rules = rules
        self.function = function
        outage = Outage(queue: queue.name, logger: rules.logger)
        var machine = [CChar](repeating: 0, count: 256)
        gethostname(&machine, machine.count - 1)
        name =
            "\(String(decoding: machine.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)) \(getpid())"
    }

    /// Stops taking jobs. `run` returns when the current jobs are done, or have returned to the queue after the `grace`.
    /// If the process dies meanwhile, these jobs lose no attempt. SIGTERM and ``StarlingClient/close()`` call this, too.
    public func stop() {
        stopTaking()
        if state.beginGrace() { queue.reportStop(of: name) }
    }

    func stopTaking() {
        state.stop()
        outage.giveUp()
    }

    /// Does jobs. The first SIGTERM acts like `stop`, unless the program handles that signal itself. The program then has 10 seconds to end.
    /// - Returns: the number of results.
    /// - Throws: the error of a function, if neither the worker nor the job has `attempts`. The other functions finish their current jobs first.
    ///   A `Failure` if the client was closed before.
    @discardableResult
    public func run() async throws -> Int {
        try JobOptions(attempts: rules.attempts, limit: rules.limit, keep: rules.keep, backoff: rules.backoff)
            .validate(for: queue.spaces)
        if let grace = rules.grace, grace < .zero { throw Failure(.malformed, "grace must be 0 or more, not \(grace)") }
        if let workers = queue.store.clientWorkers {
            try await workers.run(self) { await work() }
        } else {
            await work()
        }
        return try state.outcome()
    }

    private func work() async {
        let number = TerminationSignal.add { self.stop() }
        defer { TerminationSignal.remove(number) }
        let reporting = Task { await queue.keepReporting(worker: name) }
        await withTaskCancellationHandler {
            await Outage.$current.withValue(outage) {
                await withTaskGroup(of: Void.self) { group in
                    for _ in 0..<max(1, rules.concurrency) { group.addTask { await WorkerPlace(of: self).run() } }
                }
            }
        } onCancel: {
            stop()
        }
        reporting.cancel()
        _ = await reporting.result(within: Self.timeToEnd)
    }
}
