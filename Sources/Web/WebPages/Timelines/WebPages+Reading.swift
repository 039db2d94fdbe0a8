import HTTPServer
import MicroblogHTTP
import HTTPTypes
import HummingbirdCore
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The home page, bookmarks and likes.
extension WebPages {
    func addReading(to routes: inout Routes) {
        onPage(&routes, "/home", needs: .user) { context, viewer, _ in try await home(context, viewer) }
        onPage(&routes, "/bookmarks", needs: .user) { context, viewer, _ in try await bookmarks(context, viewer) }
        onPage(&routes, "/favourites", needs: .user) { context, viewer, _ in try await likes(context, viewer) }
    }

    /// The page of posts that the address asks for.
    static func page(_ context: RequestContext) throws -> StatusPage {
        let query = try context.query(allowing: "before", "after")
        guard query["before"] == nil || query["after"] == nil else {
            throw APIError.malformed("either 'before' or 'after' can be given, not both")
        }
        func id(_ name: String) throws(APIError) -> UInt64? {
            guard let text = query[name] else { return nil }
            guard let id = UInt64(text) else { throw .malformed("'\(name)' is a post's id") }
            return id
        }
        return StatusPage(limit: GatewayLimits.postsPerPage, maxID: try id("before"), minID: try id("after"))
    }

    private func home(_ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        let say = viewer.say
        var view = try await list(.home, say("Home"), at: "/home", .home, context, viewer)
        view.emptyText = say("Nothing yet. Follow people and topics to see their posts here.")
        if view.newerURL == nil {
            view.form = PostFormView(back: "/home", viewer: viewer)
            view.newcomer = newcomer(viewer)
            addActivity(to: &view, nil, viewer.user?.name)
        }
        return page(view, template: "timeline")
    }

    private func bookmarks(_ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        let say = viewer.say
        var view = try await list(.bookmarks, say("Bookmarks"), at: "/bookmarks", .bookmarks, context, viewer)
        view.subheading = say("Only you can see them")
        view.emptyText = say("Nothing yet. Press Bookmark below a post to find it here again.")
        return page(view, template: "timeline")
    }

    private func likes(_ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        var view = try await list(.favourites, viewer.say("Likes"), at: "/favourites", .likes, context, viewer)
        view.emptyText = viewer.say("Nothing yet. Posts that you like will be here.")
        return page(view, template: "timeline")
    }

    func list(
        _ selection: PostSelection, _ heading: String, at path: String, _ place: Frame.Place?,
        _ context: RequestContext, _ viewer: Viewer
    ) async throws -> TimelineView {
        var wanted = try Self.page(context)
        var found = try await microblog.timelines.statuses(selection, wanted, for: viewer.user?.name)
        if wanted.minID != nil, !found.hasMore {
            // There are no newer posts, so show the first page.
            wanted = StatusPage(limit: wanted.limit)
            found = try await microblog.timelines.statuses(selection, wanted, for: viewer.user?.name)
        }
        let isNewest = wanted.maxID == nil && wanted.minID == nil
        var view = TimelineView(
            frame: await frame(heading, at: path, viewer, place: place), heading: heading, emptyText: "",
            newestURL: path,
            posts: try await list(
                found.statuses, back: Self.address(context), viewer, in: selection.place),
            newerURL: isNewest ? nil : found.newest.map { "\(path)?after=\($0)" } ?? path,
            olderURL: found.hasMore || wanted.minID != nil ? found.oldest.map { "\(path)?before=\($0)" } : nil)
        if isNewest, let live = LiveList(selection) { view.stream = live.address(from: found.newest) }
        return view
    }
}
