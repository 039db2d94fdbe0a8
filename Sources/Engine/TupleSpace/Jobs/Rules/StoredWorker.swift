/// A worker's running jobs. The workers of one process have the same name in all queues, and die together.
///
/// The end of the name in a running tuple says what the worker's death means for that job.
struct StoredWorker: JobRule {
    /// Workers of earlier releases also use no attempt after this suffix.
    private static let sharedSuffix = " at once)"
    private static let stopping = "(stopping; "

    let queue: StoredQueue
    let name: String
    /// See `HeldJob.worker`.
    let key: [UInt8]

    init(_ name: String, of queue: StoredQueue, concurrency: Int = 1) {
        self.queue = queue
        self.name = name
        let isKnown = concurrency > 1 || queue.draft.featureLevel >= FeatureLevels.deployments
        key = isKnown ? queue.draft.user + [0] + Array(name.utf8) : []
    }

    // MARK: - The names in running tuples

    func sharedName(places: Int) -> String { "\(name) (\(places)\(Self.sharedSuffix)" }

    static func isShared(_ name: String) -> Bool { name.utf8.reversed().starts(with: sharedSuffix.utf8.reversed()) }

    static func isStopping(_ name: String) -> Bool {
        guard isShared(name), let start = name.utf8.lastIndex(of: UInt8(ascii: "(")) else { return false }
        return name.utf8[start...].starts(with: stopping.utf8)
    }

    /// Marks the jobs that run now, and not the worker, because a later process can have the same name.
    func noteStop() throws(Failure) -> JobFields {
        draft.room = .essential
        let jobs = try draft.jobs(of: key).filter { $0.space.hasSameUTF8(as: queue.jobs) }
        let name = "\(name) \(Self.stopping)\(jobs.count)\(Self.sharedSuffix)"
        for (job, _) in jobs { try rename(job, in: queue, to: name, unless: Self.isStopping) }
        return .reply(.done)
    }

    /// Notes that another job begins in this process, so that its suspects can no longer be blamed for a death.
    func excuseSuspects() throws(Failure) {
        guard draft.featureLevel >= FeatureLevels.deployments, draft.load(of: key).jobsAlone > 0 else { return }
        let jobs = try draft.jobs(of: key)
        let name = sharedName(places: jobs.count + 1)
        for (job, space) in jobs where job.isAlone {
            try ifAllowed { () throws(Failure) -> Void? in
                try rename(job, in: StoredQueue(ofJobs: space, draft), to: name, unless: Self.isShared)
            }
        }
    }

    private func rename(_ job: HeldJob, in queue: StoredQueue, to name: String, unless stays: (String) -> Bool)
        throws(Failure)
    {
        guard let ticket = job.ticket, try draft.place(of: ticket, in: queue.running) == .visible else { return }
        var fields = try draft.fields(of: ticket)
        guard fields.count == 4, fields[0] == .number(of: job.tuple), !stays(fields[1].asString ?? "") else { return }
        fields[1] = .string(name)
        // The progress may have filled the tuple.
        if fields.tupleBytes > Limits.tupleBytes { (fields[2], fields[3]) = (.string(""), .string("")) }
        try draft.replace(ticket, in: queue.running, with: fields)
    }

    // MARK: - The load

    var loadOfProcess: WorkerLoad { draft.load(of: key) }

    /// Below `FeatureLevels.deployments`, the jobs of all queues count.
    func loadInQueue() throws(Failure) -> WorkerLoad {
        guard draft.featureLevel >= FeatureLevels.deployments else { return loadOfProcess }
        let jobs = try draft.jobs(of: key).filter { $0.space.hasSameUTF8(as: queue.jobs) }
        var load = WorkerLoad()
        (load.jobs, load.jobsAlone) = (jobs.count, jobs.count(where: \.job.isAlone))
        return load
    }

    var runsSuspect: Bool {
        get throws(Failure) { loadOfProcess.jobsAlone > 0 ? try loadInQueue().jobsAlone > 0 : false }
    }
}
