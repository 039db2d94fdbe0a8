/// Chooses a worker's next job, and begins it.
///
/// A take does one thing: it begins a job, runs a schedule, counts a death, or waits. After the two in the middle it replies `again`.
struct JobTaking: JobRule {
    let queue: StoredQueue
    private let arguments: JobArguments
    private let concurrency: Int
    /// The worker's defaults.
    private let attempts: Int?
    private let limit: Value?
    private let worker: StoredWorker

    /// What a take has learned from the jobs that it has passed over.
    private struct Search {
        var passedOver = 0
        var isIdle: Bool?
    }

    /// The templates of each priority, the most urgent first.
    private static let kinds: [(priority: String, templates: [[TemplateField]])] = StoredJob.priorities.map {
        let withOptions = StoredQueue.plainJob + [.word($0), .type(.map)]
        return ($0, $0 == StoredJob.normal ? [StoredQueue.plainJob, withOptions] : [withOptions])
    }

    /// - Throws: if an argument is invalid.
    init(_ queue: StoredQueue, _ arguments: JobArguments) throws(Failure) {
        self.queue = queue
        self.arguments = arguments
        let name = try arguments.worker()
        concurrency = try arguments.count("concurrency") ?? 1
        attempts = try arguments.count("attempts")
        limit = try arguments.limit()
        worker = StoredWorker(name, of: queue, concurrency: concurrency)
    }

    func take() throws(Failure) -> JobVerdict {
        let timeout = try arguments.timeout()
        var mustRest = try queue.isPaused
        if !mustRest, concurrency > 1 { mustRest = try worker.runsSuspect }
        if let held = draft.seat.job {
            guard held.ticket == nil else { throw .sessionHasJob }
            if !mustRest, try draft.place(of: held.tuple, in: queue.jobs) != nil, let reply = try? begin(held.tuple),
                draft.shortage == nil
            {
                return .replies(reply)
            }
            // A refusal would leave the job hidden from workers that can begin it. The next take meets it without a job.
            draft.discard()
            draft.putBack(held.tuple, after: 0)
            return .replies(.reply(.again))
        }
        // A waiter needs some template. With those of jobs, each new job would wake it in vain.
        if mustRest { return wait(for: [StoredQueue.tick], timeout, polls: true) }
        let schedules = JobSchedules(queue: queue)
        let tick = try schedules.dueTicks(limit: 1).first
        if let tick, let reply = try schedules.run(tick, arguments.request.nextRuns) { return .replies(reply) }
        var search = Search()
        if let reply = try takeMostUrgent(&search) { return .replies(reply) }
        // The server that was asked did not know of this tick yet.
        if tick != nil { return .replies(.reply(.again)) }
        return wait(
            for: [StoredQueue.plainJob, StoredQueue.jobWithOptions, StoredQueue.tick], timeout,
            polls: search.passedOver > 0)
    }

    /// Begins a job that the program has taken directly from its space.
    func adopt() throws(Failure) -> JobFields {
        let tuple = try arguments.id("id")
        guard draft.seat.job == nil else { throw .sessionHasJob }
        guard try draft.place(of: tuple, in: queue.jobs) != nil, draft.isHeldByTake(tuple) else { return .reply(.lost) }
        return try begin(tuple) ?? .reply(.lost)
    }

    private func wait(for templates: [[TemplateField]], _ timeout: Timeout, polls: Bool) -> JobVerdict {
        guard timeout != .none else { return .replies(.reply(.nothing)) }
        let timeout = polls ? .milliseconds(min(timeout.milliseconds ?? .max, JobLimits.polling)) : timeout
        return .waits(JobWait(space: queue.jobs, templates: templates.map { Template($0) }, timeout: timeout))
    }

    // MARK: - Choosing

    private func takeMostUrgent(_ search: inout Search) throws(Failure) -> JobFields? {
        for (priority, templates) in Self.kinds {
            for start in starts(for: priority) {
                var after = start
                while search.passedOver < JobLimits.examined, let tuple = try oldest(templates, after: after) {
                    if let reply = try take(tuple, &search) { return reply }
                    after = tuple
                    search.passedOver += 1
                }
            }
        }
        return nil
    }

