import BlogText
import Federation
import TupleSpace
import ZoneInfo

extension EventPlan {
    /// An event of another instance, in the zone that it names. If that is no known place, the offset of its start counts.
    package init(remote event: NoteEvent) {
        let rules = event.zone.flatMap {
            $0.contains("/") && !$0.hasPrefix("Etc/") ? try? ZoneTables.system.zone($0) : nil
        }
        func time(_ sent: NoteEvent.Time) -> EventTime {
            let written = WallTime(milliseconds: sent.milliseconds)
            guard let rules else { return EventTime(written, offsetMinutes: event.start.offsetMinutes ?? 0) }
            let seconds = Int(written.seconds)
            guard sent.offsetMinutes == nil else {
                return EventTime(written, offsetMinutes: rules.offset(at: seconds) / 60)
            }
            let offset =
                rules.moments(showing: seconds).first.map { seconds - $0 } ?? rules.offsets(around: seconds).before
            return EventTime(local: written, offsetMinutes: offset / 60)
        }
        let start = time(event.start)
        let end = event.end.map(time).flatMap { $0.moment > start.moment ? $0 : nil }
        let zone = rules?.name ?? (start.offsetMinutes == 0 ? "UTC" : start.offsetText)
        self.init(
            Occasion(start: start, end: end, zone: zone, place: PostRules.plain(title: event.place), isWeekly: false))
        isCancelled = event.isCancelled
    }
}

extension PostDetails {
    /// The event that readers see, whether it is local or remote. Only `event` takes answers.
    package var shownEvent: EventPlan? { event ?? remoteEvent }
}
