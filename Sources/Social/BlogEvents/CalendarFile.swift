import BlogModel
import WebBasics

/// An event in the iCalendar format (RFC 5545). Its times are in UTC, so that they do not depend on a reader's rules for summer time.
struct CalendarFile {
    var plan: EventPlan
    var title: String
    var description: String
    /// Stays the same for all versions, so that a calendar replaces its entry.
    var uid: String
    var url: String
    var changed: WallTime
    /// Grows with each version.
    var sequence: Int

    private static let lineBytes = 75

    var text: String {
        let lines: [String?] = [
            "BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Starling//Events//EN", "BEGIN:VEVENT",
            "UID:\(Self.escaped(uid))", "DTSTAMP:\(Self.utc(changed))", "SEQUENCE:\(sequence)",
            "DTSTART:\(Self.utc(plan.start.moment))", plan.end.map { "DTEND:\(Self.utc($0.moment))" },
            "SUMMARY:\(Self.escaped(title))", "DESCRIPTION:\(Self.escaped(description))",
            plan.occasion.place.isEmpty ? nil : "LOCATION:\(Self.escaped(plan.occasion.place))", "URL:\(url)",
            "STATUS:\(plan.isCancelled ? "CANCELLED" : "CONFIRMED")", "END:VEVENT", "END:VCALENDAR",
        ]
        return lines.compactMap { $0.map(Self.folded) }.joined()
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

    /// Section 3.1. No line ends within a character's bytes.
    private static func folded(_ line: String) -> String {
        var (text, length) = ("", 0)
        for scalar in line.unicodeScalars {
            if length + scalar.utf8.count > lineBytes {
                text += "\r\n "
                length = 1
            }
            text.unicodeScalars.append(scalar)
            length += scalar.utf8.count
        }
        return text + "\r\n"
    }
}
