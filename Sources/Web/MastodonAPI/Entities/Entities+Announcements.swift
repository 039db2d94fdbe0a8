import HTMLTemplates
import Microblog
import MicroblogHTTP
import RichText
import TupleJSON
import TupleSpace
import WebBasics

extension Entities {
    /// Without a reader, the entity has no `read` and `me`, so that apps keep their own values.
    func announcement(_ shown: ShownAnnouncement) -> JSON {
        func time(_ time: WallTime?) -> JSON { .text(time.map(Timestamp.precise)) }
        let announcement = shown.announcement
        let people = sources.accounts.people(mentionedIn: announcement.text)
        let published = sources.clock.time(of: announcement.id)
        let mentions: [JSON] = people.map {
            [
                "id": .string($0.id.description), "username": .string($0.shortName), "acct": .name($0.handle),
                "url": .string(url($0)),
            ]
        }
        let tags: [JSON] = FormattedText(markdownSource: announcement.text).hashtags.map {
            ["name": .string($0), "url": .string(tagURL($0))]
        }
        let entity: JSON = [
            "id": .string(announcement.id.description),
            "content": .string(TextHTML(origin: origin, people: people).html(ofMarkdown: announcement.text).markup),
            "starts_at": nil, "ends_at": time(announcement.end), "all_day": false, "published": true,
            "published_at": time(published), "updated_at": time(max(published, announcement.updated)),
            "mentions": .array(mentions), "statuses": [], "tags": .array(tags),
            "emojis": emoji(sources.announcements.emoji(in: announcement)),
            "reactions": .array(shown.reactions.map(reaction)),
        ]
        return reader == nil ? entity : entity.adding(["read": .bool(shown.isRead)])
    }

    private func reaction(_ reaction: ShownAnnouncement.Reaction) -> JSON {
        var entity: JSON = ["name": .string(reaction.name), "count": .count(reaction.count)]
        if reader != nil { entity = entity.adding(["me": .bool(reaction.isOwn)]) }
        guard let path = reaction.picture else { return entity }
        return entity.adding(["url": .string(origin + path), "static_url": .string("\(origin)\(path)/small")])
    }
}
