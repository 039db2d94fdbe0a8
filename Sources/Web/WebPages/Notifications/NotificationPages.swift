import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The page of notifications, grouped as in the Mastodon API.
struct NotificationPages: PageArea {
    /// The number of people with held notifications on the page. Others follow when these are accepted or rejected.
    private static let shownStrangers = 20

    let parts: PageParts

    private enum NotificationTab: String, CaseIterable {
        case all = "/notifications"
        case mentions = "/notifications/mentions"

        func label(_ say: Language) -> String { self == .all ? say("All") : say("Mentions") }

        var selection: NotificationSelection {
            var selection = NotificationSelection(for: .page)
            if self == .mentions { selection.kinds = SeenMentions.kinds }
            return selection
        }
    }

    func addRoutes(to routes: inout Routes) {
        for tab in NotificationTab.allCases {
            viewers.onPage(&routes, tab.rawValue, needs: .user) { try await notifications(tab, $0, $1, $2) }
        }
        routes.on(.post, "/notifications/clear") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            if let former = form["former"].flatMap(TupleID.init) {
                try await notifications.clearNotifications(of: user, upTo: NotificationID(former))
                return .redirect("/notifications")
            }
            let former = try await notifications.clearNotifications(of: user)
            let undo = FlashMessage.Undo(
                action: "/notifications/clear", fields: [.init(name: "former", value: "\(former)")])
            let notice = FlashMessage(viewer.say("Your notifications are cleared"), undo: undo)
            return try await flash.send(notice, with: .redirect("/notifications"), to: user, context)
        }
        // Servers of earlier versions lead here.
        viewers.onPage(&routes, "/notifications/cleared", needs: .user) { context, viewer, _ in
            let former = try context.query(allowing: "former")["former"] ?? ""
            let say = viewer.say
            var page = await frames.form(
                say("Your notifications are cleared"), viewer, action: "/notifications/clear", button: say("Undo"),
                hidden: [("former", former)])
            page.frame.path = WayBack.address(context)
            page.links = [.init(text: say("Go to the posts"), url: "/")]
            return .form(page)
        }
    }

    private func notifications(
        _ tab: NotificationTab, _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let wanted = try context.statusPage(limit: GatewayLimits.postsPerPage)
        let (say, service) = (viewer.say, notifications)
        let newest = service.newestNotification(of: user)
        let all = viewer.preferences.notifications
        var selection = tab.selection
        selection.kinds.formIntersection(all.kinds)
        let found = try await service.notificationGroups(
            of: user, only: selection, together: NotificationKind.grouped, wanted)
        let unread = service.unread.among(found.groups.map(\.latest), of: user.name)
        let back = tab.rawValue + (wanted.maxID.map { "?before=\($0)" } ?? "")
        var rows = try await rows(found.groups, unread: unread, back: back, viewer)
        try await addReply(to: &rows, of: found.groups, back: back, context, viewer)
        let isFirstPage = wanted.maxID == nil && wanted.minID == nil
        if isFirstPage, let newest {
            switch tab {
            case .all: await service.unread.readAll(upTo: newest, as: user)
            case .mentions: await service.unread.readMentions(upTo: newest, among: all, as: user)
            }
        }
        let posts = found.groups.compactMap(\.wholePost)
        await seenReports.readUnreported(posts, context, as: user)
        let requests = relationships.requestCount(to: user.name)
        let held = isFirstPage ? try await peopleWithHeldNotifications(for: user, viewer) : []
        var view = NotificationsView(
            frame: await frames.frame(
                tab == .all ? say("Notifications") : say("Mentions"), at: tab.rawValue, viewer, place: .notifications),
            tabs: NotificationTab.allCases.map {
                PageTab(url: $0.rawValue, label: $0.label(say), isCurrent: $0 == tab)
            },
            waiting: requests == 0 ? nil : say("\(requests) people want to follow you"),
            held: held, hasHeld: !held.isEmpty, rows: rows, canClear: tab == .all && !rows.isEmpty,
            emptyText: tab == .all
                ? say("Nothing yet. You will see here who replies to you, likes your posts or follows you.")
                : say("Nobody has mentioned you yet."),
            olderURL: try await address(of: tab, before: found.oldest, for: user))
        view.frame.seenURL = seenReports.address(forGroupPostsAmong: posts, viewer)
        return .page(view, template: "notifications")
    }

    /// Returns nil if there are no older notifications. The size of a page does not tell, because filters may have hidden some groups.
    private func address(of tab: NotificationTab, before id: NotificationID?, for user: SignedInUser) async throws
        -> String?
    {
        guard let id else { return nil }
        let older = try await notifications.notifications(
            of: user, only: tab.selection, StatusPage(limit: 1, maxID: id.tuple))
        return older.isEmpty ? nil : "\(tab.rawValue)?before=\(id)"
    }

    private func rows(
        _ groups: [ShownNotificationGroup], unread: Set<NotificationID>, back: String,
        _ viewer: Viewer
    ) async throws -> [NotificationsView.Row] {
        let parents = try await postLists.excerptedParents(
            groups.compactMap { $0.wholePost?.parentID }, viewer, in: .notifications)
        // A post may cause several notifications, but its id can be on a page only once.
        var shown: Set<TupleID> = []
        return groups.map { group in
            var row = NotificationsView.Row(isNew: unread.contains(group.latest.id))
            guard let status = group.wholePost, shown.insert(status.id).inserted else {
                row.summary = NotificationSummary(
                    group, notifications, decisions, relationships, clock, back: back, viewer)
                return row
            }
            let surroundings = PostSource.Surroundings(
                parent: status.parentID.flatMap { parents[$0] }, hidesTopic: true,
                cause: group.cause(viewer.say), replyURL: Self.adding("reply=\(status.originalID)", to: back))
            row.post = postLists.html(of: status, back: back, viewer, in: .notifications, surroundings)
            return row
        }
    }

    /// Adds a form below the post that the parameter `reply` names. The form leads to `replied`, which shows the new reply in its place.
    private func addReply(
        to rows: inout [NotificationsView.Row], of groups: [ShownNotificationGroup], back: String,
        _ context: RequestContext, _ viewer: Viewer
    ) async throws {
        let query = try context.query(allowing: "reply", "replied")
        guard let id = query["reply"] ?? query["replied"],
            let place = groups.firstIndex(where: { $0.wholePost?.id.description == id }),
            let status = groups[place].status
        else { return }
        let (reader, back) = (viewer.user?.reader, Self.adding("replied=\(id)", to: back))
        guard query["reply"] == nil else {
            rows[place].form = await postForms.replyForm(to: status, back: back, viewer)
            rows[place].form?.isOpen = true
            return
        }
        let thread = try await timelines.thread(
            around: status.id, before: nil, since: nil, upTo: (1, GatewayLimits.repliesPerPage), for: reader)
        for reply in thread.below
        where reply.account.name == reader?.name && reply.original.post.parent?.post == status.id {
            rows[place].post? += postLists.html(
                of: reply, back: back, viewer, in: nil, .init(isBelowParent: true, hidesTopic: true))
        }
    }

    private static func adding(_ parameter: String, to address: String) -> String {
        "\(address)\(address.utf8.contains(UInt8(ascii: "?")) ? "&" : "?")\(parameter)"
    }

    /// The people whose notifications are held until the user accepts them. For example, an admin limits their
    /// instance.
    private func peopleWithHeldNotifications(for user: SignedInUser, _ viewer: Viewer) async throws -> [FollowsView
        .Person]
    {
        let back = "/notifications"
        return try await notifications.notificationRequests(of: user).prefix(Self.shownStrangers).map {
            held in
            var person = peopleLists.personInList(held.account, back: back, viewer)
            person.follow = nil
            person.note = held.lastStatus?.excerpt(in: .notifications, viewer.say)
            var request = FollowRequestView(held.account, back: back, viewer)
            request.path = "/notifications/people/\(PercentCoding.encode(held.account.name.text))"
            person.request = request
            return person
        }
    }
}

struct NotificationsView: FramedView {
    /// A row has either a whole post or a summary.
    struct Row: Encodable, Sendable {
        /// Whether the notification was unread until now.
        var isNew: Bool
        var summary: NotificationSummary?
        var post: HTML?
        var form: PostFormView?
    }

    var frame: Frame
    var tabs: [PageTab]
    /// Says how many people wait for the reader to accept their follow; nil if nobody does.
    var waiting: String?
    /// The people whose notifications the reader must accept first.
    var held: [FollowsView.Person]
    var hasHeld: Bool
    var rows: [Row]
    var canClear: Bool
    var emptyText: String
    var olderURL: String?
}
