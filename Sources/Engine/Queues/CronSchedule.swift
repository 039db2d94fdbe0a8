import Foundation
import TupleSpace
import WebBasics
import ZoneInfo

/// The due times of a schedule: the five fields of cron, in a time zone. Tests/Clients/cron.json contains cases in which the
/// client libraries of all languages must agree.
public struct CronSchedule: Sendable {
    /// Both times are ms since 1970.
    struct Run: Hashable {
        var time: Int
        /// The local time that the schedule names, counted as if it were UTC.
        var local: Int
    }

    private let minutes: [Int]
    private let hours: [Int]
    private let days: Set<Int>
    private let months: Set<Int>
    /// Days of the week; 0 is Sunday.
    private let weekdays: Set<Int>
    /// Whether both day fields are restricted. A day then matches if one of them does.
    private let matchesEither: Bool
    let zone: ZoneRules

    private static let short = [
        "@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
        "@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
    ]
    /// The number of days to search. The 29th of February falls on a given day of the week after 40 years at the latest.
    private static let horizon = 41 * 366
    private static let day = 86_400_000

    /// - Parameters:
    ///   - text: minute, hour, day of the month, month and day of the week, such as `0 7 * * mon-fri`, or `@daily`.
    ///   - zone: the name of a time zone, such as `Europe/Berlin`.
    /// - Throws: if the text is no schedule, or never due. The error names the invalid part.
    public init(_ text: String, zone name: String = "UTC") throws(Failure) {
        try self.init(text, zone: name, tables: .system)
    }

    init(_ text: String, zone name: String, tables: ZoneTables) throws(Failure) {
        let trimmed = text.trimmingCharacters(in: .whitespaces)
        let fields = (Self.short[trimmed.lowercased()] ?? trimmed).split(whereSeparator: \.isWhitespace)
        guard fields.count == CronField.all.count else {
            throw .schedule(
                "'\(text.prefix(100))' is not a schedule: write minute, hour, day of the month, month and day of the week, or "
                    + Self.short.keys.sorted().joined(separator: ", "))
        }
        var numbers: [Set<Int>] = []
        for (text, field) in zip(fields, CronField.all) { numbers.append(try field.numbers(text)) }
        do { zone = try Self.fixedZone(name) ?? tables.zone(name) } catch { throw .schedule("\(error)") }
        minutes = numbers[0].sorted()
        hours = numbers[1].sorted()
        days = numbers[2]
        months = numbers[3]
        weekdays = Set(numbers[4].map { $0 % 7 })
        matchesEither = !fields[2].hasPrefix("*") && !fields[4].hasPrefix("*")
        guard days(from: 0).first(where: { _ in true }) != nil else {
            throw .schedule("'\(text.prefix(100))' never occurs: none of its months has that day")
        }
    }

    /// Reads an offset such as `+05:30` or `UTC-3`. The clients of all languages accept the same.
    private static func fixedZone(_ name: String) -> ZoneRules? {
        guard name.last?.isNumber == true,
            let offset = name.uppercased().wholeMatch(of: /(?:UTC|GMT)?([+-])([0-9]{1,2})(?:[:.]?([0-5][0-9]))?/),
            let hours = Int(offset.2), let minutes = Int(offset.3 ?? "0"),
            // Release 0.4.0 also stored names such as `GMT+5.30`.
            name.contains(".") ? hours <= 18 && name.first?.isLetter == true : hours <= 14
        else { return nil }
        return .fixed(name, offset: (offset.1 == "-" ? -60 : 60) * (hours * 60 + minutes))
    }

    /// The first due time after the given one. Both are milliseconds since 1970.
    public func next(after milliseconds: UInt64) -> UInt64 {
        guard milliseconds < 1 << 60, let run = run(after: Int(milliseconds)) else { return .max }
        return UInt64(run.time)
    }

    /// - Parameter limit: the search may end after this time.
    func run(after time: Int, until limit: Int = .max) -> Run? {
        let start = run(at: time).local
        for day in days(from: max(0, start / Self.day), before: limit / Self.day + 2) {
            for hour in hours {
                for minute in minutes {
                    let local = day * Self.day + (hour * 60 + minute) * 60_000
                    // If clocks go back, a repeated time is due only once. The next due time may then be much later.
                    if local > start, case let run = run(showing: local), run.time > time { return run }
                }
            }
        }
        return nil
    }

    func run(at time: Int) -> Run { Run(time: time, local: time + zone.offset(at: time / 1_000) * 1_000) }
    func run(showing local: Int) -> Run { Run(time: zone.moment(reaching: local / 1_000) * 1_000, local: local) }
    func isDue(at time: Int) -> Bool { run(after: time - 1, until: time)?.time == time }

    /// Whether every hour of the year has the same runs.
    var isHourly: Bool { (hours.count, days.count, months.count, weekdays.count) == (24, 31, 12, 7) }

    /// All matching days from `first` on, as days since 1970.
    private func days(from first: Int, before end: Int = .max) -> some Sequence<Int> {
        (first..<max(first, min(end, first + Self.horizon))).lazy.filter { day in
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
