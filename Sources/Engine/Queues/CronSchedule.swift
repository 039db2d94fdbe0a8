import Foundation
import TupleSpace
import WebBasics

/// The due times of a schedule: the five fields of cron, in a time zone. Tests/Clients/cron.json contains cases in which the
/// client libraries of all languages must agree.
public struct CronSchedule: Sendable {
    private let minutes: [Int]
    private let hours: [Int]
    private let days: Set<Int>
    private let months: Set<Int>
    /// Days of the week; 0 is Sunday.
    private let weekdays: Set<Int>
    /// Whether both day fields are restricted. A day then matches if one of them does.
    private let matchesEither: Bool
    private let zone: TimeZone

    private static let short = [
        "@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
        "@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
    ]
    /// The number of days to search. The 29th of February falls on a given day of the week after 40 years at the latest.
    private static let horizon = 41 * 366
    private static let day: TimeInterval = 86_400

    /// - Parameters:
    ///   - text: minute, hour, day of the month, month and day of the week, such as `0 7 * * mon-fri`, or `@daily`.
    ///   - zone: the name of a time zone, such as `Europe/Berlin`.
    /// - Throws: if the text is no schedule, or never due. The error names the invalid part.
    public init(_ text: String, zone name: String = "UTC") throws(Failure) {
        let trimmed = text.trimmingCharacters(in: .whitespaces)
        let fields = (Self.short[trimmed.lowercased()] ?? trimmed).split(whereSeparator: \.isWhitespace)
        guard fields.count == CronField.all.count else {
            throw .schedule(
                "'\(text.prefix(100))' is not a schedule: write minute, hour, day of the month, month and day of the week, or "
                    + Self.short.keys.sorted().joined(separator: ", "))
        }
        var numbers: [Set<Int>] = []
        for (text, field) in zip(fields, CronField.all) { numbers.append(try field.numbers(text)) }
        guard let zone = TimeZone(ofSchedule: name) else {
            throw .schedule("the time zone '\(name.prefix(100))' is not known: write one such as Europe/Berlin")
        }
        minutes = numbers[0].sorted()
        hours = numbers[1].sorted()
        days = numbers[2]
        months = numbers[3]
        weekdays = Set(numbers[4].map { $0 % 7 })
        matchesEither = !fields[2].hasPrefix("*") && !fields[4].hasPrefix("*")
        self.zone = zone
        guard days(from: 0).first(where: { _ in true }) != nil else {
            throw .schedule("'\(text.prefix(100))' never occurs: none of its months has that day")
        }
    }

    /// The first due time after the given one. Both are milliseconds since 1970.
    public func next(after milliseconds: UInt64) -> UInt64 {
        let after = TimeInterval(milliseconds) / 1_000
        // The local time, counted as if it were UTC.
        let local = after + offset(at: after)
        for day in days(from: Int((local / Self.day).rounded(.down))) {
            for hour in hours {
                for minute in minutes {
                    let wall = TimeInterval(day) * Self.day + TimeInterval(hour * 3_600 + minute * 60)
                    // If clocks go back, a repeated time is due only once. The next due time may then be much later.
                    guard wall >= (local / 60).rounded(.down) * 60 else { continue }
                    let due = instant(wall)
                    if due > after { return UInt64(due * 1_000) }
                }
            }
        }
        return .max
    }

    private func offset(at time: TimeInterval) -> TimeInterval {
        TimeInterval(zone.secondsFromGMT(for: Date(timeIntervalSince1970: time)))
    }

    /// The first moment at which clocks show this local time. If they skip it, the end of the gap.
    private func instant(_ wall: TimeInterval) -> TimeInterval {
        let (before, after) = (offset(at: wall - Self.day), offset(at: wall + Self.day))
        let times = [wall - max(before, after), wall - min(before, after)]
        if let shown = times.first(where: { $0 + offset(at: $0) == wall }) { return shown }
        var (low, high) = (times[0], times[1])
        while high - low > 1 {
            let middle = ((low + high) / 2).rounded(.down)
            if offset(at: middle) == before { low = middle } else { high = middle }
        }
        return high
    }

    /// All matching days from `first` on, as days since 1970.
    private func days(from first: Int) -> some Sequence<Int> {
        (first..<first + Self.horizon).lazy.filter { day in
            let date = CivilDate(daysSince1970: day)
            guard months.contains(date.month) else { return false }
            let matches = (days.contains(date.day), weekdays.contains(date.weekday))
            return matchesEither ? matches.0 || matches.1 : matches.0 && matches.1
        }
    }
}

private struct CronField {
    var name: String
    var range: ClosedRange<Int>
    /// Names of the numbers, from the lowest one on.
    var words: [String] = []

    static let all = [
        CronField(name: "minute", range: 0...59), CronField(name: "hour", range: 0...23),
        CronField(name: "day of the month", range: 1...31),
        CronField(
            name: "month", range: 1...12,
            words: ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]),
        CronField(
            name: "day of the week", range: 0...7, words: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"]),
    ]

    func numbers(_ text: Substring) throws(Failure) -> Set<Int> {
        var found: Set<Int> = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let halves = part.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
            let step = halves.count == 2 ? Self.number(halves[1]) : 1
            let ends = halves[0].split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
            // A step needs a range, because implementations disagree about the meaning of 5/10.
            guard let step, step > 0, halves[0] == "*" || halves.count == 1 || ends.count == 2 else {
                throw .schedule(
                    "the \(name) must be a number, a range such as 1-5, or either with a step such as */15 or 1-9/2, not "
                        + "'\(part.prefix(100))'")
            }
            var (first, last) = (range.lowerBound, range.upperBound)
            if halves[0] != "*" {
                first = try number(ends[0])
                last = ends.count == 2 ? try number(ends[1]) : first
                // Sunday is 7 at the end of a range, as in `fri-sun`.
                if range.upperBound == 7, last == 0, first > 0 { last = 7 }
            }
            guard first <= last else { throw .schedule("the \(name) '\(part)' ends before it begins") }
            found.formUnion(stride(from: first, through: last, by: step))
        }
        return found
    }

    private func number(_ text: Substring) throws(Failure) -> Int {
        let word = words.firstIndex(of: text.lowercased()).map { $0 + range.lowerBound }
        guard let number = word ?? Self.number(text), range.contains(number) else {
            let names = words.isEmpty ? "" : " or a name such as \(words[1])"
            throw .schedule(
                "the \(name) must be \(range.lowerBound) to \(range.upperBound)\(names), not '\(text.prefix(100))'")
        }
        return number
    }

    private static func number(_ text: Substring) -> Int? {
        text.utf8.allSatisfy { (48...57).contains($0) } ? Int(text) : nil
    }
}

extension Failure {
    fileprivate static func schedule(_ problem: String) -> Failure {
        Failure(.malformed, "a schedule cannot be read: \(problem)")
    }
}
