/// The verb by which a server restores a lost tick, drops a second one, or moves one after its zone's rules have changed.
///
/// The request has all times, so apply needs no calendar. All servers may send it at once: only the first finds the state that it has seen.
struct ScheduleRepair: JobRule {
    let queue: StoredQueue

    /// Nil if there is no such schedule, or if a worker of an earlier release is running it.
    func state(of id: TupleID) throws(Failure) -> ScheduleState? {
        guard let schedule = try queue.schedule(id),
            schedule.cron.utf8.count + schedule.zone.utf8.count <= JobLimits.cronBytes
        else { return nil }
        let ticks = try draft.ticks(of: id, in: queue.jobs)
        if let tick = ticks.first, try draft.place(of: tick, in: queue.jobs) == .held { return nil }
        return try queue.state(of: schedule, ticks: ticks)
    }

    func repair(_ arguments: JobArguments) throws(Failure) -> JobFields {
        guard draft.mayRepair else { throw .notAdmin }
        let (id, seen, due) = try (arguments.id("id"), arguments.string("seen"), time("due", arguments))
        guard let state = try state(of: id), state.digest.hasSameUTF8(as: seen) else { return .reply(.lost) }
        draft.room = .reserve
        let kept = state.ticks.first { $0.due == due }?.id
        for tick in state.ticks where tick.id != kept { try draft.remove(tick.id, from: queue.jobs) }
        if arguments.has("local") {
            let (local, edition) = try (time("local", arguments), arguments.string("edition"))
            try draft.remove(queue.mark(of: id), from: queue.control)
            try draft.write(
                [.string(StoredQueue.markWord), .number(of: id), .int(due), .int(local), .string(edition)],
                to: queue.control, lease: JobLimits.markLease)
        }
        if kept == nil { try queue.writeTick(of: id, due: UInt64(due)) }
        return .reply(.done)
    }

    private func time(_ name: String, _ arguments: JobArguments) throws(Failure) -> Int64 {
        guard case .int(let time)? = arguments[name], time >= 0 else {
            throw arguments.problem(name, "must be milliseconds since 1970")
        }
        return time
    }
}
