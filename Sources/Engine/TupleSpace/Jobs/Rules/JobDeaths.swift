/// Decides what a worker's death means for its job.
///
/// If the worker ran several jobs at once, nobody knows which was to blame, so none loses an attempt. After its second such death, a job is a suspect:
/// it is isolated, so that a further death can be blamed on it. The death of a worker that was stopping counts for nothing.
struct JobDeaths: JobRule {
    struct Isolation {
        /// No worker has been idle for a long time, so a busy one gets the job, too.
        var isOverdue: Bool
        /// The job has died as a suspect. Two suspects that always ran in one process would excuse each other.
        var avoidsSuspects: Bool
    }

    let queue: StoredQueue

    /// Counts a death if a waiting job still has a running tuple.
    /// - Returns: the notice for the worker's log; nil if there was no death.
    func count(_ tuple: TupleID, defaultAttempts: Int?) throws(Failure) -> JobFields? {
        guard let running = try queue.runningTuple(of: tuple), let job = try queue.job(tuple) else { return nil }
        draft.room = .essential
        let worker = try draft.fields(of: running)[1].asString ?? ""
        let wasShared = StoredWorker.isShared(worker)
        let wasStopping = draft.featureLevel >= FeatureLevels.deployments && StoredWorker.isStopping(worker)
        let failing = JobFailing(queue: queue)
        var notice: JobFields = [:]
        if try queue.cancelMark(of: tuple) != nil {
            notice = try failing.cancel(job)
        } else if wasStopping {
            try queue.removeRunningTuple(of: tuple)
        } else if wasShared, try mayExcuse(tuple) {
            try queue.removeRunningTuple(of: tuple)
        } else {
            let attempts = job.attempts ?? defaultAttempts ?? JobLimits.attempts
            notice = try failing.fail(job, "its worker died", attempts: attempts, backoff: [.int(0)])
        }
        let earlier = try deaths(of: tuple)
        if notice.status != .failed, !wasStopping, wasShared || earlier != nil {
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
        return Isolation(
            isOverdue: draft.now >= draft.time(of: record) + JobLimits.isolation.milliseconds,
            avoidsSuspects: count > JobLimits.isolation.deaths)
    }

    private func mayExcuse(_ tuple: TupleID) throws(Failure) -> Bool {
        guard draft.featureLevel >= FeatureLevels.deployments else { return true }
        return (try deaths(of: tuple)?.count ?? 0) < JobLimits.excusedDeaths
    }

    private func deaths(of tuple: TupleID) throws(Failure) -> (record: TupleID, count: Int)? {
        guard let record = try queue.deathsTuple(of: tuple) else { return nil }
        return (record, try draft.fields(of: record)[2].asCount)
    }
}
