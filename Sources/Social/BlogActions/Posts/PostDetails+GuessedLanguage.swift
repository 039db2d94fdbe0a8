import BlogModel
import BlogText

extension PostDetails {
    /// The languages that are written in a script, the most usual one first.
    private static let languages: [(letters: [ClosedRange<UInt32>], codes: [String])] = [
        ([0x370...0x3FF], ["el"]), ([0x590...0x5FF], ["he", "yi"]),
        ([0x600...0x6FF], ["ar", "fa", "ur", "ps", "ug", "sd", "ckb", "ku"]), ([0xE00...0xE7F], ["th"]),
        ([0x1100...0x11FF, 0xAC00...0xD7A3], ["ko"]), ([0x3041...0x30FF], ["ja"]),
        ([0x4E00...0x9FFF], ["zh", "ja", "lzh", "nan"]),
    ]

    /// The language of a post whose author has named none for it.
    /// - Parameter usual: the author's language. It counts unless most letters belong to a script in which it is not written.
    /// - Returns: `usual` for letters that many languages share, such as Latin ones.
    package static func language(of text: String, usual: String? = nil) -> String? {
        guard text.utf8.contains(where: { $0 >= 0xCD }) else { return usual }
        var (counts, all) = (Array(repeating: 0, count: languages.count), 0)
        for case .text(let words) in MessagePart.parts(of: String(text.prefix(1_000))) {
            for scalar in words.unicodeScalars where scalar.properties.isAlphabetic {
                // A syllable or an ideograph says as much as two letters.
                let weight = scalar.value >= 0x3041 ? 2 : 1
                all += weight
                if let script = languages.firstIndex(where: { $0.letters.contains { $0.contains(scalar.value) } }) {
                    counts[script] += weight
                }
            }
        }
        // Japanese has ideographs, too, so its syllables decide.
        let (syllables, ideographs) = (counts.count - 2, counts.count - 1)
        if counts[syllables] > 0 {
            (counts[syllables], counts[ideographs]) = (counts[syllables] + counts[ideographs], 0)
        }
        guard let script = counts.firstIndex(where: { $0 > 2 && 2 * $0 > all }) else { return usual }
        let codes = languages[script].codes
        return codes.contains { $0 == usual?.prefix { $0 != "-" } ?? "" } ? usual : codes[0]
    }
}
