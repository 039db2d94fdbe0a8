import Foundation

/// Brings texts and searches into the form of the index of posts. SQLite itself ignores case and accents.
package enum SearchWords {
    /// The version of this form. An index file with another version is rebuilt.
    package static let version = 7

    /// A text in the form of the index. In scripts without spaces, each letter becomes a word, so that 花見 is found in 東京で花見をした. Wide and joined
    /// letters become plain ones, ß becomes ss, and ı becomes i. Invisible characters are removed, and signs that most people leave out.
    ///
    /// SQLite's trigrams would miss words of two letters, which most Chinese words are.
    package static func indexed(_ text: String) -> String {
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return text }
        var words = String.UnicodeScalarView()
        var wasAlone = false
        let plain = text.precomposedStringWithCompatibilityMapping.lowercased().uppercased().lowercased()
        for scalar in plain.unicodeScalars where !scalar.isLeftOut {
            if !scalar.isMark {
                let isAlone = scalar.isOfScriptWithoutSpaces
                if isAlone || wasAlone { words.append(" ") }
                wasAlone = isAlone
            }
            words.append(scalar)
        }
        return String(words)
    }

    /// A name in the form of the index, with a space before each word. So one line contains another if the other name begins at one of its words.
    package static func line(_ name: String) -> String {
        " " + indexed(Spelling.key(name)).split(separator: " ").joined(separator: " ")
    }

    /// The first words of a text in the form of the index. In scripts without spaces, a word is several letters with spaces between them.
    package static func words(of text: String) -> [String] {
        text.precomposedStringWithCompatibilityMapping.split { !$0.isLetter && !$0.isNumber }.prefix(limit)
            .map { indexed(String($0.prefix(64))) }.filter { !$0.isEmpty }
    }

    /// The words in quotes, so that they must stand together and none is read as an operator. Nil if there are none.
    package static func phrase(_ text: String) -> String? {
        let words = words(of: text)
        return words.isEmpty ? nil : "\"\(words.joined(separator: " "))\""
    }

    /// The number of words that a search looks for, and also of those that it excludes. Any others are ignored.
    package static let limit = 16

    // MARK: - Signs

    // Words that stand for a property of a post begin with a character for private use, so that no name is one of them.
    private static func sign(_ word: String) -> String { "\u{E000}\(word)" }

    /// Separates the words of a message from the address of a quoted post: see `SQLiteDatabase.searchTables`.
    package static let end = String(endSign)
    static let endSign: Unicode.Scalar = "\u{E001}"

    /// Every post has this sign, because FTS5 can exclude words only from something.
    package static let everyPost = sign("post")

    package static func sign(of trait: PostTrait) -> String { sign(trait.rawValue) }

    /// - Parameter code: `pt-BR` has the same sign as `pt`.
    package static func sign(ofLanguage code: String) -> String {
        sign("lang\(code.lowercased().prefix { $0 != "-" && $0 != "_" })")
    }
}

extension Unicode.Scalar {
    /// Whether the index leaves out this character: joiners, soft hyphens and the like, vowel signs of Hebrew and Arabic, and the Arabic tatweel.
    var isLeftOut: Bool {
        switch value {
        case 0x591...0x5BD, 0x5BF, 0x5C1...0x5C2, 0x5C4...0x5C5, 0x5C7, 0x610...0x61A, 0x640, 0x64B...0x65F, 0x670: true
        default: properties.isDefaultIgnorableCodePoint
        }
    }
}

/// A property of a post that people can search for.
@usableFromInline package enum PostTrait: String, CaseIterable, Sendable {
    case media, video, audio, poll, link, reply, quote, sensitive

    /// By the names that Mastodon and X have for them. Both write some of them after `has:`, and some after `is:` or `filter:`.
    package static let named: [String: PostTrait] = [
        "media": .media, "image": .media, "images": .media, "poll": .poll, "polls": .poll, "link": .link,
        "links": .link, "embed": .link, "reply": .reply, "replies": .reply, "quote": .quote, "quotes": .quote,
        "sensitive": .sensitive, "video": .video, "videos": .video, "audio": .audio,
    ]
}
