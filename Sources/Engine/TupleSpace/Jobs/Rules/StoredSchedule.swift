/// A schedule's tuple.
struct StoredSchedule {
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

    static func template(name: TemplateField = .type(.string)) -> [TemplateField] {
        [.word("schedule"), name, .type(.string), .type(.string), .type(.string), .type(.map)]
    }
}

extension StoredQueue {
    static let markWord: String = "local time"

    func schedule(_ id: TupleID) throws(Failure) -> StoredSchedule? {
        guard try draft.find(StoredSchedule.template(), in: control, Page(only: id), toTake: false) == [id] else {
            return nil
        }
        return StoredSchedule(id: id, fields: try draft.fields(of: id))
    }

    /// The tuple of a `ScheduleState.Mark`.
    func mark(of schedule: TupleID) throws(Failure) -> TupleID? {
        guard draft.featureLevel >= FeatureLevels.scheduleRepair else { return nil }
        return try draft.first(
            [.word(Self.markWord), .number(of: schedule), .type(.int), .type(.int), .type(.string)], in: control)
    }

    func state(of schedule: StoredSchedule, ticks: [TupleID]) throws(Failure) -> ScheduleState {
        func time(_ value: Value) -> UInt64 { min(UInt64(value.asCount), StateMachine.highestWallStamp) }
        var state = ScheduleState(
            queue: name, id: schedule.id, name: schedule.name.asString ?? "", cron: schedule.cron, zone: schedule.zone)
        for id in ticks {
            state.ticks.append(.init(id: id, due: time(try draft.fields(of: id)[2]), written: draft.time(of: id)))
        }
        state.ticks.sort { ($0.due, $0.id) < ($1.due, $1.id) }
        if let mark = try mark(of: schedule.id) {
            let fields = try draft.fields(of: mark)
            state.mark = .init(due: time(fields[2]), local: time(fields[3]), edition: fields[4].asString ?? "")
        }
        return state
    }

    func writeTick(of schedule: TupleID, due: UInt64) throws(Failure) {
        let tick = [Value.string("tick"), .number(of: schedule), .int(Int64(clamping: due))]
        _ = try draft.write(tick, to: jobs, lease: nil, until: .at(milliseconds: due))
    }
}

extension Tuple {
    /// The schedule that this tuple names; nil unless it is a tick.
    package var scheduleOfTick: TupleID? {
        guard fields.count == 3, fields[0] == .string("tick"), case .int = fields[1], case .int = fields[2] else {
            return nil
        }
        return fields[1].asID
    }
}
