import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import RichText
import TupleSpace

/// Prepares announcements for the frame, and for the pages that list them.
package struct AnnouncementViews: PagePart {
    private static let suggestedReactions = ["👍", "❤️", "🎉"]

    package let parts: PageParts

    func announcements(for viewer: Viewer, onTimeline: Bool) -> Frame.Announcements? {
        guard let name = viewer.user?.name else { return nil }
        let (all, unread) = announcements.counts(for: name)
        guard unread > 0 else { return all > 0 ? Frame.Announcements() : nil }
        let newest = onTimeline ? announcements.current(for: .member(name)).last { !$0.isRead } : nil
        return Frame.Announcements(unread: viewer.say.number(unread), newest: newest.map { view(of: $0, viewer) })
    }

    package func view(of shown: ShownAnnouncement, _ viewer: Viewer) -> AnnouncementView {
        let (announcement, say) = (shown.announcement, viewer.say)
        let used = shown.reactions.map { reaction in
            AnnouncementView.Reaction(
                name: reaction.name, total: say.number(reaction.count), isOwn: reaction.isOwn,
                picture: reaction.picture.flatMap { viewer.shown([CustomEmoji(reaction.name, url: $0)]).first?.url })
        }
        let unused = Self.suggestedReactions.filter { name in !used.contains { $0.name == name } }
        return AnnouncementView(
            id: announcement.id.description, source: announcement.text,
            html: accounts.renderer(of: announcement.text).html(
                ofMarkdown: announcement.text, emoji: viewer.shown(announcements.emoji(in: announcement))),
            date: say.date(clock.time(of: announcement.id)),
            end: announcement.end.map { say("Ends on \(say.date($0))") }, isRead: shown.isRead,
            reactions: used + unused.prefix(BlogLimits.announcementReactions - used.count).map { .init(name: $0) })
    }
}

extension PagePart {
    package var announcementViews: AnnouncementViews { AnnouncementViews(parts: parts) }
}

package struct AnnouncementView: Encodable, Sendable {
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
