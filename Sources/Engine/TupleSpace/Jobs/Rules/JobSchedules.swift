/// Sets schedules, and runs them.
///
/// Each schedule has a *tick*: a tuple that names it, and that is hidden among the jobs until it is due. The take that finds the tick adds the job
/// and the next tick. It drops a tick whose schedule is gone.
struct JobSchedules: JobRule {
    private struct Schedule {
        var id: TupleID
        /// They match `template`.
        var fields: [Value]

        var name: Value { fields[1] }
        var cron: String { fields[2].asString ?? "" }
        var zone: String { fields[3].asString ?? "" }

        var job: StoredJob {
            var job = StoredJob(text: fields[4].asString ?? "", options: fields[5].asFields ?? [:])
            job.priority = StoredJob.priority(job.options["priority"]) ?? job.priority
            job.options["priority"] = nil
            return job
        }

        static func template(name: TemplateField) -> [TemplateField] {
            [.word("schedule"), name, .type(.string), .type(.string), .type(.string), .type(.map)]
        }
    }

    private enum TickState {
        case due, later
        /// The tick is postponed, or with a worker of an earlier release. That worker drops it when it sees that the schedule has changed.
        case dueButHidden
        /// A worker of an earlier release loses a tick if the memory is full.
        case lost
    }

    private static let defaultZone = "UTC"

    let queue: StoredQueue

    // MARK: - Setting

    func set(_ arguments: JobArguments) throws(Failure) -> JobFields {
        let (name, job) = try (arguments.string("name"), arguments.job(text: arguments.string("job")))
        let (cron, zone) = try (arguments.string("cron"), arguments.string("zone", or: Self.defaultZone))
        var options = job.options
        if job.priority != StoredJob.normal { options["priority"] = .string(job.priority) }
        let fields = ["schedule", name, cron, zone, job.text].map(Value.string) + [options.value]
        guard let run = arguments.request.nextRuns.first else {
            throw Failure(.unsupported, "No server has attached the time of the schedule's first run.")
        }
        var due = try time(of: run)
        if let old = try draft.first(Schedule.template(name: .word(name)), in: queue.control) {
            let oldFields = try draft.fields(of: old)
            guard oldFields != fields else { return .reply(.done) }
            if !draft.mutations.contains(.schedulesDropDueRuns) {
                let tick = try tick(of: old)
                if tick == .dueButHidden {
                    due = draft.now
                } else if tick == .due || tick == .later && oldFields[2...3] == fields[2...3] {
                    // The tuple keeps its id, so its tick stays valid.
                    try draft.replace(old, in: queue.control, with: fields)
                    return .reply(.done)
                }
            }
            try draft.remove(old, from: queue.control)
        }
        try writeTick(of: draft.write(fields, to: queue.control), due: due)
        return .reply(.done)
    }

    func remove(_ name: String) throws(Failure) -> JobFields {
        let found = try draft.page(Schedule.template(name: .word(name)), in: queue.control, toTake: true)
        for id in found { try draft.remove(id, from: queue.control) }
        return .reply(found.isEmpty ? .unknown : .done)
    }

    private func tick(of schedule: TupleID) throws(Failure) -> TickState {
        if try draft.first([.word("tick"), .number(of: schedule), .type(.int)], in: queue.jobs) != nil { return .due }
        for tick in try draft.hiddenTicks(in: queue.jobs) {
            let fields = try draft.fields(of: tick)
            guard fields[0] == .string("tick"), fields[1].asID == schedule else { continue }
            let isDue = try draft.place(of: tick, in: queue.jobs) == .held || fields[2].asCount <= draft.now
            return isDue ? .dueButHidden : .later
        }
        // Behind so many delayed jobs, the search may have missed it.
        let delayed = try draft.delayed(in: queue.jobs, after: TupleID(0), limit: JobLimits.examined)
        return delayed.count < JobLimits.examined ? .lost : .later
    }

    // MARK: - Running

    func dueTicks(limit: Int) throws(Failure) -> [TupleID] {
        try draft.find(StoredQueue.tick, in: queue.jobs, Page(limit: limit), toTake: true)
    }

    /// - Returns: the take's reply; nil if none of the attached runs is up to date.
    func run(_ tick: TupleID, _ runs: [NextRun]) throws(Failure) -> JobFields? {
        guard let schedule = try schedule(of: tick) else {
            try draft.remove(tick, from: queue.jobs)
            return .reply(.again)
        }
        let digest = NextRun.digest(cron: schedule.cron, zone: schedule.zone)
        guard let next = runs.first(where: { $0.tick == tick && $0.digest == digest }),
            next.time > draft.now || !next.problem.isEmpty
        else { return nil }
        var notice: JobFields?
        do throws(Failure) {
            draft.room = .reserve
            try draft.remove(tick, from: queue.jobs)
            let (adding, job) = (JobAdding(queue: queue), schedule.job)
            if try adding.rival(of: job) == nil { try adding.write(job) } else { notice = ["kind": .string("skipped")] }
            try writeTick(of: schedule.id, due: time(of: next))
            if let failure = draft.shortage { throw failure }
        } catch {
            guard error.code != .busy else { throw error }
            // Ticks come before all jobs, so a refusal would stop the whole queue.
            draft.discard()
            draft.putBack(tick, after: JobLimits.postponing)
            notice = ["error": .string(error.message), "kind": .string("postponed")]
        }
        notice?["schedule"] = schedule.name
        return .reply(.again, ["notice": notice?.value])
    }

    /// The runs that a server attaches to a request, before it enters the log.
    func nextRuns(for request: JobRequest, by calendar: (any ScheduleCalendar.Type)?, at now: UInt64) throws(Failure)
        -> [NextRun]
    {
        if request.verb == .schedule {
            let (cron, zone) = (request.arguments.string("cron"), request.arguments.string("zone"))
            return [
                NextRun(tick: TupleID(0), cron: cron ?? "", zone: zone ?? Self.defaultZone, after: now, by: calendar)
            ]
        }
        guard request.needsSession, try !queue.isPaused else { return [] }
        var runs: [NextRun] = []
        for tick in try dueTicks(limit: JobLimits.attachedRuns) {
            guard let schedule = try schedule(of: tick) else { continue }
            // All runs that were missed become one. The state's time is never ahead, so no later run is skipped.
            let start = max(UInt64(try draft.fields(of: tick)[2].asCount), draft.now)
            runs.append(NextRun(tick: tick, cron: schedule.cron, zone: schedule.zone, after: start, by: calendar))
        }
        return runs
    }

    private func schedule(of tick: TupleID) throws(Failure) -> Schedule? {
        let template = Schedule.template(name: .type(.string))
        guard let id = try draft.fields(of: tick)[1].asID,
            try draft.find(template, in: queue.control, Page(only: id), toTake: false) == [id]
        else { return nil }
        return Schedule(id: id, fields: try draft.fields(of: id))
    }

    private func time(of run: NextRun) throws(Failure) -> UInt64 {
        guard run.problem.isEmpty else {
            throw Failure(.malformed, run.problem.firstCharacters(JobLimits.errorCharacters))
        }
        return run.time
    }

    private func writeTick(of schedule: TupleID, due: UInt64) throws(Failure) {
        let tick = [Value.string("tick"), .number(of: schedule), .int(Int64(clamping: due))]
        _ = try draft.write(tick, to: queue.jobs, lease: nil, until: .at(milliseconds: due))
    }
}
