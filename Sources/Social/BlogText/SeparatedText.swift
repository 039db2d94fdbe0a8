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

    /// The words that spreadsheets write for true and false, in the languages of our pages and some others.
    private static let isTrue = ["true", "wahr", "vrai", "verdadero", "vero", "verdadeiro", "waar", "yes", "1"]
    private static let isFalse = ["false", "falsch", "faux", "falso", "onwaar", "no", "0"]

    /// Returns nil for any other word.
    package static func flag(_ word: some StringProtocol) -> Bool? {
        let word = word.lowercased()
        return isTrue.contains(word) ? true : isFalse.contains(word) ? false : nil
    }

    private static func split(_ text: some StringProtocol, _ separator: UInt8) throws(OpenQuote) -> [Row] {
        var rows: [Row] = []
        var row = Row(line: 1, fields: [])
        var field: [UInt8] = []
        var line = 1
        /// The line where the open quotation mark is.
        var opened: Int?
        /// Whether the last byte closed a quotation mark. A second one right after it is a part of the text.
        var hasJustClosed = false
        func endField() {
            row.fields.append(String(decoding: field, as: UTF8.self).trimmed)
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
