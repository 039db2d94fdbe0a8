import MicroblogHTTP
import HTTPServer
import HTTPMessages
import Microblog
import TupleSpace

/// Redirects from the addresses that imported posts had at an earlier site on this domain.
struct OldLinkRoutes: PageArea {
    let parts: PageParts

    /// Adds Mastodon's ids of posts. The other old addresses have the form of a post's page, which looks for them itself.
    func addRoutes(to routes: inout Routes) {
        for path in ["/users/:user/statuses/:id", "/ap/users/:number/statuses/:id"] {
            routes.on(.get, path) { context in
                guard let response = try await redirect(fromOldLink: context, viewers.viewer(context)) else {
                    throw BlogError.noPost
                }
                return response
            }
        }
    }

    /// - Throws: the same error as for an unknown address, if the viewer may not read the post.
    func redirect(fromOldLink context: RequestContext, _ viewer: Viewer) async throws -> Response? {
        let user = context.parameter("user")
        guard
            let id = try await oldLinks.post(
                formerly: context.postID(), by: user.isEmpty ? nil : AccountName(user))
        else { return nil }
        let status = try await timelines.status(id, for: viewer.user?.reader)
        return Response(
            status: .movedPermanently,
            headers: [.location: PagePath.status(status), .cacheControl: "private, no-cache"])
    }

    /// An archive decides the id of an imported post. Under another member's name, that id could be one of that member's old addresses.
    func checkAuthor(of status: Status, _ context: RequestContext) throws {
        let user = context.parameter("user")
        guard !user.isEmpty, oldLinks.isImported(status.id) else { return }
        guard context.origin.localName(user)?.key == status.account.name.key else { throw BlogError.noPost }
    }
}
