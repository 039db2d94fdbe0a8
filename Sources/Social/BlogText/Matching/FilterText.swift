/// The texts of a post in the form in which filters look for words.
package struct FilterText: Equatable, Sendable {
    /// The author's words: the texts without links, and without the names of mentioned users.
    private(set) var words: [Unicode.Scalar] = []
    /// The texts with links and names, for filters that name these.
    private(set) var whole: [Unicode.Scalar] = []

    package init(_ texts: [String]) {
        for text in texts where !text.isEmpty {
            let all = Self.letters(of: text + "\n")
            whole += all
            let parts = MessagePart.parts(of: text)
            words += parts.contains(where: \.isAddress) ? Self.letters(of: parts.map(\.words).joined() + "\n") : all
        }
    }
}

extension MessagePart {
    fileprivate var isAddress: Bool {
        switch self {
        case .text, .hashtag: false
        case .link, .mention, .handle: true
        }
    }

    fileprivate var words: String {
        switch self {
        case .text(let text): String(text)
        case .hashtag(let word): "#\(word)"
        // A phrase does not go on behind an address.
        case .link, .mention, .handle: "\n"
        }
    }
}

// MARK: - Letters

extension FilterText {
    /// The folded letters of a text, with all accents and signs.
    static func letters(of text: String) -> [Unicode.Scalar] {
        let letters = Folding.folded(withEnds(Folding.decomposed(text, keepsFlags: true)))
        return letters.allSatisfy { $0.value < 0xE00 } ? letters : separated(letters)
    }

    /// Puts spaces around the words that need none, as in `AIが`. Korean and Katakana words stay whole, because their ends are visible.
    private static func separated(_ text: [Unicode.Scalar]) -> [Unicode.Scalar] {
        var (letters, end, last) = ([Unicode.Scalar](), 0, Unicode.Scalar?.none)
        for word in Words.all(in: text) {
            let first = text[word.range.lowerBound]
            // Other emoji cannot be taken for a part of their neighbours.
            guard word.kind == .unspacedLetter || first.isHalfOfFlag else { continue }
            if let last, end == word.range.lowerBound {
                if last.isKorean && first.isKorean || last.isKatakana && first.isKatakana { letters.removeLast() }
            } else {
                letters += text[end..<word.range.lowerBound]
                letters.append(" ")
            }
            letters += text[word.range]
            letters.append(" ")
            (end, last) = (word.range.upperBound, first)
        }
        return letters + text[end...]
    }

    // MARK: - Ends of words

    /// Marks the signs within a word at which the word ends nevertheless: beside an acronym, as in `AI's`, `l'IA` and `AI-made`, and at the end of a
    /// sentence without a space behind it.
    private static func withEnds(_ text: [Unicode.Scalar]) -> [Unicode.Scalar] {
        var (marked, isMostlySmall) = (text, Bool?.none)
        for index in text.indices.dropFirst().dropLast() {
            guard let end = text[index].asEnd, text[index - 1].isOfWord, text[index + 1].isWord else { continue }
            if text[index] == "." {
                if text[index + 1].properties.isUppercase { marked[index] = end }
                continue
            }
            let words = [
                Capitals(text[..<index].reversed().prefix(while: \.isOfWord)),
                Capitals(text[(index + 1)...].prefix(while: \.isOfWord)),
            ]
            guard words.contains(where: \.isAcronym) else { continue }
            // In a text that is all in capitals, every word looks like an acronym.
            if words.allSatisfy({ $0.small == 0 }) {
                let isSmall = isMostlySmall ?? Capitals(text).areFew
                isMostlySmall = isSmall
                guard isSmall else { continue }
            }
            marked[index] = end
        }
        return marked
    }
}

/// How much of a text is in capitals.
struct Capitals {
    private var count = 0
    /// The number of small letters.
    private(set) var small = 0
    var isAcronym: Bool { count > 1 && small == 0 }
    var areFew: Bool { count < small }

    init(_ text: some Sequence<Unicode.Scalar>) {
        for letter in text {
            if letter.properties.isUppercase { count += 1 }
            if letter.properties.isLowercase { small += 1 }
        }
    }
}

extension Unicode.Scalar {
    /// The sign that replaces this one where a word ends at it. `letters(of:)` returns these signs nowhere else.
    fileprivate var asEnd: Unicode.Scalar? {
        switch self {
        case "'": "\u{2019}"
        case "-": "\u{2010}"
        case ".": "\u{2024}"
        default: nil
        }
    }

    /// The sign that was written.
    var withoutEnd: Unicode.Scalar {
        switch self {
        case "\u{2019}": "'"
        case "\u{2010}": "-"
        case "\u{2024}": "."
        default: self
        }
    }

    var isOfWord: Bool { isWord || isMarkOfWord }

    fileprivate var isKatakana: Bool { (0x30A1...0x30FF).contains(value) || (0x31F0...0x31FF).contains(value) }
}
