import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import TupleSpace
import ZoneInfo

/// Keeps coming events at their local times when the rules of their zones change. See docs/decisions/time-zones.md.
///
/// It goes through the events again and again, because a restore or a server with older rules can bring a wrong one at any time.
package final class EventCorrector {
    private let posts: PostService
    private let tables: ZoneTables
    private var cursor = AgendaCursor()
    private var wrong: [TupleID] = []

    package init(posts: PostService, tables: ZoneTables = .system) {
        self.posts = posts
        self.tables = tables
    }

    /// Examines the next events.
    /// - Returns: whether any needs a correction.
    package func search() -> Bool {
        let now = posts.clock.now
        // An event that seems to have ended may not have by the new rules.
        let events = posts.index.read { $0.events.plans(endingAfter: now - .days(1), from: &cursor) }
        wrong = events.filter { corrected($0.plan, at: now) != nil }.map(\.post)
        return !wrong.isEmpty
    }

    /// Corrects the events that the last search has found.
    package func correct(_ permit: JobPermit) async {
        for id in wrong where !Task.isCancelled {
            await posts.log.attempt(to: "keep an event at its local time") {
                try await posts.correctEvent(id, permit) { corrected($0, at: posts.clock.now) }
            }
        }
    }

    private func corrected(_ plan: EventPlan, at now: WallTime) -> EventPlan? {
        try? tables.zone(plan.occasion.zone).corrected(plan, at: now)
    }
}
