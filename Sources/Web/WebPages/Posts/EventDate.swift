import Microblog
import HTMLTemplates
import Localization
import MicroblogHTTP
import TupleSpace

/// An event's date on cards and in lists: a leaf of a calendar, and the time beside it. Both are in the event's own zone.
package struct EventDate {
    /// Within this distance, a day and a month are clear without their year.
    private static let near = TimeSpan.days(180)
    /// A shorter event that passes midnight needs no second date.
    private static let night = TimeSpan.hours(12)

    private let plan: EventPlan
    private let reference: WallTime
    private let say: Language

    /// - Parameter reference: a time that the reader knows: the present, or that of the post.
    package init(_ plan: EventPlan, seenFrom reference: WallTime, _ say: Language) {
        self.plan = plan
        self.reference = reference
        self.say = say
    }

    /// - Parameters:
    ///   - note: the line below the time.
    ///   - showsReason: false if a filter or a warning hides the event's words.
    package func html(title: HTML, note: HTML, showsReason: Bool = true) -> HTML {
        let when: HTML =
            plan.isCancelled ? "<strong class=\"over\">\(say("Cancelled"))</strong> <s>\(time)</s>" : time
        var below: HTML = showsReason && !plan.reason.isEmpty ? "<p><bdi>\(plan.reason)</bdi></p>" : ""
        if !note.isEmpty { below += "<p class=\"quiet\">\(note)</p>" }
        return """
            <div class="occasion\(plan.isCancelled ? " cancelled" : "")">\(leaf)<div>\(title)<p>\(when) \(zone)</p>\(below)</div></div>
            """
    }

    package var leaf: HTML {
        let parts = plan.start.localText.prefix(10).split(separator: "-")
        let day = String(parts[2].drop { $0 == "0" })
        return "<span class=\"leaf\">\(month(parts[1])) <b>\(day)</b></span>"
    }

    package var time: HTML {
        let (start, end) = (plan.start, plan.end ?? plan.start)
        let isNear = start.moment < reference + Self.near && reference < start.moment + Self.near
        let isOneDate = end.local.dayNumber == start.local.dayNumber || end.moment < start.moment + Self.night
        guard isNear, isOneDate else { return HTML(text: EventText(plan, say).time) }
        return plan.end == nil ? "\(weekday) \(start.clock)" : "\(weekday) \(start.clock)–\(end.clock)"
    }

    /// The script hides the zone if it is the reader's.
    package var zone: HTML {
        """
        <bdi class="quiet" data-local="\(plan.start.localText)" data-moment="\(String(plan.start.moment.milliseconds))">\
        \(EventText(plan, say).zone)</bdi>
        """
    }

    private var weekday: String {
        // 1970 began with a Thursday.
        switch plan.start.local.dayNumber % 7 {
        case 0: say("Thursday")
        case 1: say("Friday")
        case 2: say("Saturday")
        case 3: say("Sunday")
        case 4: say("Monday")
        case 5: say("Tuesday")
        default: say("Wednesday")
        }
    }

    private func month(_ number: Substring) -> String {
        switch number {
        case "01": say("Jan")
        case "02": say("Feb")
        case "03": say("Mar")
        case "04": say("Apr")
        case "05": say("May")
        case "06": say("Jun")
        case "07": say("Jul")
        case "08": say("Aug")
        case "09": say("Sep")
        case "10": say("Oct")
        case "11": say("Nov")
        default: say("Dec")
        }
    }
}
