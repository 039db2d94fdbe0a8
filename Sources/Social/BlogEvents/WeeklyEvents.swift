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
                let usual = handover.plan.usual ?? handover.plan.occasion
                let zone = try ZoneTables.system.zone(usual.zone)
                try await handover.pass(
                    to: EventPlan(zone.repeating(usual, after: posts.clock.now), edition: zone.edition))
            }
        }
    }
}
