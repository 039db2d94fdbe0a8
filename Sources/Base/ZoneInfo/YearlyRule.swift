import WebBasics

/// The rule for all years after a zone's listed changes, in the format of POSIX's variable `TZ`: `CET-1CEST,M3.5.0,M10.5.0/3`.
struct YearlyRule: Sendable {
    private let standard: Int
    private var summer: (offset: Int, start: Change, end: Change)?

    init?(_ text: String) {
        let parts = text.split(separator: ",", omittingEmptySubsequences: false)
        var rest = parts[0]
        guard let standard = Self.offset(&rest, or: nil) else { return nil }
        self.standard = standard
        if rest.isEmpty, parts.count == 1 { return }
        guard parts.count == 3, let offset = Self.offset(&rest, or: standard + 3_600), rest.isEmpty,
            let start = Change(parts[1]), let end = Change(parts[2])
        else { return nil }
        summer = (offset, start, end)
    }

    /// Reads an abbreviation, and the offset after it. The format counts westwards.
    private static func offset(_ text: inout Substring, or fallback: Int?) -> Int? {
        text = text.first == "<" ? text.drop { $0 != ">" }.dropFirst() : text.drop(while: \.isLetter)
        let digits = text.prefix { $0 != "<" && !$0.isLetter }
        text = text[digits.endIndex...]
        let offset = digits.isEmpty ? fallback : seconds(digits).map { -$0 }
        return offset.flatMap { OffsetTable.offsets.contains($0) ? $0 : nil }
    }

    func offset(at time: Int) -> Int {
        guard let summer else { return standard }
        let year = CivilDate(daysSince1970: time / 86_400).year
        var latest: (time: Int, offset: Int) = (.min, standard)
        // A change can fall into a neighbouring year. If summer time lasts all year, it begins at the moment of its end.
        for year in year - 1...year + 1 {
            let start = summer.start.local(in: year) - standard
            if start <= time, start >= latest.time { latest = (start, summer.offset) }
            let end = summer.end.local(in: year) - summer.offset
            if end <= time, end >= latest.time { latest = (end, standard) }
        }
        return latest.offset
    }
}

/// The day and the local time at which clocks change.
private struct Change: Sendable {
    private enum Day {
        /// Week 5 is the last one, and weekday 0 is Sunday.
        case inMonth(Int, week: Int, weekday: Int)
        /// Counted from 0.
        case inYear(Int, countsLeapDay: Bool)
    }

    private let day: Day
    private let time: Int

    init?(_ text: Substring) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        let kind: Character? = parts[0].first.flatMap { $0.isLetter ? $0 : nil }
        guard let time = parts.count == 2 ? seconds(parts[1]) : 7_200,
            let date = numbers(parts[0].dropFirst(kind == nil ? 0 : 1), separator: ".")
        else { return nil }
        self.time = time
        switch (kind, date.count) {
        case ("M", 3) where (1...12).contains(date[0]) && (1...5).contains(date[1]) && date[2] <= 6:
            day = .inMonth(date[0], week: date[1], weekday: date[2])
        case ("J", 1) where (1...365).contains(date[0]): day = .inYear(date[0] - 1, countsLeapDay: false)
        case (nil, 1) where date[0] <= 365: day = .inYear(date[0], countsLeapDay: true)
        default: return nil
        }
    }

    func local(in year: Int) -> Int { daysSince1970(in: year) * 86_400 + time }

    private func daysSince1970(in year: Int) -> Int {
        switch day {
        case .inMonth(let month, let week, let weekday):
            let first = CivilDate(year: year, month: month, day: 1)
            let day = first.daysSince1970 + (weekday - first.weekday + 7) % 7 + 7 * (week - 1)
            return CivilDate(daysSince1970: day).month == month ? day : day - 7
        case .inYear(let number, countsLeapDay: true):
            return CivilDate(year: year, month: 1, day: 1).daysSince1970 + number
        case .inYear(let number, countsLeapDay: false):
            // 1970 had no leap day.
            let date = CivilDate(daysSince1970: number)
            return CivilDate(year: year, month: date.month, day: date.day).daysSince1970
        }
    }
}

/// Reads hours, and perhaps minutes and seconds, such as `-3:30`.
private func seconds(_ text: Substring) -> Int? {
    let isNegative = text.first == "-"
    guard let parts = numbers(text.dropFirst(isNegative ? 1 : 0), separator: ":"), parts.count <= 3 else { return nil }
    let sum: Int = zip(parts, [3_600, 60, 1]).map(*).reduce(0, +)
    return isNegative ? -sum : sum
}

private func numbers(_ text: Substring, separator: Character) -> [Int]? {
    let parts = text.split(separator: separator, omittingEmptySubsequences: false)
    let numbers: [Int] = parts.compactMap { UInt16($0).map(Int.init) }
    return numbers.count == parts.count ? numbers : nil
}
