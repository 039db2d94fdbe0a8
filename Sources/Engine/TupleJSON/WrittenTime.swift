import Foundation

/// Reads the times that other programs write in files and requests (ISO 8601).
package enum WrittenTime {
    /// Reads a time with or without a fraction, in any time zone.
    /// - Returns: milliseconds since 1970; nil for any other text, and for times before 1970.
    package static func milliseconds(_ text: String) -> UInt64? {
        let (whole, rest) = (text.prefix(19), text.dropFirst(19))
        let fraction = rest.first == "." ? rest.dropFirst().prefix { $0.isASCII && $0.isNumber } : ""
        guard let date = try? Date("\(whole)Z", strategy: .iso8601),
            let zone = seconds(zone: rest.dropFirst(fraction.isEmpty ? 0 : fraction.count + 1))
        else { return nil }
        return UInt64(exactly: date.timeIntervalSince1970 - zone).map {
            $0 * 1_000 + (UInt64((fraction + "000").prefix(3)) ?? 0)
        }
    }

    /// The offset of `Z`, `+02:00` or `+0200`.
    private static func seconds(zone: Substring) -> TimeInterval? {
        if ["Z", "z", ""].contains(zone) { return 0 }
        let digits = zone.dropFirst().filter { $0 != ":" }
        guard let sign = ["+": 1.0, "-": -1.0][zone.prefix(1)], digits.count == 4, let number = Int(digits) else {
            return nil
        }
        return sign * TimeInterval(number / 100 * 3_600 + number % 100 * 60)
    }
}
