import TupleJSON

/// Reads a time as the libraries of apps and bots write it: ISO 8601, the forms of HTTP and mail, and what Go, Java and JavaScript print.
enum SentTime {
    private static let longestText = 100
    private static let months = "JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER"
        .split(separator: " ")
    /// The zones that have a name in RFC 5322, 4.3, with their hours ahead of UTC. Other names are ambiguous.
    private static let zones: [Substring: Int] = [
        "": 0, "Z": 0, "UT": 0, "UTC": 0, "GMT": 0, "EST": -5, "EDT": -4, "CST": -6, "CDT": -5, "MST": -7, "MDT": -6,
        "PST": -8, "PDT": -7,
    ]

    /// - Returns: milliseconds since 1970, or a time in 1970 for earlier ones; nil for an unknown form, and for a day or an hour that does not exist.
    static func milliseconds(_ text: String) -> UInt64? {
        guard text.utf8.count <= longestText, text.allSatisfy(\.isASCII),
            let (day, rest) = day(beginning: text.uppercased().split(separator: " ").joined(separator: " ")),
            let (clock, zone) = clock(beginning: rest), let ahead = minutesAhead(zone)
        else { return nil }
        return UInt64(clamping: Int64(day) + Int64(clock - ahead * 60_000))
    }

    /// The start of the day in UTC, and the rest of the text.
    private static func day(beginning text: String) -> (UInt64, Substring)? {
        let found: (year: Substring, month: Substring, day: Substring, rest: Substring)
        if let date = text.wholeMatch(of: #/(\d{4})[-/](\d\d?)[-/](\d\d?)(.*)/#) {
            found = (date.1, date.2, date.3, date.4)
        } else if let date = text.wholeMatch(of: #/(\d{4})(\d\d)(\d\d)(T.*)/#) {
            found = (date.1, date.2, date.3, date.4)
        } else if let date = text.wholeMatch(of: #/(?:[A-Z]+,? ?)?(\d\d?)[ -]([A-Z]{3,})[ -](\d{4})(.*)/#) {
            found = (date.3, date.2, date.1, date.4)
        } else if let date = text.wholeMatch(of: #/(?:[A-Z]+,? )?([A-Z]{3,}) (\d\d?),? (\d{4})(.*)/#) {
            found = (date.3, date.1, date.2, date.4)
        } else if let date = text.wholeMatch(of: #/(?:[A-Z]+ )?([A-Z]{3}) (\d\d?)( .*) (\d{4})/#) {
            found = (date.4, date.1, date.2, date.3)
        } else {
            return nil
        }
        guard let year = Int(found.year), let day = Int(found.day),
            let month = Int(found.month) ?? months.firstIndex(where: { $0.hasPrefix(found.month) }).map({ $0 + 1 }),
            (1...12).contains(month), (1...length(ofMonth: month, in: year)).contains(day)
        else { return nil }
        guard year >= 1970 else { return (0, found.rest) }
        let date = "\(found.year)-\("0\(month)".suffix(2))-\("0\(day)".suffix(2))"
        return WrittenTime.milliseconds(date + "T00:00:00Z").map { ($0, found.rest) }
    }

    private static func length(ofMonth month: Int, in year: Int) -> Int {
        let isLeapYear = year.isMultiple(of: 4) && (!year.isMultiple(of: 100) || year.isMultiple(of: 400))
        return month == 2 ? (isLeapYear ? 29 : 28) : [4, 6, 9, 11].contains(month) ? 30 : 31
    }

    /// The milliseconds since midnight, and the rest of the text.
    private static func clock(beginning text: Substring) -> (Int, Substring)? {
        guard
            let time = text.wholeMatch(of: #/(?:T|,? )(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(.*)/#)
                ?? text.wholeMatch(of: #/T(\d\d)(\d\d)(?:(\d\d)(?:[.,](\d+))?)?(.*)/#)
        else { return (0, text) }
        guard let hour = Int(time.1), let minute = Int(time.2), let second = Int(time.3 ?? "0"),
            let fraction = Int(((time.4 ?? "") + "000").prefix(3))
        else { return nil }
        // 24:00 is the end of the day, and the second 60 is a leap second.
        guard hour < 24 || (hour, minute, second) == (24, 0, 0), minute < 60, second <= 60 else { return nil }
        return (((hour * 60 + minute) * 60 + second) * 1_000 + fraction, time.5)
    }

    /// Reads a zone. A name after an offset only repeats it: `+0100 CET`, `GMT+0100 (CET)`, `+01:00[Europe/Paris]`.
    private static func minutesAhead(_ text: Substring) -> Int? {
        if text.hasPrefix("Z[") { return 0 }
        if let hours = zones[text.drop { $0 == " " }] { return hours * 60 }
        guard
            let zone = text.wholeMatch(of: #/ ?(?:UTC|GMT)?([+-])(\d\d):?(\d\d)?(?:Z| [A-Z]+| \(.*\)|\[.*\])?/#),
            let hours = Int(zone.2), let minutes = Int(zone.3 ?? "0"), hours < 24, minutes < 60
        else { return nil }
        return (zone.1 == "-" ? -1 : 1) * (hours * 60 + minutes)
    }
}
