import TupleSpace

extension CronSchedule: ScheduleCalendar {
    package static func next(_ cron: String, zone: String, after time: UInt64) throws(Failure) -> UInt64 {
        try CronSchedule(cron, zone: zone).next(after: time)
    }

    package static func next(after tick: ScheduleState.Tick, of schedule: ScheduleState, at now: UInt64) throws(Failure)
        -> UInt64
    {
        try ScheduleTiming(schedule, at: now).next(after: tick)
    }
}

extension QueueSpaces {
    /// A verb for this queue. It brings the calendar along that the store in memory needs for schedules.
    package func request(_ verb: JobVerb, _ arguments: JobFields = [:], steps: [Transaction.Step]? = nil) -> JobRequest
    {
        var request = JobRequest(verb, queue: name, arguments, steps: steps)
        request.calendar = CronSchedule.self
        if verb == .finish, let steps, arguments["result"] ?? .null == .null, !steps.contains(where: writesResult) {
            // Apply stores no result for steps without one, and must treat old logs as before. But every finished job needs one.
            request.arguments["result"] = .string("")
        }
        return request
    }

    /// Some programs store a job's result by a step of their own.
    private func writesResult(_ step: Transaction.Step) -> Bool {
        switch step {
        case .write(let space, _, _), .writeHidden(let space, _, _, _): space.utf8.elementsEqual(results.utf8)
        case .take, .takeIfAny, .read, .absent, .replace: false
        }
    }
}

extension JobRequest {
    /// Sends the verb by `transport`.
    /// - Throws: `unsupported` if the server or its cluster is too old for verbs.
    package func send(by transport: (JobRequest) async throws(Failure) -> JobFields) async throws(Failure) -> JobFields
    {
        // A server closes the connection on a frame that is too large, which would look like an outage.
        let size = arguments.value.encodedByteCount
        guard size <= Limits.commandBytes else {
            throw Failure(
                .tupleTooLarge, "a job or a result has at most \(Limits.tupleBytes) bytes, and this request has \(size)"
            )
        }
        do {
            return try await transport(self)
        } catch {
            guard error.code == .malformed, error.message.contains(verb.isQuery ? "unknown query" : "unknown operation")
            else { throw error }
            throw Failure(.unsupported, "this library's queues need Starling 0.4.0 or later: upgrade all servers")
        }
    }
}

extension Value {
    package static func duration(_ duration: Duration) -> Value { .double(duration / .seconds(1)) }
}

extension JobFields {
    /// Any program may have written a job's options, so this cuts off times that a clock could not add.
    package func duration(_ key: String) -> Duration? {
        seconds(key).map { .microseconds(Int64((max(0, min($0, 1e9)) * 1e6).rounded())) }
    }

    package func requiredID(_ key: String) throws(Failure) -> TupleID {
        guard let id = id(key) else { throw .unexpected(.job(self)) }
        return id
    }
}
