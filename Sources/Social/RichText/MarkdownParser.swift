import BlogText

extension FormattedText {
    /// Reads CommonMark. All line breaks stay, and HTML is text. The markup becomes fallback, so readers of plain text see the source. But
    /// entities are decoded, and mentions, hashtags and bare addresses lose the markup within them.
    ///
    /// These references get no spans, because a remote post lists its own.
    package init(markdown source: String) {
        var parser = MarkdownParser(bytes: Array(source.utf8), marksReferences: false)
        self = parser.parse()
    }

    /// Reads the Markdown of a local author, with spans for its mentions, hashtags and bare addresses.
    package init(markdownSource source: String) {
        var parser = MarkdownParser(bytes: Array(source.utf8), marksReferences: true)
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

    private let bytes: [UInt8]
    private let marksReferences: Bool
    /// The references that were not added yet.
    private var references: ArraySlice<MarkdownReference> = []
    private var builder = TextBuilder()
    /// The open blocks and spans, the innermost last.
    private var elements: [Element] = []
    /// The number of `elements` that have had text.
    private var entered = 0
    /// The end of the source that was added.
    private var offset = 0
    private var indentation = 0
    /// The elements that ended after the last text.
    private var closed: [FormattedText.Kind] = []

    init(bytes: [UInt8], marksReferences: Bool) {
        self.bytes = bytes
        self.marksReferences = marksReferences
    }

    mutating func parse() -> FormattedText {
        let events = MarkdownEvent.all(in: bytes)
        if bytes.withUnsafeBytes(MessagePart.mayHaveMore) { references = JoinedText(events, in: bytes).references[...] }
        for event in events {
            switch event {
            case .enter(let kind, let target): elements.append(Element(kind: kind, target: target))
            case .leave: leave()
            case .indentation(let count): indentation += count
            case .text(let range, let decoded?): add(decoded, for: range)
            case .text(let range, nil): add(text: range)
            case .emptyItem(let range): add(bytes[range].string, for: range, as: .fallback)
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
        closed.append(kind)
    }

    /// A reference is added whole where it begins, so it has the formatting of its sign.
    private mutating func add(text range: Range<Int>) {
        while case let start = max(offset, range.lowerBound), start < range.upperBound {
            if let next = references.first, next.range.lowerBound <= start {
                references.removeFirst()
                add(next.words, for: next.range, as: marksReferences ? FormattedText.Kind(next.part) : nil)
            } else {
                let end = min(range.upperBound, references.first?.range.lowerBound ?? .max)
                add(bytes[start..<end].string, for: start..<end)
            }
        }
    }

    /// Adds the words that a range of the source stands for, after the markup before it.
    private mutating func add(_ words: String, for range: Range<Int>, as kind: FormattedText.Kind? = nil) {
        guard range.lowerBound >= offset else { return }
        let blanks = bytes[offset..<range.lowerBound].suffix(indentation).reversed().prefix { $0 == 0x20 || $0 == 9 }
        let start = range.lowerBound - blanks.count
        addGap(upTo: start, isLast: false)
        for index in entered..<elements.count {
            guard let kind = elements[index].kind else { continue }
            elements[index].isBegun = builder.begin(kind, target: elements[index].target)
        }
        builder.append(bytes[start..<range.lowerBound].string)
        if let kind { builder.append(words, as: kind) } else { builder.append(words) }
        entered = elements.count
        offset = range.upperBound
        indentation = 0
        closed.removeAll(keepingCapacity: true)
    }

    private mutating func addGap(upTo end: Int, isLast: Bool) {
        guard offset < end else { return }
        let lines = bytes[offset..<end].split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        // The address and title of a link may have lines of their own.
        var isInLink = lines.count > 1 && closed.contains(.link) && lines[0].contains(UInt8(ascii: "("))
        for (number, line) in lines.enumerated() {
            if number > 0 { builder.append("\n") }
            guard !line.isEmpty else { continue }
            let hasText = number == 0 && offset > 0 || number == lines.count - 1 && !isLast
            if hasText || isInLink || isMarkup(line: number, of: lines) {
                builder.append(line.string, as: .fallback)
            } else {
                builder.append(line.string)
            }
            isInLink = isInLink && !line.contains(UInt8(ascii: ")"))
        }
    }

    /// Whether a line without text belongs to the text before or after its gap.
    private func isMarkup(line number: Int, of lines: [ArraySlice<UInt8>]) -> Bool {
        func signs(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
            line.drop { $0 <= 0x20 || $0 == UInt8(ascii: ">") }
        }
        func opens(_ kind: FormattedText.Kind) -> Bool {
            elements[entered...].prefix(FormattedText.depthLimit).contains { $0.kind == kind }
        }
        let own = signs(lines[number])
        if own.isEmpty { return true }
        if own.contains(where: { "`~".utf8.contains($0) }) {
            return [.preformatted, .code].contains { closed.contains($0) || opens($0) }
        }
        if closed.contains(.heading), number == 1, own.allSatisfy({ "=- ".utf8.contains($0) }) { return true }
        // The content of an item may begin on the line after its bullet.
        guard opens(.item), number + 1 < lines.count, lines[number + 1].first == UInt8(ascii: " ") else { return false }
        return signs(lines[number + 1]).first.map { "`~".utf8.contains($0) } ?? (number + 2 == lines.count)
    }
}

extension ArraySlice<UInt8> {
    var string: String { String(decoding: self, as: UTF8.self) }
}
