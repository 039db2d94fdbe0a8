extension FormattedText {
    /// Reads a subset of Markdown: emphasis, struck words, code, links, headings, quotations and lists. All line breaks stay, and HTML is text.
    /// The signs of Markdown become fallback, so readers of plain text see the source.
    /// - Parameter source: the source, with spans for its links, mentions and hashtags. So they are the same as in a plain post.
    package init(markdown source: FormattedText) {
        var parser = MarkdownParser(source)
        self = parser.parse()
    }
}

/// Reads the blocks of Markdown, line by line. `MarkdownInline` reads the words within them.
private struct MarkdownParser {
    private typealias Line = ArraySlice<UInt8>

    private let bytes: [UInt8]
    private var inline: MarkdownInline
    private var builder = TextBuilder()
    private var quotations = 0
    /// The open lists, each with an open item.
    private var lists: [(indent: Int, isNumbered: Bool)] = []
    /// Leaves room for inline spans.
    private static let nestingLimit = 3

    init(_ source: FormattedText) {
        bytes = Array(source.text.utf8)
        inline = MarkdownInline(references: source.spans)
    }

    mutating func parse() -> FormattedText {
        var lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)[...]

        while let line = lines.popFirst() {
            if Self.isFence(line), let end = lines.firstIndex(where: Self.isFence) {
                code(from: line, to: lines[end])
                lines = lines[(end + 1)...]
            } else {
                read(line)
            }

            builder.append("\n")
        }
        return builder.finish()
    }

    private static func isFence(_ line: Line) -> Bool {
        line.starts(with: "```".utf8) && !line.drop { $0 == UInt8(ascii: "`") }.contains(UInt8(ascii: "`"))
    }

    private mutating func hide(_ signs: Line) { if !signs.isEmpty { builder.append(signs.string, as: .fallback) } }

    private mutating func code(from opening: Line, to closing: Line) {
        quote(0)
        endLists { _ in true }
        let (start, signs) = (opening.endIndex + 1, closing.prefix { $0 == UInt8(ascii: "`") })
        let end = max(start, closing.startIndex - 1)
        hide(bytes[opening.startIndex..<start])
        builder.append(bytes[start..<end].string, as: .preformatted)
        hide(bytes[end..<signs.endIndex])
        inline.read(closing[signs.endIndex...], into: &builder)
    }

    private mutating func read(_ line: Line) {
        var (rest, depth) = (line, 0)
        while rest.first == UInt8(ascii: ">"), depth < Self.nestingLimit {
            rest = rest.dropFirst(rest.starts(with: "> ".utf8) ? 2 : 1)
            depth += 1
        }
        quote(depth)
        let words = rest.drop { $0 == UInt8(ascii: " ") }
        let indent = words.startIndex - rest.startIndex
        let hashes = rest.prefix { $0 == UInt8(ascii: "#") }.count
        let isHeading = (1...6).contains(hashes) && rest.dropFirst(hashes).first == UInt8(ascii: " ")
        if let (length, number) = Self.marker(words) {
            beginItem(indent: indent, number: number)
            rest = words.dropFirst(length)
        } else if indent > 0, !lists.isEmpty {
            rest = words
        } else if !words.isEmpty {
            endLists { _ in true }
        }
        if isHeading, builder.begin(.heading) { rest = rest.dropFirst(hashes + 1) }
        hide(line[..<rest.startIndex])
        inline.read(rest, into: &builder)
        builder.end(.heading)
    }

    /// The beginning of an item, such as `- ` or `3. `.
    private static func marker(_ words: Line) -> (length: Int, number: String)? {
        if ["- ", "* ", "+ "].contains(where: { words.starts(with: $0.utf8) }) { return (2, "") }
        let digits = words.prefix(3).prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        let isNumber = !digits.isEmpty && [". ", ") "].contains { words[digits.endIndex...].starts(with: $0.utf8) }
        return isNumber ? (digits.count + 2, digits.string) : nil
    }

    private mutating func beginItem(indent: Int, number: String) {
        endLists { $0.indent > indent || $0.indent == indent && $0.isNumbered == number.isEmpty }
        if let last = lists.last, indent < last.indent + 2 || lists.count == Self.nestingLimit {
            builder.end(.item)
        } else {
            builder.begin(.list, target: number)
            lists.append((indent, !number.isEmpty))
        }
        builder.begin(.item)
    }

    private mutating func endLists(while ends: ((indent: Int, isNumbered: Bool)) -> Bool) {
        while let last = lists.last, ends(last) {
            builder.end(.list)
            lists.removeLast()
        }
    }

    private mutating func quote(_ depth: Int) {
        guard depth != quotations else { return }
        endLists { _ in true }
        for _ in 0..<abs(depth - quotations) {
            if depth > quotations { builder.begin(.quotation) } else { builder.end(.quotation) }
        }
        quotations = depth
    }
}

extension ArraySlice<UInt8> {
    var string: String { String(decoding: self, as: UTF8.self) }
}
