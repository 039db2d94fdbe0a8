import Localization
import Microblog
import MicroblogHTTP

/// The fields of the event form as their author typed them, and the problem of each.
struct EnteredEvent {
    enum Field: String, CaseIterable {
        case title, start, startOffset, end, endOffset, zone, place, description, audience, key
    }

    private var values: [Field: String] = [:]
    var problems: [Field: Phrase] = [:]

    subscript(field: Field) -> String {
        get { values[field] ?? "" }
        set { values[field] = newValue }
    }

    init() {}

    init(_ form: Parameters) {
        for field in Field.allCases { values[field] = form[field.rawValue] }
        self[.description] = PostRules.plain(message: self[.description])
        // A browser without a date field shows a text field, in which people type a space.
        for field in [Field.start, .end] { self[field] = self[field].replacing(" ", with: "T") }
    }

    init(_ event: ShownEvent) {
        let (plan, text) = (event.plan, event.post.ownText)
        let title = text.prefix { !$0.isNewline }
        values = [
            .title: String(title), .description: String(text[title.endIndex...].drop(while: \.isNewline)),
            .start: plan.start.localText, .startOffset: plan.start.offsetText, .zone: plan.zone, .place: plan.place,
        ]
        (values[.end], values[.endOffset]) = (plan.end?.localText, plan.end?.offsetText)
    }

    /// The text of the post.
    var text: String { self[.description].isEmpty ? self[.title] : "\(self[.title])\n\n\(self[.description])" }

    /// The moments that a field may mean.
    func times(_ field: Field) -> [EventTime]? { EventZone(self[.zone])?.times(showing: self[field]) }

    /// Checks all fields.
    /// - Returns: nil if any has a problem.
    mutating func plan(replacing former: EventPlan?, textLimit: Int, now: WallTime) -> EventPlan? {
        if PostRules.plain(title: self[.title]).isEmpty {
            problems[.title] = Phrase("Give the event a title.")
        } else if let problem = PostRules.problem(message: self[.title], limit: textLimit) {
            problems[.title] = problem.phrase.sentence
        } else {
            problems[.description] = PostRules.problem(message: text, limit: textLimit)?.phrase.sentence
        }
        problems[.place] = EventPlan.problem(place: self[.place])
        guard let zone = EventZone(self[.zone]) else {
            problems[.zone] = Phrase("Choose the time zone of the place.")
            return nil
        }
        let end = self[.end].isEmpty ? nil : time(.end, offset: .endOffset)
        guard let start = time(.start, offset: .startOffset) else { return nil }
        if start.moment != former?.start.moment { problems[.start] = EventPlan.problem(start: start, now: now) }
        if let end { problems[.end] = EventPlan.problem(end: end, after: start, now: now) }
        return problems.isEmpty ? EventPlan(start: start, end: end, zone: zone.name, place: self[.place]) : nil
    }

    private mutating func time(_ field: Field, offset: Field) -> EventTime? {
        guard let times = times(field) else {
            problems[field] = Phrase("Enter a date and a time, such as 2030-05-31 19:00.")
            return nil
        }
        if let time = times.first(where: { times.count == 1 || $0.offsetText == self[offset] }) { return time }
        if times.isEmpty {
            problems[field] = Phrase("The clocks skip this time on that day. Choose an earlier or a later one.")
        } else {
            problems[offset] = Phrase("The clocks show this time twice on that day. Choose which one you mean.")
        }
        return nil
    }
}
