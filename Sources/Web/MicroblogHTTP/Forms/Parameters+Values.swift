import HTTPServer
import HTTPMessages
import Microblog
import TupleJSON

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
    package func ids(_ name: String) throws(APIError) -> [UInt64] {
        try all(name).filter { !$0.isEmpty }.map { (text) throws(APIError) in
            guard let id = UInt64(text.trimmed) else { throw Self.refusal(name, "a list of ids", text) }
            return id
        }
    }

    /// A time in milliseconds since 1970. Without a zone it is in UTC, and without hours at midnight.
    package func time(_ name: String) throws(APIError) -> UInt64? {
        try value(name, "a time such as 2027-01-31T08:00:00Z", Self.time)
    }

    private static func time(_ text: String) -> UInt64? {
        var text = String(text.prefix(64)).uppercased()
        if let date = text.wholeMatch(of: #/(?:\w+, *)?(\d\d?) (\w{3}) (\d{4})(.*)/#),
            let month = months.firstIndex(of: date.2)
        {
            text = "\(date.3)-\("0\(month + 1)".suffix(2))-\("0\(date.1)".suffix(2))\(date.4)"
        }
        let form = #/(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d(?:\.\d+)?)?)? ?(?:Z|UTC|GMT|([+-]\d\d):?(\d\d)?)?/#
        guard let time = text.wholeMatch(of: form) else { return nil }
        let zone = time.4.map { "\($0)\(time.5 ?? "00")" } ?? "Z"
        return WrittenTime.milliseconds("\(time.1)T\(time.2 ?? "00:00")\(time.3 ?? ":00")\(zone)")
    }

    private static let months = "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(separator: " ")

    /// The code of a language. As in Mastodon, an unknown one counts as missing, so that the author's usual language applies.
    package func language(_ name: String) -> String? { self[name].flatMap(LanguageCodes.code) }

    /// A text for people to read, without white space around it and without control characters, which nobody could see.
    package func text(_ name: String) -> String? {
        self[name].map { text in
            var scalars = String.UnicodeScalarView()
            for scalar in PostRules.plain(message: text).unicodeScalars {
                switch scalar.value {
                case 0x9, 0xA, 0x20..<0x7F, 0xA0...: scalars.append(scalar)
                case 0xB, 0xC, 0x85: scalars.append("\n")
                default: continue
                }
            }
            // A no-break space at an end was put there on purpose.
            let blanks: Set<Unicode.Scalar> = [" ", "\t", "\n"]
            while scalars.last.map(blanks.contains) == true { scalars.removeLast() }
            return String(scalars.drop(while: blanks.contains))
        }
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
