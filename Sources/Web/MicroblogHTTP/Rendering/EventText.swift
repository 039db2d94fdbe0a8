import HTMLTemplates
import Localization
import Microblog
import TupleSpace

/// An event's time and place in words. The time is that of the event's own zone, whoever reads it.
package struct EventText {
    private let plan: EventPlan
    private let say: Language

    package init(_ plan: EventPlan, _ say: Language) {
        self.plan = plan
        self.say = say
    }

    /// Apps and other instances get these words in the language of the post, because they are a part of its text.
    package static func language(of details: PostDetails) -> Language { Languages.best(for: details.language ?? "") }

    /// Such as `Sunday, Mar 28, 2027, 19:00 – 21:00`.
    package var time: String {
        guard let end = plan.end else { return dayAndClock(plan.start) }
        let isSameDay = end.local.dayNumber == plan.start.local.dayNumber
        return "\(dayAndClock(plan.start)) – \(isSameDay ? clock(end) : dayAndClock(end))"
    }

    /// Such as `Berlin, UTC+2`. It has both offsets if the clocks change during the event.
    package var zone: String {
        guard plan.occasion.zone.contains("/"), let city = plan.occasion.zone.split(separator: "/").last else {
            return plan.occasion.zone
        }
        let later = plan.end.flatMap { $0.offsetMinutes == plan.start.offsetMinutes ? nil : " → \($0.offsetText)" }
        return "\(city.replacing("_", with: " ")), \(plan.start.offsetText)\(later ?? "")"
    }

    /// The paragraph that follows the author's text for readers who do not know events.
    package static func paragraph(of details: PostDetails) -> HTML {
        details.event.map { EventText($0, language(of: details)).html } ?? ""
    }

    private var html: HTML {
        let cancelled: HTML = plan.isCancelled ? "<strong>\(say("This event is cancelled."))</strong><br>" : ""
        let place: HTML = plan.occasion.place.isEmpty ? "" : "<br>📍 \(plan.occasion.place)"
        return "<p>\(cancelled)📅 \(time) (\(zone))\(place)</p>"
    }

    /// Tells the users of apps that this poll is not secret.
    package static func notice(of details: PostDetails, in post: TupleID, origin: String) -> HTML {
        guard details.event != nil else { return "" }
        let (say, url) = (language(of: details), origin + PagePath.event(post))
        return "<p>\(say("Answers show names.")) <a href=\"\(url)\">\(say("See all answers, or change yours"))</a></p>"
    }

    private func clock(_ time: EventTime) -> String { String(time.localText.suffix(5)) }

    private func dayAndClock(_ time: EventTime) -> String {
        let (date, clock) = (say.date(time.local), clock(time))
        // 1970 began with a Thursday.
        return switch time.local.dayNumber % 7 {
        case 0: say("Thursday, \(date), \(clock)")
        case 1: say("Friday, \(date), \(clock)")
        case 2: say("Saturday, \(date), \(clock)")
        case 3: say("Sunday, \(date), \(clock)")
        case 4: say("Monday, \(date), \(clock)")
        case 5: say("Tuesday, \(date), \(clock)")
        default: say("Wednesday, \(date), \(clock)")
        }
    }
}
