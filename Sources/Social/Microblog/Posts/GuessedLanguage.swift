extension PostDetails {
    /// The language of a post whose author has named none, as far as the text tells it by its letters.
    /// - Returns: nil for letters that many languages share, such as Latin ones.
    package static func language(of text: String) -> String? {
        var ideographs = 0
        for scalar in text.unicodeScalars.prefix(1_000) {
            switch scalar.value {
            case ..<0x370: continue
            case 0x370...0x3FF: return "el"
            case 0x590...0x5FF: return "he"
            case 0x600...0x6FF: return "ar"
            case 0xE00...0xE7F: return "th"
            // Japanese also has ideographs, so syllables decide.
            case 0x3041...0x30FF: return "ja"
            case 0x1100...0x11FF, 0xAC00...0xD7A3: return "ko"
            case 0x4E00...0x9FFF: ideographs += 1
            default: continue
            }
        }
        return ideographs > 0 ? "zh" : nil
    }
}
