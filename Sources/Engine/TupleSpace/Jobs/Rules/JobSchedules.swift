/// Sets schedules, and runs them.
///
/// Each schedule has a *tick*: a tuple that names it, and that is hidden among the jobs until it is due. The take that finds the tick adds the job
/// and the next tick. It drops a tick whose schedule is gone. `ScheduleRepair` replaces a tick that is lost.
struct JobSchedules: JobRule {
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
        if let old = try draft.first(StoredSchedule.template(name: .word(name)), in: queue.control) {
            let oldFields = try draft.fields(of: old)
            let repairs = draft.featureLevel >= FeatureLevels.scheduleRepair
            guard oldFields != fields else {
                if repairs, try draft.ticks(of: old, in: queue.jobs).isEmpty {
                    draft.room = .reserve
                    try queue.writeTick(of: old, due: due)
                }
                return .reply(.done)
            }
            if !draft.mutations.contains(.schedulesDropDueRuns) {
                let tick = try tick(of: old)
                // With other times, the old tick would look as if it followed outdated rules of the zone.
                let misleads = repairs && oldFields[2...3] != fields[2...3] && fields[3] != .string(Self.defaultZone)
                if tick == .dueButHidden || tick == .due && misleads {
                    due = draft.now
                } else if tick == .due || tick == .later && oldFields[2...3] == fields[2...3] {
                    // The tuple keeps its id, so its tick stays valid.
                    try draft.replace(old, in: queue.control, with: fields)
                    return .reply(.done)
                }
            }
            try remove(old)
        }
        try queue.writeTick(of: draft.write(fields, to: queue.control), due: due)
        return .reply(.done)
    }

    func remove(_ name: String) throws(Failure) -> JobFields {
        let found = try draft.page(StoredSchedule.template(name: .word(name)), in: queue.control, toTake: true)
        for id in found { try remove(id) }
        return .reply(found.isEmpty ? .unknown : .done)
    }

    private func remove(_ schedule: TupleID) throws(Failure) {
        try draft.remove(schedule, from: queue.control)
        try draft.remove(queue.mark(of: schedule), from: queue.control)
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
            try queue.writeTick(of: schedule.id, due: time(of: next))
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
            let cron = request.arguments.string("cron") ?? ""
            let zone = request.arguments.string("zone") ?? Self.defaultZone
            let run = NextRun(tick: TupleID(0), cron: cron, zone: zone, by: calendar) { calendar throws(Failure) in
                try calendar.next(cron, zone: zone, after: min(now, StateMachine.highestWallStamp))
            }
            return [run]
        }
        guard request.needsSession, try !queue.isPaused else { return [] }
        var runs: [NextRun] = []
        for tick in try dueTicks(limit: JobLimits.attachedRuns) {
            guard let schedule = try schedule(of: tick) else { continue }
            let state = try queue.state(of: schedule, ticks: [tick])
            let run = NextRun(tick: tick, cron: state.cron, zone: state.zone, by: calendar) {
                calendar throws(Failure) in
                // The state's time is never ahead, so no later run is skipped.
                try calendar.next(after: state.ticks[0], of: state, at: draft.now)
            }
            runs.append(run)
        }
        return runs
    }

    private func schedule(of tick: TupleID) throws(Failure) -> StoredSchedule? {
        guard let id = try draft.fields(of: tick)[1].asID else { return nil }
        return try queue.schedule(id)
    }

    private func time(of run: NextRun) throws(Failure) -> UInt64 {
        guard run.problem.isEmpty else {
            throw Failure(.malformed, run.problem.firstCharacters(JobLimits.errorCharacters))
        }
        return run.time
    }
}
