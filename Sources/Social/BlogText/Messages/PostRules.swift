import Localization

/// The rules for the plain form of posts that people make here. `PostScreen` applies only their lengths to programs, and older
/// tuples may break those, too. So code that shows posts must accept anything.
///
/// - user: 1 to 32 characters of `A-Z a-z 0-9 _`.
/// - topic: 1 to 64 characters, without white space, control characters and `/`. `.` and `..` are forbidden, because they do not work in addresses.
/// - message: 1 to 500 characters, or `Site.postLength` (grapheme clusters; an address counts as 23 at most), one of them visible. No control characters but newline and
///   tab.
///
/// Grapheme clusters depend on the server's Unicode version. So the rules are checked before a post is proposed, and never when it is applied.
package enum PostRules {
    package static let userLength = 1...32
    package static let topicLength = 1...64
    package static let topicBytes = 256
    package static let messageLength = 1...500
    /// Bytes are limited, too, because a grapheme cluster may have any number of scalars.
    package static let messageBytes = 32_000
    /// The maximum number of characters that an address counts as. All clients of the Mastodon API count like this.
    package static let linkLength = 23
    /// The message of a post that has only pictures, because the message of a tuple cannot be empty.
    package static let wordlessMessage = "\u{1F5BC}"

    /// Checks the plain form of all three fields, and returns the problems in the order of the fields.
    package static func problems(user: String, topic: String, message: String, limit: Int = messageLength.upperBound)
        -> [PostError]
    {
        [
            problem(user: plain(user: user)), problem(topic: plain(topic: topic)),
            problem(message: plain(message: message), limit: limit),
        ].compactMap { $0 }
    }

    package static func check(user: String, topic: String, message: String, limit: Int = messageLength.upperBound)
        throws(PostError)
    {
        if let problem = problems(user: user, topic: topic, message: message, limit: limit).first { throw problem }
    }

    package static func problem(user: String) -> PostError? {
        if user.isEmpty { return PostError(.user, "a user name is missing: it has \(range(userLength)) characters") }
        let allowed = user.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"):
                true
            default: false
            }
        }
        guard allowed else { return PostError(.user, "a user name has only letters A to Z, digits and underscores") }
        guard userLength.contains(user.utf8.count) else {
            return PostError(
                .user, "a user name has at most \(userLength.upperBound) characters; this one has \(user.utf8.count)")
        }
        return nil
    }

    package static func problem(topic: String) -> PostError? {
        // Most topics need none of Unicode's tables.
        if !topic.isEmpty, topic.utf8.allSatisfy({ $0 &- UInt8(ascii: "a") < 26 }) {
            return problem(lengthOfTopic: topic)
        }
        if topic.unicodeScalars.allSatisfy(\.isBlank) {
            return PostError(.topic, "a topic is missing: it has \(range(topicLength)) characters")
        }
        if let sign = forbidden(in: topic, where: { isControl($0) || $0.properties.isWhitespace || $0 == "/" }) {
            return PostError(.topic, "a topic has no spaces, slashes or control characters: remove \(sign)")
        }
        if topic == "." || topic == ".." { return PostError(.topic, "a topic cannot be “.” or “..”") }
        return problem(lengthOfTopic: topic)
    }

    package static func problem(lengthOfTopic topic: String) -> PostError? {
        guard topic.count <= topicLength.upperBound else {
            return PostError(
                .topic, "a topic has at most \(topicLength.upperBound) characters; this one has \(topic.count)")
        }
        guard topic.utf8.count <= topicBytes else {
            return PostError(.topic, "a topic has at most \(topicBytes) bytes; this one has \(topic.utf8.count)")
        }
        return nil
    }

    package static func problem(message: String, limit: Int = messageLength.upperBound) -> PostError? {
        let messageLength = 1...limit
        if message.unicodeScalars.allSatisfy(\.isBlank) {
            return PostError(.message, "the text is missing: write \(range(messageLength)) characters")
        }
        if let sign = forbidden(in: message, where: { isControl($0) && $0 != "\n" && $0 != "\t" }) {
            return PostError(.message, "a post has no control characters except newline and tab: remove \(sign)")
        }
        return problem(lengthOf: message, limit: limit)
    }

    package static func problem(lengthOf message: String, limit: Int) -> PostError? {
        // A text has no more characters than bytes.
        if message.utf8.count <= min(limit, messageBytes) { return nil }
        let count = length(of: message)
        guard count <= limit else {
            return PostError(.message, "a post has at most \(limit) characters; this one has \(count)")
        }
        guard message.utf8.count <= messageBytes else {
            return PostError(
                .message, "a post has at most \(messageBytes) bytes; this one has \(message.utf8.count)")
        }
        return nil
    }

    /// The number of characters in a message that count.
    package static func length(of message: String) -> Int {
        MessagePart.parts(of: message).reduce(message.count) { $0 - $1.uncounted }
    }

    /// The name and position of the first forbidden character.
    private static func forbidden(in text: String, where isForbidden: (Unicode.Scalar) -> Bool) -> Phrase? {
        guard let index = text.unicodeScalars.firstIndex(where: isForbidden) else { return nil }
        let scalar = text.unicodeScalars[index]
        let lines = text[..<index].split(separator: "\n", omittingEmptySubsequences: false)
        let (number, name) = ((lines.last?.count ?? 0) + 1, name(scalar))
        return text.contains("\n")
            ? Phrase("character \(number) of line \(lines.count), \(name)") : Phrase("character \(number), \(name)")
    }

    /// The name of a character, such as `a space` or `U+001B (escape)`.
    private static func name(_ scalar: Unicode.Scalar) -> Phrase {
        if scalar == " " { return Phrase("a space") }
        if scalar == "/" { return Phrase("a slash") }
        let digits = String(scalar.value, radix: 16, uppercase: true)
        let code = "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
        // Unicode has no names for control characters.
        let controls: [UInt32: String] = [
            0: "null", 7: "bell", 8: "backspace", 9: "tab", 10: "newline", 11: "vertical tab", 12: "form feed",
            13: "carriage return", 27: "escape", 127: "delete",
        ]
        let name = controls[scalar.value] ?? scalar.properties.name?.lowercased()
        return Phrase(verbatim: name.map { "\(code) (\($0))" } ?? code)
    }

    /// Whether the character is in Unicode's general category Cc, which never changes.
    package static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        scalar.value < 0x20 || (0x7F...0x9F).contains(scalar.value)
    }

    private static func range(_ range: ClosedRange<Int>) -> Phrase {
        Phrase("\(range.lowerBound) to \(range.upperBound)")
    }
}

/// Why a post is refused.
package struct PostError: Error, Equatable, Sendable, CustomStringConvertible {
    package enum Field: String, Sendable {
        case user, topic, message
    }

    package var field: Field
    /// Names the limit and, where one was exceeded, the actual length.
    package var phrase: Phrase
    package var description: String { phrase.description }

    package init(_ field: Field, _ phrase: Phrase) {
        self.field = field
        self.phrase = phrase
    }
}
