import BlogText

/// A mention, hashtag or link in Markdown.
package struct MarkdownReference: Sendable {
    package let part: MessagePart
    /// Its offsets in the source, which may include markup. The range is empty for a link with a label.
    package let range: Range<Int>
    /// The reference as readers see it, with its sign.
    let words: String

    package var hasMarkup: Bool { range.count != words.utf8.count }

    /// The references of a source, in order.
    package static func all(in source: String) -> [MarkdownReference] {
        guard MessagePart.mayHaveMore(source) else { return [] }
        let bytes = Array(source.utf8)
        let text = JoinedText(MarkdownEvent.all(in: bytes), in: bytes)
        return (text.labelledLinks + text.references).sorted { $0.range.lowerBound < $1.range.lowerBound }
    }

    /// The names that the author may have meant instead: `@bob_` in `_thanks @bob_`, and `#board` in `**#board**s`.
    package static func otherReadings(of source: String) -> [MessagePart] {
        guard MessagePart.mayHaveMore(source) else { return [] }
        let bytes = Array(source.utf8)
        return JoinedText(MarkdownEvent.all(in: bytes), in: bytes).otherReadings
    }
}

/// The text that readers of Markdown see, in one piece. The scanner reads this, so markup within a name never makes a shorter name of it.
struct JoinedText {
    private let source: [UInt8]
    private var text: UnescapedText
    /// For each byte of the text, whether it is code or the label of a link.
    private var isLiteral: [Bool] = []
    /// The end of the source that was added.
    private var offset = 0
    private(set) var labelledLinks: [MarkdownReference] = []

    init(_ events: [MarkdownEvent], in source: [UInt8]) {
        self.source = source
        text = UnescapedText(capacity: source.count)
        // For each open element, whether its text is literal.
        var open: [Bool] = []
        for event in events {
            switch event {
            case .enter(let kind, let target):
                open.append(open.last == true || kind?.isLiteral == true)
                if kind == .link {
                    labelledLinks.append(.init(part: .link(target[...]), range: offset..<offset, words: ""))
                }
            case .leave: if open.popLast() == true { separate() }
            case .text(let range, let decoded):
                if range.lowerBound >= offset { add(range, decoded, isLiteral: open.last == true) }
            case .indentation, .emptyItem: break
            }
        }
    }

    private mutating func separate() {
        text.append(UInt8(ascii: " "), from: offset..<offset)
        isLiteral.append(false)
    }

    private mutating func add(_ range: Range<Int>, _ decoded: String?, isLiteral literal: Bool) {
        let gap = source[offset..<range.lowerBound]
        let isEscaped = gap.last == UInt8(ascii: "\\")
        if gap.contains(where: { $0 <= 0x20 }) || !gap.isEmpty && !isEscaped && beginsAnew(source[range]) { separate() }
        if let decoded {
            for byte in decoded.utf8 { text.append(byte, from: range) }
        } else {
            for place in range {
                text.append(
                    source[place], from: (isEscaped && place == range.lowerBound ? place - 1 : place)..<place + 1)
            }
        }
        isLiteral += repeatElement(literal, count: text.bytes.count - isLiteral.count)
        offset = range.upperBound
    }

    /// A hashtag or address may follow markup directly, as in `**Minutes**#board`. An `@` there may be the middle of a handle.
    private func beginsAnew(_ words: ArraySlice<UInt8>) -> Bool {
        words.first == UInt8(ascii: "#") || words.starts(with: "\u{FF03}".utf8)
            || FormattedText.isSafe(words.prefix(8).string)
    }

    /// The scanner's results, each with the offsets at which markup interrupts it. `\@bob` mentions nobody, and neither does code.
    private var candidates: [(part: MessagePart, range: Range<Int>, edges: [Int])] {
        text.references.compactMap { part, range in
            guard !isLiteral[range.lowerBound], text.origins[range.lowerBound].count == 1 else { return nil }
            return (part, range, range.dropFirst().filter { !markup(before: $0).isEmpty })
        }
    }

    /// The mentions, hashtags and bare addresses, in order.
    var references: [MarkdownReference] {
        candidates.compactMap { part, range, edges in
            guard let edge = edges.first else { return reference(part, range) }
            if case .link = part {
                // The mask hides all markup within an address, so any that remains ends it.
                let beginning = Self.reference(atStartOf: text.bytes[range.lowerBound..<edge])
                return beginning.map { reference($0.part, range.prefix($0.length)) }
            }
            // A name that has lost an inner underscore would be somebody else's.
            let last = text.bytes[range].lastIndex { $0 != Self.underscore } ?? 0
            let isBroken = edges.contains {
                isLiteral[$0] || $0 <= last && markup(before: $0).contains(Self.underscore)
            }
            return isBroken ? nil : reference(part, range)
        }
    }

    var otherReadings: [MessagePart] {
        candidates.flatMap { part, range, edges -> [MessagePart] in
            var readings: [ArraySlice<UInt8>] = []
            let after = source[text.origins[range.upperBound - 1].upperBound...].prefix { $0 == Self.underscore }
            let underscores = edges.flatMap { markup(before: $0) }.filter { $0 == Self.underscore } + after
            if !underscores.isEmpty { readings.append(text.bytes[range] + underscores) }
            if case .hashtag = part, let edge = edges.first {
                readings += [text.bytes[range.lowerBound..<edge], text.bytes[range]]
            }
            return readings.compactMap { Self.reference(atStartOf: $0)?.part }
        }
    }

    private static let underscore = UInt8(ascii: "_")

    private func markup(before index: Int) -> ArraySlice<UInt8> {
        let end = text.origins[index].lowerBound
        return source[min(text.origins[index - 1].upperBound, end)..<end]
    }

    private func reference(_ part: MessagePart, _ range: Range<Int>) -> MarkdownReference {
        MarkdownReference(
            part: part,
            range: text.origins[range.lowerBound].lowerBound..<text.origins[range.upperBound - 1].upperBound,
            words: text.bytes[range].string)
    }

    private static func reference(atStartOf words: ArraySlice<UInt8>) -> (part: MessagePart, length: Int)? {
        MessagePart.references(in: words.string, upTo: 1).first.map { ($0.part, $0.range.count) }
    }
}

extension FormattedText.Kind {
    /// Nil for text.
    package init?(_ part: MessagePart) {
        switch part {
        case .link: self = .link
        case .hashtag: self = .hashtag
        case .mention, .handle: self = .mention
        case .text: return nil
        }
    }
}
