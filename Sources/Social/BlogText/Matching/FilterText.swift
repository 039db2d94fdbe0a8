import Foundation

/// The texts of a post in the form in which filters look for words.
package struct FilterText: Equatable, Sendable {
    /// The letters of a text, with all accents, and without those that people often leave out.
    struct Letters: Equatable, Sendable {
        private(set) var accented: [Unicode.Scalar]
        private(set) var plain: [Unicode.Scalar]

        init(_ text: String) {
            accented = FilterText.letters(of: text)
            plain = accented.contains(where: \.isOftenLeftOut) ? accented.filter { !$0.isOftenLeftOut } : accented
        }

        fileprivate static func += (letters: inout Letters, more: Letters) {
            letters.accented += more.accented
            letters.plain += more.plain
        }
    }

    /// The author's words: the texts without links, and without the names of mentioned users.
    private(set) var words = Letters("")
    /// The texts with links and names, for filters that name these.
    private(set) var whole = Letters("")

    package init(_ texts: [String]) {
        for text in texts where !text.isEmpty {
            let all = Letters(text + "\n")
            whole += all
            let parts = MessagePart.parts(of: text)
            words += parts.contains(where: \.isAddress) ? Letters(parts.map(\.words).joined() + "\n") : all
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
    /// The letters of a text in lower case, without invisible characters. Wide and joined letters become plain ones, and ß becomes ss.
    ///
    /// The capital I stays: it is an i in most languages, and an ı in Turkish. Each filter decides that for itself.
    static func letters(of text: String) -> [Unicode.Scalar] {
        if text.utf8.allSatisfy({ $0 < 0x80 }) {
            return withEnds(Array(text.unicodeScalars)).map { letter in
                ("A"..."Z").contains(letter) && letter != "I" ? Unicode.Scalar(UInt8(letter.value) | 0x20) : letter
            }
        }
        let signs = String(String.UnicodeScalarView(text.unicodeScalars.map(usual)))
        let plain = withEnds(Array(signs.precomposedStringWithCompatibilityMapping.unicodeScalars))
        // The change to capitals turns ß into ss, and ς into σ.
        let folded = String(String.UnicodeScalarView(plain.map(caseless))).lowercased().uppercased().lowercased()
        var letters: [Unicode.Scalar] = []
        for letter in separated(folded).decomposedStringWithCanonicalMapping.unicodeScalars {
            // Programs write İ in lower case as an i with a second dot.
            if letter == "\u{307}", letters.last == "i" { continue }
            letters.append(letter == capitalI ? "I" : letter == dotlessI ? "ı" : letter)
        }
        return letters
    }

    // Characters for private use, which do not change with the case.
    private static let capitalI: Unicode.Scalar = "\u{E000}"
    private static let dotlessI: Unicode.Scalar = "\u{E001}"

    private static func caseless(_ letter: Unicode.Scalar) -> Unicode.Scalar {
        switch letter {
        case "I": capitalI
        case "ı": dotlessI
        case "İ": "i"
        // Russians often write ё as е.
        case "\u{401}", "\u{451}": "\u{435}"
        default: letter
        }
    }

    /// Replaces what keyboards write for an apostrophe or a hyphen.
    private static func usual(_ sign: Unicode.Scalar) -> Unicode.Scalar {
        switch sign {
        case "\u{2018}", "\u{2019}", "\u{201B}", "\u{2B9}", "\u{2BC}", "\u{2032}", "\u{B4}", "\u{FF07}": "'"
        case "\u{2010}", "\u{2011}", "\u{FF0D}": "-"
        default: sign
        }
    }

    private enum Script {
        case withSpaces, korean, katakana, withoutSpaces

        init(_ letter: Unicode.Scalar) {
            guard letter.isOfScriptWithoutSpaces else {
                self = .withSpaces
                return
            }
            switch letter.value {
            case 0x30A1...0x30FF, 0x31F0...0x31FF: self = .katakana
            case 0x1100...0x11FF, 0xA960...0xA97F, 0xAC00...0xD7FF: self = .korean
            default: self = .withoutSpaces
            }
        }
    }

    /// Puts a space between two scripts, as in `AIが`, and between the letters of scripts without spaces. Korean and Katakana words stay whole.
    private static func separated(_ text: String) -> String {
        var (letters, last) = (String.UnicodeScalarView(), Script.withSpaces)
        for letter in text.unicodeScalars where !letter.isLeftOut {
            if !letter.isMark {
                let script = Script(letter)
                if script != last || script == .withoutSpaces { letters.append(" ") }
                last = script
            }
            letters.append(letter)
        }
        return String(letters)
    }

    // MARK: - Ends of words

    /// Marks the signs within a word at which the word ends nevertheless: beside an acronym, as in `AI's`, `l'IA` and `AI-made`, and at the end of a
    /// sentence without a space behind it.
    private static func withEnds(_ text: [Unicode.Scalar]) -> [Unicode.Scalar] {
        var (marked, isMostlySmall) = (text, Bool?.none)
        for index in text.indices.dropFirst().dropLast() {
            guard let end = text[index].asEnd, text[index - 1].isWord, text[index + 1].isWord else { continue }
            if text[index] == "." {
                if text[index + 1].properties.isUppercase { marked[index] = end }
                continue
            }
            let words = [
                Capitals(text[..<index].reversed().prefix(while: \.isWord)),
                Capitals(text[(index + 1)...].prefix(while: \.isWord)),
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

    /// Whether people often leave out this accent: acute, grave and circumflex. Others make another letter, such as the dots of ö and the tilde of ñ.
    fileprivate var isOftenLeftOut: Bool { (0x300...0x302).contains(value) }

    /// Whether this is an accent or a part of a Korean syllable, so that the letter before it is another one.
    var changesLetter: Bool {
        switch value {
        case 0x300...0x36F, 0x1160...0x11FF, 0x3099...0x309A: true
        default: false
        }
    }
}
