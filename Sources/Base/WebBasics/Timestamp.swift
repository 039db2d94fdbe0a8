import ByteCoding

/// Dates from milliseconds since 1970, in UTC, by the proleptic Gregorian calendar.
package enum Timestamp {
    /// The current time of this machine's wall clock.
    package static var now: String { iso8601(milliseconds: MachineClock.wallMilliseconds) }

    /// A time such as `2026-02-28T23:59:07Z`.
    package static func iso8601(milliseconds: UInt64) -> String {
        let (date, time) = parts(milliseconds)
        return "\(date)T\(time)Z"
    }

    /// A time with milliseconds: `2026-02-28T23:59:07.123Z`. Answers contain many of these, so this writes digit by digit.
    package static func precise(milliseconds: UInt64) -> String {
        let seconds = Int(milliseconds / 1_000)
        let date = CivilDate(daysSince1970: seconds / 86_400)
        let second = seconds % 86_400
        let parts: [(number: Int, width: Int, sign: Unicode.Scalar)] = [
            (min(date.year, 9_999), 4, "-"), (date.month, 2, "-"), (date.day, 2, "T"), (second / 3_600, 2, ":"),
            (second / 60 % 60, 2, ":"), (second % 60, 2, "."), (Int(milliseconds % 1_000), 3, "Z"),
        ]
        return String(unsafeUninitializedCapacity: 24) { text in
            var end = 0
            for part in parts {
                var rest = part.number
                for offset in (end..<end + part.width).reversed() {
                    text[offset] = UInt8(ascii: "0") + UInt8(rest % 10)
                    rest /= 10
                }
                end += part.width + 1
                text[end - 1] = UInt8(ascii: part.sign)
            }
            return end
        }
    }

    /// A time for people: `2026-02-28 23:59:07 UTC`.
    package static func readable(milliseconds: UInt64) -> String {
        let (date, time) = parts(milliseconds)
        return "\(date) \(time) UTC"
    }

    /// A time in the format of HTTP: `Sat, 28 Feb 2026 23:59:07 GMT`.
    package static func http(seconds: UInt64) -> String {
        let date = CivilDate(daysSince1970: Int(seconds / 86_400))
        let weekday = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"][date.weekday]
        return "\(weekday), \(pad(date.day, 2)) \(months[date.month - 1]) \(pad(date.year, 4)) \(clock(seconds)) GMT"
    }

    private static let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]

    /// Reads a time in any of the three formats of HTTP (RFC 9110, 5.6.7), in seconds since 1970; nil for other texts.
    package static func seconds(http text: String) -> UInt64? {
        // `Sun, 06 Nov 1994 08:49:37 GMT`, `Sunday, 06-Nov-94 08:49:37 GMT` or `Sun Nov  6 08:49:37 1994`.
        var parts = text.split { " ,-".contains($0) }.dropFirst().map(String.init)
        if parts.count == 4 { parts = [parts[1], parts[0], parts[3], parts[2], "GMT"] }
        guard parts.count == 5, parts[4] == "GMT", let day = Int(parts[0]), let month = months.firstIndex(of: parts[1]),
            let year = Int(parts[2])
        else { return nil }
        // Years of two digits are from 1970 to 2069.
        let century = parts[2].utf8.count > 2 ? 0 : year < 70 ? 2_000 : 1_900
        let date = "\(pad(century + year, 4))-\(pad(month + 1, 2))-\(pad(day, 2))"
        return milliseconds(iso8601: "\(date)T\(parts[3])Z").map { $0 / 1_000 }
    }

    /// The pause that an answer asks for in its header `Retry-After`, in seconds or until a date (RFC 9110, 10.2.3).
    /// - Parameter now: seconds since 1970.
    package static func pause(retryAfter field: String?, now: UInt64) -> Duration {
        guard let field else { return .zero }
        if let seconds = Int(field) { return .seconds(max(0, seconds)) }
        return .seconds(seconds(http: field).map { max(now, $0) - now } ?? 0)
    }

    private static func parts(_ milliseconds: UInt64) -> (date: String, time: String) {
        let seconds = milliseconds / 1_000
        let date = CivilDate(daysSince1970: Int(seconds / 86_400))
        return ("\(pad(date.year, 4))-\(pad(date.month, 2))-\(pad(date.day, 2))", clock(seconds))
    }

    /// Reads a time in the form of `iso8601(milliseconds:)`; nil for other forms.
    package static func milliseconds(iso8601 text: String) -> UInt64? {
        let parts = text.split { "-T:Z".contains($0) }.compactMap { UInt64($0) }
        guard text.utf8.count == 20, parts.count == 6, (1..<10_000).contains(parts[0]),
            parts[1...].allSatisfy({ $0 < 100 })
        else { return nil }
        let days = CivilDate(year: Int(parts[0]), month: Int(parts[1]), day: Int(parts[2])).daysSince1970
        guard days >= 0 else { return nil }
        return (UInt64(days) * 86_400 + parts[3] * 3_600 + parts[4] * 60 + parts[5]) * 1_000
    }

    private static func clock(_ seconds: UInt64) -> String {
        let second = Int(seconds % 86_400)
        return "\(pad(second / 3_600, 2)):\(pad(second / 60 % 60, 2)):\(pad(second % 60, 2))"
    }

    private static func pad(_ number: Int, _ width: Int) -> String {
        let text = String(number)
        return text.utf8.count < width ? String(repeating: "0", count: width - text.utf8.count) + text : text
    }
}
