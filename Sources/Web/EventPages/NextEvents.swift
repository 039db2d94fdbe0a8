import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import WebBasics
import WebPages

/// The list of a group's next events.
package struct NextEvents: PagePart {
    private static let onGroupPage = 2

    package let parts: PageParts

    package init(parts: PageParts) { self.parts = parts }

    /// The section on the group's page.
    package func html(inTopic topic: String, mayPost: Bool, _ viewer: Viewer) async throws -> HTML {
        guard let reader = viewer.user?.reader, events.areOffered else { return "" }
        let (say, query) = (viewer.say, "?group=\(PercentCoding.encode(topic))")
        let next = try await events.next(inTopic: topic, for: reader, limit: Self.onGroupPage + 1)
        var links: [HTML] =
            mayPost ? ["<a class=\"button small plain\" href=\"/events/new\(query)\">\(say("New event"))</a>"] : []
        if next.count > Self.onGroupPage { links.append("<a href=\"/events\(query)\">\(say("More events"))</a>") }
        let footer: HTML = links.isEmpty ? "" : "<p class=\"event-links\">\(links.joined(separator: " "))</p>"
        guard !next.isEmpty else { return footer }
        let list = Self.list(Array(next.prefix(Self.onGroupPage)), say)
        return "<section class=\"event\"><h2>\(say("Next events"))</h2>\(list)\(footer)</section>"
    }

    static func list(_ events: [ShownEvent], _ say: Language) -> HTML {
        let items: [HTML] = events.map { event in
            let (post, text) = (event.post, EventText(event.plan, say))
            let filter = event.status.filterTitle(in: .home).map { say("Filtered: \($0)") }
            let own = post.results?.ownChoices.first.flatMap { EventAnswer(rawValue: $0) }
            let state =
                event.plan.isCancelled
                ? say("This event is cancelled.") : own.map { say("Your answer: \(say($0.title))") }
            let place = filter == nil && post.details.warning.isEmpty ? event.plan.occasion.place : ""
            let notes: [HTML] = [place, state ?? ""].filter { !$0.isEmpty }.map { "<bdi>\($0)</bdi>" }
            return """
                <li><a href="\(PagePath.post(event.id, by: event.status.account.name))"><bdi>\(filter ?? event.title)</bdi></a>\
                <p>\(text.time) <bdi class="quiet">\(text.zone)</bdi></p><p class="quiet">\(notes.joined(separator: " · "))</p></li>
                """
        }
        return "<ul class=\"next-events\">\(items.joined())</ul>"
    }
}
