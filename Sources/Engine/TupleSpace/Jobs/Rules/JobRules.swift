package enum JobVerdict {
    case replies(JobFields)
    case waits(JobWait)
}

/// A take that has found nothing. It replies `again` when a tuple matches, and `none` when its time is over.
package struct JobWait {
    package var space: String
    package var templates: [Template]
    package var timeout: Timeout
}

/// The entrance to the rules of jobs. They are pure: each reads a `JobDraft`, notes its changes there, and returns the reply.
package enum JobRules {
    /// The `following` take of a request is a decision of its own, after these changes have been made.
    /// - Throws: a refusal. None of the draft's changes may then be made.
    package static func decide(_ request: JobRequest, _ draft: any JobDraft) throws(Failure) -> JobVerdict {
        let (queue, arguments) = (StoredQueue(request.queue, draft), JobArguments(request))
        try SpaceName.validate(queue.jobs)
        try arguments.checkNames()
        let verdict = try decide(arguments, in: queue)
        if let failure = draft.shortage { throw failure }
        return verdict
    }

    /// Whether a waiting take may keep a tuple for its session. A job with deaths may have to go to another worker.
    package static func maySetAside(_ id: TupleID, in space: String, _ draft: any JobDraft) -> Bool {
        let queue = StoredQueue(ofJobs: space, draft)
        do {
            guard draft.seat.job == nil, try queue.job(id) != nil else { return false }
            return try queue.runningTuple(of: id) == nil && queue.deathsTuple(of: id) == nil && !queue.isPaused
        } catch {
            return false
        }
    }

    private static func step(_ arguments: JobArguments, from queue: StoredQueue) throws(Failure) -> JobChains.Step {
        try JobChains(queue: queue).step(of: arguments.id("id"))
    }

    private static func decide(_ arguments: JobArguments, in queue: StoredQueue) throws(Failure) -> JobVerdict {
        switch arguments.request.verb {
        case .take: try JobTaking(queue, arguments).take()
        case .adopt: .replies(try JobTaking(queue, arguments).adopt())
        case .finish: .replies(try JobEnding(queue: queue).finish(arguments))
        case .fail: .replies(try JobEnding(queue: queue).fail(arguments))
        case .release: .replies(try JobEnding(queue: queue).release(arguments))
        case .progress: .replies(try JobMarks(queue: queue).progress(arguments))
        case .report: .replies(try JobMarks(queue: queue).report(arguments))
        case .stopping: .replies(try StoredWorker(arguments.worker(), of: queue).noteStop())
        case .pause: .replies(try JobMarks(queue: queue).pause())
        case .resume: .replies(try JobMarks(queue: queue).resume())
        case .add: .replies(try JobAdding(queue: queue).add(arguments))
        case .retry: .replies(try JobAdding.retry(step(arguments, from: queue)))
        case .delete: .replies(try JobDeleting.delete(step(arguments, from: queue)))
        case .cancel: .replies(try JobDeleting.cancel(step(arguments, from: queue)))
        case .clear: .replies(try JobDeleting(queue: queue).clear(arguments))
        case .schedule: .replies(try JobSchedules(queue: queue).set(arguments))
        case .repair: .replies(try ScheduleRepair(queue: queue).repair(arguments))
        case .unschedule: .replies(try JobSchedules(queue: queue).remove(arguments.string("name")))
        case .check: .replies(try JobQueries(queue: queue).check(arguments.id("ticket")))
        case .state: .replies(try JobQueries(queue: queue).state(of: step(arguments, from: queue)))
        case .counts: .replies(try JobQueries(queue: queue).counts())
        case .failed: .replies(try JobQueries(queue: queue).failed(after: arguments.cursor()))
        }
    }
}
