/// Decides what a worker's death means for its job.
///
/// If the worker ran several jobs at once, nobody knows which was to blame, so none loses an attempt. One such death is usually a deployment. After
/// the second, the job is isolated, so that a further death can be blamed on it.
struct JobDeaths: JobRule {
    enum Isolation {
        /// Only a worker without jobs gets it.
        case strict
        /// No worker has been idle for a long time, so any gets it.
        case overdue
    }

    /// The end of the name of a worker whose death uses no attempt.
    static let sharedSuffix = " at once)"

    let queue: StoredQueue

    /// Counts a death if a waiting job still has a running tuple.
    /// - Returns: the notice for the worker's log; nil if there was no death.
    func count(_ tuple: TupleID, defaultAttempts: Int?) throws(Failure) -> JobFields? {
        guard let running = try queue.runningTuple(of: tuple), let job = try queue.job(tuple) else { return nil }
        draft.room = .essential
        let worker = try draft.fields(of: running)[1].asString ?? ""
        let wasShared = worker.utf8.reversed().starts(with: Self.sharedSuffix.utf8.reversed())
        let failing = JobFailing(queue: queue)
        var notice: JobFields = [:]
        if try queue.cancelMark(of: tuple) != nil {
            notice = try failing.cancel(job)
        } else if wasShared {
            try queue.removeRunningTuple(of: tuple)
        } else {
            let attempts = job.attempts ?? defaultAttempts ?? JobLimits.attempts
            notice = try failing.fail(job, "its worker died", attempts: attempts, backoff: [.int(0)])
        }
        let earlier = try deaths(of: tuple)
        if notice.status != .failed, wasShared || earlier != nil {
            try draft.remove(earlier?.record, from: queue.control)
            let count = Value.whole((earlier?.count ?? 0) + 1)
            try draft.write([.string("deaths"), .number(of: tuple), count], to: queue.control, lease: JobLimits.week)
        }
        notice["status"] = nil
        notice["kind"] = .string("died")
        notice["id"] = .decimal(job.id)
        notice["job"] = .string(job.text)
        notice["headers"] = job.headers
        return notice
    }

    /// Nil for a job that may run beside others.
    func isolation(of tuple: TupleID) throws(Failure) -> Isolation? {
        guard let (record, count) = try deaths(of: tuple),
            count >= JobLimits.isolation.deaths || draft.mutations.contains(.orphansStopWorkers)
        else { return nil }
        return draft.now < draft.time(of: record) + JobLimits.isolation.milliseconds ? .strict : .overdue
    }

    private func deaths(of tuple: TupleID) throws(Failure) -> (record: TupleID, count: Int)? {
        guard let record = try queue.deathsTuple(of: tuple) else { return nil }
        return (record, try draft.fields(of: record)[2].asCount)
    }
}
