/// A word by which a text may name a group, such as `!book-club`.
///
/// Only an exact `!name` and the first word can choose a group. Any other word is ordinary text, and at most casts doubt on
/// the post's audience.
package struct GroupWord: Sendable {
    package enum Form: Sendable {
        /// `!choir` as a word of its own, or `! choir` first.
        case exact
        /// `@choir` first.
        case firstMention
        /// A name with the wrong sign or in the wrong place: a later `@choir`, or `🎉!choir`.
        case misplaced
        /// A phone may have moved the space, but it is also ordinary writing: `seven! Choir` or `bored @ work` at the end.
        case ordinary
    }

    private typealias Scalars = Substring.UnicodeScalarView
    private static let nameScalars = 60
    /// Leaves room for a suffix, and for accents that are scalars of their own.
    private static let wordScalars = 200

    /// The word without its sign.
    package let name: String
    /// Includes the sign.
    package let range: Range<String.Index>
    /// As it was typed.
    package let sign: String
    /// Whether the sign is `@`, so that a person of this name comes first.
    package let isMention: Bool
    package let isFirst: Bool
    package let form: Form

    /// Whether the word puts a post into the group of that name.
    package var chooses: Bool { form == .exact || form == .firstMention }
    /// Whether the word must be a group's name, because it may be a misspelt one. `!482` is a number.
    package var needsGroup: Bool { form == .exact && name.unicodeScalars.contains(where: \.properties.isAlphabetic) }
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
        var (found, before) = ([GroupWord](), Before())
        while let scalar = rest.first {
            if scalar == "`", !isLetter(before.last) {
                rest = rest[MessagePart.endOfCode(Substring(rest))...]
                before.add(scalar)
                continue
            }
            if isExclamation(scalar) || scalar == "@" || scalar == "\u{FF20}",
                let word = GroupWord(rest, after: before, letters: first...end)
            {
                found.append(word)
            }
            before.add(scalar)
            rest = rest.dropFirst()
        }
        return found
    }

    /// What stands before a sign.
    private struct Before {
        private(set) var last: Unicode.Scalar = " "
        /// Whether only brackets, quotation marks or markup have come since the last space.
        private(set) var beginsWord = true
        /// Whether only spaces have come so far.
        private(set) var beginsText = true
        private(set) var isInLink = false
        private var hasDot = false

        mutating func add(_ scalar: Unicode.Scalar) {
            guard !isIgnored(scalar) else { return }
            last = scalar
            if scalar.properties.isWhitespace { return (beginsWord, hasDot, isInLink) = (true, false, false) }
            (beginsWord, beginsText) = (beginsWord && Self.opensWord(scalar), false)
            hasDot = hasDot || scalar == "." || scalar == ":"
            isInLink = isInLink || hasDot && scalar == "/"
        }

        private static func opensWord(_ scalar: Unicode.Scalar) -> Bool {
            if scalar.isASCII { return "*_~>([{\"'".utf8.contains(UInt8(scalar.value)) }
            return [.openPunctuation, .initialPunctuation].contains(scalar.properties.generalCategory)
        }
    }

    /// - Parameters:
    ///   - text: begins with the sign.
    ///   - letters: the first and the last letter of the whole text.
    private init?(_ text: Scalars, after before: Before, letters: ClosedRange<String.Index>) {
        let ahead = text.dropFirst().drop { $0.properties.generalCategory == .spaceSeparator || Self.isIgnored($0) }
        guard ahead.first.map(Self.isLetter) == true else { return nil }
        let isApart = text[..<ahead.startIndex].contains(where: \.properties.isWhitespace)
        let word = ahead.prefix(Self.wordScalars).prefix {
            Self.isLetter($0) || $0 == "-" || $0 == "_" || Self.isIgnored($0)
        }
        let behind = ahead[word.endIndex...]
        sign = String(text.prefix(1))
        isMention = text.first.map(Self.isExclamation) == false
        isFirst = text.startIndex < letters.lowerBound
        // `!name@host` is a community on another site, and `@ann.lee` a longer name.
        let goesOn =
            behind.first == "@"
            || isMention && behind.first == "." && behind.dropFirst().first.map(Self.isLetter) == true
        guard !goesOn, isApart || !before.isInLink && !"`/#=".unicodeScalars.contains(before.last) else { return nil }
        let isAttached =
            !isApart && !Self.isLetter(before.last) && before.last != "?" && !Self.isExclamation(before.last)
        if !isMention, isApart ? before.beginsText : before.beginsWord {
            form = .exact
        } else if isAttached {
            form = before.beginsText ? .firstMention : .misplaced
        } else if isFirst || word.endIndex > letters.upperBound {
            form = .ordinary
        } else {
            return nil
        }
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
