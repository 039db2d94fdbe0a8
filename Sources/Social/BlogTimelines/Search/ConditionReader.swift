import BlogModel
import BlogText
import Localization

/// Reads the parts of a search: words, phrases and conditions such as `from:ann`. A condition that it does not understand becomes words.
struct ConditionReader {
    var clock: BlogClock
    var localName: (String) -> AccountName?

    func part(_ text: String) -> PostQuery.Part {
        let sign = text.first.flatMap { "+-".contains($0) ? $0 : nil }
        let rest = sign == nil ? text[...] : text.dropFirst()
        // A sign alone, or before other signs, is no condition.
        guard let first = rest.first,
            sign == nil || !SearchWords.terms(of: String(first)).isEmpty || "#@\"".contains(first)
        else {
            return .init(text: text, condition: .words(text))
        }
        var part = PostQuery.Part(text: text, isExcluded: sign == "-", condition: .words(String(rest)))
        if first == "\"" {
            part.condition = .phrase(String(rest))
        } else if let colon = rest.firstIndex(of: ":") {
            let (name, value) = (rest[..<colon].lowercased(), rest[rest.index(after: colon)...].filter { $0 != "\"" })
            if !value.isEmpty { read(name, value, into: &part) }
        }
        return part
    }

    // MARK: - Conditions

    private enum Name: CaseIterable {
        case from, to, has, language, before, after, since, during, place

        /// Mastodon's name, and other names for the same.
        var spellings: [String] {
            switch self {
            case .from: ["from"]
            case .to: ["to", "mentions"]
            case .has: ["has", "is", "filter"]
            case .language: ["language", "lang"]
            case .before: ["before", "until"]
            case .after: ["after"]
            case .since: ["since"]
            case .during: ["during"]
            case .place: ["in"]
            }
        }
    }

    private func read(_ name: String, _ value: String, into part: inout PostQuery.Part) {
        if let known = Name.allCases.first(where: { $0.spellings.contains(name) }) {
            if let condition = condition(known, value) {
                part.condition = condition
            } else {
                part.mistake = Self.help(known, name)
            }
            return
        }
        // Nearly every value fits the short names `to` and `in`, so they would be suggested for any word with a colon.
        for known in Name.allCases where known != .place {
            for spelling in known.spellings where spelling != "to" && Self.isSlip(name, of: spelling) {
                guard condition(known, value) != nil else { continue }
                let correction = "\(part.isExcluded ? "-" : "")\(spelling):\(value)"
                part.correction = correction
                part.mistake = Phrase("Did you mean \(correction)?")
                return
            }
        }
    }

    private func condition(_ name: Name, _ value: String) -> PostQuery.Condition? {
        switch name {
        case .from: return .from(person(value))
        case .to: return .to(person(value))
        case .has: return PostTrait.named[value.lowercased()].map { .trait($0) }
        case .language:
            let code = value.lowercased().prefix { $0 != "-" && $0 != "_" }
            return (2...3).contains(code.count) && code.allSatisfy(\.isLetter) ? .language(String(code)) : nil
        case .place:
            switch value.lowercased() {
            case "library": return .library
            case "all", "public": return .anywhere
            default: return .topic(PostRules.plain(topic: value))
            }
        case .before, .after, .since, .during:
            guard let (start, end) = Self.span(value) else { return nil }
            // The first ids of this time, and of the time after it.
            let (first, next) = (clock.firstID(at: start), clock.firstID(at: end))
            let before = max(first, .zero.next).previous
            return switch name {
            case .before: .time(above: .zero, below: first)
            case .after: .time(above: next.previous, below: .max)
            case .since: .time(above: before, below: .max)
            default: .time(above: before, below: next)
            }
        }
    }

    /// A remote user keeps the full name, which no local user has.
    private func person(_ value: String) -> AccountName { localName(value) ?? AccountName(value).plain }

    // MARK: - Times

    /// The beginning of a year, a month or a day in UTC, and of the next one: `2026`, `2026-01` or `2026-01-31`.
    private static func span(_ date: String) -> (start: WallTime, end: WallTime)? {
        let parts = date.split(separator: "-", omittingEmptySubsequences: false)
        let numbers = parts.compactMap { part in part.utf8.allSatisfy { (48...57).contains($0) } ? Int(part) : nil }
        guard (1...3).contains(parts.count), numbers.count == parts.count, parts[0].utf8.count == 4 else { return nil }
        func time(_ year: Int, _ month: Int = 1, _ day: Int = 1) -> WallTime? {
            let date = [month, day].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: "-")
            return WallTime(written: "\(year)-\(date)T00:00:00Z")
        }
        let (year, month) = (numbers[0], numbers.count > 1 ? numbers[1] : 1)
        guard (1...12).contains(month), let start = time(year, month, numbers.count > 2 ? numbers[2] : 1) else {
            return nil
        }
        let end: WallTime?
        switch numbers.count {
        case 1: end = time(year + 1)
        case 2: end = month == 12 ? time(year + 1) : time(year, month + 1)
        default: end = start + .days(1)
        }
        return end.map { (start, $0) }
    }

    // MARK: - Mistakes

    private static func help(_ name: Name, _ spelling: String) -> Phrase {
        switch name {
        case .has: Phrase("“\(spelling):” needs one of these words: media, file, poll, link, reply, quote, sensitive.")
        case .language: Phrase("A language is a short code such as en.")
        default: Phrase("“\(spelling):” needs a year, a month or a day, such as 2026, 2026-05 or 2026-05-31.")
        }
    }

    /// Whether one wrong, missing, additional or swapped letter makes one word of the other.
    static func isSlip(_ typed: String, of word: String) -> Bool {
        let (typed, word) = (Array(typed.utf8), Array(word.utf8))
        let same = zip(typed, word).prefix { $0 == $1 }.count
        let (one, other) = (typed[same...], word[same...])
        guard !one.isEmpty || !other.isEmpty else { return false }
        let isSwapped =
            one.prefix(2).elementsEqual(other.prefix(2).reversed()) && one.dropFirst(2) == other.dropFirst(2)
        return isSwapped || one.dropFirst() == other.dropFirst() || one.dropFirst() == other || one == other.dropFirst()
    }
}
