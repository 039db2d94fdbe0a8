import RichText
import TupleJSON

/// The time, place and status of an event, as its instance sent them.
package struct NoteEvent: Sendable {
    package struct Time: Sendable {
        /// From the second day of 1970 into the 26th century, so that any offset can be added.
        private static let range: Range<UInt64> = 86_400_000..<(1 << 44)

        /// Milliseconds since 1970. A time without an offset is read as UTC.
        package let milliseconds: UInt64
        /// Nil if none was written.
        package let offsetMinutes: Int?

        fileprivate init?(_ value: JSON?) {
            guard let text = value?.string, let moment = WrittenTime.milliseconds(text), Self.range.contains(moment),
                let local = WrittenTime.milliseconds(String(text.prefix(19)))
            else { return nil }
            let offset = (Int(local / 1_000) - Int(moment / 1_000)) / 60
            guard abs(offset) < 24 * 60 else { return nil }
            milliseconds = moment
            offsetMinutes = text.dropFirst(19).contains { "Zz+-".contains($0) } ? offset : nil
        }
    }

    package static let placeBytes = 2_000

    package let start: Time
    package let end: Time?
    /// The sender's name for the time zone. It may be any text.
    package let zone: String?
    package let place: String
    package let isCancelled: Bool

    /// Nil without a readable start.
    init?(_ object: JSON) {
        guard let start = Time(object["startTime"]) else { return nil }
        self.start = start
        end = Time(object["endTime"])
        zone = object["timezone"]?.string
        place = Self.place(of: object)
        // iCalendar says `CANCELLED`, and schema.org `https://schema.org/EventCancelled`.
        isCancelled = ["status", "ical:status", "eventStatus"].contains {
            object[$0]?.string?.lowercased().hasSuffix("cancelled") == true
        }
    }

    /// All locations in one line. An event may have both a room and a video call.
    static func place(of object: JSON) -> String {
        let places = (object["location"]?.values ?? []).map(words(of:)).filter { !$0.isEmpty }
        return FormattedText(places.joined(separator: " · ")).shortened(toBytes: placeBytes).text
    }

    private static func words(of location: JSON) -> String {
        let address = location["address"]
        let town = ["postalCode", "addressLocality"].compactMap { address?[$0]?.string }.joined(separator: " ")
        let parts: [String?] = [
            location.string, location["name"]?.string, address?.string, address?["streetAddress"]?.string, town,
            address?["addressRegion"]?.string, address?["addressCountry"]?.string,
            location.types.contains("VirtualLocation") ? location["url"]?.string : nil,
        ]
        // A place without a name of its own has its address as its name.
        var seen: Set<Substring> = []
        return parts.compactMap { $0 }.flatMap { line($0).split(separator: ", ") }.filter { seen.insert($0).inserted }
            .joined(separator: ", ")
    }

    private static func line(_ text: String) -> String {
        ReadableText.filter(text).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
}
