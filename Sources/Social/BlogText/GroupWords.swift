/// The words by which a text names groups, such as `!book-club`.
package enum GroupWords {
    private static let nameScalars = 60
    /// Leaves room for a suffix, and for accents that are scalars of their own.
    private static let wordScalars = 200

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

    /// A quick check by bytes, which most exclamations fail.
    package static func mayBe(in text: String) -> Bool {
        var last: UInt32 = 0
        for byte in text.utf8 {
            // The second is the wide sign.
            if last & 0xFF == 0x21 || last & 0xFF_FFFF == 0xEF_BC81, byte >= UInt8(ascii: "0") { return true }
            last = last << 8 | UInt32(byte)
        }
        return false
    }

    /// The words after a `!`, without that sign. Markup hides none, except for a backtick right before the sign: a missed name would publish the post.
    package static func all(in text: String) -> [String] {
        guard mayBe(in: text) else { return [] }
        // Editors escape signs by themselves.
        var rest = text.unicodeScalars.filter {
            $0 != "\\" && ($0.isASCII || !$0.properties.isDefaultIgnorableCodePoint)
        }[...]
        var (words, last): ([String], Unicode.Scalar) = ([], " ")
        while let scalar = rest.popFirst() {
            defer { last = scalar }
            guard scalar == "!" || scalar == "\u{FF01}", rest.first.map(isLetter) == true, !isLetter(last),
                !"!\u{FF01}?`/#=".unicodeScalars.contains(last)
            else { continue }
            let word = rest.prefix(wordScalars).prefix { isLetter($0) || $0 == "-" || $0 == "_" }
            // `!name@host` is a community on another site.
            if rest[word.endIndex...].first != "@" { words.append(String(word)) }
        }
        return words
    }

    private static func isLetter(_ scalar: Unicode.Scalar) -> Bool {
        let properties = scalar.properties
        return properties.isAlphabetic || properties.numericType != nil
            || properties.generalCategory == .nonspacingMark && !properties.isVariationSelector
    }
}
