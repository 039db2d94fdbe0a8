import HTTPServer
import HTTPMessages
import Localization
import Microblog

/// The federated timeline: the public posts of this site and of all others that it knows. Visitors do not get it.
struct FederatedTimelinePages: PageArea {
    private static let path = "/federated"

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, Self.path, needs: .user) { context, viewer, user in
            let (path, say) = (Self.path, viewer.say)
            let found = try await TimelinePage(
                .some(PostConditions(from: .any)), try context.statusPage(), timelines, user.reader)
            var view = TimelineView(
                frame: await frames.frame(say("All instances"), at: path, viewer, place: .everyone),
                heading: say("Latest posts"),
                emptyText: say("Nobody has said anything yet. You could be the first."), path: path, page: found,
                posts: try await postLists.html(found.statuses, back: WayBack.address(context), viewer, in: .public))
            view.scopes = Self.scopes(at: path, viewer)
            return .page(view, template: "timeline")
        }
    }

    /// The tabs between the local and the federated timeline; nil if the viewer has only the first.
    static func scopes(at current: String, _ viewer: Viewer) -> TimelineView.Scopes? {
        guard viewer.user != nil, viewer.isFederated else { return nil }
        let tabs = [(viewer.latestPostsPath, viewer.say("This site")), (path, viewer.say("All instances"))]
        return .init(tabs: tabs.map { PageTab(url: $0, label: $1, isCurrent: $0 == current) })
    }
}
