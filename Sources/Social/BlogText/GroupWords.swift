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
        var last: UInt32 = 0x0A
        for byte in text.utf8 {
            // The second is the wide sign.
            if last & 0xFF == 0x21 || last & 0xFF_FFFF == 0xEF_BC81, byte >= UInt8(ascii: "0") { return true }
            // A line that begins with the sign.
            if last & 0xFFFF == 0x0A21 { return true }
            last = last << 8 | UInt32(byte)
        }
        return false
    }

    /// The words after a `!`, without that sign. Markup hides none, except for a backtick right before the sign: a missed name would publish the post.
    package static func all(in text: String) -> [String] { scan(text).clear }

    /// What the author may have meant as names: keyboards move the space in `at seven!choir` and `! choir`, and `!Choir board` lacks its hyphen.
    package static func doubtful(in text: String) -> [String] { scan(text).doubtful }

    private static func scan(_ text: String) -> (clear: [String], doubtful: [String]) {
        guard mayBe(in: text) else { return ([], []) }
        // Editors escape signs by themselves.
        var rest = text.unicodeScalars.filter {
            $0 != "\\" && ($0.isASCII || !$0.properties.isDefaultIgnorableCodePoint)
        }[...]
        var (clear, doubtful, last): ([String], [String], Unicode.Scalar) = ([], [], "\n")
        while let scalar = rest.popFirst() {
            defer { last = scalar }
            guard scalar == "!" || scalar == "\u{FF01}", !"`/#=".unicodeScalars.contains(last) else { continue }
            let isApart = last == "\n" && rest.first == " "
            let ahead = rest.dropFirst(isApart ? 1 : 0)
            guard ahead.first.map(isLetter) == true else { continue }
            let word = ahead.prefix { isLetter($0) || $0 == "-" || $0 == "_" }.prefix(wordScalars)
            // `!name@host` is a community on another site.
            guard ahead[word.endIndex...].first != "@" else { continue }
            if !isApart, !isLetter(last), !"!\u{FF01}?".unicodeScalars.contains(last) { clear.append(String(word)) }
            let phrase = ahead.prefix(nameScalars).prefix { isLetter($0) || "-_ '’".unicodeScalars.contains($0) }
            doubtful.append(phrase.split { !isLetter($0) }.map { String($0) }.joined(separator: "-"))
        }
        return (clear, doubtful)
    }

    /// Whether two keys differ by at most one wrong, missing or swapped letter.
    package static func areClose(_ one: [Unicode.Scalar], _ other: [Unicode.Scalar]) -> Bool {
        guard abs(one.count - other.count) <= 1 else { return false }
        var (one, other) = (one[...], other[...])
        while !one.isEmpty, one.first == other.first { (one, other) = (one.dropFirst(), other.dropFirst()) }
        while !one.isEmpty, one.last == other.last { (one, other) = (one.dropLast(), other.dropLast()) }
        return max(one.count, other.count) <= 1 || one.count == 2 && one.elementsEqual(other.reversed())
    }

    private static func isLetter(_ scalar: Unicode.Scalar) -> Bool {
        let properties = scalar.properties
        return properties.isAlphabetic || properties.numericType != nil
            || properties.generalCategory == .nonspacingMark && !properties.isVariationSelector
    }
}
