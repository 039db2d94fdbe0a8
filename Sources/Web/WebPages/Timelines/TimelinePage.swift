import Microblog
import TupleSpace

/// A part of a timeline. Its neighbours begin exactly at its bounds, even if all its posts are deleted or filtered.
package struct TimelinePage {
    let statuses: [Status]
    package let isNewest: Bool
    let hasOlder: Bool
    package let newest: TupleID?
    let oldest: TupleID?

    init(
        _ selection: PostSelection, _ wanted: StatusPage, _ timelines: TimelineService, _ reader: Reader?
    ) async throws {
        let list = try await timelines.statuses(selection, wanted, for: reader)
        statuses = list.statuses
        if let after = wanted.minID {
            // The reader comes from older posts.
            (isNewest, hasOlder) = (!list.hasMore, true)
            (newest, oldest) = (list.newest ?? after, list.oldest ?? (after < .max ? after.next : after))
        } else {
            (isNewest, hasOlder) = (wanted.maxID == nil, list.hasMore)
            (newest, oldest) = (list.newest ?? wanted.maxID.map { $0 > .zero ? $0.previous : $0 }, list.oldest)
        }
    }
}
