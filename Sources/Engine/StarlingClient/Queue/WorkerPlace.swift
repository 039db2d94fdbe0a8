import Queues
import ServerLogging
import Timeouts
import TupleSpace

/// Does one job after another. A worker has as many places as its `concurrency` says. The cluster decides what becomes of each job.
struct WorkerPlace {
    /// The delay of a job whose failure the cluster refuses to record.
    private static let pauseOfRefusedJob = Duration.seconds(300)

    private let worker: QueueWorker
    private let requests: WorkerRequests
    private var rules: QueueWorker.Rules { worker.rules }
    private var state: WorkerState { worker.state }

    init(of worker: QueueWorker) {
        self.worker = worker
        requests = WorkerRequests(of: worker)
    }

    func run() async {
        do {
            var next: JobFields?
            while let taken = try await nextJob(after: next) { next = try await work(on: taken) }
            try await requests.endSession()
        } catch {
            state.note(error)
            worker.stopTaking()
            // A session that cannot be ended expires.
            try? await requests.endSession()
        }
    }

    // MARK: - Taking

    /// - Parameter first: the reply of the take that came with the last job's result.
    /// - Returns: nil if the worker stops, or no job has come in time.
    private func nextJob(after first: JobFields?) async throws -> JobFields? {
        let start = ContinuousClock.now
        var reply = first ?? .reply(.again)
        while true {
            if let notice = reply.fields("notice") { try await report(notice) }
            if reply.status == .job { return reply }
            // Another place must deliver its job first. That is so rare that it needs no signal.
            while !state.mayTake, !state.isStopping { await Task.pause(for: .milliseconds(100)) }
            let rest = state.rest(of: rules.timeout, since: start)
            if state.isStopping || reply.status == .nothing && rest == .none { return nil }
            reply = try await requests.take(timeout: rest)
        }
    }

    // MARK: - Working

    /// - Returns: the reply of the next take, if one came with the result.
    private func work(on taken: JobFields) async throws -> JobFields? {
        let (job, session) = (try QueueJob(taken, of: worker.queue), try await requests.session())
        state.beginJob(in: session)
        defer { state.endJob(in: session.id) }
        guard !state.isStopping else {
            _ = try await requests.end(job, by: .release)
            return nil
        }
        let function = worker.function
        // The function's own requests keep their time limits.
        let running = Task { try await Outage.$current.withValue(nil) { try await function(job) } }
        let result = await withTaskCancellationHandler {
            await job.result(of: running, within: taken.duration("limit"), in: worker)
        } onCancel: {
            running.cancel()
        }
        switch result {
        case _ where Task.isCancelled:
            _ = await running.result
            _ = try await requests.end(job, by: .release)
            return nil
        case .success(let text): return try await finish(job, with: text)
        case .failure(is GraceIsOver):
            // The function ends first, so that the next run does not overlap it.
            await awaitEnd(of: running, job)
            _ = try await requests.end(job, by: .release)
            rules.logger.warning("\(job.label) returns to its queue, because its worker stops")
            return nil
        case .failure(is JobLost): logLoss(of: job)
        case .failure(let later as RetryLater): try await putOff(job, by: later.delay)
        case .failure(let error):
            let isPermanent = error is PermanentError || error is JobCancelled
            try await fail(job, error, isPermanent: isPermanent, attempts: taken.int("attempts"))
        }
        if running.isCancelled { await awaitEnd(of: running, job) }
        return nil
    }

    private func awaitEnd(of running: Task<String, any Error>, _ job: QueueJob) async {
        guard await running.result(within: QueueWorker.timeToEnd) == nil else { return }
        rules.logger.error("\(job.label) ignores its cancellation; the worker goes on")
    }

    private func finish(_ job: QueueJob, with result: String) async throws -> JobFields? {
        do throws(Failure) {
            let arguments: JobFields = ["keep": rules.keep.map(Value.duration), "result": .string(result)]
            let reply = try await requests.end(job, by: .finish, arguments)
            if reply.status == .done { state.noteResult() } else { logLoss(of: job) }
            return reply.fields("next")
        } catch {
            guard error.isFinalRefusal else { throw error }
            // The function has done its work, and another attempt would meet the same refusal.
            try await fail(job, error, isPermanent: true, attempts: nil)
            return nil
        }
    }

