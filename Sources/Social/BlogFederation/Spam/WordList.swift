import BlogModel
import BlogText
import Federation
import Localization
import TupleJSON

/// Words to refuse, from a list as people share it: lines with comments and quotation marks, the columns of a spreadsheet, or JSON.
///
/// A part of a phrase refuses far more posts than the phrase. So a line stays whole unless the list clearly has
/// columns, and each guess becomes one of the `doubts`.
package struct WordList: Sendable {
    package private(set) var words: [String] = []
    /// The places where the list may mean something else. The admin must confirm these before the words are saved.
    package private(set) var doubts: [Phrase] = []
    private var remarks: [Phrase] = []

    /// The doubts, then what was left out and what will refuse more than it seems to.
    package var warnings: [Phrase] { doubts + remarks }

    static let headers: Set = [
        "word", "words", "keyword", "keywords", "phrase", "phrases", "text", "term", "terms", "wort", "wörter",
        "begriff", "mot", "mots", "palabra", "palabras", "単語", "キーワード", "كلمة",
    ]
    /// A spreadsheet may have a title above the names of its columns.
    private static let linesUpToHeader = 10

    /// - Parameters:
    ///   - literal: further entries, which count as they are.
    ///   - known: the words that are refused already. A line with one of them stays as it is, so saving the list again changes nothing.
    package init(_ text: String, and literal: [String] = [], known: [String] = []) throws(BlogError) {
        let known = Set(known)
        add(literal, known)
        // Nothing is guessed about these entries, so they need no confirmation.
        (remarks, doubts) = (warnings, [])
        var (entries, lines) = ([String](), [WordListLine]())
        for bytes in PostRules.plain(message: text).utf8.split(separator: 0x0A, omittingEmptySubsequences: false) {
            let line = WordListLine(String(Substring(bytes)))
            if known.contains(line.written.trimmed) {
                entries.append(line.written)
            } else if !line.text.isEmpty {
                lines.append(line)
            } else if !lines.isEmpty {
                lines[lines.count - 1].isBeforeGap = true
            }
        }
        var structured = try self.entries(inJSON: lines)
        if structured == nil { structured = try self.entries(inTable: lines) }
        if let structured {
            try Self.checkCount(of: structured)
            entries += structured
        } else {
            try Self.checkCount(of: lines.map(\.text))
            entries += self.entries(inLines: withoutTitles(lines))
        }
        add(entries, known)
    }

    private mutating func add(_ entries: [String], _ known: Set<String>) {
        // A line end within a cell would make two rules of one phrase.
        for entry in entries.map({ SpamFilter.singleSpaced($0).trimmed }) where !entry.isEmpty {
            if known.contains(entry) { words.append(entry) } else { add(entry) }
        }
    }

    /// Refuses a list that is far too long before its entries are examined. `SpamRules` makes the exact count.
    private static func checkCount(of entries: [String]) throws(BlogError) {
        var seen: Set<String> = []
        for entry in entries where seen.insert(entry.lowercased()).inserted && seen.count > 2 * BlogLimits.refusedWords
        {
            throw BlogError(.invalid, "A site can refuse \(BlogLimits.refusedWords) words and links. Remove some.")
        }
    }

    private mutating func add(_ entry: String) {
        let scalars = entry.unicodeScalars
        guard entry.contains(where: { $0.isLetter || $0.isNumber }) || scalars.contains(where: \.isEmojiOutsideASCII)
        else {
            return remarks.append(Phrase("“\(entry.clipped(to: 60))” is left out: it has no letter, digit or emoji."))
        }
        if Self.isPattern(entry) || Self.mayHaveBullet(entry) {
            doubts.append(
                Phrase(
                    "“\(entry.clipped(to: 60))” matches only these exact characters. Wildcards and patterns do not work, so list each word."
                ))
        }
        if entry.count <= 3, scalars.contains(where: \.isOfScriptWithoutSpaces) {
            remarks.append(Phrase("“\(entry)” may also refuse longer words, because its script has no spaces."))
        }
        words.append(entry)
    }

    /// Whether other programs would read the entry as a wildcard or a regular expression.
    private static func isPattern(_ entry: String) -> Bool {
        if entry.utf8.contains(where: #"*\|^[{"#.utf8.contains) || entry.contains(".+") { return true }
        if entry.hasPrefix("%") || entry.hasPrefix("/") && entry.dropFirst().contains("/") { return true }
        if entry.hasSuffix("?"), !entry.contains(" ") { return true }
        return zip(entry, entry.dropFirst()).contains { first, second in
            first == "?" && second.isLetter || first == ")" && "?+".contains(second)
                || first.isLetter && "$%".contains(second) || first == "+" && second.isLetter
        }
    }

    /// Whether the entry begins like `-casino`, `→ casino`, `1.casino` or `a) casino`.
    private static func mayHaveBullet(_ entry: String) -> Bool {
        guard let first = entry.first, !"#@$¿¡".contains(first), entry.contains(where: \.isLetter) else { return false }
        let next = entry.dropFirst().drop(while: \.isNumber).first
        return first.isLetter ? next == ")" : !first.isNumber || next == ")" || next == "."
    }

    // MARK: - JSON and tables

    /// Nil unless the text begins like JSON. Damaged JSON is refused, because it would become one phrase that matches nothing.
    private mutating func entries(inJSON lines: [WordListLine]) throws(BlogError) -> [String]? {
        guard lines.prefix(2).map(\.text).joined().prefixMatch(of: #/\[\s*["{\]]|\{\s*["}]/#) != nil else { return nil }
        let text = lines.map(\.written).joined(separator: "\n")
        let problem = BlogError(.invalid, "This JSON file has an unknown format. Use one word or phrase on each line.")
        guard case .array(let elements)? = try? JSONParser.parse(Array(text.utf8)) else { throw problem }
        var keyAmongOthers: String?
        let entries = try elements.map { (element) throws(BlogError) in
            if let word = element.string { return word }
            guard case .object(let members) = element, let column = Self.column(among: members.map(\.name)),
                let word = members[column].value.string
            else { throw problem }
            if members.count > 1 { keyAmongOthers = members[column].name }
            return word
        }
        if let keyAmongOthers { remarks.append(Self.only(column: keyAmongOthers)) }
        return entries
    }

    /// Nil unless one of the first lines names the column with the words.
    private mutating func entries(inTable lines: [WordListLine]) throws(BlogError) -> [String]? {
        for start in lines.indices.prefix(Self.linesUpToHeader) {
            for separator in "\t,;|".utf8 {
                // A phrase such as "text, call or write" is no header.
                guard let names = try? SeparatedText.split(lines[start].written, separator).first?.fields,
                    names.count(where: { !$0.isEmpty }) > 1, let column = Self.column(among: names),
                    !lines[start].text.contains(", ") || !names.contains(where: { $0.contains(" ") })
                else { continue }
                let below = lines[(start + 1)...].filter { !$0.isUnderline }.map(\.written)
                guard below.contains(where: { $0.utf8.contains(separator) }) else { continue }
                doubts += lines[..<start].map { Self.leftOut(title: $0.text) }
                remarks.append(Self.only(column: names[column]))
                return try cells(in: column, of: names.count, below, separator)
            }
        }
        return nil
    }

    private mutating func cells(in column: Int, of count: Int, _ lines: [String], _ separator: UInt8) throws(BlogError)
        -> [String]
    {
        let rows: [SeparatedText.Row]
        do { rows = try SeparatedText.split(lines.joined(separator: "\n"), separator) } catch {
            throw BlogError(.invalid, "The quotation mark in “\(lines[error.line - 1].clipped(to: 60))” is not closed.")
        }
        return rows.compactMap { row in
            let (line, cell) = (lines[row.line - 1], row.fields.dropFirst(column).first ?? "")
            guard !cell.isEmpty, row.fields.dropFirst(count).allSatisfy(\.isEmpty) else {
                doubts.append(Phrase("“\(line.clipped(to: 60))” is left out: it does not fit the columns."))
                return nil
            }
            let entry = WordListLine(cell).afterBullet ?? cell
            // Spreadsheets write no space after a separator, but people do after a comma in a phrase.
            let isSpaced = zip(line.utf8, line.utf8.dropFirst()).contains { $0 == separator && $1 == UInt8(ascii: " ") }
            if isSpaced, ",;".utf8.contains(separator), !line.contains("\"") {
                doubts.append(Self.cut(line, to: entry))
            }
            return entry
        }
    }

    /// Beside a column named `word`, one named `text` has examples or reasons.
    private static func column(among names: [String]) -> Int? {
        names.firstIndex { isHeader($0) && $0.lowercased() != "text" } ?? names.firstIndex(where: isHeader)
    }

    private static func isHeader(_ field: String) -> Bool { headers.contains(field.drop { $0 == "#" }.lowercased()) }

    // MARK: - Lines

    private mutating func withoutTitles(_ all: [WordListLine]) -> [WordListLine] {
        guard all.count > 1 else { return all }
        let header = all.dropLast().prefix(Self.linesUpToHeader).firstIndex {
            Self.isHeader(WordListLine.unquoted($0.text) ?? $0.text)
        }
        var lines = all[...]
        if let header, header == 0 || all[header - 1].isBeforeGap || all[0].namesList {
            doubts += all[..<header].map { Self.leftOut(title: $0.text) }
            remarks.append(Self.leftOut(title: all[header].text))
            lines = all[(header + 1)...]
        } else if let header {
            doubts.append(Self.kept(title: all[header].text))
        }
        let firstGap = all.dropLast().prefix(3).firstIndex(where: \.isBeforeGap) ?? -1
        func isItem(_ line: WordListLine) -> Bool { line.afterBullet != nil || line.afterNumber != nil }
        return zip(lines.indices, lines).compactMap { index, line in
            if line.isUnderline { return nil }
            guard index + 1 < all.count, !isItem(line) else { return line }
            let isApart = lines.startIndex == 0 && index <= firstGap || isItem(all[index + 1])
            let namesList = index == 0 && line.namesList
            if line.text.hasSuffix(":") || index == 0 && all[1].isUnderline || namesList && isApart {
                doubts.append(Self.leftOut(title: line.text))
                return nil
            }
            // Blank lines also separate groups of words.
            let looksLikeTitle =
                line.text.first?.isLowercase == false && (isApart || index == 0 && Self.isLowerCase(all.dropFirst()))
            if namesList || looksLikeTitle || isItem(all[index + 1]) { doubts.append(Self.kept(title: line.text)) }
            return line
        }
    }

    private static func isLowerCase(_ lines: ArraySlice<WordListLine>) -> Bool {
        lines.count > 1 && lines.allSatisfy { $0.text.first?.isLowercase == true }
    }

    private mutating func entries(inLines lines: [WordListLine]) -> [String] {
        // A single number may belong to a name, as in "1. FC Köln".
        let isNumbered = lines.count { $0.afterNumber != nil } > 1
        return lines.map { line in
            let text = line.afterBullet ?? (isNumbered ? line.afterNumber : nil) ?? line.text
            if let phrase = WordListLine.unquoted(text) { return phrase }
            if let cell = Self.firstCell(of: text) ?? (line.hasDoubtfulComment ? text : nil) {
                doubts.append(Self.cut(line.written, to: cell))
                return cell
            }
            if Self.mayBeSeveral(text) {
                doubts.append(
                    Phrase(
                        "“\(text.clipped(to: 60))” counts as one phrase. Put each word on its own line, or give its column the header “word”."
                    ))
            }
            return text
        }
    }

    /// The entry in a row with tabs, or with only numbers and flags beside it; nil for any other line.
    private static func firstCell(of line: String) -> String? {
        for separator in "\t;,".utf8 where line.utf8.contains(separator) {
            // An open quotation mark is a part of the phrase.
            guard let fields = try? SeparatedText.split(line, separator).first?.fields else { continue }
            let texts = fields.filter { !$0.allSatisfy(\.isNumber) && SeparatedText.flag($0) == nil }
            if separator == UInt8(ascii: "\t") { return texts.first }
            if texts.count == 1, hasBareSeparator(line) { return texts[0] }
        }
        return nil
    }

    /// In a phrase, a space follows each comma, except in numbers.
    private static func hasBareSeparator(_ line: String) -> Bool {
        zip(" " + line, zip(line, line.dropFirst())).contains { before, pair in
            ",;，、".contains(pair.0) && pair.1 != " " && !(before.isNumber && pair.1.isNumber)
        }
    }

    private static func mayBeSeveral(_ line: String) -> Bool {
        let parts = line.split(separator: ", ")
        return hasBareSeparator(line) || line.contains("; ") || parts.count > 2
            || parts.count == 2 && (line.contains("\"") || parts[1].count { $0 == " " } == 0)
    }

    // MARK: - Warnings

    private static func only(column: String) -> Phrase {
        Phrase("This list has several columns. Only “\(column)” counts.")
    }

    private static func cut(_ line: String, to entry: String) -> Phrase {
        Phrase("Only “\(entry.clipped(to: 60))” counts in the line “\(line.clipped(to: 60))”.")
    }

    private static func leftOut(title: String) -> Phrase {
        Phrase("“\(title.clipped(to: 60))” is left out: it looks like a title.")
    }

    private static func kept(title: String) -> Phrase {
        Phrase("“\(title.clipped(to: 60))” will be refused, too. Remove it if it is a title.")
    }
}

extension Unicode.Scalar {
    /// Unicode also counts `#` and `*` as emoji.
    fileprivate var isEmojiOutsideASCII: Bool { !isASCII && properties.isEmoji }
}
