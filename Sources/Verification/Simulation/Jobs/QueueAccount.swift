import TupleSpace

/// One queue in the `JobLedger`. For each command, the account is opened with the new tuples, books what the replies claim, and is closed. Closing
/// fails unless the claims explain all changes.
struct QueueAccount {
    typealias Breach = JobLedger.Breach
    private typealias Promise = JobLedger.Promise
    private typealias Job = QueueCensus.Record

    /// An attempt that has begun, and whose end or death has not been counted.
    struct Run {
        let job: TupleID
        let ticket: TupleID?
        let session: SessionID
        let worker: String?
        let isAlone: Bool
        let hasOnePlace: Bool
        /// The feature level at its beginning.
        let level: UInt32
        /// Whether its process has run another job meanwhile.
        var hadCompany = false
        var isStopping = false

        /// Whether the cluster knows the run's process.
        var isKnown: Bool { !hasOnePlace || level >= FeatureLevels.deployments }
    }

    private struct Claims {
        var ended: [TupleID] = []
        var finished: [Value] = []
        var added = 0
        var mayRemoveFailed = false
        var isOld = false
    }

    let name: String
    private(set) var before = QueueCensus()
    private(set) var now = QueueCensus()
    private(set) var level: UInt32 = 0
    private var sessions: Set<SessionID> = []
    private var claims = Claims()
    private var runs: [Run] = []
    private var usedAttempts: [TupleID: Int] = [:]
    private var deaths: [TupleID: Int] = [:]
    private var oldHolders: [TupleID: SessionID] = [:]
    /// The jobs that a worker of an earlier release has held. It keeps its faults, so these are checked only for one worker and one result.
    private var touched: Set<TupleID> = []
    /// The schedules whose tick such a worker has lost in a full memory.
    private var lostSchedules: Set<TupleID> = []

    init(name: String) { self.name = name }

    mutating func open(_ machine: StateMachine, sessions: Set<SessionID>) {
        (before, now) = (now, QueueCensus(of: name, in: machine))
        self.sessions = sessions
        level = machine.featureLevel
        claims = Claims()
    }

    func runs(of worker: String?) -> [Run] { runs.filter { $0.worker == worker && sessions.contains($0.session) } }

    mutating func noteCompany(of worker: String?) {
        if level >= FeatureLevels.deployments { changeRuns(of: worker) { $0.hadCompany = true } }
    }

    private mutating func changeRuns(of worker: String?, _ change: (inout Run) -> Void) {
        for (number, run) in runs.enumerated() where run.worker == worker && sessions.contains(run.session) {
            change(&runs[number])
        }
    }

    mutating func expectJobs(_ count: Int) { claims.added += count }

    func needsMemory(_ request: JobRequest) -> Bool {
        switch request.verb {
        case .take, .release, .pause, .resume, .cancel, .delete, .clear, .unschedule, .stopping: return false
        case .finish:
            guard let run = runs.first(where: { $0.ticket == request.arguments.id("ticket") }),
                let job = before.job(run.job), case .string(let text) = job[1]
            else { return true }
            let result = request.arguments.string("result") ?? ""
            return request.steps != nil || job.options["then"] != nil || result.utf8.count > text.utf8.count
        default: return true
        }
    }

    // MARK: - Workers of earlier releases

    mutating func noteOldTransaction(lacksMemory: Bool) {
        claims.isOld = true
        if lacksMemory { lostSchedules.formUnion(now.marks("schedule").filter { now.ticks(of: $0).isEmpty }.map(\.id)) }
    }

    mutating func noteOldRelease(in session: SessionID) { oldHolders = oldHolders.filter { $0.value != session } }

    mutating func noteOldTake(of id: TupleID, in session: SessionID) throws(Breach) {
        guard now.job(id) != nil else { return }
        try requireNoWorker(id)
        oldHolders[id] = session
        touched.insert(id)
    }

    // MARK: - Taking

