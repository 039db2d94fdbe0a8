/// The Latin letters that Unicode does not split into a plain letter and an accent, such as ł, đ and æ.
///
/// Their names in Unicode tell the plain letter, and never change: ł is LATIN SMALL LETTER L WITH STROKE.
enum LatinLetters {
    /// The accent that stands for any stroke or hook.
    static let stroke: Unicode.Scalar = "\u{335}"

    /// The letters of ASCII for a small letter, perhaps with an accent. Nil if there are none.
    static func plain(_ letter: Unicode.Scalar) -> [Unicode.Scalar]? {
        switch letter.value {
        case 0xE0...0x17F: common[letter]
        case 0x180...0x2AF, 0x1D00...0x1D22, 0xA730...0xA731: rare[letter]
        default: nil
        }
    }

    private static let common = table(of: [0xE0...0x17F])
    private static let rare = table(of: [0x180...0x2AF, 0x1D00...0x1D22, 0xA730...0xA731])

    /// The names of these letters do not tell how people replace them. The stroke of ø counts as much as the dots of ö.
    private static let exceptions: [Unicode.Scalar: String] = [
        "æ": "ae", "œ": "oe", "þ": "th", "ø": "o\u{338}", "ð": "d\u{335}", "ŋ": "n\u{335}", "ĸ": "k", "ə": "e\u{338}",
    ]

    private static func table(of blocks: [ClosedRange<UInt32>]) -> [Unicode.Scalar: [Unicode.Scalar]] {
        var table: [Unicode.Scalar: [Unicode.Scalar]] = [:]
        for letter in blocks.joined().compactMap({ Unicode.Scalar($0) }) where letter.properties.isLowercase {
            table[letter] = (exceptions[letter] ?? named(letter)).map { Array($0.unicodeScalars) }
        }
        return table
    }

    private static func named(_ letter: Unicode.Scalar) -> String? {
        let words = (letter.properties.name ?? "").split(separator: " ")
        guard letter != "ı", let plain = words.first(where: { $0.count == 1 }) else { return nil }
        // Small capitals are only a style.
        return plain.lowercased() + (words.contains("CAPITAL") ? "" : String(stroke))
    }
}
