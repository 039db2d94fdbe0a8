import BlogText
import TupleSpace
import ZoneInfo

/// An event: its author's `Occasion`, and what has happened to it since.
package struct EventPlan: Hashable, Sendable {
    private static let reminderLeads: [TimeSpan] = [.days(1), .hours(1), .minutes(5), .zero]
    /// The time in which a correction reaches all servers.
    private static let correctionDelay: TimeSpan = .seconds(30)
    /// People have this long to answer before they are reminded to.
    private static let timeToAnswer: TimeSpan = .hours(6)

    package var occasion: Occasion
    /// This date of a series before it was moved. Later weeks follow it.
    package private(set) var usual: Occasion?
    /// Whether a later date has taken over the series.
    package private(set) var hasNextDate = false
    package var isCancelled = false
    /// When the event was last moved, or its cancellation undone. Reminders begin anew then.
    package private(set) var rescheduled: WallTime?
    /// The rules of the zone that the offsets follow.
    package var edition: ZoneEdition?
    /// When a server last changed the offsets, to keep the local times.
    package private(set) var corrected: WallTime?
    /// Answers up to this one were for another day.
    package var askedAfter: TupleID?
    /// The person who made the last edit. Nil if that edit changed only the words, for which no `EventNews` is written.
    package var announcer: AccountName?
    /// Whether the author owned the event's group when posting it. Releases before 0.6.0 did not record this.
    package var wasByOwner = false
    /// Whether people were told that the event is hidden, with its author or its group.
    package var isHidden = false
    /// After a correction, one time for each of `reminderLeads`.
    private var reminders: [WallTime]?

    package init(_ occasion: Occasion, edition: ZoneEdition? = nil) {
        self.occasion = occasion
        self.edition = edition
    }

    package var start: EventTime { occasion.start }
    package var end: EventTime? { occasion.end }

    package var lastMoment: WallTime { occasion.lastMoment }

    /// When answers can no longer change. People may join or leave an event of several days until its end.
    package var closingTime: WallTime { lastMoment > start.moment + .days(1) ? lastMoment : start.moment }

    /// When the site posts the next date. A date that was put off must not hold up the following weeks.
    package var nextDateDue: WallTime? { occasion.isWeekly ? min(lastMoment, (usual ?? occasion).lastMoment) : nil }

    /// The moments at which people are reminded, earliest first. Each person gets only one of them.
    package var reminderTimes: [WallTime] { isCancelled ? [] : reminders ?? usualReminders }
    private var usualReminders: [WallTime] { Self.reminderLeads.map { start.moment - $0 } }

    /// Answers from before this time count. A correction can move the start before answers that were given in time.
    package var endOfAnswers: WallTime { max(closingTime, reminders?.last ?? .epoch) }

    /// The time of a person's one reminder: the first after their answer, unless an earlier answer had its reminder already.
    package func reminderTime(for answer: Vote, givenAt time: WallTime) -> WallTime? {
        let since = rescheduled ?? .epoch
        if let reminded = answer.reminded, reminded > since { return reminderTimes.first { $0 == reminded } }
        return EventAnswer(answer) == .coming ? reminderTimes.first { $0 > max(time, since) } : nil
    }

    /// The times at which people without an answer can be reminded. Minutes before the start, an answer helps nobody.
    package func timesToAsk(postedAt posted: WallTime) -> [WallTime] {
        reminderTimes.prefix(2).filter { $0 >= max(posted, rescheduled ?? .epoch) + Self.timeToAnswer }
    }

    // MARK: - Changes

    /// Changes this date alone.
    package mutating func change(to new: Occasion) {
        let former = usual ?? occasion
        usual = occasion.isWeekly && new.isWeekly && new != former ? former : nil
        occasion = new
        // A form from before the next date must not begin a second series.
        if hasNextDate { occasion.isWeekly = false }
    }

    package mutating func leaveSeries(hasNextDate: Bool) {
        (occasion.isWeekly, usual, self.hasNextDate) = (false, nil, hasNextDate)
    }

    package func isOnSameDay(as other: EventPlan) -> Bool { start.local.dayNumber == other.start.local.dayNumber }

    package mutating func restartReminders(at now: WallTime) { (rescheduled, reminders) = (now, nil) }

    /// The plan with new offsets. Each person still gets one reminder: those that were sent keep their times, and so their ids, and no other one
    /// moves into the past.
    package func corrected(start: EventTime, end: EventTime?, by edition: ZoneEdition, at now: WallTime) -> EventPlan {
        var new = self
        (new.occasion.start, new.occasion.end) = (start, end)
        (new.edition, new.corrected) = (edition.orNewer(self.edition), now)
        let soon = now + Self.correctionDelay
        new.reminders = zip(reminders ?? usualReminders, new.usualReminders).map { $0 <= soon ? $0 : max($1, soon) }
        return new
    }

    // MARK: - As it is kept

    /// These lines end the stored message, for feeds, push messages and the search. They must never change: readers remove them by their text.
    package var lines: [String] {
        let times = [start, end].compactMap { $0?.localText.replacing("T", with: " ") }.joined(separator: " – ")
        let (zone, place) = (occasion.zone, occasion.place)
        return ["\(isCancelled ? "❌" : "📅") \(times) (\(zone))"] + (place.isEmpty ? [] : ["📍 \(place)"])
    }

    init?(_ entries: [Value.MapEntry]) {
        guard let occasion = Occasion(entries) else { return nil }
        self.occasion = occasion
        usual = entries["usual"]?.entries.flatMap { Occasion($0) }
        hasNextDate = entries["continued"] == .bool(true)
        isCancelled = entries["cancelled"] == .bool(true)
        isHidden = entries["hidden"] == .bool(true)
        wasByOwner = entries["owner"] == .bool(true)
        rescheduled = entries["rescheduled"]?.time
        edition = entries["edition"]?.text.flatMap(ZoneEdition.init(text:))
        corrected = entries["corrected"]?.time
        (askedAfter, announcer) = (entries["asked"]?.tupleID, entries["announcer"]?.name)
        if case .list(let list)? = entries["reminders"], list.count == Self.reminderLeads.count {
            reminders = list.map { min($0.time ?? .epoch, Poll.endLimit - .milliseconds(1)) }
        }
    }

    var value: Value {
        let history = Value.map([
            "usual": usual?.value, "continued": hasNextDate ? .bool(true) : nil,
            "cancelled": isCancelled ? .bool(true) : nil, "rescheduled": rescheduled.map { .time($0) },
            "edition": edition.map { .string($0.text) }, "corrected": corrected.map { .time($0) },
            "asked": askedAfter.map { .id($0) }, "announcer": announcer.map { .name($0) },
            "owner": wasByOwner ? .bool(true) : nil,
            "hidden": isHidden ? .bool(true) : nil, "reminders": reminders.map { .list($0.map { .time($0) }) },
        ])
        let entries = (occasion.value.entries ?? []) + (history.entries ?? [])
        return .map(entries.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
    }
}

extension PostDetails {
    /// The first line of an event's text, or the warning that hides it.
    package func eventTitle(in words: String) -> String {
        let text = warning.isEmpty ? withoutMarkup(words) : warning
        return (text.split(whereSeparator: \.isNewline).first ?? "").clipped(to: 120)
    }
}
