import RichText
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
        guard let end = plan.end else { return plan.start.words(say) }
        let isSameDay = end.local.dayNumber == plan.start.local.dayNumber
        return "\(plan.start.words(say)) – \(isSameDay ? end.clock : end.words(say))"
    }

    /// Such as `Berlin, UTC+2`. It has both offsets if the clocks change during the event.
    package var zone: String {
        guard plan.occasion.zone.contains("/"), let city = plan.occasion.zone.split(separator: "/").last else {
            return plan.occasion.zone
        }
        let later = plan.end.flatMap { $0.offsetMinutes == plan.start.offsetMinutes ? nil : " → \($0.offsetText)" }
        return "\(city.replacing("_", with: " ")), \(plan.start.offsetText)\(later ?? "")"
    }

    /// The place with its links, mentions and hashtags, like the post's text. It is empty if the event has none.
    package func place(_ renderer: TextHTML) -> HTML { renderer.line(FormattedText(plain: plan.occasion.place)) }

    /// The paragraph that follows the author's text for readers who do not know events.
    package static func paragraph(of details: PostDetails, _ renderer: TextHTML) -> HTML {
        guard let plan = details.shownEvent else { return "" }
        return "<p>\(EventText(plan, language(of: details)).lines(renderer).joined(separator: "<br>"))</p>"
    }

    /// The lines of that paragraph.
    package func lines(_ renderer: TextHTML) -> [HTML] {
        let reason = plan.reason.isEmpty ? "" : " " + plan.reason
        var lines: [HTML] = plan.isCancelled ? ["<strong>\(say("This event is cancelled."))</strong>\(reason)"] : []
        lines.append("📅 \(time) (\(zone))")
        if !plan.occasion.place.isEmpty { lines.append("📍 \(place(renderer))") }
        return lines
    }

    /// The text that apps make of these lines. A mention has lost its host there.
    package func linesInApps(mentioning people: [Account]) -> [String] {
        lines(TextHTML(origin: "", people: people)).map { HTMLText.unescaped($0.markup.replacing(/<[^>]*>/, with: "")) }
    }
}
