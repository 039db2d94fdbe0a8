import BlogModel
import WebBasics

/// Events in the iCalendar format (RFC 5545). Their times are in UTC, so that they do not depend on a reader's rules for summer time.
struct CalendarFile {
    struct Entry {
        var plan: EventPlan
        var title: String
        var description: String
        /// Whether the date leaves its time free for others.
        var isFree: Bool
        /// Stays the same for all versions, so that a calendar replaces its entry.
        var uid: String
        var url: String
        var changed: WallTime
        /// Grows with each version.
        var sequence: Int
    }

    /// The name of a calendar that people subscribe to; nil for a download.
    var name: String?
    var entries: [Entry]

    private static let lineBytes = 75
    /// Section 3.6 requires at least one component.
    private static let placeholder = [
        "BEGIN:VTIMEZONE", "TZID:UTC", "BEGIN:STANDARD", "DTSTART:19700101T000000", "TZOFFSETFROM:+0000",
        "TZOFFSETTO:+0000", "END:STANDARD", "END:VTIMEZONE",
    ]

    var text: String {
        var lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Starling//Events//EN"]
        if let name {
            lines += [
                "X-WR-CALNAME:\(Self.escaped(name))", "REFRESH-INTERVAL;VALUE=DURATION:PT1H", "X-PUBLISHED-TTL:PT1H",
            ]
        }
        lines += entries.isEmpty ? Self.placeholder : entries.flatMap(Self.lines)
        return (lines + ["END:VCALENDAR"]).map(Self.folded).joined()
    }

    private static func lines(of entry: Entry) -> [String] {
        let plan = entry.plan
        let lines: [String?] = [
            "BEGIN:VEVENT", "UID:\(escaped(entry.uid))", "DTSTAMP:\(utc(entry.changed))", "SEQUENCE:\(entry.sequence)",
            "DTSTART:\(utc(plan.start.moment))", "DTEND:\(utc(plan.lastMoment))",
            "SUMMARY:\(escaped(entry.title))", "DESCRIPTION:\(escaped(entry.description))",
            plan.occasion.place.isEmpty ? nil : "LOCATION:\(escaped(plan.occasion.place))", "URL:\(entry.url)",
            "STATUS:\(plan.isCancelled ? "CANCELLED" : "CONFIRMED")",
            entry.isFree ? "TRANSP:TRANSPARENT" : nil, "END:VEVENT",
        ]
        return lines.compactMap { $0 }
    }

    private static func utc(_ time: WallTime) -> String {
        Timestamp.iso8601(milliseconds: time.milliseconds).filter { $0 != "-" && $0 != ":" }
    }

    /// Section 3.3.11.
    private static func escaped(_ text: String) -> String {
        text.unicodeScalars.map { scalar -> String in
            switch scalar {
            case "\\", ";", ",": "\\\(scalar)"
            case "\n": "\\n"
            case "\u{0}"..<" ", "\u{7F}": " "
            default: String(scalar)
            }
        }.joined()
    }

    /// Section 3.1. No line ends within a character's bytes, or within an escape, which some calendars misread.
    private static func folded(_ line: String) -> String {
        var (text, length, beginsEscape) = ("", 0, false)
        for scalar in line.unicodeScalars {
            beginsEscape = scalar == "\\" && !beginsEscape
            if length + (beginsEscape ? 2 : scalar.utf8.count) > lineBytes {
                text += "\r\n "
                length = 1
            }
            text.unicodeScalars.append(scalar)
            length += scalar.utf8.count
        }
        return text + "\r\n"
    }
}
