import Localization
import Microblog
import WebBasics

extension Language {
    /// The time since `milliseconds` in a few characters, or the date after a week. The page's script updates it by the reader's own clock.
    package func time(_ time: WallTime, now: WallTime) -> String {
        let seconds = now.since(time).wholeSeconds
        switch seconds {
        case ..<60: return self("now")
        case ..<3_600: return self("\(seconds / 60) min")
        case ..<86_400: return self("\(seconds / 3_600) h")
        case ..<(7 * 86_400): return self("\(seconds / 86_400) d")
        default: return date(time)
        }
    }

    /// The day in UTC, as in `Sep 6, 2026`. The page's script writes dates in the same way, by the reader's own clock.
    package func date(_ time: WallTime) -> String {
        let parts = Timestamp.iso8601(time).prefix(10).split(separator: "-")
        let say = self
        let year = parts[0]
        let month = parts[1]
        let day = parts[2].drop { $0 == "0" }
        return switch month {
        case "01": say("Jan \(day), \(year)")
        case "02": say("Feb \(day), \(year)")
        case "03": say("Mar \(day), \(year)")
        case "04": say("Apr \(day), \(year)")
        case "05": say("May \(day), \(year)")
        case "06": say("Jun \(day), \(year)")
        case "07": say("Jul \(day), \(year)")
        case "08": say("Aug \(day), \(year)")
        case "09": say("Sep \(day), \(year)")
        case "10": say("Oct \(day), \(year)")
        case "11": say("Nov \(day), \(year)")
        default: say("Dec \(day), \(year)")
        }
    }

    /// A length of time. The texts of `time` say in some languages that it has passed.
    package func span(_ seconds: Double) -> String {
        let (say, minutes) = (self, UInt64(max(1, (seconds / 60).rounded(.up))))
        return switch minutes {
        case ..<60: say("\(minutes) minutes")
        case ..<1_440: say("\(minutes / 60) hours")
        default: say("\(minutes / 1_440) days")
        }
    }

    package func span(_ length: TimeSpan) -> String { span(Double(length.milliseconds) / 1_000) }
}
