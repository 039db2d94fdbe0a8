import HTTPServer
import HTTPMessages
import Microblog
import TupleSpace

/// The one reader each for numbers, times, languages and texts. They take every form that apps and bots send.
///
/// Each returns nil for a parameter that is missing or empty, and throws 422 for one that it does not understand.
extension Parameters {
    /// A whole number. A fraction is cut off.
    package func number(_ name: String) throws(APIError) -> Int? {
        try value(name, "a number", Self.number)
    }

    package static func number(_ text: String) -> Int? {
        let text = text.trimmed
        return Int(text) ?? Double(text).flatMap { Int(exactly: $0.rounded(.towardZero)) }
    }

    /// A number that only shapes a response, such as `limit`. A word counts as missing, as in Mastodon.
    package func hint(_ name: String) -> Int? { self[name].flatMap(Self.number) }

    /// A list of ids, none of which may be ignored.
    package func ids(_ name: String) throws(APIError) -> [TupleID] {
        try all(name).filter { !$0.isEmpty }.map { (text) throws(APIError) in
            guard let id = TupleID(text.trimmed) else { throw Self.refusal(name, "a list of ids", text) }
            return id
        }
    }

    /// A time. Without a zone it is in UTC, and without hours at midnight.
    package func time(_ name: String) throws(APIError) -> WallTime? {
        try value(name, "a time such as 2027-01-31T08:00:00Z", SentTime.milliseconds).map(WallTime.init(milliseconds:))
    }

    /// The code of a language. As in Mastodon, an unknown one counts as missing, so that the author's usual language applies.
    package func language(_ name: String) -> String? { self[name].flatMap(LanguageCodes.code) }

    /// The codes of languages, each once. Unknown ones stay, because leaving out all would mean every language.
    package func languages(_ name: String) -> [String] {
        var seen: Set<String> = []
        return all(name).map { LanguageCodes.code($0) ?? $0.trimmed }.filter { !$0.isEmpty && seen.insert($0).inserted }
    }

    /// A text for people to read, without control characters, which nobody could see. Use it where Mastodon keeps the white space around a text.
    package func untrimmedText(_ name: String) -> String? { self[name].map(Self.untrimmedText) }

    package static func untrimmedText(_ text: String) -> String {
        if text.utf8.allSatisfy({ (0x20..<0x7F).contains($0) || $0 == 0xA }) { return text }
        var scalars = String.UnicodeScalarView()
        for scalar in PostRules.plain(message: text).unicodeScalars {
            switch scalar.value {
            case 0x9, 0xA, 0x20..<0x7F, 0xA0...: scalars.append(scalar)
            case 0xB, 0xC, 0x85: scalars.append("\n")
            default: continue
            }
        }
        return String(scalars)
    }

    /// The same without white space around it.
    package func text(_ name: String) -> String? { self[name].map(Self.text) }

    private static func text(_ text: String) -> String {
        // A no-break space at an end was put there on purpose.
        func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x9 || byte == 0xA }
        var bytes = untrimmedText(text).utf8.drop(while: isBlank)
        while bytes.last.map(isBlank) == true { bytes.removeLast() }
        return String(Substring(bytes))
    }

    /// A text that is shown on one line, such as a name. Tabs and line breaks become spaces.
    package func line(_ name: String) -> String? { self[name].map(Self.line) }

    package static func line(_ text: String) -> String {
        String(String.UnicodeScalarView(Self.text(text).unicodeScalars.map { $0.value < 0x20 ? " " : $0 }))
    }

    private func value<Value>(_ name: String, _ kind: String, _ read: (String) -> Value?) throws(APIError) -> Value? {
        guard let text = self[name]?.trimmed, !text.isEmpty else { return nil }
        guard let value = read(text) else { throw Self.refusal(name, kind, text) }
        return value
    }

    private static func refusal(_ name: String, _ kind: String, _ text: String) -> APIError {
        APIError(.unprocessableContent, "invalid", "'\(name)' is \(kind), and not '\(text.prefix(64))'")
    }
}