    private func putOff(_ job: QueueJob, by delay: Duration) async throws {
        let delay = max(.zero, min(delay, JobOptions.longestBackoff))
        let reply = try await requests.end(job, by: .release, ["delay": .duration(delay)])
        if reply.status == .lost { return logLoss(of: job) }
        if reply.flag("cancelled") { return await report(JobCancelled(), of: job, reply) }
        state.expectJob(after: delay)
    }

    /// - Parameter attempts: the job's limit, or else the worker's. Without one, this throws an error that is not permanent.
    private func fail(_ job: QueueJob, _ error: any Error, isPermanent: Bool, attempts: Int?) async throws {
        // Swift's errors have no stack trace. Their type and their full description come closest.
        let traceback = "\(String(reflecting: type(of: error))): \(String(reflecting: error))"
        let arguments: JobFields = [
            "attempts": attempts.map { .int(Int64($0)) }, "backoff": .list(rules.backoff.map(Value.duration)),
            "error": .string(String("\(error)".unicodeScalars.prefix(1_000))), "permanent": .bool(isPermanent),
            "traceback": .string(String(traceback.unicodeScalars.prefix(8_000))),
        ]
        var reply: JobFields
        do throws(Failure) {
            reply = try await requests.end(job, by: .fail, arguments)
            // A job that is too large for the list of failed jobs returns after its last attempt, too. The worker does not wait for that.
            if let pause = reply.duration("retry_in"), !isPermanent, job.attemptNumber < attempts ?? 0 {
                state.expectJob(after: pause)
            }
        } catch let refusal {
            guard refusal.isFinalRefusal else { throw refusal }
            rules.logger.error("the failure of \(job.label) cannot be recorded: \(refusal.message)")
            reply = try await requests.end(job, by: .release, ["delay": .duration(Self.pauseOfRefusedJob)])
            if reply.status == .done { reply["retry_in"] = .duration(Self.pauseOfRefusedJob) }
        }
        if reply.status == .lost { return logLoss(of: job) }
        await report(error, of: job, reply)
        if attempts == nil, !isPermanent, !reply.flag("cancelled") { throw error }
    }

    // MARK: - Reporting

    private func report(_ notice: JobFields) async throws(Failure) {
        let schedule = "schedule '\(notice.string("schedule") ?? "")' of queue '\(worker.queue.name)'"
        switch notice.string("kind") {
        case "died"?:
            let (job, usedAttempt) = (try QueueJob(notice, of: worker.queue), notice["attempt"] != nil)
            if usedAttempt { await report(WorkerDied(), of: job, notice) }
            if !usedAttempt || notice["retry_in"] != nil {
                rules.logger.warning("\(job.label) runs again, because its worker died")
            }
        case "skipped"?: rules.logger.warning("\(schedule) skips a run, because the previous one has not ended")
        case "postponed"?: rules.logger.error("\(schedule) is postponed: \(notice.string("error") ?? "")")
        default: break
        }
    }

    private func report(_ error: any Error, of job: QueueJob, _ reply: JobFields) async {
        // Only the hook needs the chain's id. Without it, the step's own id leads to the job, too.
        let chain = rules.onFailure == nil ? nil : try? await worker.queue.actions.chainID(ofStep: job.id)
        let failure = JobFailure(
            queue: worker.queue.name, id: chain ?? job.id, job: job, attempt: reply.int("attempt") ?? job.attemptNumber,
            error: reply.flag("cancelled") ? JobCancelled() : error, retryIn: reply.duration("retry_in"))
        failure.log(to: rules.logger)
        await rules.onFailure?(failure)
    }

    private func logLoss(of job: QueueJob) {
        rules.logger.warning("\(job.label) has a result already, or has passed to another worker")
    }
}

extension Failure {
    /// Whether the cluster would always refuse this ending of a job, but may accept another.
    fileprivate var isFinalRefusal: Bool { [.tupleTooLarge, .notAllowed, .invalidSpace, .malformed].contains(code) }
}
