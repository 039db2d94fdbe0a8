/// A tag of a template, with the text between the previous tag and this one.
struct TemplateTag {
    enum Kind {
        case escaped, raw, section, invertedSection, partial, parent, block, end
    }

    var kind: Kind
    var name: String
    var line: Int
    var textBefore: ArraySlice<UInt8>
}

/// Splits a template into tags and text.
struct TemplateScanner {
    static let kinds: [UInt8: TemplateTag.Kind] = [
        UInt8(ascii: "{"): .raw, UInt8(ascii: "#"): .section, UInt8(ascii: "^"): .invertedSection,
        UInt8(ascii: ">"): .partial, UInt8(ascii: "<"): .parent, UInt8(ascii: "$"): .block, UInt8(ascii: "/"): .end,
    ]
    private static let newline = UInt8(ascii: "\n")

    private let template: String
    private let source: [UInt8]
    private var position = 0
    private var line = 1

    /// - Returns: the tags, and the text after the last one.
    static func scan(_ source: String, of template: String) throws(TemplateError) -> (
        tags: [TemplateTag], rest: ArraySlice<UInt8>
    ) {
        var scanner = TemplateScanner(template: template, source: Array(source.utf8))
        var tags: [TemplateTag] = []
        while let tag = try scanner.nextTag() { tags.append(tag) }
        return (tags, scanner.source[scanner.position...])
    }

    private mutating func nextTag() throws(TemplateError) -> TemplateTag? {
        let start = position
        guard let opening = findPair(of: UInt8(ascii: "{"), from: start) else { return nil }
        let tagLine = line
        guard let closing = findPair(of: UInt8(ascii: "}"), from: opening + 2) else {
            throw TemplateError(template, line: tagLine, "a tag has no end")
        }
        let kind = Self.kinds[source[opening + 2]] ?? .escaped
        let name = source[opening + (kind == .escaped ? 2 : 3)..<closing]
        position = closing + 2
        guard Self.isName(name) else {
            let tag = String(decoding: source[opening..<position].prefix(40), as: UTF8.self)
            throw TemplateError(template, line: tagLine, "\(tag) is not a known kind of tag")
        }
        if kind == .raw {
            guard source[position...].first == UInt8(ascii: "}") else {
                throw TemplateError(template, line: tagLine, "a tag that begins with {{{ must end with }}}")
            }
            position += 1
        }
        return TemplateTag(
            kind: kind, name: String(decoding: name, as: UTF8.self), line: tagLine, textBefore: source[start..<opening])
    }

    /// Finds the next place where a byte occurs twice in a row, and counts the lines up to there.
    private mutating func findPair(of byte: UInt8, from start: Int) -> Int? {
        var index = start
        while index + 1 < source.count {
            if source[index] == byte, source[index + 1] == byte { return index }
            if source[index] == Self.newline { line += 1 }
            index += 1
        }
        return nil
    }

    /// Whether this is a single dot, or words with dots between them.
    private static func isName(_ name: ArraySlice<UInt8>) -> Bool {
        let dot = UInt8(ascii: ".")
        return name == [dot]
            || name.split(separator: dot, omittingEmptySubsequences: false).allSatisfy { word in
                !word.isEmpty
                    && word.allSatisfy {
                        switch Unicode.Scalar($0) {
                        case "a"..."z", "A"..."Z", "0"..."9", "_": true
                        default: false
                        }
                    }
            }
    }
}