    private func hasWorker(_ id: TupleID) -> Bool {
        runs.contains { $0.job == id && sessions.contains($0.session) } || oldHolders[id].map(sessions.contains) == true
    }

    private func requireNoWorker(_ id: TupleID) throws(Breach) {
        try Promise.oneWorker.require(!hasWorker(id), "job \(id) is taken from a living worker")
    }

    /// - Parameter others: what the same worker runs, in all queues.
    mutating func bookTake(_ take: JobFields, _ reply: JobFields, in session: SessionID, beside others: [Run])
        throws(Breach)
    {
        let notice = reply.fields("notice") ?? [:]
        let others = level >= FeatureLevels.deployments ? runs(of: take.string("worker")) : others
        if notice.string("kind") == "died" { try bookDeath(notice) }
        let used = before.marks("schedule").count { before.ticks(of: $0).map(\.id) != now.ticks(of: $0).map(\.id) }
        claims.added += max(0, used - (notice["schedule"] == nil ? 0 : 1))
        let free = now.jobs.filter { $0.place == .visible && deaths[$0.id, default: 0] < 2 && !touched.contains($0.id) }
        if reply.status == .nothing, !now.isPaused, !others.contains(where: \.isAlone) {
            try Promise.noIdling.require(free.isEmpty, "a take finds none of the jobs \(free.map(\.id))")
        }
        guard reply.status == .job else { return }
        guard let job = reply.id("tuple").flatMap(now.job), reply["job"] == job[1], reply.id("id") == job.name else {
            throw Breach(promise: .oneState, details: "a take begins \(reply), which is not in the queue")
        }
        let place = before.job(job.id)?.place
        try requireNoWorker(job.id)
        try Promise.oneState.require(place != .delayed, "the delayed job \(job.id) begins")
        // A job that was set aside has been chosen earlier.
        if place == .visible {
            try Promise.oneState.require(!now.isPaused, "job \(job.id) begins in a paused queue")
            try Promise.noIdling.require(!free.contains { rank($0) < rank(job) }, "job \(job.id) is less urgent")
        }
        let isAlone = reply.flag("alone")
        try Promise.oneWorker.require(!others.contains(where: \.isAlone), "job \(job.id) joins an isolated one")
        if !touched.contains(job.id) {
            try Promise.noIdling.require(
                !isAlone || deaths[job.id, default: 0] >= 2, "job \(job.id) is isolated too early")
            try Promise.cancellations.require(!now.isCancelled(job), "job \(job.id) begins")
            try Promise.attempts.require(!runs.contains { $0.job == job.id }, "a death of job \(job.id) is not counted")
        }
        try requireNextAttempt(reply, of: job)
        runs.removeAll { $0.job == job.id }
        runs.append(
            Run(
                job: job.id, ticket: reply.id("ticket"), session: session, worker: take.string("worker"),
                isAlone: isAlone,
                hasOnePlace: take.int("concurrency") ?? 1 == 1, level: level))
    }

    private func rank(_ job: Job) -> Int { job.text(2) == "high" ? 0 : job.text(2) == "low" ? 2 : 1 }

    private mutating func bookDeath(_ notice: JobFields) throws(Breach) {
        guard let job = before.jobs.first(where: { $0.name == notice.id("id") }) else {
            throw Breach(promise: .oneState, details: "\(notice) names no job")
        }
        try requireNoWorker(job.id)
        let (run, isCounted) = (runs.first { $0.job == job.id }, notice["attempt"] != nil)
        if !touched.contains(job.id) {
            let isToBlame = run.map { run -> Bool in
                notice.flag("cancelled") || !run.isStopping && (run.hasOnePlace || run.isAlone && !run.hadCompany)
            }
            // A job that keeps dying beside others is blamed in the end.
            let excused = (run?.level ?? 0) >= FeatureLevels.deployments ? 10 : 2
            let isOverdue = run?.isStopping == false && isCounted && deaths[job.id, default: 0] >= excused
            try Promise.attempts.require(
                isToBlame == isCounted || isOverdue, "\(notice) is wrong for the run \(String(describing: run))")
        }
        runs.removeAll { $0.job == job.id }
        if run?.isStopping != true { deaths[job.id, default: 0] += 1 }
        if isCounted { try bookFailure(notice, of: job, isPermanent: false) }
    }

