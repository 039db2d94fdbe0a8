import Foundation

/// Decides which letters are the same for the search, hashtags, filters and rules against spam. `Words` decides where a word ends.
///
/// Unicode's tables come from Swift and Foundation, and may differ between servers. So no right depends on this: see `Spelling.key`.
enum Folding {
    /// The accents that tell two words apart.
    enum Accents: Sendable {
        case all
        /// Those that make another letter, as in ö, ø and ñ. People often leave out the others, as in é and ł.
        case strong
        case ignored
    }

    /// A text without case and accents.
    static func loose(_ text: String) -> [Unicode.Scalar] {
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return text.utf8.map { small(ascii: Unicode.Scalar($0)) } }
        return keeping(.ignored, of: folded(decomposed(text)))
    }

    static func loose(_ word: ArraySlice<Unicode.Scalar>) -> [Unicode.Scalar] {
        if word.allSatisfy(\.isASCII) { return word.map(small(ascii:)) }
        // Chinese letters have no other form, and each is a word.
        return word.allSatisfy(\.properties.isUnifiedIdeograph) ? Array(word) : loose(String(scalars: word))
    }

    static func small(ascii: Unicode.Scalar) -> Unicode.Scalar {
        (0x41...0x5A).contains(ascii.value) ? Unicode.Scalar(UInt8(ascii.value) | 0x20) : ascii
    }

    // MARK: - The three steps

    /// Further marks are ignored, because Foundation sorts them in quadratic time.
    private static let marksOnLetter = 30

    /// Turns wide and joined letters into plain ones, and puts accents behind their letters (NFKD). Removes invisible characters.
    /// - Parameter keepsFlags: whether the invisible tags stay that make a black flag that of England or Scotland.
    static func decomposed(_ text: String, keepsFlags: Bool = false) -> [Unicode.Scalar] {
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return text.utf8.map { Unicode.Scalar($0) } }
        var (result, run) = ([Unicode.Scalar](), [Unicode.Scalar]())
        func endRun() {
            result += String(scalars: run).decomposedStringWithCompatibilityMapping.unicodeScalars
            run = []
        }
        var (marks, isInFlag) = (0, false)
        for scalar in text.unicodeScalars {
            isInFlag = keepsFlags && (scalar == "\u{1F3F4}" || isInFlag && (0xE0020...0xE007F).contains(scalar.value))
            guard scalar.isASCII || isInFlag || !scalar.properties.isDefaultIgnorableCodePoint else { continue }
            marks = scalar.isMark ? marks + 1 : 0
            if scalar.isEmojiWord, scalar.properties.changesWhenNFKCCaseFolded {
                // ™ would become two letters of the word before it.
                endRun()
                result.append(scalar)
            } else if marks <= marksOnLetter {
                run.append(usual(scalar))
            }
        }
        endRun()
        return result
    }

    /// Removes the case, and all differences that never make another word.
    ///
    /// The capital I stays: it is an i in most languages, and an ı in Turkish.
    static func folded(_ decomposed: [Unicode.Scalar]) -> [Unicode.Scalar] {
        var letters: [Unicode.Scalar] = []
        letters.reserveCapacity(decomposed.count)
        for scalar in decomposed {
            if scalar.isASCII {
                letters.append(scalar == "I" ? scalar : small(ascii: scalar))
            } else if scalar.properties.changesWhenCaseFolded || scalar.properties.isUppercase {
                // The change to capitals turns ß into ss, and ς into σ.
                for small in scalar.properties.lowercaseMapping.uppercased().lowercased().unicodeScalars {
                    append(small, to: &letters)
                }
            } else {
                append(scalar, to: &letters)
            }
        }
        return letters
    }

    /// Removes the other accents from folded letters.
    static func keeping(_ accents: Accents, of letters: [Unicode.Scalar]) -> [Unicode.Scalar] {
        switch accents {
        case .all: return letters
        case .strong: return letters.filter { !(0x300...0x302).contains($0.value) && $0 != LatinLetters.stroke }
        case .ignored:
            var bare: [Unicode.Scalar] = []
            bare.reserveCapacity(letters.count)
            for letter in letters where !letter.isAccent || makesCyrillicLetter(letter, after: bare.last) {
                bare.append(letter == "I" || letter == "ı" ? "i" : letter)
            }
            return bare
        }
    }

    // MARK: - Habits of writing that Unicode's tables do not know

    /// Replaces what keyboards write for an apostrophe or a hyphen.
    private static func usual(_ sign: Unicode.Scalar) -> Unicode.Scalar {
        switch sign.value {
        case 0x2018, 0x2019, 0x201B, 0x2B9, 0x2BB, 0x2BC, 0x2032, 0xB4: "'"
        case 0x2010, 0x2011: "-"
        default: sign
        }
    }

    private static func append(_ small: Unicode.Scalar, to letters: inout [Unicode.Scalar]) {
        let last = letters.last ?? " "
        switch small.value {
        // The dot of the Turkish İ.
        case 0x307 where last == "i" || last == "I": letters[letters.count - 1] = "i"
        // Russians write ё as е, and Greek capitals have no accents.
        case 0x308 where last == "\u{435}", 0x300...0x36F where (0x3B1...0x3C9).contains(last.value): break
        // Most people leave out the vowel signs of Hebrew and Arabic, and the tatweel only stretches a word.
        case 0x591...0x6ED where small.isMark, 0x640: break
        // Arabic, Persian and Urdu keyboards have different forms of alef, kaf, heh and yeh.
        case 0x671: letters.append("\u{627}")
        case 0x6A9: letters.append("\u{643}")
        case 0x629, 0x6C1, 0x6C3, 0x6D5: letters.append("\u{647}")
        case 0x649, 0x6CC: letters.append("\u{64A}")
        case 0x660... where small.properties.generalCategory == .decimalNumber:
            letters.append(Unicode.Scalar(UInt8(ascii: "0") + UInt8(small.properties.numericValue ?? 0)))
        default:
            if let plain = LatinLetters.plain(small) { letters += plain } else { letters.append(small) }
        }
    }

    /// Nobody writes й, ў or ї without its mark.
    private static func makesCyrillicLetter(_ accent: Unicode.Scalar, after letter: Unicode.Scalar?) -> Bool {
        (accent == "\u{306}" || accent == "\u{308}") && (0x400...0x52F).contains(letter?.value ?? 0)
    }
}

extension Unicode.Scalar {
    /// Whether this is in one of Unicode's blocks of diacritical marks. Other marks, such as the vowels of Hindi, are letters of their script.
    var isAccent: Bool {
        switch value {
        case 0x300...0x36F, 0x1AB0...0x1AFF, 0x1DC0...0x1DFF, 0xFE20...0xFE2F: true
        default: false
        }
    }
}

extension String {
    /// Avoids the checks that a string makes for each appended scalar.
    init(scalars: some Collection<Unicode.Scalar>) {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(scalars.count * 2)
        for scalar in scalars { UTF8.encode(scalar) { bytes.append($0) } }
        self.init(decoding: bytes, as: UTF8.self)
    }

    /// Joins the parts of letters again (NFC), so that ガ does not begin with カ.
    init(composing scalars: [Unicode.Scalar]) {
        self.init(scalars: scalars)
        if scalars.contains(where: { $0.isMark || $0.isKorean }) { self = precomposedStringWithCanonicalMapping }
    }
}
