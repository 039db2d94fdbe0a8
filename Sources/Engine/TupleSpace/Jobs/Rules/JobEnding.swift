/// The three ways in which a worker ends an attempt.
struct JobEnding: JobRule {
    let queue: StoredQueue

    func finish(_ arguments: JobArguments) throws(Failure) -> JobFields {
        let (result, keep, steps) = try (arguments.string("result", or: ""), arguments.keep(), arguments.request.steps)
        let size = result.utf8.count
        guard size <= JobLimits.resultBytes else {
            throw Failure(.tupleTooLarge, "a result has at most \(JobLimits.resultBytes) bytes, and this has \(size)")
        }
        try checkNext(arguments)
        guard let job = try job(ofTicket: arguments.id("ticket")) else { return .reply(.lost) }
        try queue.remove(job.tuple)
        let successor = job.successor(with: result)
        // Old logs have steps without a result, and must replay as they did. Senders now add the empty result.
        if steps == nil || arguments.has("result") {
            guard try queue.resultTuple(under: job.resultID) == nil else { return .reply(.duplicate) }
            let (lease, chains) = (job.keep ?? keep ?? JobLimits.week, JobChains(queue: queue))
            try draft.write([job.resultID, .string(result)], to: queue.results, lease: lease)
            if let successor {
                let next = try draft.write(successor.job.fields, to: successor.queue + StoredQueue.jobsSuffix)
                try chains.link(job, to: next, in: successor.queue, keep: lease)
            } else {
                try chains.keepLinks(to: job, for: lease)
            }
        }
        if let steps, !steps.isEmpty {
            // Steps can write anything, so they get no more room than a transaction.
            try draft.run(steps)
        } else {
            draft.room = size <= job.text.utf8.count && successor == nil ? .essential : .reserve
        }
        return .reply(.done)
    }

    func fail(_ arguments: JobArguments) throws(Failure) -> JobFields {
        let error = try arguments.string("error").firstCharacters(JobLimits.errorCharacters)
        let traceback = try arguments.string("traceback", or: "").lastCharacters(JobLimits.tracebackCharacters)
        let (isPermanent, defaultAttempts) = try (arguments.flag("permanent"), arguments.count("attempts"))
        let delay = try arguments.milliseconds("delay", atMost: JobLimits.longestBackoff)
        var backoff = try arguments.backoff()
        guard let job = try job(ofTicket: arguments.id("ticket")) else { return .reply(.lost) }
        if !isPermanent, let reply = try endIfCancelled(job) { return reply }
        let limit = job.attempts ?? defaultAttempts
        // Without a limit, each failure ends a worker, which is pause enough.
        if limit == nil { backoff = [.int(0)] }
        if !job.backoff.isEmpty { backoff = job.backoff }
        if let delay { backoff = [.inSeconds(delay)] }
        let (failing, attempts) = (JobFailing(queue: queue), isPermanent ? 1 : limit ?? JobLimits.attempts)
        var reply = try failing.fail(job, error, traceback: traceback, attempts: attempts, backoff: backoff)
        if draft.shortage != nil {
            draft.discard()
            draft.room = .reserve
            reply = try failing.fail(job, error, attempts: attempts, backoff: backoff)
        }
        if reply.status == .retry { noteReturn(of: job) }
        return reply
    }

    /// With a delay, even one of 0, the job has asked to run later. Without one, its worker has no use for it.
    func release(_ arguments: JobArguments) throws(Failure) -> JobFields {
        let delay = try arguments.milliseconds("delay")
        guard let ticket = arguments.has("ticket") ? try arguments.id("ticket") : draft.seat.job?.ticket else {
            guard let aside = draft.seat.job else { return .reply(.lost) }
            draft.putBack(aside.tuple, after: 0)
            return .reply(.done)
        }
        guard let job = try job(ofTicket: ticket) else { return .reply(.lost) }
        // A cancelled job must not return: the next worker would begin it, and finish it before it checks.
        if let reply = try endIfCancelled(job) { return delay == nil ? .reply(.done) : reply }
        if delay != nil { noteReturn(of: job) }
        try queue.removeRunningTuple(of: job.tuple)
        draft.putBack(job.tuple, after: delay ?? 0)
        return .reply(.done)
    }

    private func job(ofTicket ticket: TupleID) throws(Failure) -> StoredJob? {
        guard let tuple = try queue.tuple(ofTicket: ticket) else { return nil }
        return try queue.job(tuple)
    }

    /// The take is decided after the job has ended, when it is too late to refuse the command.
    private func checkNext(_ arguments: JobArguments) throws(Failure) {
        guard arguments.has("next") else { return }
        guard let take = arguments.request.following.map(JobArguments.init), try take.timeout() == .none else {
            throw arguments.problem("next", "must have the arguments of take, without a timeout")
        }
        try take.checkNames()
        _ = try JobTaking(queue, take)
    }

    /// A short attempt ends before its worker has asked whether it is cancelled.
    private func endIfCancelled(_ job: StoredJob) throws(Failure) -> JobFields? {
        guard try queue.cancelMark(of: job.tuple) != nil else { return nil }
        draft.room = .essential
        return try JobFailing(queue: queue).cancel(job)
    }

    private func noteReturn(of job: StoredJob) {
        let seat = draft.seat
        guard seat.job?.tuple == job.tuple else { return }
        let newest = max(job.tuple, seat.returned?.newest ?? job.tuple)
        draft.remember(ReturnedJobs(queue: queue.name, priority: job.priority, newest: newest, last: job.tuple))
    }
}
