import BlogText
import TupleSpace
import ZoneInfo

/// An event: its author's `Occasion`, and what has happened to it since.
package struct EventPlan: Hashable, Sendable {
    private static let reminderLeads: [TimeSpan] = [.days(1), .hours(1), .minutes(5), .zero]
    /// The time in which a correction reaches all servers.
    private static let correctionDelay: TimeSpan = .seconds(30)

    package var occasion: Occasion
    package var isCancelled = false
    /// When the event was last moved, or its cancellation undone. Reminders begin anew then.
    package private(set) var rescheduled: WallTime?
    /// The rules of the zone that the offsets follow. Servers below `Feature.eventCorrections` must not meet it.
    package var edition: ZoneEdition?
    /// When a server last changed the offsets, to keep the local times.
    package private(set) var corrected: WallTime?
    /// After a correction, one time for each of `reminderLeads`.
    private var reminders: [WallTime]?

    package init(_ occasion: Occasion, edition: ZoneEdition? = nil) {
        self.occasion = occasion
        self.edition = edition
    }

    package var start: EventTime { occasion.start }
    package var end: EventTime? { occasion.end }

    /// An event without an end stays listed for a while, because latecomers look for its place.
    package var lastMoment: WallTime { end?.moment ?? start.moment + .hours(3) }

    /// The moments at which people are reminded, earliest first. Each person gets only one of them.
    package var reminderTimes: [WallTime] { isCancelled ? [] : reminders ?? usualReminders }
    private var usualReminders: [WallTime] { Self.reminderLeads.map { start.moment - $0 } }

    /// Answers from before this time count. A correction can move the start before answers that were given in time.
    package var endOfAnswers: WallTime { max(start.moment, reminders?.last ?? .epoch) }

    /// The time of a person's one reminder: the first after their answer, unless an earlier answer had its reminder already.
    package func reminderTime(for answer: Vote, givenAt time: WallTime) -> WallTime? {
        let since = rescheduled ?? .epoch
        if let reminded = answer.reminded, reminded > since { return reminderTimes.first { $0 == reminded } }
        return EventAnswer(answer) == .coming ? reminderTimes.first { $0 > max(time, since) } : nil
    }

    // MARK: - Changes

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
        guard let start = entries["start"].flatMap(EventTime.init(stored:)), let zone = entries["zone"]?.text,
            zone.utf8.count <= 64, let place = entries["place"]?.text
        else { return nil }
        let end = entries["end"].flatMap(EventTime.init(stored:))
        occasion = Occasion(start: start, end: end, zone: zone, place: place)
        isCancelled = entries["cancelled"] == .bool(true)
        rescheduled = entries["rescheduled"]?.time
        edition = entries["edition"]?.text.flatMap(ZoneEdition.init(text:))
        corrected = entries["corrected"]?.time
        if case .list(let list)? = entries["reminders"], list.count == Self.reminderLeads.count {
            reminders = list.map { min($0.time ?? .epoch, Poll.endLimit - .milliseconds(1)) }
        }
    }

    var value: Value {
        .map([
            "start": start.value, "end": end?.value, "zone": .string(occasion.zone), "place": .string(occasion.place),
            "cancelled": isCancelled ? .bool(true) : nil, "rescheduled": rescheduled.map { .time($0) },
            "edition": edition.map { .string($0.text) }, "corrected": corrected.map { .time($0) },
            "reminders": reminders.map { .list($0.map { .time($0) }) },
        ])
    }
}

extension PostDetails {
    /// The first line of an event's text, or the warning that hides it.
    package func eventTitle(in words: String) -> String {
        let text = warning.isEmpty ? withoutMarkup(words) : warning
        return (text.split(whereSeparator: \.isNewline).first ?? "").clipped(to: 120)
    }
}
