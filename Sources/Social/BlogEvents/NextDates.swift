import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import TupleSpace

/// The little that the frame of a page shows of an event's date.
package struct NextDate: Equatable, Sendable {
    /// The event's post.
    package let id: TupleID
    package let title: String
    package let occasion: Occasion
    /// Whether this is a later week, which the post does not show.
    package let isCalculated: Bool

    package var start: EventTime { occasion.start }
}

/// Finds a user's first dates. Most pages ask, so only an event's first reader at this server reads its tuple and calculates its weeks.
struct NextDates: BlogService {
    let database: BlogDatabase
    let timelines: TimelineService

    func first(_ limit: Int, of user: SignedInUser) async throws -> [NextDate] {
        let now = clock.now
        let next = index.read { $0.events.agendas.next(of: user.name, at: now, limit: limit) }
        var dates: [NextDate] = []
        for upcoming in next.events {
            var known = upcoming.known
            if known == nil { known = try await read(upcoming.id, for: user, at: next.version) }
            guard let known, timelines.filtered([known.status], for: user.name).first?.filterTitle(in: .home) == nil
            else { continue }
            let weeks = (upcoming.isExpected ? 0 : 1)..<(upcoming.repeats ? known.dates.count : 1)
            for week in weeks where known.dates[week].lastMoment >= now {
                let start = known.dates[week].start.moment
                let place = dates.firstIndex { $0.start.moment > start } ?? dates.count
                guard place < limit else { break }
                let date = NextDate(
                    id: upcoming.id, title: known.title, occasion: known.dates[week], isCalculated: week > 0)
                dates.insert(date, at: place)
            }
        }
        return Array(dates.prefix(limit))
    }

    private func read(_ id: TupleID, for user: SignedInUser, at version: Int) async throws -> TitledEvent? {
        guard let event = try await timelines.statuses([id], for: user.reader).first.flatMap(ShownEvent.init) else {
            return nil
        }
        let later = AgendaDate.otherWeeks(of: event).map(\.plan).filter { !$0.isCancelled }
        let titled: TitledEvent = (
            event.title, ([event.plan] + later).map(\.occasion), event.status.changed { $0.filters = [] }
        )
        index.read { $0.events.agendas.remember(titled, readAt: version) }
        return titled
    }
}
