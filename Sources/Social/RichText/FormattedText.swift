/// The text of a post or profile: words that anybody can read as they are, and spans that give parts of them a meaning.
///
/// HTML, Markdown and plain text all become this, and `HTMLRenderer` makes all HTML from it. So no foreign markup is ever echoed.
package struct FormattedText: Hashable, Sendable {
    package struct Span: Hashable, Sendable {
        package var kind: Kind
        /// Offsets in UTF-8.
        package var range: Range<Int>
        /// See `Kind`; empty for most kinds.
        package var target: String

        package init(_ kind: Kind, _ range: Range<Int>, target: String = "") {
            self.kind = kind
            self.range = range
            self.target = target
        }
    }

    /// The raw values are stored.
    package enum Kind: Int, Sendable, CaseIterable {
        /// The target is the address; empty if the text is the address.
        case link
        /// The target is the id of a remote post's actor; empty in local posts.
        case mention
        case hashtag
        /// Characters for readers of plain text only, such as `> ` and `~~`.
        case fallback
        /// The address of a quoted post, for readers who do not see the quote.
        case quoteLink
        case code, bold, italic, underline, struck, superscript, `subscript`, ruby, rubyText
        /// The target is the first number; empty if the list has no numbers.
        case list
        case item, quotation, heading, preformatted

        /// Paragraphs have no span: an empty line ends them.
        package var isBlock: Bool { rawValue >= Kind.list.rawValue }
    }

    /// Formatting beyond these limits is left out. Its words stay.
    package static let depthLimit = 16
    package static let spanLimit = 2_000

    package private(set) var text: String
    /// Nested, in the order in which they begin, the outer one first.
    package private(set) var spans: [Span]

    package init(_ text: String = "", spans: [Span] = []) {
        self.text = text
        self.spans = spans
    }

    package var isEmpty: Bool { text.isEmpty }
    package var hasBlocks: Bool { spans.contains { $0.kind.isBlock } }

    /// Stored spans may be wrong, so this accepts any range.
    package subscript(range: Range<Int>) -> String {
        String(decoding: text.utf8.dropFirst(max(0, range.lowerBound)).prefix(range.count), as: UTF8.self)
    }

    /// The words that readers of HTML see, for filters.
    package var visibleText: String {
        var (visible, offset) = ("", 0)
        for span in spans where span.kind == .fallback && span.range.lowerBound >= offset {
            visible += self[offset..<span.range.lowerBound]
            offset = span.range.upperBound
        }
        return offset == 0 ? text : visible + self[offset..<max(offset, text.utf8.count)]
    }

    /// The addresses of the links, in order.
    package var links: [String] { spans.filter { $0.kind == .link }.map(address) }
    /// The words of the hashtags, in order.
    package var hashtags: [String] {
        spans.filter { $0.kind == .hashtag }.map { String(self[$0.range].unicodeScalars.dropFirst()) }
    }

    package func address(of link: Span) -> String { link.target.isEmpty ? self[link.range] : link.target }

    private static let schemes: Set = [
        "http", "https", "mailto", "xmpp", "matrix", "magnet", "gemini", "gopher", "ipfs", "ipns",
    ]

    /// Whether a link may lead to this address.
    static func isSafe(_ address: String) -> Bool {
        guard let colon = address.utf8.prefix(8).firstIndex(of: UInt8(ascii: ":")) else { return false }
        return schemes.contains(address[..<colon].lowercased()) && !address.utf8.contains { $0 < 0x20 }
    }
}

// MARK: - Changes

extension FormattedText {
    /// A text that is one span.
    package init(_ text: String, as kind: Kind) {
        self.init(text, spans: text.isEmpty ? [] : [Span(kind, 0..<text.utf8.count)])
    }

    package static func quoteLink(to address: String) -> FormattedText {
        let text = "RE: \(address)"
        return FormattedText(text, spans: [Span(.quoteLink, 0..<text.utf8.count), Span(.link, 4..<text.utf8.count)])
    }

    package mutating func append(paragraph other: FormattedText) {
        guard !other.isEmpty else { return }
        if !isEmpty { text += "\n\n" }
        let start = text.utf8.count
        text += other.text
        spans += other.spans.map {
            Span($0.kind, $0.range.lowerBound + start..<$0.range.upperBound + start, target: $0.target)
        }
    }

    /// The text, or its beginning and `…`. A cut reference becomes plain text, because it would lead somewhere else.
    package func shortened(toBytes limit: Int) -> FormattedText {
        guard text.utf8.count > limit else { return self }
        var room = limit - 3
        let kept = text.prefix {
            room -= $0.utf8.count
            return room >= 0
        }
        let end = kept.utf8.count
        let within = spans.filter {
            $0.range.upperBound <= end || $0.range.lowerBound < end && ![.link, .mention, .hashtag].contains($0.kind)
        }
        return FormattedText(
            kept + "…", spans: within.map { Span($0.kind, $0.range.clamped(to: 0..<end), target: $0.target) })
    }

    /// Adds a reference, unless its words are code, part of another reference, or cross the edge of a span.
    package mutating func add(reference new: Span) {
        let fits = spans.allSatisfy { span in
            !span.range.overlaps(new.range) || new.range.clamped(to: span.range) == new.range && !span.kind.isLiteral
        }
        guard fits, spans.count < Self.spanLimit else { return }
        spans.insert(new, at: spans.firstIndex { $0.range.lowerBound > new.range.lowerBound } ?? spans.count)
    }
}

extension FormattedText.Kind {
    /// Whether words within such a span are never links, hashtags or emoji.
    var isLiteral: Bool {
        switch self {
        case .link, .mention, .hashtag, .fallback, .code, .preformatted: true
        default: false
        }
    }
}
