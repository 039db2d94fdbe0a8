import Localization
import TupleSpace

/// What a post says of the last change to an event. It repeats the facts, because it outlives the event.
package struct EventNews: Hashable, Sendable {
    /// The raw values are stored.
    package enum Change: String, Sendable {
        case cancelled, moved, reinstated
        /// The event has moved to another day, so the answers no longer count.
        case postponed
        /// The event is reinstated on another day than people answered for.
        case rescheduled
        /// Only later dates of a weekly event have changed.
        case laterDates = "dates"

        package var asksAgain: Bool { self == .postponed || self == .rescheduled }
        package var undoesCancellation: Bool { self == .reinstated || self == .rescheduled }
    }

    package let source: EventSource
    package var change: Change
    package var title: String
    package var start: EventTime
    package var place: String
    /// The time and place before a move.
    package var former: Occasion?
    /// Why the event's own date is cancelled.
    package var reason = ""
    /// The changes of later dates. Each post repeats those of the post that it replaces.
    package var dates = DateChanges()
    /// With `laterDates`, the change of the event's own date that the replaced post told of.
    package var repeated: Change?
    /// The listeners whom their choice in the event's group would not notify.
    package var guests: Set<AccountName> = []
    /// Whether the event was deleted. Only its listeners may then read the post.
    package var isOfDeletion = false
    /// Whether the post notifies nobody, because it was written during a `NewsPause`.
    package var isSilent = false

    package var event: TupleID { source.event }
    /// The change of the event's own date.
    package var ownChange: Change? { change == .laterDates ? repeated : change }
    /// Whether readers may want to change their answers.
    package var linksToAnswers: Bool { ownChange.map { $0 != .cancelled } ?? false }

    /// The end of the last day that `dates` names.
    package var endOfDates: WallTime? {
        dates.lastDay.map { EventTime(local: WallTime(dayNumber: $0 + 1), offsetMinutes: start.offsetMinutes).moment }
    }

    package init(_ change: Change, of source: EventSource, title: String, _ occasion: Occasion) {
        (self.source, self.change, self.title) = (source, change, title)
        (start, place) = (occasion.start, occasion.place)
    }

    /// Such as `Cancelled: Rehearsal, Tuesday, Jan 5, 2027, 19:30`.
    package func headline(_ say: Language) -> String { headline(of: change, say) }

    private func headline(of change: Change, _ say: Language) -> String {
        let subject = [title, start.words(say)].filter { !$0.isEmpty }.joined(separator: ", ")
        return switch change {
        case .cancelled: say("Cancelled: \(subject)")
        case .moved, .postponed: say("Moved: \(subject)")
        case .reinstated, .rescheduled: say("No longer cancelled: \(subject)")
        case .laterDates: dates.hasOnlyCancellations ? say("Dates cancelled: \(title)") : say("Dates changed: \(title)")
        }
    }

    /// The new change comes first, because a push shows only the beginning.
    package func text(_ say: Language) -> String {
        let first = change == .laterDates ? [headline(say)] + dates.newLines(say) : ownLines(say)
        return ([first.joined(separator: "\n")] + furtherParagraphs(say)).joined(separator: "\n\n")
    }

    /// The paragraphs after that of the `change` itself.
    package func furtherParagraphs(_ say: Language) -> [String] {
        let new = change == .laterDates ? [] : dates.newLines(say)
        let known = dates.repeatedLines(say) + (change == .laterDates ? ownLines(say) : [])
        return [new, known.isEmpty ? [] : [say("Announced earlier:")] + known].filter { !$0.isEmpty }
            .map { $0.joined(separator: "\n") }
    }

    private func ownLines(_ say: Language) -> [String] {
        guard let change = ownChange else { return [] }
        let detail = change == .cancelled ? reason : place.isEmpty ? "" : "📍 \(place)"
        return [headline(of: change, say)] + (detail.isEmpty ? [] : [detail])
            + (change.asksAgain ? ["", say("Please answer again.")] : [])
    }

    init?(_ entries: [Value.MapEntry]) {
        guard let event = entries["event"]?.tupleID, let change = entries["change"]?.text.flatMap(Change.init),
            let start = entries["start"].flatMap(EventTime.init(stored:)), case .list(let names)? = entries["guests"]
        else { return nil }
        source = EventSource(event: event, author: entries["author"]?.name, isByOwner: entries["owner"] != .bool(false))
        (self.change, self.start) = (change, start)
        (title, place, guests) = (
            entries["title"]?.text ?? "", entries["place"]?.text ?? "", Set(names.compactMap(\.name))
        )
        former = entries["former"]?.entries.flatMap { Occasion($0) }
        (reason, repeated) = (entries["reason"]?.text ?? "", entries["repeated"]?.text.flatMap(Change.init))
        dates = DateChanges(entries["dates"]?.entries ?? [])
        (isOfDeletion, isSilent) = (entries["deleted"] == .bool(true), entries["silent"] == .bool(true))
    }

    var value: Value {
        .map([
            "event": .id(event), "change": .string(change.rawValue), "title": .string(title), "start": start.value,
            "place": .string(place), "guests": .list(guests.sorted().map { .name($0) }),
            "author": source.author.map { .name($0) }, "owner": source.isByOwner ? nil : .bool(false),
            "deleted": isOfDeletion ? .bool(true) : nil, "silent": isSilent ? .bool(true) : nil,
            "former": former?.value, "reason": reason.isEmpty ? nil : .string(reason),
            "dates": dates.isEmpty ? nil : dates.value, "repeated": repeated.map { .string($0.rawValue) },
        ])
    }
}

extension EventNews.Change {
    /// Nil if nobody needs to hear of the difference.
    package init?(from old: EventPlan, to new: EventPlan) {
        let isMoved = !new.occasion.hasTimeAndPlace(of: old.occasion)
        guard new.isCancelled != old.isCancelled || !new.isCancelled && isMoved else {
            guard !DateChanges(from: old, to: new).isEmpty else { return nil }
            self = .laterDates
            return
        }
        self =
            new.isCancelled
            ? .cancelled : old.isCancelled ? .reinstated : new.isOnSameDay(as: old) ? .moved : .postponed
    }

    /// The change that also says what an earlier one said, for people who have missed that.
    package func including(_ earlier: Self) -> Self {
        guard self != .cancelled, earlier != .laterDates else { return self }
        guard self != .laterDates else { return earlier }
        let asks = asksAgain || earlier.asksAgain
        if undoesCancellation || earlier.undoesCancellation { return asks ? .rescheduled : .reinstated }
        return asks ? .postponed : .moved
    }
}
