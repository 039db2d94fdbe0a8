import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// An event's date in a list, as far as the reader's filters and its content warning show it.
struct ListedDate {
    private let date: AgendaDate
    private let parts: EventDate
    private let filter: String?
    private let group: String?
    private let say: Language

    init(_ date: AgendaDate, namesGroup: Bool, now: WallTime, _ say: Language) {
        (self.date, self.say) = (date, say)
        parts = EventDate(date.plan, seenFrom: now, say)
        filter = date.event.status.filterTitle(in: .home).map { say("Filtered: \($0)") }
        group = namesGroup ? date.event.post.group?.shownTitle(say) : nil
    }

    private var showsWords: Bool { filter == nil && date.event.post.details.warning.isEmpty }
    private var title: HTML { "<bdi>\(filter ?? date.event.title)</bdi>" }

    private static func line(_ texts: [String?]) -> HTML {
        let items: [HTML] = texts.compactMap { $0 }.filter { !$0.isEmpty }.map { "<bdi>\($0)</bdi>" }
        return items.joined(separator: " · ")
    }

    /// The title, which links to the post, with the time and the place.
    func summary(namingAnswer: Bool) -> HTML {
        let event = date.event
        let answer = namingAnswer && !date.plan.isCancelled ? event.answer : nil
        let lines = [
            Self.line([group, showsWords ? date.plan.occasion.place : nil]),
            HTML(text: answer.map { say("Your answer: \(say($0.title))") } ?? ""),
        ]
        return parts.html(
            title: "<a href=\"\(PagePath.post(event.id, by: event.status.account.name))\">\(title)</a>",
            note: lines.filter { !$0.isEmpty }.joined(separator: "<br>"), showsReason: showsWords)
    }

    /// The date as an item of the agenda: a card for a post, and a small row for a later week.
    func item(on page: String, now: WallTime, _ viewer: Viewer) -> HTML {
        guard !date.isCalculated else { return row }
        let (event, path) = (date.event, PagePath.event(date.event.id))
        let isOpen = event.post.results.map { $0.isOpenToReader && !$0.isOver(at: now) } == true
        var links: [HTML] = []
        if isOpen, let coming = event.post.results?.votes[EventAnswer.coming.rawValue] {
            links.append("<a href=\"\(path)#answers\">\(say("\(coming) coming"))</a>")
        }
        if event.plan.repeats, let name = viewer.user?.name, event.isOrganized(by: name) {
            links.append("<a href=\"\(path)/dates\">\(say("Cancel dates"))</a>")
        }
        let form: HTML = isOpen ? AnswerForm(event, back: page, viewer).html : ""
        let footer: HTML = links.isEmpty ? "" : "<p>\(links.joined(separator: " "))</p>"
        return """
            <li class="event" id="post-\(event.id.description)">\(summary(namingAnswer: !isOpen))\(form)\(footer)</li>
            """
    }

    private var row: HTML {
        let plan = date.plan
        let place: HTML = group.map { " · <bdi>\($0)</bdi>" } ?? ""
        let reason: HTML = showsWords && !plan.reason.isEmpty ? " · <bdi>\(plan.reason)</bdi>" : ""
        let facts: HTML =
            plan.isCancelled
            ? "<strong class=\"over\">\(say("Cancelled"))</strong>\(reason)\(place)"
            : "\(parts.time) \(parts.zone)\(place)"
        return """
            <li class="later\(plan.isCancelled ? " cancelled" : "")">\(parts.leaf) <span>\(title) <small>\(facts)</small></span></li>
            """
    }
}
