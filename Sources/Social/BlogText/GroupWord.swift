/// A word by which a text may name a group, such as `!book-club`.
package struct GroupWord: Sendable {
    private typealias Scalars = Substring.UnicodeScalarView
    private static let nameScalars = 60
    /// Leaves room for a suffix, and for accents that are scalars of their own.
    private static let wordScalars = 200

    /// The word without its sign.
    package let name: String
    /// Includes the sign.
    package let range: Range<String.Index>
    /// Whether the sign is `@`, so that a person of this name comes first.
    package let isMention: Bool
    package let isFirst: Bool
    /// Whether it has the form of a name. Other words, as in `at seven! Choir`, are text unless a group has that name.
    package let isExplicit: Bool

    package var key: String { Self.key(name) }

    /// The short name for a title.
    package static func name(ofTitle title: String) -> String {
        let words = title.lowercased().unicodeScalars.filter { $0 != "'" && $0 != "’" }.prefix(nameScalars).split {
            !isLetter($0)
        }
        return words.isEmpty ? "group" : words.map { String($0) }.joined(separator: "-")
    }

    /// Names are compared without case, accents and hyphens.
    package static func key(_ name: some StringProtocol) -> String {
        Spelling.loose(Spelling.key(String(String.UnicodeScalarView(name.unicodeScalars.filter(isLetter)))))
    }

    /// A quick check by bytes for a word with `!`. Most exclamations fail it.
    package static func mayBe(in text: String) -> Bool {
        var (last, words, wordOfSign): (UInt32, Int, Int?) = (0x20, 0, nil)
        for byte in text.utf8 {
            // The second is the wide sign.
            if last & 0xFF == 0x21 || last & 0xFF_FFFF == 0xEF_BC81 {
                if byte >= UInt8(ascii: "0") || words == 0 || wordOfSign == words - 1 { return true }
                wordOfSign = words
            }
            // Other scripts and emoji are not counted, so the search must decide.
            if wordOfSign != nil, byte >= 0xC3, last & 0xFFFF == 0x2120 || last & 0xFF_FFFF == 0xBC_8120 { return true }
            let isLetter = (byte | 0x20) &- UInt8(ascii: "a") < 26 || byte &- UInt8(ascii: "0") < 10
            if isLetter, last & 0xFF <= 0x20 { words += 1 }
            last = last << 8 | UInt32(byte)
        }
        return wordOfSign == words - 1
    }

    /// The words outside code and links. Other markup hides none, because a missed name would publish the post.
    package static func all(in text: String) -> [GroupWord] {
        guard mayBe(in: text) || MessagePart.mayHaveNames(text) || text.utf8.contains(0xEF) else { return [] }
        var rest = text[...].unicodeScalars
        guard let first = rest.firstIndex(where: isLetter), let end = rest.lastIndex(where: isLetter) else { return [] }
        var (found, last, hasDot, isLink): ([GroupWord], Unicode.Scalar, Bool, Bool) = ([], " ", false, false)
        while let scalar = rest.first {
            if scalar == "`", !isLetter(last) {
                (rest, last) = (rest[MessagePart.endOfCode(Substring(rest))...], scalar)
                continue
            }
            if isExclamation(scalar) || scalar == "@" || scalar == "\u{FF20}",
                let word = GroupWord(rest, after: last, isInLink: isLink, letters: first...end)
            {
                found.append(word)
            }
            if scalar.properties.isWhitespace { (hasDot, isLink) = (false, false) }
            hasDot = hasDot || scalar == "." || scalar == ":"
            isLink = isLink || hasDot && scalar == "/"
            if !isIgnored(scalar) { last = scalar }
            rest = rest.dropFirst()
        }
        return found
    }

    /// - Parameters:
    ///   - text: begins with the sign.
    ///   - letters: the first and the last letter of the whole text.
    private init?(_ text: Scalars, after last: Unicode.Scalar, isInLink: Bool, letters: ClosedRange<String.Index>) {
        let ahead = text.dropFirst().drop { $0.properties.generalCategory == .spaceSeparator || Self.isIgnored($0) }
        guard ahead.first.map(Self.isLetter) == true else { return nil }
        let isApart = text[..<ahead.startIndex].contains(where: \.properties.isWhitespace)
        let word = ahead.prefix(Self.wordScalars).prefix {
            Self.isLetter($0) || $0 == "-" || $0 == "_" || Self.isIgnored($0)
        }
        let behind = ahead[word.endIndex...]
        isMention = text.first.map(Self.isExclamation) == false
        isFirst = text.startIndex < letters.lowerBound
        // `!name@host` is a community on another site, and `@ann.lee` a longer name.
        let goesOn =
            behind.first == "@"
            || isMention && behind.first == "." && behind.dropFirst().first.map(Self.isLetter) == true
        // Phone keyboards move the space.
        let endsSentence = last == "?" || Self.isExclamation(last)
        let isInPlace =
            word.endIndex > letters.upperBound || !endsSentence && (isFirst || !isApart && !Self.isLetter(last))
        guard !goesOn, isInPlace, isApart || !isInLink && !"`/#=".unicodeScalars.contains(last) else { return nil }
        let beginsWord =
            last.properties.isWhitespace || ".,*_~([>“‘„«".unicodeScalars.contains(last)
            || last.properties.isEmojiPresentation
        isExplicit = !isMention && (isApart ? isFirst && beginsWord : isFirst && !endsSentence || beginsWord)
        name = String(String.UnicodeScalarView(word.filter { !Self.isIgnored($0) }))
        range = text.startIndex..<word.endIndex
    }

    private static func isExclamation(_ scalar: Unicode.Scalar) -> Bool { scalar == "!" || scalar == "\u{FF01}" }

    /// Editors escape signs, and add marks of direction, by themselves.
    private static func isIgnored(_ scalar: Unicode.Scalar) -> Bool {
        scalar == "\\" || !scalar.isASCII && scalar.properties.isDefaultIgnorableCodePoint
    }

    private static func isLetter(_ scalar: Unicode.Scalar) -> Bool {
        let properties = scalar.properties
        return properties.isAlphabetic || properties.numericType != nil
            || properties.generalCategory == .nonspacingMark && !properties.isVariationSelector
    }
}
