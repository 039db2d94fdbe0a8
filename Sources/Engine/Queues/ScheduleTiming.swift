import TupleSpace
import ZoneInfo

/// Decides when a stored schedule is due by this machine's time zones. Its tick may follow other rules: see docs/decisions/time-zones.md.
///
/// Times are ms since 1970.
package struct ScheduleTiming {
    private typealias Run = CronSchedule.Run

    private let schedule: ScheduleState
    private let cron: CronSchedule
    private let now: Int

    private static let minute: Int = 60_000
    private static let hour: Int = 60 * minute
    /// The server that has computed a tick gets so long to record its local time, before one with other rules works it out.
    private static let headStart: Int = 8_000

    package init(_ schedule: ScheduleState, at now: UInt64, tables: ZoneTables = .system) throws(Failure) {
        self.schedule = schedule
        self.now = Int(clamping: now)
        cron = try CronSchedule(schedule.cron, zone: schedule.zone, tables: tables)
    }

    /// The run after that of a tick. All missed runs become one. A tick that came early by these rules must not run again at its local time.
    func next(after tick: ScheduleState.Tick) -> UInt64 {
        cron.next(after: UInt64(max(now, Int(tick.due), run(of: tick).time)))
    }

    /// The request that gives the schedule one tick at the right time, and records its local time; nil if there is nothing to do.
    package var repair: JobRequest? {
        guard let tick = schedule.ticks.first else { return replacement }
        let tidying = schedule.ticks.count > 1 ? schedule.repair(due: tick.due, mark: nil) : nil
        guard cron.zone.edition?.mayCorrect(storedEdition) == true else { return tidying }
        var run = run(of: tick)
        if run.time <= now, tick.due <= now { run.time = Int(tick.due) }
        if schedule.mark?.due == tick.due {
            return run.time == tick.due && run.local == schedule.mark.map { Int($0.local) } ? tidying : request(run)
        }
        return run.time != tick.due && now < Int(tick.written) + Self.headStart ? tidying : request(run)
    }

    private var storedEdition: ZoneEdition? { schedule.mark.flatMap { ZoneEdition(text: $0.edition) } }

    /// A lost tick may have run, so only a coming time is restored.
    private var replacement: JobRequest? {
        if let mark = schedule.mark, mark.due > now { return schedule.repair(due: mark.due, mark: nil) }
        return cron.run(after: max(now, schedule.mark.map { run(of: $0).time } ?? 0)).map(request)
    }

    private func request(_ run: Run) -> JobRequest {
        let (due, local) = (UInt64(clamping: run.time), UInt64(clamping: run.local))
        let edition = cron.zone.edition?.orNewer(storedEdition)
        return schedule.repair(due: due, mark: edition.map { .init(due: due, local: local, edition: $0.text) })
    }

    // MARK: - The run that a tick stands for

    private func run(of mark: ScheduleState.Mark) -> Run {
        let same = cron.run(at: Int(mark.due))
        // A job that comes every few minutes must not pause for an hour.
        let stays = same.local == mark.local || cron.isHourly && cron.isDue(at: same.time)
        return stays ? same : cron.run(showing: Int(mark.local))
    }

    private func run(of tick: ScheduleState.Tick) -> Run {
        let (due, written) = (Int(tick.due), Int(tick.written))
        if cron.zone.edition == nil { return cron.run(at: due) }
        if let mark = schedule.mark, mark.due == due { return run(of: mark) }
        // No calendar has chosen such a time.
        guard written < due, due.isMultiple(of: 1_000) else { return cron.run(at: due) }
        guard let previous = schedule.mark, previous.due < due else { return match(due, after: written) }
        let start = max(written, run(of: previous).time)
        // Runs are a minute apart, so there was none between the recorded one and this.
        if written < Int(previous.due) + Self.minute, let next = cron.run(after: start) { return next }
        return match(due, after: start)
    }

    /// Works out the run of a tick without a mark. By unknown rules, `due` was the first run after `start`. The result is the nearest run that is
    /// the first one by these rules, too, whether the two offsets differed at `start` already or not.
    private func match(_ due: Int, after start: Int) -> Run {
        let limit = due + 25 * Self.hour
        let first = cron.run(after: start, until: limit)
        if let first, first.time == due { return first }
        // A due tick may also be from before a change of the schedule's times, and one that fits may follow a run that was released early.
        let reach = due <= now || cron.isDue(at: due) ? 2 * Self.hour : 25 * Self.hour
        let shifts: [Int] = [0, 30, -30, 60, -60, -120, -720]
        let near = Set(shifts.compactMap { cron.run(after: due + $0 * Self.minute - 1, until: limit) })
        let fitting = near.filter { cron.run(after: start + $0.time - due, until: limit) == $0 }
        let nearest = (fitting + (first.map { [$0] } ?? [])).min { a, b in
            (abs(a.time - due), a.time) < (abs(b.time - due), b.time)
        }
        return nearest.flatMap { abs($0.time - due) <= reach ? $0 : nil } ?? cron.run(at: due)
    }
}
