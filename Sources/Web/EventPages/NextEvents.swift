import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// The list of next events, for a group's page and for the agenda.
package struct NextEvents: PagePart {
    private static let onGroupPage = 2

    package let parts: PageParts

    package init(parts: PageParts) { self.parts = parts }

    /// The section on the group's page.
    /// - Parameter shown: the posts that stand close below it.
    package func html(inTopic topic: String, mayPost: Bool, except shown: [UInt64], _ viewer: Viewer) async throws
        -> HTML
    {
        guard let reader = viewer.user?.reader else { return "" }
        let (say, query) = (viewer.say, "?group=\(PercentCoding.encode(topic))")
        let next = try await events.next(inTopic: topic, for: reader, limit: Self.onGroupPage + 1)
        var links: [HTML] =
            mayPost ? ["<a href=\"/events/new\(query)\">\(say("New event"))</a>"] : []
        if next.count > Self.onGroupPage { links.append("<a href=\"/events\(query)\">\(say("More events"))</a>") }
        let footer: HTML = links.isEmpty ? "" : "<p class=\"event-links\">\(links.joined(separator: " "))</p>"
        let listed = next.prefix(Self.onGroupPage).filter { !shown.contains($0.id.rawValue) }
        guard !listed.isEmpty else { return footer }
        let list = Self.list(listed, namesGroups: false, now: clock.now, say)
        return "<section aria-label=\"\(say("Next events"))\">\(list)\(footer)</section>"
    }

    static func list(_ events: [ShownEvent], namesGroups: Bool, now: WallTime, _ say: Language) -> HTML {
        let items: [HTML] = events.map { event in
            let post = event.post
            let filter = event.status.filterTitle(in: .home).map { say("Filtered: \($0)") }
            let own = post.results?.ownChoices.first.flatMap { EventAnswer(rawValue: $0) }
            let state = event.plan.isCancelled ? nil : own.map { say("Your answer: \(say($0.title))") }
            let place = filter == nil && post.details.warning.isEmpty ? event.plan.occasion.place : ""
            let group = namesGroups ? post.group?.shownTitle(say) : nil
            let notes: [HTML] = [group ?? "", place].filter { !$0.isEmpty }.map { "<bdi>\($0)</bdi>" }
            let lines: [HTML] = [notes.joined(separator: " · "), HTML(text: state ?? "")].filter { !$0.isEmpty }
            let url = PagePath.post(event.id, by: event.status.account.name)
            let title: HTML = "<a href=\"\(url)\"><bdi>\(filter ?? event.title)</bdi></a>"
            let date = EventDate(event.plan, seenFrom: now, say)
            return "<li>\(date.html(title: title, note: lines.joined(separator: "<br>")))</li>"
        }
        return "<ul class=\"next-events\">\(items.joined())</ul>"
    }
}
