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
        (self.queue, self.session, self.held, beginning) = (queue, session, held, held)
        (id, self.text, self.options) = (stored.id, text, options)
    }

    /// Whether the job's last worker died, or was silent for too long.
    var hasLostItsWorker: Bool { if case .found? = beginning.results.dropFirst().first { true } else { false } }

    /// Writes the tuple of this running job, if the transaction that took the job had no room for it.
    mutating func begin(worker: String) async throws(Failure) {
        let steps = queue.spaces.steps(beginning: id, worker: worker)
        beginning = try await session.hold(Transaction([.init(.always, steps)]), finishing: nil) ?? held
    }

    // MARK: - Ends

    /// Writes the result and ends the job, atomically.
    /// - Returns: false if the job already had a result, or has returned and belongs to another worker.
    /// - Throws: if the result is invalid. The job is still held then.
    func store(_ result: String, keep: Duration?) async throws(Failure) -> Bool {
        // The next job of a chain contains the result, too. If the cluster refused to write both, it would still acknowledge this job.
        let most = (Limits.statementBytes - 512) / 2
        guard options.then.isEmpty || result.utf8.count <= most else {
            throw Failure(.tupleTooLarge, "The result of a job with a next queue has at most \(most) bytes.")
        }
        let transaction = Transaction([
            .init(.always, queue.spaces.steps(storing: result, of: id, options, keep: keep))
        ])
        try TupleSpace.Operation.statement(transaction).validate()
        do {
            _ = try await session.hold(transaction, finishing: held)
            return true
        } catch {
            switch error.code {
            case .sessionExpired: return false
            // The job is acknowledged, so its key must go, too. Otherwise, nobody could ever add a job with this key again.
            case .statementFailed: try await run(queue.spaces.steps(ending: id, options))
            case _ where error.code.isFinal: try await putBack(because: error)
            default: throw error
            }
            return false
        }
    }

    /// Returns the job to its place.
    func release(after delay: Duration = .zero) async throws(Failure) {
        // Remove the tuple of the running job first. Otherwise, the next worker would take this for a death.
        try await clear()
        try await held.release(after: delay)
    }

    /// Returns the job after a pause, or gives it up if this was the last attempt.
    /// - Returns: the pause, or nil if the job was given up.
    func fail(_ error: String, attempts: Int) async throws(Failure) -> Duration? {
        let told = String(error.prefix(1_000))
        let count = try await count(told)
        if count >= UInt64(attempts) {
            try await giveUp(told)
            return nil
        }
        let pause = Duration.milliseconds(QueueTimes.pause(afterFailures: count))
        try await release(after: pause)
        return pause
    }

    /// Counts the death of the last worker as a failed attempt.
    /// - Returns: true if that was the last attempt, and the job was given up. Otherwise, a new attempt may begin.
    func countDeath(_ error: String, attempts: Int) async throws(Failure) -> Bool {
        guard try await count(error) >= UInt64(attempts) else { return false }
        try await giveUp(error)
        return true
    }

    /// Records a failed attempt.
    /// - Returns: the number of failed attempts so far.
    private func count(_ error: String) async throws(Failure) -> UInt64 {
        let failure = Tuple([.string(id.description), .string(error)])
        try await run([.write(space: queue.spaces.errors, .init(failure), lease: QueueTimes.errors)])
        let template = Template([.literal(.string(id.description)), .type(.string)])
        return try await queue.store.count(template, in: queue.spaces.errors).count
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

    /// Saves a job that the cluster has acknowledged, although it refused the result. It would refuse the result again, so the job is given up. If that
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
    fileprivate var isFinal: Bool {
        switch self {
        case .busy, .noLeader, .diskFull, .outcomeUnknown, .sessionExpired, .sessionWindowFull: false
        default: true
        }
    }
}
