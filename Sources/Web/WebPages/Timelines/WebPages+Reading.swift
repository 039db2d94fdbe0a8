import HTTPServer
import MicroblogHTTP
import HTTPTypes
import HummingbirdCore
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The home page, bookmarks and notifications.
extension WebPages {
    func addReading(to routes: inout Routes) {
        onPage(&routes, "/home", needs: .user) { context, viewer, _ in try await home(context, viewer) }
        onPage(&routes, "/bookmarks", needs: .user) { context, viewer, _ in try await bookmarks(context, viewer) }
        onPage(&routes, "/notifications", needs: .user) { try await notifications($0, $1, $2) }
        routes.on(.post, "/notifications/clear") { context in
            let (form, viewer, user) = try await submitted(context)
            if let former = form["former"].flatMap(UInt64.init) {
                try await microblog.notifications.clearNotifications(of: user, upTo: former)
                return .redirect("/notifications")
            }
            let former = try await microblog.notifications.clearNotifications(of: user)
            let undo = FlashMessage.Undo(
                action: "/notifications/clear", fields: [.init(name: "former", value: "\(former)")])
            let notice = FlashMessage(viewer.say("Your notifications are cleared"), undo: undo)
            return try await send(notice, with: .redirect("/notifications"), to: user, context)
        }
        // Servers of earlier versions lead here.
        onPage(&routes, "/notifications/cleared", needs: .user) { context, viewer, _ in
            let former = try context.query(allowing: "former")["former"] ?? ""
            let say = viewer.say
            var page = await form(
                say("Your notifications are cleared"), viewer, action: "/notifications/clear", button: say("Undo"),
                hidden: [("former", former)])
            page.frame.path = Self.address(context)
            page.links = [.init(text: say("Go to the posts"), url: "/")]
            return show(page)
        }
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
        }
        return page(view, template: "timeline")
    }

    private func bookmarks(_ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        let say = viewer.say
        var view = try await list(.bookmarks, say("Bookmarks"), at: "/bookmarks", nil, context, viewer)
        view.subheading = say("Only you can see them")
        view.emptyText = say("Nothing yet. Press Bookmark below a post to find it here again.")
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

    // MARK: - Notifications

    private func notifications(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let wanted = try Self.page(context)
        let say = viewer.say
        let newest = microblog.notifications.newestNotification(of: user)
        let found = try await microblog.notifications.notifications(of: user, wanted)
        let former = microblog.notifications.markers(of: user)[.notifications]?.lastRead ?? 0
        let now = microblog.clock.now
        let notices = found.map { notice in
            let (id, post) = (notice.notification.id, notice.status?.original)
            let time = microblog.clock.time(of: TupleID(id))
            let isByFormerUser = notice.report?.isByFormerUser ?? false
            // The moderators of another instance have no page here.
            let hasPage = !isByFormerUser && notice.report?.server == nil
            let name = notice.account.displayName ?? notice.account.handle.text
            let isDirect = post?.post.visibility == .direct && notice.notification.kind == .mention
            let isAsked =
                notice.notification.kind == .followRequest
                && microblog.relationships.relationship(of: user.name, to: notice.account.name).isAsked
            let federationNotice = microblog.notifications.federationNotice(notice.notification)
            return NotificationsView.Notice(
                sentence: federationNotice.map { say($0.phrase) },
                kind: notice.notification.kind.icon,
                name: isByFormerUser ? say("Somebody whose account is deleted") : name,
                fullName: notice.account.name.isRemote && name != notice.account.handle.text
                    ? notice.account.handle.text : nil,
                url: hasPage ? PagePath.person(notice.account.name) : nil, face: Avatar.url(of: notice.account),
                what: isDirect
                    ? say("wrote to you privately:")
                    : Self.words(notice.notification.kind, isAnswer: post?.post.parent != nil, say),
                isPrivate: post?.post.visibility.isClosed ?? false,
                postURL: post.map { isDirect ? "/messages/post/\($0.id)" : PagePath.post($0.id, by: $0.account.name) }
                    ?? notice.report.map { _ in "/moderation" },
                language: post?.post.details.language,
                excerpt: notice.status?.excerpt(in: .notifications, say)
                    ?? notice.report.map { "@\($0.name) \($0.comment.prefix(200))" },
                iso: Timestamp.iso8601(milliseconds: time),
                relative: say.time(time, now: now), isNew: id > former,
                request: isAsked ? FollowRequestView(notice.account, back: Self.address(context), viewer) : nil)
        }
        // Opening the first page marks all notifications as read. This includes those that filters hide, which would otherwise stay unread for ever.
        if wanted.maxID == nil, wanted.minID == nil, let newest, newest > former {
            _ = try? await microblog.notifications.setMarker(.notifications, to: newest, as: user)
        }
        let older = found.count < wanted.limit ? nil : found.last.map { "/notifications?before=\($0.notification.id)" }
        let requests = microblog.relationships.requestCount(to: user.name)
        let held = wanted.maxID == nil ? try await peopleWithHeldNotifications(for: user, viewer) : []
        let view = NotificationsView(
            frame: await frame(say("Notifications"), at: "/notifications", viewer, place: .notifications),
            token: viewer.formToken, waiting: requests == 0 ? nil : say("\(requests) people want to follow you"),
            held: held, hasHeld: !held.isEmpty, notices: notices, hasNotices: !notices.isEmpty, olderURL: older)
        return page(view, template: "notifications")
    }

    private static func words(_ kind: BlogIndex.Notification.Kind, isAnswer: Bool, _ say: Language) -> String {
        switch kind {
        case .mention: isAnswer ? say("replied:") : say("mentioned you:")
        case .favourite: say("liked your post:")
        case .boost: say("boosted your post:")
        case .follow: say("followed you")
        case .followRequest: say("wants to follow you")
        case .status: say("posted:")
        case .update: say("edited a post that you boosted:")
        case .quote: say("quoted your post:")
        case .quotedUpdate: say("edited a post that you quoted:")
        case .poll: say("made a poll that has ended:")
        case .report: say("reported:")
        // These have a sentence of their own.
        case .severed, .undelivered: ""
        }
    }
}

extension BlogIndex.Notification.Kind {
    fileprivate var icon: String {
        switch self {
        case .mention: "reply"
        case .favourite: "like"
        case .boost: "boost"
        case .follow, .followRequest: "person"
        case .status, .update: "notifications"
        case .quote, .quotedUpdate: "quote"
        case .poll: "poll"
        case .report, .severed, .undelivered: "warning"
        }
    }
}

struct NotificationsView: FramedView {
    struct Notice: Sendable {
        /// The whole text of a notification that no person caused.
        var sentence: String?
        /// The icon's name.
        var kind: String
        var name: String
        /// The full name of a remote user, who may have the same display name as a local user.
        var fullName: String?
        var url: String?
        var face: String
        var what: String
        /// Whether only some people may read the post.
        var isPrivate: Bool
        var postURL: String?
        var language: String?
        var excerpt: String?
        var iso: String
        var relative: String
        /// Whether the notification came after the reader's last visit.
        var isNew: Bool
        /// The buttons for somebody who still waits for the reader to accept their follow.
        var request: FollowRequestView?
    }

    var frame: Frame
    var token: String
    /// Says how many people wait for the reader to accept their follow; nil if nobody does.
    var waiting: String?
    /// The people whose notifications the reader must accept first.
    var held: [FollowsView.Person]
    var hasHeld: Bool
    var notices: [Notice]
    var hasNotices: Bool
    var olderURL: String?
}
