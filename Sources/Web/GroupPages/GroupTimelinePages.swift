import EventPages
import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// A group's posts, below its next events and the post form.
struct GroupTimelinePages: PageArea {
    let parts: PageParts
    private var news: GroupNews { notifications.groups }
    private var nextEvents: NextEvents { NextEvents(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, GroupPage.posts.pattern, needs: .user) {
            .page(try await view($0, $1, $2), template: "group")
        }
    }

    private func view(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> GroupView {
        let (group, say) = (try heads.group(context, for: user), viewer.say)
        let page = group.mayRead ? try await timelineViews.page(of: .group(group.id), context, viewer) : nil
        let unread = news.unread(in: group.id, of: user.name)
        if let page { await seenReports.readUnreported(on: page, of: group.id, context, as: user) }
        // The frame counts the unread groups, so it is made after that.
        var view = GroupView(
            frame: await heads.frame(of: group, on: .posts, viewer), head: heads.head(of: group, on: .posts, say))
        guard let page else { return view }
        view.timeline = try await timelineViews.view(page, of: .group(group.id), in: view.frame, context, viewer)
        view.frame.seenURL = view.timeline?.frame.seenURL
        guard page.isNewest else { return view }
        let top = posts.groupPins.posts(in: group.id).first?.rawValue ?? view.timeline?.firstPosts.first
        view.events = try await nextEvents.html(inTopic: group.id.topic, mayPost: group.mayPost, below: top, viewer)
        view.pinned = try await timelineViews.pinnedPosts(in: group.id, context, viewer)
        view.hasPinned = !view.pinned.isEmpty
        view.unreadPosts = Frames.badge(unread, say)
        view.isReadOnly = group.isMember && !group.mayPost
        if group.mayPost { view.form = await postForms.form(in: group, viewer) }
        return view
    }
}

struct GroupView: FramedView {
    var frame: Frame
    var head: GroupHead
    /// Nil if the viewer may know of the group, but not read it.
    var timeline: TimelineView?
    var events: HTML = ""
    var pinned: [HTML] = []
    var hasPinned = false
    var form: PostFormView?
    /// Whether the viewer is a member who may not post.
    var isReadOnly = false
    /// The number of posts that were unread until now, or nil if there were none.
    var unreadPosts: String?
}
