extension Unicode.Scalar {
    /// Whether this is a letter of a script without spaces between words (Chinese, Japanese, Thai), or between foreign words and endings (Korean).
    package var isOfScriptWithoutSpaces: Bool {
        switch value {
        case ..<0xE00: false
        // Thai, Lao, Tibetan, Burmese; Korean; Khmer, Tai; Chinese, Japanese, Korean and Yi; their half-width and rare letters.
        case 0xE00...0x109F, 0x1100...0x11FF, 0x1780...0x17FF, 0x1950...0x19FF, 0x1A20...0x1AAF, 0x2E80...0xA4CF,
            0xA960...0xA97F, 0xA9E0...0xA9FF, 0xAA60...0xAADF, 0xAC00...0xD7FF, 0xF900...0xFAFF, 0xFF66...0xFFDC,
            0x1B000...0x1B2FF, 0x20000...0x3FFFF:
            properties.isAlphabetic
        default: false
        }
    }

    package var isWord: Bool {
        switch value {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A: true
        case ..<0x80: false
        default: (properties.isAlphabetic || properties.numericType != nil) && !isEmojiWord
        }
    }

    /// Whether this is an accent, or a vowel that stands above, below or after a letter.
    var isMark: Bool {
        guard value >= 0x300 else { return false }
        switch properties.generalCategory {
        case .nonspacingMark, .spacingMark, .enclosingMark: return true
        default: return false
        }
    }

    /// Whether this sign has no width, and no more effect than a letter of its direction.
    var isDirectionMark: Bool { ["\u{61C}", "\u{200E}", "\u{200F}"].contains(self) }

    /// Whether the character is invisible: white space, joiners, fillers.
    package var isBlank: Bool {
        switch value {
        case 0x21...0x7E: false
        // A Braille cell without dots, and a note without a head.
        case 0x2800, 0x1D159: true
        default: properties.isWhitespace || properties.isDefaultIgnorableCodePoint
        }
    }
}

extension String {
    /// The text without white space around it.
    package var trimmed: String {
        guard let last = lastIndex(where: { !$0.isWhitespace }) else { return "" }
        return String(self[...last].drop { $0.isWhitespace })
    }
}
