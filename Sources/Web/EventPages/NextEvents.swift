import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// The list of next events on a group's page.
package struct NextEvents: PagePart {
    private static let onGroupPage = 2

    package let parts: PageParts

    package init(parts: PageParts) { self.parts = parts }

    /// The section on the group's page.
    /// - Parameter below: the post that stands right below it. If that is the only event, no list repeats it.
    package func html(inTopic topic: String, mayPost: Bool, below: UInt64?, _ viewer: Viewer) async throws
        -> HTML
    {
        guard let reader = viewer.user?.reader else { return "" }
        let (say, query) = (viewer.say, "?group=\(PercentCoding.encode(topic))")
        let next = try await events.next(inTopic: topic, for: reader, limit: Self.onGroupPage + 1)
        var links: [HTML] =
            mayPost ? ["<a href=\"/events/new\(query)\">\(say("New event"))</a>"] : []
        if next.count > Self.onGroupPage || next.contains(where: \.plan.repeats) {
            links.append("<a href=\"/events\(query)\">\(say("More events"))</a>")
        }
        let footer: HTML = links.isEmpty ? "" : "<p class=\"event-links\">\(links.joined(separator: " "))</p>"
        guard next.contains(where: { $0.id.rawValue != below }) else { return footer }
        let items: [HTML] = next.prefix(Self.onGroupPage).map {
            "<li>\(ListedDate(AgendaDate($0), namesGroup: false, now: clock.now, say).summary(namingAnswer: true))</li>"
        }
        let list: HTML = "<ul class=\"next-events\">\(items.joined())</ul>"
        return "<section aria-label=\"\(say("Next events"))\">\(list)\(footer)</section>"
    }
}
