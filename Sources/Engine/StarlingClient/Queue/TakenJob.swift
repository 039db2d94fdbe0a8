import Queues
import TupleSpace

/// A job that this worker holds. However the job ends, its tuple in the space of running jobs is removed, too.
struct TakenJob: Sendable {
    let queue: Queue
    let session: any JobSession
    let held: HeldTransaction
    let id: TupleID
    let text: String
    let options: JobOptions
    /// The transaction that wrote the tuple of this running job.
    private var beginning: HeldTransaction

    /// Returns nil if the transaction holds no job.
    init?(_ held: HeldTransaction, in session: any JobSession, of queue: Queue) {
        guard QueueTaking.kind(ofAlternative: held.alternative) == .job, let stored = held.held,
            case .job(let text, let options)? = QueuedTuple(stored.tuple)
        else { return nil }
        self.queue = queue
        self.session = session
        self.held = held
        beginning = held
        id = stored.id
        self.text = text
        self.options = options
    }

    /// The name of the job's last worker, if that died or was silent for too long.
    var lostWorker: String? {
        guard case .found(let record, _)? = beginning.results.dropFirst().first,
            case .string(let name) = record.tuple.fields[1]
        else { return nil }
        return name
    }

    /// Writes the tuple of this running job anew, for another name of its worker.
    func rename(worker: String) async throws(Failure) {
        try await run(queue.spaces.steps(beginning: id, text: text, worker: worker))
    }

    /// The job as its function gets it.
    var view: QueueJob {
        QueueJob(id: options.firstID ?? id, text: text, headers: options.headers, queue: queue, tuple: id)
    }

    /// Writes the tuple of this running job, unless the transaction that took the job has done so.
    mutating func begin(worker: String) async throws(Failure) {
        guard held.results.count == 1 else { return }
        let steps = queue.spaces.steps(beginning: id, text: text, worker: worker)
        beginning = try await session.hold(Transaction([.init(.always, steps)]), finishing: nil) ?? held
    }

    // MARK: - Ends

    enum Stored {
        case done
        /// The job already had a result, or has returned and belongs to another worker.
        case tooLate
        /// The cluster has refused the result, so the job has failed.
        case refused(Failure)
    }

    /// Writes the result and ends the job, atomically.
    /// - Throws: if the result is invalid. The job is still held then.
    func store(_ result: String, keep: Duration?) async throws(Failure) -> Stored {
        // Check the size first. If the cluster refused the result, it would still acknowledge this job.
        try Tuple([.string(options.resultID ?? id.description), .string(result)]).validate()
        // The next job of a chain contains the result, too.
        let maximum = (Limits.statementBytes - 512 - Value.map(options.map).encodedByteCount) / 2
        guard options.then.isEmpty || result.utf8.count <= maximum else {
            throw Failure(.tupleTooLarge, "The result of a job with a next queue has at most \(maximum) bytes.")
        }
        let transaction = Transaction([
            .init(.always, queue.spaces.steps(storing: result, of: id, options, keep: keep))
        ])
        try TupleSpace.Operation.statement(transaction).validate()
        do {
            _ = try await session.hold(transaction, finishing: held)
            return .done
        } catch {
            switch error.code {
            case .sessionExpired: break
            // The job is acknowledged, so its key must go, too. Otherwise, nobody could ever add a job with this key again.
            case .statementFailed: try await run(queue.spaces.steps(ending: id, options))
            case _ where error.code.isFinal:
                try await putBack(because: error)
                return .refused(error)
            default: throw error
            }
            return .tooLate
        }
    }

    /// Returns the job to its place.
    func release(after delay: Duration = .zero) async throws(Failure) {
        // Remove the tuple of the running job first. Otherwise, the next worker would take this for a death.
        try await clear()
        try await held.release(after: delay)
    }

    /// Records a failed attempt, and gives the job up if that was its last one. Otherwise the job is still held.
    /// - Parameter backoff: the pauses before retries.
    func count(_ error: any Error, attempts: Int, backoff: [Duration]) async throws(Failure) -> JobFailure {
        let number = try await view.attempt()
        let pause = number < attempts ? QueueTimes.pause(afterFailures: UInt64(number), backoff: backoff) : nil
        // Swift's errors have no stack trace. Their type and their full description come closest.
        let attempt = FailedAttempt(
            number: number, error: String(String(describing: error).prefix(1_000)),
            traceback: String("\(String(reflecting: type(of: error))): \(String(reflecting: error))".prefix(8_000)))
        try await run(attempt.steps(recording: id, in: queue.spaces, pause: pause))
        if pause == nil { try await giveUp(attempt.error) }
        return failure(error, attempt: number, retryIn: pause.map { .milliseconds($0) })
    }

    func failure(_ error: any Error, attempt: Int, retryIn: Duration?) -> JobFailure {
        JobFailure(queue: queue.name, job: view, attempt: attempt, error: error, retryIn: retryIn)
    }

    private func giveUp(_ error: String) async throws(Failure) {
        // The cluster would acknowledge the largest jobs, but refuse their records, which also contain the id. So these jobs return instead.
        guard text.utf8.count <= Limits.tupleBytes - 32 else {
            return try await release(after: .milliseconds(QueueTimes.pause(afterFailures: .max)))
        }
        do {
            _ = try await session.hold(Transaction([.init(.always, giving(up: error))]), finishing: held)
        } catch {
            guard error.code.isFinal else { throw error }
            try await run(queue.spaces.steps(returning: text, id, options))
        }
    }

    /// Saves a job that the cluster has acknowledged, although it refused the result. It would refuse the result again, so the job fails for good. If that
    /// is refused, too, the job comes again much later.
    private func putBack(because problem: Failure) async throws(Failure) {
        do {
            try await run(giving(up: problem.message))
        } catch {
            guard error.code.isFinal else { throw error }
            try await run(queue.spaces.steps(returning: text, id, options))
        }
    }

    private func giving(up error: String) -> [Transaction.Step] {
        queue.spaces.steps(givingUp: text, id, options, because: error)
    }

    /// Removes the tuple of the running job. The key of a unique job stays while the job waits.
    private func clear() async throws(Failure) {
        let id = Transaction.TemplateField.plain(.literal(.int(Int64(clamping: id.rawValue))))
        try await run([.takeIfAny(space: queue.spaces.running, .running(id))])
    }

    /// Runs the steps in the job's session. If that has ended, another worker may have the job, and the steps must not be done.
    private func run(_ steps: [Transaction.Step]) async throws(Failure) {
        _ = try await session.hold(Transaction([.init(.always, steps)]), finishing: nil)
    }
}

extension Failure.Code {
    /// Whether the cluster would refuse the same operation again.
    var isFinal: Bool {
        switch self {
        case .busy, .noLeader, .diskFull, .outcomeUnknown, .sessionExpired, .sessionWindowFull: false
        default: true
        }
    }
}
