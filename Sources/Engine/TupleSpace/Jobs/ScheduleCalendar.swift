import ByteCoding

/// Knows cron's format and the time zones. These differ between machines, so apply never asks a calendar.
package protocol ScheduleCalendar: Sendable {
    /// The first due time after the given one. Both are milliseconds since 1970.
    static func next(_ cron: String, zone: String, after time: UInt64) throws(Failure) -> UInt64
    /// The due time after that of a tick. All runs that were missed become one.
    static func next(after tick: ScheduleState.Tick, of schedule: ScheduleState, at now: UInt64) throws(Failure)
        -> UInt64
}

extension ScheduleCalendar {
    /// This is enough for a calendar whose rules never change.
    package static func next(after tick: ScheduleState.Tick, of schedule: ScheduleState, at now: UInt64) throws(Failure)
        -> UInt64
    {
        try next(schedule.cron, zone: schedule.zone, after: max(tick.due, now))
    }
}

/// A calendar's answer, which the server that was asked attaches to a command.
package struct NextRun: Equatable, Sendable {
    /// The tick that is due; 0 for a schedule that is being set.
    var tick: TupleID
    /// A hash of the times and the zone. The schedule may change before the command is applied.
    var digest: UInt64
    var time: UInt64 = 0
    /// Why there is no time; empty if there is one.
    var problem = ""

    init(
        tick: TupleID, cron: String, zone: String, by calendar: (any ScheduleCalendar.Type)?,
        _ ask: (any ScheduleCalendar.Type) throws(Failure) -> UInt64
    ) {
        self.tick = tick
        digest = Self.digest(cron: cron, zone: zone)
        do throws(Failure) {
            guard let calendar else { throw Failure(.unsupported, "this store has no calendar for schedules") }
            guard cron.utf8.count + zone.utf8.count <= JobLimits.cronBytes else {
                throw Failure(.malformed, "a schedule's times and zone have at most \(JobLimits.cronBytes) bytes")
            }
            time = try ask(calendar)
        } catch {
            problem = error.message
        }
    }

    static func digest(cron: String, zone: String) -> UInt64 { CallerCounts.key(Array("\(cron)\n\(zone)".utf8)) }

    func encode(into writer: inout ByteWriter) {
        for number in [tick.rawValue, digest, time] { writer.write(number) }
        writer.write(problem)
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        tick = TupleID(try reader.readUInt64("tick"))
        digest = try reader.readUInt64("digest of a schedule")
        time = try reader.readUInt64("time of a run")
        problem = try reader.readString("problem of a schedule")
    }
}

extension StateMachine {
    /// Whether an encoded operation sets a schedule, or takes from a queue with a due tick. It decodes nothing.
    package func needsCalendar(_ operation: UnsafeRawBufferPointer) -> Bool {
        var scan = ByteScan(operation)
        if scan.skips(OperationCode.keyed) { _ = (scan.prefixed(), scan.prefixed()) }
        guard scan.skips(OperationCode.job) else { return false }
        switch JobVerb(rawValue: String(decoding: scan.prefixed(), as: UTF8.self)) {
        case .schedule?: return true
        case .take?, .finish?:
            let name = Array(scan.prefixed()) + StoredQueue.jobsSuffix.utf8
            guard let space = name.withUnsafeBytes(tuples.spaces.number(of:)) else { return false }
            return tuples.count(inSpace: space, fields: StoredQueue.tick.count) > 0
        default: return false
        }
    }

    /// The encoded operation with the `NextRun`s that it needs.
    /// - Parameter now: the cluster's time. That of the state is old if nothing has been written for a while.
    package func addingNextRuns(
        to operation: UnsafeRawBufferPointer, of caller: String, by calendar: (any ScheduleCalendar.Type)?,
        at now: UInt64
    ) -> [UInt8] {
        func completed(_ operation: Operation) -> Operation {
            if case .keyed(let key, let digest, let inner) = operation {
                return .keyed(key: key, digest: digest, completed(inner))
            }
            guard case .job(var request) = operation else { return operation }
            let runs = Array(caller.utf8).withUnsafeBytes { credential in
                identify(credential) { caller -> [NextRun] in
                    let draft = JobPlanner(self, caller: caller, session: 0, WorkAllowance(misses: JobLimits.examined))
                    let schedules = JobSchedules(queue: StoredQueue(request.queue, draft))
                    return (try? schedules.nextRuns(for: request, by: calendar, at: now)) ?? []
                }
            }
            request.nextRuns = runs ?? []
            return .job(request)
        }
        guard let decoded = Operation(encoded: operation) else { return Array(operation) }
        var writer = ByteWriter()
        completed(decoded).encode(into: &writer)
        return writer.bytes
    }
}

extension Operation {
    var calendar: (any ScheduleCalendar.Type)? {
        switch self {
        case .job(let request): request.calendar
        case .keyed(_, _, let operation): operation.calendar
        default: nil
        }
    }
}
