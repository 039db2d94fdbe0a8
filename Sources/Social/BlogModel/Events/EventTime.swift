import Localization
import TupleSpace
import WebBasics

/// A moment, with the offset of an event's time zone at that moment. The offset is stored, so that all servers show the same time whatever their
/// tz database says.
package struct EventTime: Hashable, Sendable {
    package let moment: WallTime
    package let offsetMinutes: Int

    package init(_ moment: WallTime, offsetMinutes: Int) {
        self.moment = moment
        self.offsetMinutes = offsetMinutes
    }

    package init(local: WallTime, offsetMinutes: Int) {
        self.init(EventTime(local, offsetMinutes: -offsetMinutes).local, offsetMinutes: offsetMinutes)
    }

    /// The moment at which a clock in UTC shows the same time.
    package var local: WallTime {
        offsetMinutes < 0 ? moment - .minutes(-offsetMinutes) : moment + .minutes(offsetMinutes)
    }

    /// The local date, in days since 1970.
    package var day: UInt64 { local.dayNumber }

    /// Such as `2027-03-28T19:00`.
    package var localText: String { String(Timestamp.iso8601(milliseconds: local.milliseconds).prefix(16)) }

    /// Such as `UTC+2` or `UTC+5:30`.
    package var offsetText: String {
        let (hours, minutes) = abs(offsetMinutes).quotientAndRemainder(dividingBy: 60)
        return "UTC\(offsetMinutes < 0 ? "-" : "+")\(hours)\(minutes == 0 ? "" : ":\(minutes)")"
    }

    /// Such as `19:00`.
    package var clock: String { String(localText.suffix(5)) }

    /// Such as `Sunday, Mar 28, 2027, 19:00`.
    package func words(_ say: Language) -> String {
        let date = say.date(local)
        // 1970 began with a Thursday.
        return switch local.dayNumber % 7 {
        case 0: say("Thursday, \(date), \(clock)")
        case 1: say("Friday, \(date), \(clock)")
        case 2: say("Saturday, \(date), \(clock)")
        case 3: say("Sunday, \(date), \(clock)")
        case 4: say("Monday, \(date), \(clock)")
        case 5: say("Tuesday, \(date), \(clock)")
        default: say("Wednesday, \(date), \(clock)")
        }
    }

    init?(stored: Value) {
        guard let entries = stored.entries, let moment = entries["time"]?.time, moment < Poll.endLimit,
            let offset = entries["offset"]?.int, offset.magnitude < 24 * 60
        else { return nil }
        self.init(moment, offsetMinutes: offset)
    }

    var value: Value { .map(["time": .time(moment), "offset": .int(Int64(offsetMinutes))]) }
}
