import Localization
import TupleSpace

/// What a post says of a change to an event. It repeats the facts, because it outlives the event.
package struct EventNews: Hashable, Sendable {
    /// The raw values are stored.
    package enum Change: String, Sendable {
        case cancelled, moved, reinstated
        /// The event has moved to another day, so the answers no longer count.
        case postponed
        /// The event is reinstated on another day than people answered for.
        case rescheduled

        package var asksAgain: Bool { self == .postponed || self == .rescheduled }
    }

    package let event: TupleID
    package let change: Change
    package let title: String
    package let start: EventTime
    package let place: String
    /// Those who have answered, and would not hear of an owner's post.
    package var guests: Set<AccountName> = []

    package init(_ change: Change, of event: TupleID, title: String, _ occasion: Occasion) {
        (self.event, self.change, self.title) = (event, change, title)
        (start, place) = (occasion.start, occasion.place)
    }

    /// Such as `Cancelled: Rehearsal, Tuesday, Jan 5, 2027, 19:30`.
    package func headline(_ say: Language) -> String {
        let subject = [title, start.words(say)].filter { !$0.isEmpty }.joined(separator: ", ")
        return switch change {
        case .cancelled: say("Cancelled: \(subject)")
        case .moved, .postponed: say("Moved: \(subject)")
        case .reinstated, .rescheduled: say("No longer cancelled: \(subject)")
        }
    }

    package func text(_ say: Language) -> String {
        let place = change == .cancelled || place.isEmpty ? "" : "\n📍 \(place)"
        return headline(say) + place + (change.asksAgain ? "\n\n" + say("Please answer again.") : "")
    }

    init?(_ entries: [Value.MapEntry]) {
        guard let event = entries["event"]?.tupleID, let change = entries["change"]?.text.flatMap(Change.init),
            let start = entries["start"].flatMap(EventTime.init(stored:)), case .list(let names)? = entries["guests"]
        else { return nil }
        (self.event, self.change, self.start) = (event, change, start)
        (title, place, guests) = (
            entries["title"]?.text ?? "", entries["place"]?.text ?? "", Set(names.compactMap(\.name))
        )
    }

    var value: Value {
        .map([
            "event": .id(event), "change": .string(change.rawValue), "title": .string(title), "start": start.value,
            "place": .string(place), "guests": .list(guests.sorted().map { .name($0) }),
        ])
    }
}

extension EventNews.Change {
    /// Nil if nobody needs to hear of the difference.
    package init?(from old: EventPlan, to new: EventPlan) {
        let isMoved = !new.occasion.hasTimeAndPlace(of: old.occasion)
        guard new.isCancelled != old.isCancelled || !new.isCancelled && isMoved else { return nil }
        self =
            new.isCancelled
            ? .cancelled : old.isCancelled ? .reinstated : new.isOnSameDay(as: old) ? .moved : .postponed
    }
}
