import HTMLTemplates
import Localization
import Microblog
import WebBasics

/// The time for which an author schedules a post, by their own clock.
struct EnteredTime: Encodable, Sendable {
    /// The value of a `datetime-local` field, such as `2027-01-31T08:00`. It is empty if the post is not scheduled.
    var time = ""
    /// The offset on that day, such as `UTC+01:00`. The page's script chooses it.
    var zone = ""

    var isSet: Bool { !time.isEmpty }
    var text: String { "\(time.replacing("T", with: " ")) \(zone)" }

    /// - Returns: nil if the post is not scheduled.
    func moment(after now: WallTime) throws(BlogError) -> WallTime? {
        guard isSet else { return nil }
        // A date that does not exist, such as 31 February, comes back as another one.
        guard let local = Timestamp.milliseconds(iso8601: "\(time):00Z"),
            Timestamp.iso8601(milliseconds: local).hasPrefix(time),
            let offset = Self.zones.first(where: { $0.name == zone })?.minutes
        else { throw BlogError(.invalid, "Choose a date, a time and your time zone.") }
        let moment = Int(local) - offset * 60_000
        guard moment > now.milliseconds else { throw BlogError(.invalid, "That time has passed. Choose a later one.") }
        return WallTime(milliseconds: UInt64(moment))
    }

    /// The options of the time zone.
    var zoneOptions: HTML { Self.options.html(choosing: zone) }

    private static let options = FixedOptions(zones.map { ($0.name, $0.name) })

    /// The offsets from UTC that are in use, in summer or in winter.
    private static let zones: [(name: String, minutes: Int)] = {
        let fractions = [-570, -210, -150, 210, 270, 330, 345, 390, 525, 570, 630, 765, 825]
        func digits(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return ((-12...14).map { $0 * 60 } + fractions).sorted().map { minutes in
            ("UTC\(minutes < 0 ? "-" : "+")\(digits(abs(minutes) / 60)):\(digits(abs(minutes) % 60))", minutes)
        }
    }()
}
