import HTMLTemplates
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import RichText
import TupleSpace

/// Announcements as members see them: the newest unread one above their timelines, and all on a page.
extension WebPages {
    private static let suggestedReactions = ["👍", "❤️", "🎉"]

    func addAnnouncements(to routes: inout Routes) {
        onPage(&routes, "/announcements", needs: .user) { await announcementsPage($1, $2, .none) }
        routes.on(.post, "/announcements") { context in
            let (form, viewer, user) = try await submitted(context)
            let id = try form.id("id") ?? .zero
            do {
                if let name = form["add"] ?? form["remove"] {
                    try await microblog.announcements.react(to: id, with: name, form["add"] != nil, as: user)
                    return .redirect("\(Self.own(form["back"]))#announcement-\(id)")
                }
                try await microblog.announcements.dismiss(id, as: user)
                return .redirect(Self.own(form["back"]))
            } catch let error as BlogError where [.invalid, .notFound].contains(error.kind) {
                return await announcementsPage(viewer, user, .problem(viewer.say(error.phrase)))
            }
        }
    }

    func announcements(for viewer: Viewer, onTimeline: Bool) -> Frame.Announcements? {
        guard let name = viewer.user?.name else { return nil }
        let (all, unread) = microblog.announcements.counts(for: name)
        guard unread > 0 else { return all > 0 ? Frame.Announcements() : nil }
        let newest = onTimeline ? microblog.announcements.current(for: .member(name)).last { !$0.isRead } : nil
        return Frame.Announcements(unread: viewer.say.number(unread), newest: newest.map { view(of: $0, viewer) })
    }

    func view(of shown: ShownAnnouncement, _ viewer: Viewer) -> AnnouncementView {
        let (announcement, say) = (shown.announcement, viewer.say)
        let used = shown.reactions.map { reaction in
            AnnouncementView.Reaction(
                name: reaction.name, total: say.number(reaction.count), isOwn: reaction.isOwn,
                picture: reaction.picture.flatMap { viewer.shown([CustomEmoji(reaction.name, url: $0)]).first?.url })
        }
        let unused = Self.suggestedReactions.filter { name in !used.contains { $0.name == name } }
        return AnnouncementView(
            id: announcement.id.description, source: announcement.text,
            html: renderer(of: announcement.text).html(
                ofMarkdown: announcement.text, emoji: viewer.shown(microblog.announcements.emoji(in: announcement))),
            date: say.date(microblog.clock.time(of: announcement.id)),
            end: announcement.end.map { say("Ends on \(say.date($0))") }, isRead: shown.isRead,
            reactions: used + unused.prefix(BlogLimits.announcementReactions - used.count).map { .init(name: $0) })
    }

    private func announcementsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let all = AnnouncementsView(
            frame: await frame(viewer.say("Announcements"), at: "/announcements", viewer), problem: outcome.problem,
            items: microblog.announcements.current(for: user.reader).reversed().map { view(of: $0, viewer) })
        return page(all, template: "announcements", status: outcome.status)
    }
}

extension Frame {
    struct Announcements: Encodable, Sendable {
        /// The number of unread announcements, or nil if there are none.
        var unread: String?
        /// The newest unread one, on timelines.
        var newest: AnnouncementView?
    }
}

struct AnnouncementView: Encodable, Sendable {
    struct Reaction: Encodable, Sendable {
        var name: String
        /// Nil for a suggestion.
        var total: String?
        var isOwn = false
        var picture: String?
    }

    var id, source: String
    var html: HTML
    var date: String
    var end: String?
    var isRead: Bool
    var reactions: [Reaction]
}

struct AnnouncementsView: FramedView {
    var frame: Frame
    var problem: String?
    var items: [AnnouncementView]
}
