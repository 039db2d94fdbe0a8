/// Decides where words begin and end. `Folding` decides which words are the same.
///
/// A word is a run of letters and digits with their marks. Each emoji is a word. So is each letter of a script without spaces, so that 花見 is found
/// in 東京で花見をした.
enum Words {
    enum Kind: Sendable {
        case letters, unspacedLetter, emoji
    }

    struct Word: Sendable {
        let kind: Kind
        let range: Range<Int>
    }

    /// The words of a text, which may be folded or as it was written.
    static func all(in text: [Unicode.Scalar]) -> [Word] {
        var (words, start) = ([Word](), 0)
        while start < text.count {
            var end = start + 1
            if let kind = text[start].wordKind {
                if end < text.count, text[start].isHalfOfFlag, text[end].isHalfOfFlag { end += 1 }
                while end < text.count, continues(kind, with: text[end], after: text[end - 1]) { end += 1 }
                words.append(Word(kind: kind, range: start..<end))
            }
            start = end
        }
        return words
    }

    private static func continues(_ kind: Kind, with next: Unicode.Scalar, after last: Unicode.Scalar) -> Bool {
        if kind == .letters, next.wordKind == .letters { return true }
        guard !next.isASCII else { return false }
        return next.properties.isDefaultIgnorableCodePoint
            || kind != .emoji && (next.isMarkOfWord || next.changes(last))
    }
}

extension Unicode.Scalar {
    /// The kind of word that can begin with this character; nil if none can.
    var wordKind: Words.Kind? {
        if isASCII { return isWord ? .letters : nil }
        guard isWord else { return isEmojiWord ? .emoji : nil }
        guard !isMark else { return nil }
        return isOfScriptWithoutSpaces ? .unspacedLetter : .letters
    }

    /// Unicode also counts digits as emoji, and one of the circled letters.
    var isEmojiWord: Bool {
        guard value >= 0x2000 || self == "©" || self == "®", self != "\u{24C2}" else { return false }
        // Unicode reserves this range for future emoji.
        return properties.isEmoji || (0x1F000...0x1FAFF).contains(value) && properties.generalCategory == .unassigned
    }

    /// The frame around the digit of an emoji ends a word.
    var isMarkOfWord: Bool { isMark && self != "\u{20E3}" }

    var isHalfOfFlag: Bool { (0x1F1E6...0x1F1FF).contains(value) }

    /// Whether this is a part of a decomposed Korean syllable.
    var isKorean: Bool { (0x1100...0x11FF).contains(value) }

    /// Whether this makes another letter of the one before it: an accent, a Japanese sign of voice, or the next part of a Korean syllable.
    func changes(_ letter: Unicode.Scalar) -> Bool {
        switch value {
        case 0x1160...0x11A7: (0x1100...0x115F).contains(letter.value)
        case 0x11A8...0x11FF: (0x1160...0x11A7).contains(letter.value)
        case 0x3099...0x309A, 0xFF9E...0xFF9F: true
        default: isAccent
        }
    }
}
