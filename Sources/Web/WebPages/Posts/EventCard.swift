import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The card of a local or remote event: its title, date and place, the buttons for answers, and the number of people who come.
struct EventCard: Sendable {
    /// The first line of the post's text.
    var title: HTML
    private let plan: EventPlan
    private let place: HTML
    /// Nil for a remote event, which takes no answers.
    private let results: QuestionResults?
    private let post: TupleID
    private let mayChange: Bool
    private let isInList: Bool
    private let language: String?
    private let times: PostSource.Times
    /// Nil if the reader is not signed in.
    private let fields: PostFormFields?
    private let say: Language

    init(_ plan: EventPlan, title: HTML, _ source: PostSource, _ fields: PostFormFields) {
        let (id, author, content) = source.status.original
        self.plan = plan
        self.title = title
        self.fields = source.reader.isSignedIn ? fields : nil
        results = content.details.event == nil ? nil : content.results
        place = TextHTML(people: content.mentioned).html(ofPlain: plan.occasion.place)
        post = id
        mayChange =
            source.reader.name == author.name && !content.readerState[.isKeptByGroup]
            || content.readerState[.isInOwnedGroup]
        isInList = source.place.folds
        language = content.details.language
        times = source.times
        say = source.reader.say
    }

    var html: HTML { card(with: results.map { "\(form($0))\(footer($0))" } ?? "") }

    /// A quoted event has no buttons.
    var quotedHTML: HTML { card(with: "") }

    /// The event's entries in the post's menu.
    var actions: [(path: String, label: String)] {
        guard results != nil else { return [] }
        let page = PagePath.event(post)
        var actions = [(path: "\(page)/calendar.ics", label: say("Add to calendar"))]
        if mayChange { actions.append(("\(page)/edit", say("Change or cancel"))) }
        if mayChange, plan.repeats { actions.append(("\(page)/dates", say("Cancel dates"))) }
        return actions + [("/events/new?copy=\(post)", say("Copy the event"))]
    }

    /// Remote events have no `pollTime`, so they never count as past.
    private var isPast: Bool { plan.lastMoment < times.pollTime }

    private func card(with answers: HTML) -> HTML {
        let written: HTML = language.map { " lang=\"\($0)\"" } ?? ""
        let head = EventDate(plan, seenFrom: times.written, say).html(
            title: title.isEmpty ? "" : "<h3\(written)><bdi>\(title)</bdi></h3>",
            note: place.isEmpty ? "" : "<bdi\(written)>\(place)</bdi>")
        return """
            <div class="poll event\(isPast ? " past" : "")" lang="\(say.code)" dir="\(say.isRightToLeft ? "rtl" : "ltr")">\(head)\(answers)</div>
            """
    }

    private func form(_ results: QuestionResults) -> HTML {
        guard let fields, results.isOpenToReader, !results.isOver(at: times.pollTime) else { return "" }
        return AnswerForm(post, given: results.ownChoices.first.flatMap(EventAnswer.init(rawValue:)), fields, say).html
    }

    private func footer(_ results: QuestionResults) -> HTML {
        let (page, coming) = (PagePath.event(post), results.votes[EventAnswer.coming.rawValue])
        let isAhead = !results.isOver(at: times.pollTime)
        var items: [HTML] = []
        if isAhead {
            items.append(
                PostView.anchor(fields == nil ? nil : "\(page)#answers", "", HTML(text: say("\(coming) coming"))))
        } else if fields != nil, !(plan.isCancelled && isInList) {
            items.append("<a href=\"\(page)#answers\">\(say("All answers"))</a>")
        }
        // Beside a cancellation, these words would seem to cancel all weeks.
        if plan.repeats, !plan.isCancelled { items.append("<span>\(say("Every week"))</span>") }
        if !isInList, mayChange {
            items.append("<a href=\"\(page)/edit\">\(say("Change or cancel"))</a>")
        } else if !isInList, isAhead || fields == nil {
            items.append("<a href=\"\(page)/calendar.ics\" download>\(say("Add to calendar"))</a>")
        }
        return items.isEmpty ? "" : "<p>\(items.joined(separator: " "))</p>"
    }
}
