import Localization
import TupleJSON

/// Words to refuse, from a list as people share it: lines with comments and quotation marks, the columns of a spreadsheet, or JSON.
package struct WordList: Sendable {
    package private(set) var words: [String] = []
    /// What was left out, and what will refuse more than it seems to.
    package private(set) var warnings: [Phrase] = []

    private static let headers: Set = ["word", "words", "keyword", "keywords", "phrase", "text", "term"]

    /// - Parameters:
    ///   - literal: further entries, which count as they are.
    ///   - known: the words that are refused already. A line with one of them stays as it is, so saving the list again changes nothing.
    package init(_ text: String, and literal: [String] = [], known: [String] = []) throws(BlogError) {
        let (text, known) = (PostRules.plain(message: text), Set(known))
        let entries = try Self.entries(inJSON: text) ?? entries(inLines: text, known)
        for entry in (literal + entries).map(\.trimmed) where !entry.isEmpty {
            if known.contains(entry) { words.append(entry) } else { add(entry) }
        }
    }

    private mutating func add(_ entry: String) {
        let scalars = entry.unicodeScalars
        guard entry.contains(where: { $0.isLetter || $0.isNumber }) || scalars.contains(where: \.isEmojiOutsideASCII)
        else {
            return warnings.append(
                Phrase("“\(String(entry.prefix(60)))” is left out: it has no letter, digit or emoji."))
        }
        if entry.count <= 3, scalars.contains(where: \.isOfScriptWithoutSpaces) {
            warnings.append(Phrase("“\(entry)” may also refuse longer words, because its script has no spaces."))
        }
        words.append(entry)
    }

    /// Nil unless the text is a JSON array.
    private static func entries(inJSON text: String) throws(BlogError) -> [String]? {
        guard let first = text.first(where: { !$0.isWhitespace }), "[{".contains(first),
            let json = try? JSONParser.parse(Array(text.utf8))
        else { return nil }
        let problem = BlogError(.invalid, "This JSON file has an unknown format. Use one word or phrase on each line.")
        guard case .array(let elements) = json else { throw problem }
        return try elements.map { (element) throws(BlogError) in
            guard let word = element.string ?? headers.sorted().lazy.compactMap({ element[$0]?.string }).first else {
                throw problem
            }
            return word
        }
    }

    private mutating func entries(inLines text: String, _ known: Set<String>) -> [String] {
        let lines = text.split(separator: "\n").map { String($0).trimmed }.compactMap { line -> String? in
            let words = known.contains(line) ? line : Self.withoutComment(line)
            return words.isEmpty ? nil : words
        }
        let new = lines.filter { !known.contains($0) }
        // A phrase may have a comma, so it separates columns only if every line has one.
        let separator = [",", ";"].first { sign in new.count > 1 && new.allSatisfy { $0.contains(sign) } } ?? "\t"
        var (entries, hasColumns) = ([String](), false)
        for line in lines {
            // An open quotation mark is a part of the phrase.
            let fields =
                known.contains(line) ? nil : try? SeparatedText.rows(line, separator: separator.utf8.first ?? 0)
            hasColumns = hasColumns || fields?.first?.fields.dropFirst().contains { !$0.isEmpty } == true
            entries.append(fields?.first?.fields.first ?? line)
        }
        guard hasColumns else { return entries }
        warnings.append(Phrase("This list has several columns. Only the first one counts."))
        return Self.headers.contains(entries[0].drop { $0 == "#" }.lowercased()) ? Array(entries.dropFirst()) : entries
    }

    /// `#word` is a hashtag, and `# words` a comment.
    private static func withoutComment(_ line: String) -> String {
        line.firstRange(of: #/(^|\s)(#+|\/\/)(\s|$)/#).map { String(line[..<$0.lowerBound]).trimmed } ?? line
    }
}

extension Unicode.Scalar {
    /// Unicode also counts `#` and `*` as emoji.
    fileprivate var isEmojiOutsideASCII: Bool { !isASCII && properties.isEmoji }
}