    private func requireNextAttempt(_ reply: JobFields, of job: Job) throws(Breach) {
        let next = usedAttempts[job.id, default: 0] + 1
        try Promise.attempts.require(
            touched.contains(job.id) || reply.int("attempt") == next && next <= job.options.int("attempts") ?? .max,
            "attempt \(next) of job \(job.id) has the reply \(reply)")
    }

    // MARK: - Other verbs

    /// - Returns: the queue that must have a successor now.
    mutating func book(_ request: JobRequest, _ reply: JobFields, in session: SessionID) throws(Breach) -> Value? {
        let arguments = request.arguments
        claims.mayRemoveFailed = [.retry, .delete, .cancel, .clear].contains(request.verb)
        switch (request.verb, reply.status) {
        case (.finish, _), (.fail, _), (.release, _): return try bookEnding(request, reply, in: session)
        case (.stopping, .done): changeRuns(of: arguments.string("worker")) { $0.isStopping = $0.isKnown }
        case (.add, .added): claims.added += max(1, arguments.list("jobs").count)
        case (.add, .duplicate):
            let owner = before.jobs.first { $0.options["unique"] == arguments["unique"] }
            try Promise.keys.require(owner != nil, "no job has the key of a duplicate")
        case (.retry, .done):
            claims.added += 1
            try Promise.oneState.require(now.failed.count == before.failed.count - 1, "a retried job stays failed")
        case (.delete, .done), (.cancel, .done):
            let named = before.jobs.filter { [$0.name, $0.id, $0.options.id("id")].contains(arguments.id("id")) }
            claims.ended = named.map(\.id).filter { !hasWorker($0) }
        case (.clear, .done) where !arguments.flag("results"):
            claims.ended = before.jobs.filter { $0.place != .held && now.job($0.id) == nil }.map(\.id)
        case (.schedule, .done) where before.isDue(arguments["name"]):
            try Promise.schedules.require(now.isDue(arguments["name"]), "a change of a schedule drops its due run")
        default: break
        }
        return nil
    }

    private mutating func bookEnding(_ request: JobRequest, _ reply: JobFields, in session: SessionID) throws(Breach)
        -> Value?
    {
        let ticket = request.arguments.id("ticket")
        guard let run = runs.first(where: { ticket == nil ? $0.session == session : $0.ticket == ticket }),
            let job = before.job(run.job)
        else {
            try Promise.tickets.require(ticket == nil || reply.status == .lost, "a used ticket has the reply \(reply)")
            return nil
        }
        if reply.status == .lost {
            let isReached = !sessions.contains(run.session) && (job.place == .held || touched.contains(job.id))
            try Promise.tickets.require(isReached, "the ending of job \(job.id) is lost")
            return nil
        }
        runs.removeAll { $0.job == job.id }
        try requireNoWorker(job.id)
        if reply.status == .retry || reply.status == .failed {
            try bookFailure(reply, of: job, isPermanent: request.arguments.flag("permanent"))
        } else if request.verb == .release, before.isCancelled(job) {
            try bookFailed(job)
        }
        guard request.verb == .finish else { return nil }
        claims.ended.append(job.id)
        let result = request.arguments["result"]
        if result == nil, request.steps != nil { return nil }
        let (hadResult, isDone) = (before.results.contains { $0[0] == job.resultID }, reply.status == .done)
        try Promise.oneResult.require(hadResult != isDone, "the result of job \(job.id) has the reply \(reply)")
        guard isDone else { return nil }
        claims.finished.append(job.resultID)
        let isStored = now.results.contains { $0.fields == [job.resultID, result ?? .string("")] }
        try Promise.oneResult.require(isStored, "job \(job.id) is done without its result")
        return job.options.list("then").first
    }

