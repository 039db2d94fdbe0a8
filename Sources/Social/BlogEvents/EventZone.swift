import BlogModel
import Foundation
import WebBasics

/// A time zone of the tz database. It converts between moments and the times that clocks show there.
package struct EventZone: Sendable {
    /// The zones to choose from, sorted, without UTC.
    package static let names = TimeZone.knownTimeZoneIdentifiers.filter { $0.contains("/") }.sorted()

    package let name: String
    private let zone: TimeZone

    /// Browsers also use names that `names` lacks. Abbreviations such as `IST` are ambiguous, and refused.
    package init?(_ name: String) {
        guard name == "UTC" || name.contains("/"), name.utf8.count <= 64,
            name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "/_+-".contains($0)) }),
            let zone = TimeZone(identifier: name)
        else { return nil }
        self.name = name
        self.zone = zone
    }

    package func time(at moment: WallTime) -> EventTime {
        let date = Date(timeIntervalSince1970: Double(moment.seconds))
        return EventTime(moment, offsetMinutes: zone.secondsFromGMT(for: date) / 60)
    }

    /// The moments at which clocks show a time, earliest first: none if they skip it, and two if they repeat it.
    /// - Parameter text: such as `2027-03-28T19:00`.
    /// - Returns: nil if the text is no date and time.
    package func times(showing text: String) -> [EventTime]? {
        // A date that does not exist, such as 31 February, comes back as another one.
        guard let milliseconds = Timestamp.milliseconds(iso8601: "\(text):00Z"),
            Timestamp.iso8601(milliseconds: milliseconds).hasPrefix(text)
        else { return nil }
        let shown = WallTime(milliseconds: milliseconds)
        // No zone changes its offset twice within two days.
        let offsets = Set([shown - .days(1), shown + .days(1)].map { time(at: $0).offsetMinutes })
        return offsets.sorted(by: >).map { time(at: EventTime(shown, offsetMinutes: -$0).local) }
            .filter { $0.local == shown }
    }
}
