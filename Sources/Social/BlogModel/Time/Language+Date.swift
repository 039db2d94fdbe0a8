import Localization
import TupleSpace
import WebBasics

extension Language {
    /// The day in UTC, as in `Sep 6, 2026`. The page's script writes dates in the same way, by the reader's own clock.
    package func date(_ time: WallTime) -> String {
        let parts = Timestamp.iso8601(milliseconds: time.milliseconds).prefix(10).split(separator: "-")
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
}
