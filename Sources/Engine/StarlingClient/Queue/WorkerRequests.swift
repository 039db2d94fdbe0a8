import Queues
import ServerLogging
import Timeouts
import TupleSpace

/// Sends the verbs of one place of a worker. It outlasts expired sessions, a full memory, and servers that are too old.
final class WorkerRequests {
    private static let pauseAfterRefusal = Duration.seconds(1)

    private let worker: QueueWorker
    /// The arguments of a take that does not wait.
    private let taking: JobFields
    private var current: (any JobSession)?
    private var state: WorkerState { worker.state }

    init(of worker: QueueWorker) {
        self.worker = worker
        let rules = worker.rules
        taking = [
            "attempts": rules.attempts.map { .int(Int64($0)) }, "concurrency": .int(Int64(max(1, rules.concurrency))),
            "limit": rules.limit.map(Value.duration), "worker": .string(worker.name),
        ]
    }

    func session() async throws(Failure) -> any JobSession {
        if let current { return current }
        let session = try await worker.queue.store.jobSession()
        current = session
        if let keptAlive = session as? TupleSession {
            // This task ends with the session, or with the client.
            Task { [state] in
                await keptAlive.untilOver()
                state.noteEnd(of: keptAlive.id)
            }
        }
        // A take in an old session fails if the sessions have expired. In a new one, it would reach another place's job.
        await state.findExpiredSessions()
        return session
    }

    /// Returns the job that the session may hold.
    func endSession() async throws(Failure) {
        defer { current = nil }
        try await current?.end()
    }

    /// - Returns: the take's reply, or `again` after trouble that may pass.
    func take(timeout: Timeout) async throws -> JobFields {
        var arguments = taking
        arguments["timeout"] =
            if case .milliseconds(let time) = timeout { .duration(.milliseconds(time)) } else { .null }
        let (request, session) = (worker.queue.spaces.request(.take, arguments), try await session())
        guard state.mayTake else { return .reply(.again) }
        do {
            return try await state.untilStopped { try await Self.send(request, in: session) }
        } catch let failure as Failure {
            try await recover(from: failure)
            return .reply(.again)
        }
    }

    /// Ends an attempt. A `finish` also takes the next job, if the worker wants one.
    func end(_ job: QueueJob, by verb: JobVerb, _ arguments: JobFields = [:]) async throws(Failure) -> JobFields {
        var arguments = arguments
        arguments["ticket"] = job.ticket
        var deadline: ContinuousClock.Instant?
        while true {
            let session = try await session()
            arguments["next"] = verb == .finish && state.mayTake ? taking.value : nil
            do {
                return try await Self.send(worker.queue.spaces.request(verb, arguments), in: session)
            } catch {
                if let deadline, deadline < .now || Task.isCancelled { throw error }
                if state.isStopping, deadline == nil { deadline = .now + usualTimeout }
                try await recover(from: error)
            }
        }
    }

    private var usualTimeout: Duration {
        .milliseconds(((worker.queue.store as? StarlingClient)?.settings ?? ClientSettings()).operationTimeout)
    }

    /// Returns when the request may be sent again.
    /// - Throws: the failure, if it would not pass.
    private func recover(from failure: Failure) async throws(Failure) {
        let (logger, queue) = (worker.rules.logger, worker.queue.name)
        // A running worker's requests have no time limit. So an outcome stays unknown only if a repetition was refused, as by an older server.
        if failure.isLossOfSession || failure.code == .outcomeUnknown && !state.isStopping {
            logger.warning("a worker of queue '\(queue)' has lost its session, and opens another")
            // The session has usually ended already.
            try? await endSession()
            return
        }
        guard [.limitReached, .tooManySpaces, .unsupported].contains(failure.code) else { throw failure }
        if state.noteRefusal(failure.code) {
            logger.warning("the worker of queue '\(queue)' waits: \(failure.message)")
        }
        // Nothing announces free memory, or the end of an upgrade.
        await Task.pause(for: Self.pauseAfterRefusal)
    }

    private static func send(_ request: JobRequest, in session: any JobSession) async throws(Failure) -> JobFields {
        try await request.send { request throws(Failure) in
            switch try await session.reply(to: .job(request)) {
            case .job(let fields): return fields
            // The take was cancelled before it was sent.
            case .noMatch: return .reply(.nothing)
            case let other: throw .unexpected(other)
            }
        }
    }
}
