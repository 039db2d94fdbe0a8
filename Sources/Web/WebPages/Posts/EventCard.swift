import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// An event's part of its post: the time, the place, the buttons for answers, and the first names.
struct EventCard {
    let plan: EventPlan
    let results: QuestionResults
    let post: TupleID
    let isOwn: Bool
    let now: WallTime
    /// Nil if the reader is not signed in.
    let fields: PostFormFields?
    let say: Language

    var html: HTML {
        let text = EventText(plan, say)
        let time: HTML = plan.isCancelled ? "<s>\(text.time)</s>" : "<strong>\(text.time)</strong>"
        let cancelled: HTML = plan.isCancelled ? "<p><strong>\(say("This event is cancelled."))</strong></p>" : ""
        let place: HTML = plan.occasion.place.isEmpty ? "" : "<p><bdi>\(plan.occasion.place)</bdi></p>"
        return """
            <div class="poll event" lang="\(say.code)" dir="\(say.isRightToLeft ? "rtl" : "ltr")">\(cancelled)\
            <p>\(time) <bdi class="quiet">\(text.zone)</bdi></p>\(place)\(form)\(EventAnswer.allCases.map(people).joined())\
            <p class="event-links">\(links.joined(separator: " "))</p></div>

            """
    }

    private var form: HTML {
        guard let fields, results.isOpenToReader, !plan.isCancelled else { return "" }
        guard !results.isOver(at: now) else {
            return "<p class=\"quiet\">\(say("This event has begun, so answers can no longer change."))</p>"
        }
        let buttons: [HTML] = EventAnswer.allCases.map { answer in
            let isOwn = results.ownChoices == [answer.rawValue]
            return """
                <button class="button small\(isOwn ? "" : " plain")" type="submit" id="answer-\(post.description)-\(answer.rawValue)" \
                name="choice" value="\(answer.rawValue)" aria-pressed="\(String(isOwn))">\(say(answer.title))</button>
                """
        }
        return """
            <form method="post" action="/posts/\(post.description)/vote">\(fields.html)\(buttons.joined())</form>\
            <p class="quiet">\(say("Answers show names."))</p>
            """
    }

    private func people(_ answer: EventAnswer) -> HTML {
        let count = results.votes[answer.rawValue]
        guard count > 0 else { return "" }
        let accounts = results.names.isEmpty ? [] : results.names[answer.rawValue]
        var names: [HTML] = accounts.map { "<bdi>\($0.plainName)</bdi>" }
        if !names.isEmpty, count > names.count { names.append("…") }
        return "<p><strong>\(say(answer.title)) (\(say.number(count)))</strong> \(names.joined(separator: ", "))</p>"
    }

    private var links: [HTML] {
        let page = PagePath.event(post)
        var links: [HTML] = ["<a href=\"\(page)/calendar.ics\" download>\(say("Add to calendar"))</a>"]
        if fields != nil { links.append("<a href=\"\(page)#answers\">\(say("All answers"))</a>") }
        if isOwn { links.append("<a href=\"\(page)/edit\">\(say("Change or cancel"))</a>") }
        return links
    }
}
