import TupleSpace

/// Reads a schedule's times as a period in milliseconds, because a run is over long before cron's next minute.
package enum PeriodicCalendar: ScheduleCalendar {
    package static func next(_ cron: String, zone: String, after time: UInt64) throws(Failure) -> UInt64 {
        guard let period = UInt32(cron).map(UInt64.init), period > 0 else { throw Failure(.malformed, "no period") }
        return (time / period + 1) * period
    }
}
