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
        let end = plan.end.map { Self.end(corrected($0), after: start) }
        guard start != plan.start || end != plan.end, end.map({ $0.moment > start.moment }) ?? true else { return nil }
        let new = plan.corrected(start: start, end: end, by: edition, at: now)
        return now < max(plan.lastMoment, new.lastMoment) ? new : nil
    }

    /// The same local times in the first later week in which they have not begun.
    package func repeating(_ usual: Occasion, after now: WallTime) -> Occasion {
        var day = usual.start.day + 7
        while occasion(like: usual, on: day).start.moment <= now { day += 7 }
        return occasion(like: usual, on: day)
    }

    /// The same local times on another day.
    /// - Parameter day: a value of `EventTime.day`.
    package func occasion(like usual: Occasion, on day: UInt64) -> Occasion {
        func shifted(_ time: EventTime) -> EventTime {
            self.time(showing: WallTime(dayNumber: day) + time.local.since(WallTime(dayNumber: usual.start.day)))
        }
        let start = shifted(usual.start)
        var other = usual
        other.start = start
        // An event within a repeated hour can end at an earlier local time than it begins. No other week has such an end.
        other.end = usual.end.flatMap { $0.local > usual.start.local ? Self.end(shifted($0), after: start) : nil }
        return other
    }

    /// A start that the clocks skip can pass the end.
    private static func end(_ end: EventTime, after start: EventTime) -> EventTime {
        end.moment > start.moment ? end : EventTime(local: end.local, offsetMinutes: start.offsetMinutes)
    }

    private func corrected(_ former: EventTime) -> EventTime {
        times(showing: former.local).contains(former) ? former : time(showing: former.local)
    }

    /// Nobody can be asked here. So a repeated time means the first one, and a skipped time has the offset from before the gap.
    private func time(showing local: WallTime) -> EventTime {
        times(showing: local).first
            ?? EventTime(local: local, offsetMinutes: offsets(around: Int(local.seconds)).before / 60)
    }
}

extension Occasion {
    /// Reads `EventPlan.lines`. Nil also for a time that the clocks skip or repeat.
    package init?(lines: [String]) {
        let parts = (lines.first ?? "").dropFirst(2).split(separator: " (")
        guard parts.count == 2, let zone = try? ZoneTables.system.zone(ofEvent: String(parts[1].dropLast())) else {
            return nil
        }
        let times = parts[0].split(separator: " – ").map {
            zone.times(showing: String($0).replacing(" ", with: "T")) ?? []
        }
        guard (1...2).contains(times.count), times.allSatisfy({ $0.count == 1 }) else { return nil }
        self.init(
            start: times[0][0], end: times.dropFirst().first?[0], zone: zone.name,
            place: lines.dropFirst().first.map { String($0.dropFirst(2)) } ?? "", isWeekly: false)
    }
}
