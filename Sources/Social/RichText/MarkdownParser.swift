extension FormattedText {
    /// Reads CommonMark. All line breaks stay, and HTML is text. The markup becomes fallback, so readers of plain text see the source.
    /// Mentions, hashtags and bare links are found afterwards: see `addReferences`.
    package init(markdown source: String) {
        var parser = MarkdownParser(bytes: Array(source.utf8))
        self = parser.parse()
    }
}

/// Turns md4c's events into spans over the source.
///
/// md4c reports offsets only for text. So a span opens at its first text and closes after its last, and the gap between two texts is markup. A
/// line without any text stays visible, such as `---` or `2024.`, so that no line of a post disappears.
private struct MarkdownParser {
    private struct Element {
        var kind: FormattedText.Kind?
        var target: String
        /// Whether the builder has a span for it.
        var isBegun = false
    }

    let bytes: [UInt8]
    private var builder = TextBuilder()
    /// The open blocks and spans, the innermost last.
    private var elements: [Element] = []
    /// The number of `elements` that have had text.
    private var entered = 0
    /// The end of the source that was added.
    private var offset = 0
    private var indentation = 0
    /// The last code block or heading that ended after the last text.
    private var closedBlock: FormattedText.Kind?

    init(bytes: [UInt8]) { self.bytes = bytes }

    mutating func parse() -> FormattedText {
        for event in MarkdownEvent.all(in: MarkdownMask(bytes).bytes) {
            switch event {
            case .enter(let kind, let target): elements.append(Element(kind: kind, target: target))
            case .leave: leave()
            case .indentation(let count): indentation += count
            case .text(let range): if range.lowerBound >= offset { add(text: range) }
            }
        }
        addGap(upTo: bytes.count, isLast: true)
        return builder.finish()
    }

    private mutating func leave() {
        guard let element = elements.popLast() else { return }
        entered = min(entered, elements.count)
        guard element.isBegun, let kind = element.kind else { return }
        builder.end(kind)
        if kind == .preformatted || kind == .heading { closedBlock = kind }
    }

    private mutating func add(text range: Range<Int>) {
        let blanks = bytes[offset..<range.lowerBound].suffix(indentation).reversed().prefix { $0 == 0x20 || $0 == 9 }
        let start = range.lowerBound - blanks.count
        addGap(upTo: start, isLast: false)
        for index in entered..<elements.count {
            guard let kind = elements[index].kind else { continue }
            elements[index].isBegun = builder.begin(kind, target: elements[index].target)
        }
        builder.append(bytes[start..<range.upperBound].string)
        entered = elements.count
        offset = range.upperBound
        indentation = 0
        closedBlock = nil
    }

    private mutating func addGap(upTo end: Int, isLast: Bool) {
        guard offset < end else { return }
        let lines = bytes[offset..<end].split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let hasFence = closedBlock == .preformatted || elements[entered...].contains { $0.kind == .preformatted }
        for (number, line) in lines.enumerated() {
            if number > 0 { builder.append("\n") }
            guard !line.isEmpty else { continue }
            let hasText = number == 0 && offset > 0 || number == lines.count - 1 && !isLast
            let signs = line.drop { $0 <= 0x20 || $0 == UInt8(ascii: ">") }
            let isFence = hasFence && signs.contains { "`~".utf8.contains($0) }
            let isUnderline = closedBlock == .heading && number == 1 && signs.allSatisfy { "=- ".utf8.contains($0) }
            if hasText || signs.isEmpty || isFence || isUnderline {
                builder.append(line.string, as: .fallback)
            } else {
                builder.append(line.string)
            }
        }
    }
}

extension ArraySlice<UInt8> {
    var string: String { String(decoding: self, as: UTF8.self) }
}
