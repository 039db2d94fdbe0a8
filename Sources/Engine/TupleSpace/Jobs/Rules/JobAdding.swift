/// Adds new jobs, and failed ones again.
struct JobAdding: JobRule {
    let queue: StoredQueue

    func add(_ arguments: JobArguments) throws(Failure) -> JobFields {
        for (one, other) in [("delay", "at"), ("jobs", "job"), ("jobs", "unique")]
        where arguments.has(one) && arguments.has(other) {
            throw arguments.problem(one, "and '\(other)' exclude each other")
        }
        let delay = try arguments.milliseconds("delay")
        let time = try arguments.milliseconds("at", atMost: StateMachine.highestWallStamp)
        let start: Transaction.Appearance = time.map { .at(milliseconds: $0) } ?? .after(milliseconds: delay ?? 0)
        if arguments.has("jobs") { return try addAll(arguments, until: start) }
        let job = try arguments.job(text: arguments.string("job"))
        if let other = try rival(of: job) { return .reply(.duplicate, ["id": .decimal(try queue.jobID(of: other))]) }
        return .reply(.added, ["id": .decimal(try write(job, until: start))])
    }

    private func addAll(_ arguments: JobArguments, until start: Transaction.Appearance) throws(Failure) -> JobFields {
        let texts = try arguments.list("jobs", of: "strings") { $0.asString != nil }
        guard texts.count <= JobLimits.examined else {
            throw arguments.problem("jobs", "has at most \(JobLimits.examined) jobs, not \(texts.count)")
        }
        var (job, ids, bytes) = (try arguments.job(text: ""), [Value](), 0)
        for case .string(let text) in texts {
            job.text = text
            bytes += job.fields.tupleBytes
            guard bytes <= Limits.statementBytes else {
                throw Failure(
                    .tupleTooLarge,
                    "The jobs of one request have at most \(Limits.statementBytes) bytes with their options.")
            }
            ids.append(.decimal(try write(job, until: start)))
        }
        return .reply(.added, ["ids": .list(ids)])
    }

    /// The job gets a new tuple, and so fresh attempts.
    static func retry(_ step: JobChains.Step) throws(Failure) -> JobFields {
        try JobAdding(queue: step.queue).retry(step.tuple, ofChain: step.isLinked ? step.id : nil)
    }

    private func retry(_ old: TupleID, ofChain chain: TupleID?) throws(Failure) -> JobFields {
        guard let record = try queue.failedTuple(of: old) else { return .reply(.unknown) }
        let (first, options) = try (queue.jobID(of: old), queue.optionsTuple(of: old))
        var job = StoredJob(tuple: first, text: try draft.fields(of: record)[1].asString ?? "")
        if let options {
            let fields = try draft.fields(of: options)
            (job.priority, job.options) = (StoredJob.priority(fields[2]) ?? job.priority, fields[3].asFields ?? [:])
        }
        guard try rival(of: job) == nil else { return .reply(.keyTaken) }
        job.options["id"] = job.resultID
        job.options["first"] = .decimal(first)
        try draft.remove(record, from: queue.failed)
        try draft.remove(options, from: queue.control)
        try draft.remove(queue.link(of: first), from: queue.control)
        let link = [Value.string("retried"), .number(of: first), .number(of: try write(job))]
        try draft.write(link, to: queue.control, lease: Limits.leaseMilliseconds)
        try JobChains(queue: queue).keepLinks(to: job, for: max(JobLimits.failedLease, job.keep ?? 0))
        return .reply(.done, ["id": .decimal(chain ?? first)])
    }

    /// The tuple of another job with the same unique key. Frees the key if somebody has taken that job directly from its space.
    func rival(of job: StoredJob) throws(Failure) -> TupleID? {
        guard let key = job.uniqueKey else { return nil }
        for mark in try draft.page([.word("unique"), .literal(key), .type(.int)], in: queue.control) {
            if let tuple = try draft.fields(of: mark)[2].asID, draft.exists(tuple, in: queue.jobs) { return tuple }
            try draft.remove(mark, from: queue.control)
        }
        return nil
    }

    /// Writes a job that has no `rival`, with its key.
    @discardableResult
    func write(_ job: StoredJob, until start: Transaction.Appearance? = nil) throws(Failure) -> TupleID {
        let tuple = try draft.write(job.fields, to: queue.jobs, lease: nil, until: start)
        if let key = job.uniqueKey { try draft.write([.string("unique"), key, .number(of: tuple)], to: queue.control) }
        return tuple
    }
}
