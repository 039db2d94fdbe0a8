import Localization
import Microblog
import MicroblogHTTP
import ZoneInfo

/// The fields of the event form as their author typed them, and the problem of each.
struct EnteredEvent {
    enum Field: String, CaseIterable {
        case title, start, startOffset, end, endOffset, zone, place, description, audience, key, weekly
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
            .start: plan.start.localText, .startOffset: plan.start.offsetText, .zone: plan.occasion.zone,
            .place: plan.occasion.place, .weekly: plan.occasion.isWeekly ? "yes" : "",
        ]
        (values[.end], values[.endOffset]) = (plan.end?.localText, plan.end?.offsetText)
    }

    /// A copy is a single event, at the same time in a later week.
    init(copying event: ShownEvent, now: WallTime) {
        self.init(event)
        let next = zone?.repeating(event.plan.occasion, after: now)
        (values[.start], values[.end]) = (next?.start.localText, next?.end?.localText)
        for field in [Field.startOffset, .endOffset, .weekly] { values[field] = nil }
    }

    var isWeekly: Bool { self[.weekly] == "yes" }

    /// The text of the post.
    var text: String { self[.description].isEmpty ? self[.title] : "\(self[.title])\n\n\(self[.description])" }

    var zone: ZoneRules? { try? ZoneTables.system.zone(ofEvent: self[.zone]) }

    /// The moments that a field may mean.
    func times(_ field: Field) -> [EventTime]? { zone?.times(showing: self[field]) }

    /// Checks all fields.
    /// - Parameter textLimit: nil if the form has no title and description.
    /// - Returns: nil if any has a problem.
    mutating func plan(replacing former: EventPlan?, textLimit: Int?, now: WallTime) -> EventPlan? {
        if let textLimit { checkWords(textLimit: textLimit) }
        problems[.place] = Occasion.problem(place: self[.place])
        let zone: ZoneRules
        do { zone = try ZoneTables.system.zone(ofEvent: self[.zone]) } catch {
            problems[.zone] =
                error == .unknown(name: self[.zone])
                ? Phrase("Choose the time zone of the place.")
                : Phrase("This server cannot read its time zones. Ask an admin to install the package tzdata.")
            return nil
        }
        let stored = former?.occasion.zone == zone.name ? former : nil
        let end = self[.end].isEmpty ? nil : time(.end, offset: .endOffset, in: zone, stored: stored?.end)
        guard let start = time(.start, offset: .startOffset, in: zone, stored: stored?.start) else { return nil }
        if start.moment != former?.start.moment { problems[.start] = Occasion.problem(start: start, now: now) }
        if let end { problems[.end] = Occasion.problem(end: end, after: start, now: now) }
        let occasion = Occasion(
            start: start, end: end, zone: zone.name, place: PostRules.plain(title: self[.place]), isWeekly: isWeekly)
        if problems[.end] == nil { problems[.end] = occasion.problemOfRepeating }
        return problems.isEmpty ? EventPlan(occasion, edition: zone.edition) : nil
    }

    private mutating func checkWords(textLimit: Int) {
        if PostRules.plain(title: self[.title]).isEmpty {
            problems[.title] = Phrase("Give the event a title.")
        } else if let problem = PostRules.problem(message: self[.title], limit: textLimit) {
            problems[.title] = problem.phrase.sentence
        } else {
            problems[.description] = PostRules.problem(message: text, limit: textLimit)?.phrase.sentence
        }
    }

    private mutating func time(_ field: Field, offset: Field, in zone: ZoneRules, stored: EventTime?) -> EventTime? {
        guard let times = zone.times(showing: self[field]) else {
            problems[field] = Phrase("Enter a date and a time, such as 2030-05-31 19:00.")
            return nil
        }
        // The stored time may follow other rules than this server's. Its author has not moved it.
        if times.count < 2, stored?.localText == self[field] { return stored }
        if let time = times.first(where: { times.count == 1 || $0.offsetText == self[offset] }) { return time }
        if times.isEmpty {
            problems[field] = Phrase("The clocks skip this time on that day. Choose an earlier or a later one.")
        } else {
            problems[offset] = Phrase("The clocks show this time twice on that day. Choose which one you mean.")
        }
        return nil
    }
}
