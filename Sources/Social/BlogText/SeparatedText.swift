/// Text in rows and fields: CSV (RFC 4180), also with the separators that spreadsheets use.
package enum SeparatedText {
    package struct Row: Equatable {
        /// The row's first line in the file, from 1.
        package var line: Int
        package var fields: [String]
    }

    /// A field begins with a quotation mark, and the file ends before the closing one.
    package struct OpenQuote: Error {
        package var line: Int
    }

    private static let quote = UInt8(ascii: "\"")
    private static let lineEnd = UInt8(ascii: "\n")
    private static let space = UInt8(ascii: " ")

    /// Fields are trimmed. Rows without any text are left out.
    package static func rows(_ text: some StringProtocol, separator: UInt8) throws(OpenQuote) -> [Row] {
        let rows = try split(text, separator)
        // A spreadsheet that did not know the separator put each line into one field, with quotes around it.
        return try rows.map { (row) throws(OpenQuote) in
            guard row.fields.count == 1, row.fields[0].utf8.contains(separator) else { return row }
            return Row(line: row.line, fields: try split(row.fields[0], separator).flatMap(\.fields))
        }
    }

    /// The other columns that have text, each by its header or else by its first text.
    package static func columns(of rows: [Row], except known: Set<Int>, header: [String]) -> [String] {
        var (seen, names) = (known, [String]())
        for row in rows {
            for (index, field) in row.fields.enumerated() where !field.isEmpty && seen.insert(index).inserted {
                names.append(index < header.count && !header[index].isEmpty ? header[index] : field)
            }
        }
        return names
    }

    /// Writes a table. A cell that a spreadsheet would run as a formula gets an apostrophe, which reading removes.
    package static func csv(_ rows: [[String]]) -> String {
        rows.map { $0.map(cell).joined(separator: ",") + "\n" }.joined()
    }

    private static func cell(_ text: String) -> String {
        let text = isFormula(text) ? "'" + text : text
        // Spreadsheets also split at semicolons and tabs. With the last four signs, a file could seem to have another format.
        guard text.utf8.contains(where: ",;\t\"\r\n[{<=".utf8.contains) else { return text }
        return String(decoding: [quote] + text.utf8.flatMap { $0 == quote ? [$0, $0] : [$0] } + [quote], as: UTF8.self)
    }

    /// Also true after apostrophes, so that a user's own apostrophe survives writing and reading.
    private static func isFormula(_ text: String) -> Bool {
        let first = text.unicodeScalars.first { $0 != "'" && !$0.properties.isWhitespace }
        return first.map("=+-@＝＋－＠".unicodeScalars.contains) ?? false
    }

    /// The words that spreadsheets write for true and false, in the languages of our pages and some others.
    private static let isTrue = ["true", "wahr", "vrai", "verdadero", "vero", "verdadeiro", "waar", "yes", "1"]
    private static let isFalse = ["false", "falsch", "faux", "falso", "onwaar", "no", "0"]

    /// Returns nil for any other word.
    package static func flag(_ word: some StringProtocol) -> Bool? {
        let word = word.lowercased()
        return isTrue.contains(word) ? true : isFalse.contains(word) ? false : nil
    }

    /// Like `rows`, but a row may be one quoted field that contains the separator.
    package static func split(_ text: some StringProtocol, _ separator: UInt8) throws(OpenQuote) -> [Row] {
        var rows: [Row] = []
        var row = Row(line: 1, fields: [])
        var field: [UInt8] = []
        var line = 1
        /// The line where the open quotation mark is.
        var opened: Int?
        /// Whether the last byte closed a quotation mark. A second one right after it is a part of the text.
        var hasJustClosed = false
        func endField() {
            let text = String(decoding: field, as: UTF8.self).trimmed
            let isGuarded = text.utf8.first == UInt8(ascii: "'") && isFormula(text)
            row.fields.append(isGuarded ? String(text.dropFirst()) : text)
            field = []
        }
        func endRow() {
            endField()
            if row.fields.contains(where: { !$0.isEmpty }) { rows.append(row) }
        }
        for byte in text.utf8 {
            if byte == lineEnd { line += 1 }
            // Drop the spaces before a field. Then a quotation mark opens the field if nothing comes before it.
            if byte == space, field.isEmpty {
                hasJustClosed = false
                continue
            }
            if opened != nil, byte != quote {
                field.append(byte)
                continue
            }
            switch byte {
            case quote where opened != nil: (opened, hasJustClosed) = (nil, true)
            case quote where hasJustClosed || field.isEmpty:
                if hasJustClosed { field.append(quote) }
                opened = line
                hasJustClosed = false
            case separator:
                endField()
                hasJustClosed = false
            case lineEnd:
                endRow()
                row = Row(line: line, fields: [])
                hasJustClosed = false
            default:
                field.append(byte)
                hasJustClosed = false
            }
        }
        if let opened { throw OpenQuote(line: opened) }
        endRow()
        return rows
    }
}
