import BlogText
import Localization

/// All that an event's author enters besides the text. Edits and copies take it whole.
///
/// A new field gets no default value, so that the compiler names each place that must give one.
package struct Occasion: Hashable, Sendable {
    package static let placeLength = 200
    package static let daysAhead = 1_830

    package var start: EventTime
    package var end: EventTime?
    /// A name of the tz database, such as `Europe/Berlin`.
    package var zone: String
    package var place: String

    package init(start: EventTime, end: EventTime?, zone: String, place: String) {
        self.start = start
        self.end = end
        self.zone = zone
        self.place = place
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
        let fits = place.count <= placeLength && place.utf8.count <= placeLength * BlogLimits.bytesPerCharacter
        let isLine = !place.unicodeScalars.contains(where: PostRules.isControl) && !place.contains(where: \.isNewline)
        return fits && isLine ? nil : Phrase("A place is one line with at most \(placeLength) characters.")
    }

    /// - Parameter former: the occasion before an edit. An event that has begun may keep its start.
    package func check(replacing former: Occasion? = nil, now: WallTime) throws(BlogError) {
        let problems = [
            start.moment == former?.start.moment ? nil : Self.problem(start: start, now: now),
            end.flatMap { Self.problem(end: $0, after: start, now: now) }, Self.problem(place: place),
        ]
        for case let problem? in problems { throw BlogError(.invalid, problem) }
    }
}
