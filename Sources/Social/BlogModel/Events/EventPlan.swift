import BlogText
import TupleSpace
import ZoneInfo

/// An event: its author's `Occasion`, and what has happened to it since.
package struct EventPlan: Hashable, Sendable {
    /// The identity of a date in a series. A calculated date keeps it when it becomes a post, so calendars show no double.
    package struct Slot: Hashable, Sendable {
        /// The post with which the series began.
        package let origin: TupleID
        /// The day on which the date usually falls.
        package let day: UInt64
    }

    /// A reminder that an organizer has sent to those who have not decided.
    package struct Chase: Hashable, Sendable {
        package static let interval = TimeSpan.days(1)

        package let time: WallTime
        package let sender: AccountName

        package init(at time: WallTime, by sender: AccountName) { (self.time, self.sender) = (time, sender) }
    }

    /// The weeks of a series that people see, including that of the post.
    package static let shownWeeks = 12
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
    /// Nil for a single event, and for the first date of a series.
    package private(set) var slot: Slot?
    /// Whether the series of `slot` was ended at this date. A new one may have other days, so it gets its own origin.
    private var isLastOfOrigin = false
    /// Only the newest date of a series has these. Some may lie before it, because the site has skipped them.
    package private(set) var daysOff = DaysOff()
    package var isCancelled = false
    /// Why the date is cancelled. It may be empty.
    package private(set) var reason = ""
    package var chase: Chase?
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
    /// Whether the organizers were told that the author of this weekly event cannot post its next date.
    package var isStalled = false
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
    package var nextDateDue: WallTime? { occasion.isWeekly ? min(lastMoment, pattern.lastMoment) : nil }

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

    /// The last reminder by an organizer, unless it was for another time.
    package var currentChase: Chase? { chase.flatMap { !isCancelled && $0.time >= rescheduled ?? .epoch ? $0 : nil } }

    package func wasChased(withinIntervalBefore now: WallTime) -> Bool {
        chase.map { now < $0.time + Chase.interval } ?? false
    }

    // MARK: - Other weeks

    /// Whether people can expect later weeks.
    package var repeats: Bool { occasion.isWeekly && !isStalled }

    /// The time and place that other weeks follow.
    package var pattern: Occasion { usual ?? occasion }

    /// The days of the following dates that people see.
    package var laterDays: [UInt64] {
        occasion.isWeekly ? (1..<Self.shownWeeks).map { pattern.start.day + 7 * UInt64($0) } : []
    }

    /// The days off that the site has skipped to reach this date.
    package var skippedDays: [UInt64] {
        let day = pattern.start.day
        return occasion.isWeekly ? daysOff.days.filter { $0 < day && $0 % 7 == day % 7 } : []
    }

    /// The plan for another week of this series.
    /// - Parameter post: the post that has this plan.
    package func date(at occasion: Occasion, following post: TupleID) -> EventPlan {
        var plan = EventPlan(occasion)
        let day = occasion.start.day
        plan.slot = Slot(origin: isLastOfOrigin ? post : slot?.origin ?? post, day: day)
        plan.daysOff = DaysOff(daysOff.reasons.filter { $0.key > pattern.start.day })
        if let reason = daysOff.reasons[day] { plan.cancel(because: reason) }
        return plan
    }

    // MARK: - Changes

    /// A date that is cancelled already keeps its reason.
    package mutating func cancel(because reason: String) {
        if !isCancelled { (isCancelled, self.reason) = (true, reason) }
    }

    package mutating func reinstate() { (isCancelled, reason) = (false, "") }

    /// - Parameters:
    ///   - off: the `laterDays` to cancel.
    ///   - on: those that take place again.
    package mutating func setDays(off: Set<UInt64>, on: Set<UInt64>, because reason: String) {
        // Days that nobody sees any more go, so that the list stays short.
        let kept = Set(skippedDays.suffix(Self.shownWeeks) + laterDays).subtracting(on)
        daysOff.reasons.merge(off.map { ($0, reason) }) { former, _ in former }
        daysOff.reasons = daysOff.reasons.filter { kept.contains($0.key) }
    }

    /// The texts that organizers have given as reasons.
    package var reasons: Set<String> { Set(daysOff.reasons.values).union([reason]).subtracting([""]) }

    /// Changes this date alone.
    package mutating func change(to new: Occasion) {
        let former = pattern
        if slot != nil, occasion.isWeekly, !new.isWeekly { isLastOfOrigin = true }
        usual = occasion.isWeekly && new.isWeekly && new != former ? former : nil
        occasion = new
        // A form from before the next date must not begin a second series.
        if hasNextDate { occasion.isWeekly = false }
    }

    package mutating func leaveSeries(hasNextDate: Bool) {
        (occasion.isWeekly, usual, self.hasNextDate) = (false, nil, hasNextDate)
        if hasNextDate { daysOff = DaysOff() } else { isLastOfOrigin = slot != nil }
    }

    package func isOnSameDay(as other: EventPlan) -> Bool { start.day == other.start.day }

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
        (reason, daysOff) = (entries["reason"]?.text ?? "", DaysOff(stored: entries["off"]))
        if let origin = entries["origin"]?.tupleID, let day = entries["day"].flatMap(DaysOff.day) {
            slot = Slot(origin: origin, day: day)
        }
        isLastOfOrigin = entries["last"] == .bool(true)
        isStalled = entries["stalled"] == .bool(true)
        if let time = entries["chased"]?.time, time < Poll.endLimit, let sender = entries["chaser"]?.name {
            chase = Chase(at: time, by: sender)
        }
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
        let term = Value.map([
            "reason": reason.isEmpty ? nil : .string(reason), "off": daysOff.value,
            "origin": slot.map { .id($0.origin) }, "day": slot.map { .unsigned($0.day) },
            "last": isLastOfOrigin ? .bool(true) : nil, "stalled": isStalled ? .bool(true) : nil,
            "chased": chase.map { .time($0.time) }, "chaser": chase.map { .name($0.sender) },
        ])
        let entries = [occasion.value, history, term].flatMap { $0.entries ?? [] }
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