    private mutating func bookFailure(_ reply: JobFields, of job: Job, isPermanent: Bool) throws(Breach) {
        try requireNextAttempt(reply, of: job)
        usedAttempts[job.id, default: 0] += 1
        guard reply["retry_in"] == nil else {
            return try Promise.attempts.require(!isPermanent, "job \(job.id) returns after a permanent failure")
        }
        let hasAttempts = reply.int("attempt") ?? 0 < job.options.int("attempts") ?? 0
        try Promise.attempts.require(
            isPermanent || reply.flag("cancelled") || !hasAttempts, "job \(job.id) fails with attempts left")
        try bookFailed(job)
    }

    private mutating func bookFailed(_ job: Job) throws(Breach) {
        try Promise.oneState.require(
            now.failed.contains { $0[0] == .decimal(job.id) }, "the failed job \(job.id) is not kept")
        claims.ended.append(job.id)
    }

    // MARK: - Closing

    mutating func close() throws(Breach) {
        runs.removeAll { [claims] in claims.ended.contains($0.job) }
        for run in runs where sessions.contains(run.session) {
            try Promise.oneWorker.require(now.job(run.job)?.place == .held, "the running job \(run.job) is not held")
        }
        guard before != now || claims.added > 0 || !claims.ended.isEmpty else { return }
        try checkJobs()
        try checkResults()
        try checkKeys()
        for schedule in now.marks("schedule") where !lostSchedules.contains(schedule.id) {
            let count = now.ticks(of: schedule).count
            try Promise.schedules.require(count == 1, "schedule \(schedule[1]) has \(count) ticks")
        }
    }

    private func checkJobs() throws(Breach) {
        let (earlier, present) = (Set(before.jobs.map(\.id)), Set(now.jobs.map(\.id)))
        for job in before.jobs where !claims.isOld || oldHolders[job.id] == nil {
            let hasEnded = claims.ended.contains(job.id)
            try Promise.oneState.require(
                present.contains(job.id) != hasEnded, "job \(job.id) \(hasEnded ? "stays after its end" : "vanishes")")
        }
        guard !claims.isOld else { return }
        let added = present.subtracting(earlier).count
        try Promise.oneState.require(added == claims.added, "\(name) gets \(added) jobs instead of \(claims.added)")
        for id in claims.ended where !touched.contains(id) {
            try Promise.oneState.require(!now.running.contains { $0[0] == id.asField }, "job \(id) runs after its end")
        }
        let isKept = claims.mayRemoveFailed || now.failed.starts(with: before.failed)
        try Promise.oneState.require(isKept, "a failed job vanishes")
    }

    private func checkResults() throws(Breach) {
        let newest = before.results.last?.id ?? TupleID(0)
        for result in now.results where result.id > newest {
            try Promise.oneResult.require(
                now.results.count { $0[0] == result[0] } == 1, "job \(result[0]) has two results")
            try Promise.oneResult.require(
                claims.isOld || claims.finished.contains(result[0]), "job \(result[0]) has a result without a finish")
        }
    }

    private func checkKeys() throws(Breach) {
        let (keys, owners) = (now.marks("unique"), now.jobs.filter { $0.options["unique"] != nil })
        for job in owners {
            let holders = keys.filter { $0[1] == job.options["unique"] }.map { $0[2] }
            try Promise.keys.require(holders == [job.id.asField], "the key of job \(job.id) belongs to \(holders)")
        }
        for key in keys where !owners.contains(where: { $0.id.asField == key[2] }) {
            try Promise.keys.require(touched.contains { $0.asField == key[2] }, "the key \(key[1]) has no job")
        }
    }
}
