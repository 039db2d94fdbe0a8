import BlogModel
import WebBasics

/// The state that a restore is to reach.
package enum RestoreGoal: Equatable, Sendable {
    /// The end of the copied log.
    case latest
    /// The chosen backup, without the log.
    case backup
    /// The last state at or before this time.
    case time(WallTime)

    /// Reads `latest`, or a time such as `2027-01-31 19:30`. It may have seconds, and is in UTC unless it ends like `+01:00`.
    package init?(until text: String) {
        guard text != "latest" else {
            self = .latest
            return
        }
        let pattern = #/\s*(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)?\s*(?:Z|UTC|([+-])([01]\d):?([0-5]\d))?\s*/#
        guard let (_, date, minute, second, sign, hours, minutes) = text.wholeMatch(of: pattern)?.output else {
            return nil
        }
        let written = "\(date)T\(minute)\(second ?? ":00")"
        // A date that does not exist, such as 31 February, comes back as another one.
        guard let milliseconds = Timestamp.milliseconds(iso8601: written + "Z"),
            Timestamp.iso8601(milliseconds: milliseconds).hasPrefix(written)
        else { return nil }
        let local = WallTime(milliseconds: milliseconds)
        let offset = TimeSpan.minutes((UInt64(hours ?? "") ?? 0) * 60 + (UInt64(minutes ?? "") ?? 0))
        self = .time(sign == "-" ? local + offset : local - offset)
    }
}
