/// A word or phrase that is looked for in many texts: see `SoughtWords`.
///
/// A whole word is not part of another one. The hard cases are short words: *AI* is neither in *j'ai* nor in *ai-je*, but in *AI's* and *AI-made*.
package struct SoughtWord: Equatable, Sendable {
    /// How a text must be read to find a word in it.
    struct Form: Hashable, Sendable {
        /// The letter that the capital I stands for: an i, unless the word has an ı.
        fileprivate let capitalI: Unicode.Scalar
        /// The shorter a word is, the more likely an accent makes another one: *thé* is not *the*, and *schön* is not *schon*. A search may find
        /// too much, but a filter would hide posts unnoticed.
        fileprivate let accents: Folding.Accents
        /// Whether the word can stand in a link or in a user's name. All others are looked for in the author's words only.
        fileprivate let isAddress: Bool

        func letters(of text: FilterText) -> [Unicode.Scalar] {
            Folding.keeping(accents, of: isAddress ? text.whole : text.words)
        }

        func letter(_ sign: Unicode.Scalar) -> Unicode.Scalar { sign == "I" ? capitalI : sign.withoutEnd }
    }

    package let letters: [Unicode.Scalar]
    let form: Form
    /// Whether an apostrophe or a hyphen makes the word a part of another one. Short words are often such parts, and acronyms look like them.
    private let isBrief: Bool

    package init(_ text: String) {
        let all = FilterText.letters(of: text)
        let length = all.count { $0.isWord }
        isBrief = length < (Capitals(text.unicodeScalars).isAcronym ? 4 : 3)
        let form = Form(
            capitalI: all.contains("ı") ? "ı" : "i", accents: length < 4 ? .all : length < 6 ? .strong : .ignored,
            isAddress: text.contains { "./@".contains($0) })
        self.form = form
        // In scripts without spaces, each letter has got spaces around it.
        var letters = Folding.keeping(form.accents, of: all)[...]
        if letters.first == " ", text.first != " " { letters.removeFirst() }
        if letters.last == " ", text.last != " " { letters.removeLast() }
        self.letters = letters.map(form.letter)
    }

    /// Whether the letters of the word, which end at this place of a text, are this word there, and not a part of another one.
    func stands(in text: [Unicode.Scalar], endingAt offset: Int, isWhole: Bool, _ dots: inout DotsInRuns) -> Bool {
        guard let first = letters.first, let last = letters.last else { return false }
        if offset + 1 < text.count, text[offset + 1].changes(last) { return false }
        guard isWhole else { return true }
        let begins = !first.isWord || isEnd(of: text, at: offset - letters.count, -1, &dots)
        // Koreans write endings without a space.
        return begins && (!last.isOfWord || last.isKorean || isEnd(of: text, at: offset + 1, 1, &dots))
    }

    // MARK: - Whole words

    /// Whether the word ends before this place of a text.
    /// - Parameter way: the direction in which the text goes on: 1 behind the word, -1 before it.
    private func isEnd(of text: [Unicode.Scalar], at offset: Int, _ way: Int, _ dots: inout DotsInRuns) -> Bool {
        guard text.indices.contains(offset) else { return true }
        let (sign, next) = (text[offset], offset + way)
        if sign.isOfWord || sign == "@" && way < 0 { return false }
        guard text.indices.contains(next), text[next].isWord else { return true }
        switch sign {
        // `www.` does not make another address.
        case ".": return form.isAddress && way < 0
        // Catalan and Hebrew words have signs of their own.
        case "_", "@", "·", "\"", "\u{5F3}", "\u{5F4}": return false
        case ",": return !(text[offset - 1].isDigit && text[offset + 1].isDigit)
        case "'": return !isBrief && !(way > 0 && Self.isNegation(text, at: next))
        case "-": return !isBrief
        case "/", "?", "=", "&": return way > 0 || !dots.hasDot(before: offset, in: text)
        default: return true
        }
    }

    /// Whether this is the end of a word such as `don't`, which has nothing to do with a Don.
    private static func isNegation(_ text: [Unicode.Scalar], at offset: Int) -> Bool {
        text[offset] == "t" && !(offset + 1 < text.count && text[offset + 1].isWord)
    }
}

/// Tells whether a character is part of an address: whether a `.` stands between it and the last blank. It reads the text once, when it is first asked.
struct DotsInRuns {
    private var answers: [Bool] = []

    /// - Parameter text: the same in each call.
    mutating func hasDot(before offset: Int, in text: [Unicode.Scalar]) -> Bool {
        if answers.isEmpty {
            var hasDot = false
            for letter in text {
                answers.append(hasDot)
                hasDot = !letter.isBlank && (hasDot || letter == ".")
            }
        }
        return answers[offset]
    }
}

extension Unicode.Scalar {
    fileprivate var isDigit: Bool { ("0"..."9").contains(self) }
}
