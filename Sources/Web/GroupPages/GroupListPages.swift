import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// The user's groups, the one with the newest post first, and the groups that they can join.
struct GroupListPages: PageArea {
    let parts: PageParts
    private var news: GroupNews { notifications.groups }

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/groups", needs: .user) { context, viewer, user in
            let (say, window) = (viewer.say, try ListWindow(context, at: "/groups"))
            let own = window.offset > 0 ? [] : groups.groups(of: user)
            let others = groups.otherGroups(for: user)
            let found = (others.filter(\.isAskedBack) + others.filter { !$0.isAskedBack })
                .filter { window.matches($0.label.shownTitle(say)) }
            let view = GroupListView(
                frame: await frames.frame(say("Groups"), at: "/groups", viewer, place: .groups),
                // The list must work without a majority.
                mayCreate: (try? await groups.mayCreate(user)) ?? false,
                hasSearch: own.count + others.count > ListWindow.size, sought: window.sought,
                own: try await entries(own.filter { window.matches($0.label.shownTitle(say)) }, user, say),
                others: window.shown(of: found).map { GroupCard($0, say) }, hasOthers: !found.isEmpty,
                pager: window.pager(count: found.count))
            return .page(view, template: "groups")
        }
    }

    private func entries(_ own: [BlogGroup], _ user: SignedInUser, _ say: Language) async throws -> [GroupListView
        .Entry]
    {
        var entries: [(newest: TupleID, entry: GroupListView.Entry)] = []
        for group in own {
            let newest = try await timelines.statuses(.group(group.id), StatusPage(limit: 1), for: user.reader).statuses
                .first
            let entry = GroupListView.Entry(
                card: GroupCard(group, say), unread: Frames.badge(news.unread(in: group.id, of: user.name), say),
                last: newest.map { lastPost($0, say) })
            entries.append((newest?.id ?? .zero, entry))
        }
        return entries.sorted { $0.newest > $1.newest }.map(\.entry)
    }

    private func lastPost(_ status: Status, _ say: Language) -> GroupListView.LastPost {
        let time = clock.time(of: status.id)
        return .init(
            author: status.account.plainName, excerpt: status.excerpt(in: .home, say), iso: Timestamp.iso8601(time),
            relative: say.time(time, now: clock.now))
    }
}

struct GroupListView: FramedView {
    struct LastPost: Encodable, Sendable {
        var author: String
        var excerpt: String
        var iso: String
        var relative: String
    }

    struct Entry: Encodable, Sendable {
        var card: GroupCard
        /// The number of unread posts, or nil if there are none.
        var unread: String?
        var last: LastPost?
    }

    var frame: Frame
    var mayCreate: Bool
    var hasSearch: Bool
    var sought: String
    var own: [Entry]
    var others: [GroupCard]
    var hasOthers: Bool
    var pager: ListWindow.Pager?
}
