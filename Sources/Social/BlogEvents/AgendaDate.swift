import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace
import ZoneInfo

/// A date in an agenda or a calendar: an event's own, or another week of its series.
package struct AgendaDate: Sendable {
    /// The most calculated dates in one agenda. The earliest are kept.
    package static let mostCalculated = 600

    package let event: ShownEvent
    package let plan: EventPlan
    /// Whether this date is no post yet, so that it takes no answers.
    package let isCalculated: Bool

    package init(_ event: ShownEvent) { (self.event, plan, isCalculated) = (event, event.plan, false) }

    private init(_ event: ShownEvent, at occasion: Occasion) {
        (self.event, plan, isCalculated) = (event, event.plan.date(at: occasion, following: event.id), true)
    }

    /// The events and the other weeks of their series, by their start.
    static func all(of events: [ShownEvent], in database: BlogDatabase) -> [AgendaDate] {
        func sorted(_ dates: [AgendaDate]) -> [AgendaDate] {
            dates.sorted { ($0.plan.start.moment, $0.event.id) < ($1.plan.start.moment, $1.event.id) }
        }
        let now = database.clock.now
        let series = database.index.read { state in
            events.filter { $0.plan.occasion.isWeekly && state.events.willRepeat($0.id) }
        }
        let calculated = series.flatMap(otherWeeks).filter { $0.plan.lastMoment >= now }
        return sorted(events.map(AgendaDate.init) + sorted(calculated).prefix(mostCalculated))
    }

    /// A server that cannot read the zone's rules knows no other weeks. `WeeklyEvents` reports that.
    static func otherWeeks(of event: ShownEvent) -> [AgendaDate] {
        let plan = event.plan
        guard let zone = try? ZoneTables.system.zone(plan.pattern.zone) else { return [] }
        return (plan.skippedDays + plan.laterDays).map {
            AgendaDate(event, at: zone.occasion(like: plan.pattern, on: $0))
        }
    }
}
