import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import TupleSpace

/// Tells people of coming events that a suspension or a group's deletion hides, and of their return.
///
/// It goes through the events again and again, so it covers every way to those states, also commands and restores.
package final class HiddenEvents {
    private let posts: PostService
    private var cursor = AgendaCursor()
    private var found: [TupleID] = []

    package init(posts: PostService) { self.posts = posts }

    /// Examines the next events.
    /// - Returns: whether anybody must be told.
    package func search() -> Bool {
        found = posts.index.read { state in
            state.events.plans(endingAfter: posts.clock.now, from: &cursor).filter {
                $0.plan.isHidden != state.events.isHidden($0.post)
            }.map(\.post)
        }
        return !found.isEmpty
    }

    package func tell(_ permit: JobPermit) async throws {
        for id in found {
            let (isHidden, wasHidden) = posts.index.read {
                ($0.events.isHidden(id), $0.details(of: id)?.event?.isHidden)
            }
            guard wasHidden == !isHidden else { continue }
            try await EventNotices(database: posts.database).tellListeners(of: id, isGone: isHidden)
            try await posts.correctEvent(id, permit) { former in
                var plan = former
                plan.isHidden = isHidden
                return plan
            }
        }
    }
}
