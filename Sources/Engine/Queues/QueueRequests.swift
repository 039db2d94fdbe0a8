import TupleSpace

extension CronSchedule: ScheduleCalendar {
    package static func next(_ cron: String, zone: String, after time: UInt64) throws(Failure) -> UInt64 {
        try CronSchedule(cron, zone: zone).next(after: time)
    }
}

extension QueueSpaces {
    /// A verb for this queue. It brings the calendar along that the store in memory needs for schedules.
    package func request(_ verb: JobVerb, _ arguments: JobFields = [:], steps: [Transaction.Step]? = nil) -> JobRequest
    {
        var request = JobRequest(verb, queue: name, arguments, steps: steps)
        request.calendar = CronSchedule.self
        return request
    }
}
