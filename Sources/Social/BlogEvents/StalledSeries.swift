import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import TupleSpace

/// Tells the organizers of a weekly event as soon as its author can no longer post the next date, because its later weeks leave all
/// calendars at that moment. The series itself ends only when that date is due, so it goes on if the author returns before.
///
/// It goes through the events again and again, so it covers every way to that state, also commands and restores.
package final class StalledSeries {
    private let database: BlogDatabase
    private let posts: PostService
    private var cursor = AgendaCursor()
    private var found: [TupleID] = []

    package init(posts: PostService) { (database, self.posts) = (posts.database, posts) }

    /// Examines the next events.
    /// - Returns: whether one has stalled, or goes on again.
    package func search() -> Bool {
        found = posts.index.read { state in
            state.events.plans(endingAfter: posts.clock.now, from: &cursor).filter {
                $0.plan.isStalled != Self.isStalled($0.post, $0.plan, state)
            }.map(\.post)
        }
        return !found.isEmpty
    }

    package func tell(_ permit: JobPermit) async throws {
        for id in found {
            let change: Bool? = posts.index.read { state in
                guard let plan = state.details(of: id)?.event else { return nil }
                return plan.isStalled == Self.isStalled(id, plan, state) ? nil : !plan.isStalled
            }
            guard let isStalled = change else { continue }
            try await SeriesEnd(of: id, database)?.setTold(isStalled)
            try await posts.correctEvent(id, permit) { former in
                var plan = former
                plan.isStalled = isStalled
                return plan
            }
        }
    }

    /// `HiddenEvents` tells of the events that a suspension or a group's deletion hides. If the author was the only owner,
    /// the notice must wait until the group has passed to somebody else.
    private static func isStalled(_ id: TupleID, _ plan: EventPlan, _ state: BlogIndex.State) -> Bool {
        plan.occasion.isWeekly && !state.events.willRepeat(id) && !state.events.isHidden(id)
            && !state.events.organizers(of: id).isEmpty
    }
}
