import BlogText
import Localization
import TupleSpace

/// All that an event's author enters besides the text. Edits and copies take it whole.
///
/// A new field gets no default value, so that the compiler names each place that must give one.
package struct Occasion: Hashable, Sendable {
    /// Links count as in a post's text.
    package static let placeLength = 200
    package static let placeBytes = placeLength * BlogLimits.bytesPerCharacter
    package static let daysAhead = 1_830
    package static let weeklyDays = 6
    /// The time for which an event without an end counts as running.
    package static let usualLength = TimeSpan.hours(3)

    package var start: EventTime
    package var end: EventTime?
    /// A name of the tz database, such as `Europe/Berlin`.
    package var zone: String
    package var place: String
    /// Whether the site will post a next date. Only the newest date of a series has this.
    package var isWeekly: Bool

    package init(start: EventTime, end: EventTime?, zone: String, place: String, isWeekly: Bool) {
        self.start = start
        self.end = end
        self.zone = zone
        self.place = place
        self.isWeekly = isWeekly
    }

    /// An event without an end stays listed for a while, because latecomers look for its place.
    package var lastMoment: WallTime { end?.moment ?? start.moment + Self.usualLength }

    package func hasTimeAndPlace(of other: Occasion) -> Bool {
        (start, end, zone, place) == (other.start, other.end, other.zone, other.place)
    }

    // MARK: - Limits

    package static func problem(start: EventTime, now: WallTime) -> Phrase? {
        start.moment > now ? problem(distanceOf: start, now) : Phrase("That time has passed. Choose a later one.")
    }

    package static func problem(end: EventTime, after start: EventTime, now: WallTime) -> Phrase? {
        end.moment > start.moment ? problem(distanceOf: end, now) : Phrase("Choose an end after the beginning.")
    }

    private static func problem(distanceOf time: EventTime, _ now: WallTime) -> Phrase? {
        time.moment <= now + .days(daysAhead) ? nil : Phrase("Choose a time within the next \(daysAhead) days.")
    }

    package static func problem(place: String) -> Phrase? {
        let fits = place.utf8.count <= placeBytes && PostRules.length(of: place) <= placeLength
        return fits && isLine(place) ? nil : Phrase("A place is one line with at most \(placeLength) characters.")
    }

    static func isLine(_ text: String) -> Bool {
        !text.unicodeScalars.contains(where: PostRules.isControl) && !text.contains(where: \.isNewline)
    }

    /// A date must be over before the next one begins.
    package var problemOfRepeating: Phrase? {
        guard isWeekly, let end, end.local > start.local + .days(Self.weeklyDays) else { return nil }
        return Phrase("A weekly event lasts at most \(Self.weeklyDays) days.")
    }

    /// - Parameter former: the occasion before an edit. An event that has begun may keep its start.
    package func check(replacing former: Occasion? = nil, now: WallTime) throws(BlogError) {
        let problems = [
            start.moment == former?.start.moment ? nil : Self.problem(start: start, now: now),
            end.flatMap { Self.problem(end: $0, after: start, now: now) }, Self.problem(place: place),
            problemOfRepeating,
        ]
        for case let problem? in problems { throw BlogError(.invalid, problem) }
    }

    // MARK: - As it is kept

    init?(_ entries: [Value.MapEntry]) {
        guard let start = entries["start"].flatMap(EventTime.init(stored:)), let zone = entries["zone"]?.text,
            zone.utf8.count <= 64, let place = entries["place"]?.text
        else { return nil }
        let end = entries["end"].flatMap(EventTime.init(stored:))
        self.init(start: start, end: end, zone: zone, place: place, isWeekly: entries["weekly"] == .bool(true))
    }

    var value: Value {
        .map([
            "start": start.value, "end": end?.value, "zone": .string(zone), "place": .string(place),
            "weekly": isWeekly ? .bool(true) : nil,
        ])
    }
}
