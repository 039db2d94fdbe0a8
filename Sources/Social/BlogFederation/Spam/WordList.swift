import BlogModel
import BlogText
import Federation
import Localization
import TupleJSON

/// Words to refuse, from a list as people share it: lines with comments and quotation marks, the columns of a spreadsheet, or JSON.
package struct WordList: Sendable {
    package private(set) var words: [String] = []
    /// What was left out, and what will refuse more than it seems to.
    package private(set) var warnings: [Phrase] = []

    private static let headers: Set = ["word", "words", "keyword", "keywords", "phrase", "text", "term"]
    /// A spreadsheet may have a title above the names of its columns.
    private static let linesUpToHeader = 5
    private static let firstColumnOnly = Phrase("This list has several columns. Only the first one counts.")

    /// - Parameters:
    ///   - literal: further entries, which count as they are.
    ///   - known: the words that are refused already. A line with one of them stays as it is, so saving the list again changes nothing.
    package init(_ text: String, and literal: [String] = [], known: [String] = []) throws(BlogError) {
        let (text, known) = (PostRules.plain(message: text), Set(known))
        // Lists that were copied from a page or a chat have its fences around them.
        let lines = text.split(separator: "\n").map { String($0).trimmed }.filter { line in
            known.contains(line) || !Self.withoutComment(line).isEmpty && !line.hasPrefix("```")
        }
        let new = lines.filter { !known.contains($0) }
        let structured = try Self.entries(inJSON: new.joined(separator: "\n")) ?? entries(inTable: new)
        let entries = structured.map { lines.filter(known.contains) + $0 } ?? entries(inLines: lines, known)
        for entry in (literal + entries).map(\.trimmed) where !entry.isEmpty {
            if known.contains(entry) { words.append(entry) } else { add(entry) }
        }
    }

    private mutating func add(_ entry: String) {
        let scalars = entry.unicodeScalars
        guard entry.contains(where: { $0.isLetter || $0.isNumber }) || scalars.contains(where: \.isEmojiOutsideASCII)
        else {
            return warnings.append(
                Phrase("“\(entry.clipped(to: 60))” is left out: it has no letter, digit or emoji."))
        }
        if entry.count <= 3, scalars.contains(where: \.isOfScriptWithoutSpaces) {
            warnings.append(Phrase("“\(entry)” may also refuse longer words, because its script has no spaces."))
        }
        words.append(entry)
    }

    /// Nil unless the text begins like JSON. Damaged JSON is refused, because it would become one phrase that matches nothing.
    private static func entries(inJSON text: String) throws(BlogError) -> [String]? {
        guard text.prefixMatch(of: #/\[\s*["{\]]|\{\s*["}]/#) != nil else { return nil }
        let problem = BlogError(.invalid, "This JSON file has an unknown format. Use one word or phrase on each line.")
        guard case .array(let elements)? = try? JSONParser.parse(Array(text.utf8)) else { throw problem }
        return try elements.map { (element) throws(BlogError) in
            guard let word = element.string ?? headers.sorted().lazy.compactMap({ element[$0]?.string }).first else {
                throw problem
            }
            return word
        }
    }

    /// Nil unless one of the first lines names the column with the words. The lines above it count as entries.
    private mutating func entries(inTable lines: [String]) -> [String]? {
        for start in lines.indices.prefix(Self.linesUpToHeader) {
            for separator in "\t,;".utf8 {
                // A phrase such as "text, call or write" is no header, because the lines below it have no columns.
                let below = lines[(start + 1)...]
                guard 2 * below.count(where: { $0.utf8.contains(separator) }) > below.count,
                    let rows = try? SeparatedText.rows(lines[start...].joined(separator: "\n"), separator: separator),
                    let names = rows.first?.fields, names.count > 1, let column = names.firstIndex(where: Self.isHeader)
                else { continue }
                if column == 0 { warnings.append(Self.firstColumnOnly) }
                // Excel names the separator in a line of its own.
                return lines[..<start].filter { !$0.hasPrefix("sep=") }.map(Self.withoutComment)
                    + rows.dropFirst().compactMap { $0.fields.dropFirst(column).first }.map(Self.withoutComment)
            }
        }
        return nil
    }

    private static func isHeader(_ field: String) -> Bool { headers.contains(field.drop { $0 == "#" }.lowercased()) }

    private mutating func entries(inLines lines: [String], _ known: Set<String>) -> [String] {
        let lines = lines.map { known.contains($0) ? $0 : Self.withoutComment($0) }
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
        warnings.append(Self.firstColumnOnly)
        return Self.isHeader(entries[0]) && !known.contains(entries[0]) ? Array(entries.dropFirst()) : entries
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
