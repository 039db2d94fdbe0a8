import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import TupleSpace
import ZoneInfo

/// Posts the next dates of weekly events. Like scheduled posts, it goes by the clock, because it must be punctual after an outage.
package struct WeeklyEvents {
    private static let perRound = 1_000

    private let posts: PostService

    package init(posts: PostService) { self.posts = posts }

    package var isDue: Bool {
        guard let now = posts.clock.certainNow else { return false }
        return posts.index.read { !$0.events.series(dueAt: now, limit: 1).isEmpty }
    }

    package func postNextDates(_ permit: JobPermit) async {
        let due = posts.index.read { $0.events.series(dueAt: permit.clockTime, limit: Self.perRound) }
        for id in due where !Task.isCancelled {
            await posts.log.attempt(to: "post the next date of a weekly event") {
                guard let handover = try await SeriesHandover(from: id, posts, permit) else { return }
                try await handover.pass(to: try next(after: handover.plan, in: id))
            }
        }
    }

    /// The first date that has not begun, and is no day off.
    private func next(after plan: EventPlan, in post: TupleID) throws -> EventPlan {
        let (zone, now) = (try ZoneTables.system.zone(plan.pattern.zone), posts.clock.now)
        var occasion = zone.repeating(plan.pattern, after: now)
        while plan.daysOff.reasons[occasion.start.day] != nil { occasion = zone.repeating(occasion, after: now) }
        var next = plan.date(at: occasion, following: post)
        next.edition = zone.edition
        return next
    }
}
