import BlogText

/// A line in a list of refused words. Lists may be long, so this type uses no regular expressions.
struct WordListLine {
    let written: String
    /// The line without its comment, and without the empty cells that spreadsheets add.
    let text: String
    /// Whether a number follows `#`, as in `We are # 1`, so that the comment may be a part of a phrase.
    let hasDoubtfulComment: Bool
    var isBeforeGap = false

    private static let quotes: [Character: String] = [
        "\"": "\"", "'": "'", "`": "`", "“": "”", "„": "“”", "«": "»", "‘": "’", "「": "」",
    ]

    init(_ written: String) {
        self.written = written
        let comment = Self.comment(in: written)
        var bytes = written[..<(comment?.startIndex ?? written.endIndex)].utf8
        while let last = bytes.last, ",;\t ".utf8.contains(last) { bytes = bytes.dropLast() }
        // Lists that were copied from a page or a chat have its fences around them. Excel names its separator.
        text = written.hasPrefix("```") || written.hasPrefix("sep=") ? "" : String(Substring(bytes)).trimmed
        hasDoubtfulComment = comment?.hasPrefix("# ") == true && comment?.dropFirst(2).first?.isNumber == true
    }

    /// `#word` is a hashtag, and `# words` a comment.
    private static func comment(in line: String) -> Substring? {
        guard line.utf8.contains(where: "#/".utf8.contains) else { return nil }
        let start = line.hasPrefix("\"") ? line.dropFirst().firstIndex(of: "\"") : nil
        let words = line[(start ?? line.startIndex)...].split(whereSeparator: \.isWhitespace)
        return words.first { $0 == "//" || $0.allSatisfy { $0 == "#" } }.map { line[$0.startIndex...] }
    }

    /// The text after a bullet and a checkbox; nil if there is no bullet.
    var afterBullet: String? {
        guard let sign = text.first else { return nil }
        let rest = text.dropFirst()
        guard "•◦▪‣●○■・\u{F0B7}".contains(sign) || "-*+–—·>".contains(sign) && rest.first?.isWhitespace == true else {
            return nil
        }
        let item = String(rest).trimmed
        return ["[ ] ", "[x] ", "[X] "].contains(where: item.hasPrefix) ? String(item.dropFirst(4)) : item
    }

    /// The text after `1.` or `1)`; nil if there is no such number.
    var afterNumber: String? {
        let rest = text.drop(while: \.isNumber)
        guard rest.startIndex > text.startIndex, [".", ")"].contains(rest.first),
            rest.dropFirst().first?.isWhitespace == true
        else { return nil }
        return String(rest.dropFirst()).trimmed
    }

    var isUnderline: Bool { text.utf8.count >= 3 && text.utf8.allSatisfy("-=|: ".utf8.contains) }

    /// Whether the text is one like `Banned words (May)` or `Our blocklist`.
    var namesList: Bool {
        let nouns: Set = [
            "list", "liste", "lista", "wordlist", "blocklist", "blacklist", "export", "reason", "comment", "name",
        ]
        let words = text.lowercased().split { !$0.isLetter }.map(String.init)
        return words.contains { nouns.contains($0) || $0 != "text" && WordList.headers.contains($0) }
    }

    /// The text between quotation marks; nil unless one pair encloses all of it.
    static func unquoted(_ text: String) -> String? {
        guard let closers = text.first.flatMap({ quotes[$0] }), let last = text.dropFirst().last, closers.contains(last)
        else { return nil }
        let parts = text.dropFirst().dropLast().split(separator: "\"\"", omittingEmptySubsequences: false)
        return parts.contains { $0.contains(last) } ? nil : parts.joined(separator: "\"")
    }
}
