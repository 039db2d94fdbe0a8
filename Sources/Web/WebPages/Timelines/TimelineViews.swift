import HTMLTemplates
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Makes the parts that pages with a timeline share.
package struct TimelineViews: PagePart {
    package let parts: PageParts

    /// The page of the selected posts that the address asks for.
    func view(
        _ selection: PostSelection, _ heading: String, at path: String, _ place: Frame.Place?,
        _ context: RequestContext, _ viewer: Viewer
    ) async throws -> TimelineView {
        let found = try await page(of: selection, context, viewer)
        let frame = await frames.frame(heading, at: path, viewer, place: place)
        return try await view(found, of: selection, in: frame, context, viewer)
    }

    package func page(of selection: PostSelection, _ context: RequestContext, _ viewer: Viewer) async throws
        -> TimelinePage
    {
        try await TimelinePage(selection, try context.statusPage(), timelines, viewer.user?.reader)
    }

    package func view(
        _ found: TimelinePage, of selection: PostSelection, in frame: Frame, _ context: RequestContext, _ viewer: Viewer
    ) async throws -> TimelineView {
        var statuses = found.statuses
        if case .home = selection { statuses.removeAll { !viewer.preferences.showsOnHome($0, to: viewer.user?.name) } }
        var isOnGroupPage = false
        if case .group(let id) = selection {
            isOnGroupPage = true
            let pinned = posts.groupPins.posts(in: id)
            statuses.removeAll { pinned.contains($0.id) }
        }
        var view = TimelineView(
            frame: frame, heading: frame.title, emptyText: "", path: frame.path, page: found,
            posts: try await postLists.html(
                statuses, back: WayBack.address(context), viewer, in: selection.place, isOnGroupPage: isOnGroupPage))
        view.begin(with: statuses)
        if found.isNewest, let live = LiveList(selection) { view.stream = live.address(from: found.newest) }
        switch selection {
        case .home: seenReports.addUnread(among: statuses, in: nil, to: &view, viewer)
        case .group(let id): seenReports.addUnread(among: statuses, in: id, to: &view, viewer)
        default: view.frame.seenURL = seenReports.address(forGroupPostsAmong: statuses, viewer)
        }
        return view
    }

    /// They have a list of their own, because the script relies on the timeline's order.
    package func pinnedPosts(in group: GroupID, _ context: RequestContext, _ viewer: Viewer) async throws -> [HTML] {
        let ids = posts.groupPins.posts(in: group)
        guard !ids.isEmpty else { return [] }
        return try await timelines.statuses(ids, for: viewer.user?.reader).map {
            postLists.html(
                of: $0, back: WayBack.address(context), viewer, in: PostSelection.group(group).place,
                .init(isOnGroupPage: true, isPinned: true))
        }
    }

    /// Home and the user's lists, each one press from the others; nil if the user has no list.
    func listTabs(of user: SignedInUser, at current: String, _ say: Language) -> TimelineView.Scopes? {
        let lists = relationships.lists(of: user.name).map { (PagePath.list($0), $0.title) }
        guard !lists.isEmpty else { return nil }
        let tabs = [("/home", say("Home"))] + lists
        return .init(tabs: tabs.map { PageTab(url: $0, label: $1, isCurrent: $0 == current) })
    }

    /// Adds the topics and people of the whole site. On phones they stand below the posts, so a person's page leaves
    /// them out: they would seem to belong to that person. So would the people on the page of a topic.
    /// - Parameter timeline: nil for the home page.
    func addActivity(to view: inout TimelineView, _ timeline: Timeline?, _ reader: Reader?) {
        if case .user = timeline { return }
        let count = timeline == nil ? GatewayLimits.recentPostsOnHome : GatewayLimits.recentPosts
        let activity = timelines.activity(inNewest: count, for: reader, withAuthors: timeline == .everyone)
        func entry(_ entry: Activity.Entry, _ path: String?, _ isCurrent: Bool) -> TimelineView.Entry? {
            path.map { .init(name: String(entry.name.prefix(64)), url: $0, count: entry.posts, isCurrent: isCurrent) }
        }
        view.topics = activity.topics.prefix(14).compactMap {
            entry($0, PagePath.topic($0.name), timeline == .topic($0.name))
        }
        if timeline == .everyone {
            view.users = activity.users.prefix(10).compactMap {
                entry($0, PagePath.person(AccountName($0.name)), false)
            }
        }
        (view.hasTopics, view.hasUsers) = (!view.topics.isEmpty, !view.users.isEmpty)
    }
}

extension PagePart {
    package var timelineViews: TimelineViews { TimelineViews(parts: parts) }
}
