import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleSpace

/// Responds with the page of a list of posts that a request asks for.
struct TimelinePager: APIPart {
    let parts: APIParts

    /// - Parameter owner: the owner of a personal list, which some applications may read although they may not read posts for the user. Nil for other lists.
    func list(_ call: Call, _ selection: PostSelection, of owner: SignedInUser? = nil) async throws -> Response {
        // Mastodon does not have this parameter. The list then contains everything that was posted at any server before the request.
        if call.parameters["consistency"] == "linearizable" { try await view.catchUp(.linearizable) }
        let (wanted, reader) = (try call.parameters.page(), owner?.reader ?? call.reader)
        let page = try await timelines.statuses(selection, wanted, for: reader)
        let hasOlder =
            if wanted.minID != nil, let oldest = page.oldest {
                try timelines.hasPosts(in: selection, before: oldest, for: reader)
            } else {
                page.hasMore
            }
        return call.respond(
            page.statuses.map(call.entities.status), oldest: page.oldest, newest: page.newest, hasOlder: hasOlder)
    }
}

extension APIPart {
    var pager: TimelinePager { TimelinePager(parts: parts) }
}
