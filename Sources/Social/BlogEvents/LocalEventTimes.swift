import BlogModel
import WebBasics
import ZoneInfo

extension ZoneTables {
    /// Abbreviations such as `CET` name no place, and are refused.
    package func zone(ofEvent name: String) throws(Problem) -> ZoneRules {
        guard name == "UTC" || name.contains("/") else { throw .unknown(name: name) }
        return try zone(name)
    }
}

extension ZoneRules {
    /// The moments at which clocks show a time, earliest first: none if they skip it, and two if they repeat it.
    /// - Parameter text: such as `2027-03-28T19:00`.
    /// - Returns: nil if the text is no date and time.
    package func times(showing text: String) -> [EventTime]? {
        // A date that does not exist, such as 31 February, comes back as another one.
        guard let milliseconds = Timestamp.milliseconds(iso8601: "\(text):00Z"),
            Timestamp.iso8601(milliseconds: milliseconds).hasPrefix(text)
        else { return nil }
        return times(showing: WallTime(milliseconds: milliseconds))
    }

    private func times(showing local: WallTime) -> [EventTime] {
        let seconds = Int(local.seconds)
        return moments(showing: seconds).map { EventTime(local: local, offsetMinutes: (seconds - $0) / 60) }
    }

    /// The plan with the same local times by these rules; nil if it is right, has ended, or follows newer rules.
    package func corrected(_ plan: EventPlan, at now: WallTime) -> EventPlan? {
        guard let edition, edition.mayCorrect(plan.edition) else { return nil }
        let start = corrected(plan.start)
        let end = plan.end.map(corrected).map { end in
            // A start that the clocks skip can pass the end.
            end.moment > start.moment ? end : EventTime(local: end.local, offsetMinutes: start.offsetMinutes)
        }
        guard start != plan.start || end != plan.end, end.map({ $0.moment > start.moment }) ?? true else { return nil }
        let new = plan.corrected(start: start, end: end, by: edition, at: now)
        return now < max(plan.lastMoment, new.lastMoment) ? new : nil
    }

    /// Nobody can be asked here. So a repeated time means the first one, and a skipped time has the offset from before the gap.
    private func corrected(_ time: EventTime) -> EventTime {
        let times = times(showing: time.local)
        if times.contains(time) { return time }
        return times.first
            ?? EventTime(local: time.local, offsetMinutes: offsets(around: Int(time.local.seconds)).before / 60)
    }
}