    /// The ids after which to search, one after the other. After each job that has returned, a newer one gets its turn.
    private func starts(for priority: String) -> [TupleID?] {
        guard let returned = returned(of: priority), let last = returned.last else { return [nil] }
        return [returned.newest, last, nil]
    }

    private func returned(of priority: String) -> ReturnedJobs? {
        draft.seat.returned.flatMap { $0.priority == priority && $0.queue.hasSameUTF8(as: queue.name) ? $0 : nil }
    }

    private func oldest(_ templates: [[TemplateField]], after id: TupleID?) throws(Failure) -> TupleID? {
        var oldest: TupleID?
        for template in templates {
            let page = Page(limit: 1, after: id, before: oldest)
            oldest = try draft.find(template, in: queue.jobs, page, toTake: true).first ?? oldest
        }
        return oldest
    }

    /// - Returns: nil if this worker must pass over the job.
    private func take(_ tuple: TupleID, _ search: inout Search) throws(Failure) -> JobFields? {
        let deaths = JobDeaths(queue: queue)
        if let notice = try deaths.count(tuple, defaultAttempts: attempts) {
            return .reply(.again, ["notice": notice.value])
        }
        guard concurrency > 1, let isolation = try deaths.isolation(of: tuple) else { return try begin(tuple) }
        let load = worker.loadOfProcess
        if isolation.avoidsSuspects, load.jobsAlone > 0 { return nil }
        if search.isIdle == nil { search.isIdle = try worker.loadInQueue().jobs == 0 }
        let isIdle = search.isIdle == true || draft.mutations.contains(.orphansStopWorkers)
        guard isIdle || isolation.isOverdue else { return nil }
        let takesBlame = load.jobs == 0 || draft.featureLevel < FeatureLevels.deployments
        return try begin(tuple, takesBlame: takesBlame, isAlone: isIdle)
    }

    // MARK: - Beginning

    /// - Parameter takesBlame: whether a death uses an attempt even if the worker has several places.
    /// - Returns: nil if the tuple is no job.
    private func begin(_ tuple: TupleID, takesBlame: Bool = false, isAlone: Bool = false) throws(Failure) -> JobFields?
    {
        guard let job = try queue.job(tuple) else { return nil }
        let name = concurrency > 1 && !takesBlame ? worker.sharedName(places: concurrency) : worker.name
        func writeRunningTuple(text: String) throws(Failure) -> TupleID {
            try worker.excuseSuspects()
            try queue.removeRunningTuple(of: tuple)
            return try draft.write(
                [.number(of: tuple), .string(name), .string(text), .string("")], to: queue.running,
                lease: JobLimits.week)
        }
        var ticket = try writeRunningTuple(text: job.text.utf8.count <= JobLimits.copiedBytes ? job.text : "")
        if draft.shortage != nil, !draft.mutations.contains(.takesNeedMemory) {
            draft.discard()
            draft.room = .essential
            ticket = try writeRunningTuple(text: "")
        }
        var held = HeldJob(setAside: tuple)
        (held.ticket, held.worker, held.isAlone) = (ticket, worker.key, isAlone)
        draft.hold(held)
        if var returned = returned(of: job.priority), returned.last != nil {
            returned.last = nil
            draft.remember(returned)
        }
        let members: JobFields = [
            "alone": isAlone ? .bool(true) : nil, "attempt": .whole(try attempt(of: tuple)),
            "attempts": (job.attempts ?? attempts).map(Value.whole), "id": .decimal(job.id), "job": .string(job.text),
            "limit": job.limit ?? limit, "options": job.shownOptions, "priority": .string(job.priority),
            "ticket": .decimal(ticket), "tuple": .decimal(tuple),
        ]
        return .reply(.job, members)
    }

    /// A worker needs no right to read errors as long as its jobs succeed.
    private func attempt(of tuple: TupleID) throws(Failure) -> Int {
        do {
            return try JobFailing(queue: queue).failures(of: tuple).count + 1
        } catch {
            guard error.code == .notAllowed else { throw error }
            return 1
        }
    }
}

extension Failure {
    fileprivate static let sessionHasJob = Failure(
        .malformed,
        "A session holds one job at a time: finish, fail or release this session's job before you take another.")
}
