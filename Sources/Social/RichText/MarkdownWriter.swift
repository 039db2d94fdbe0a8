extension FormattedText {
    /// The text as Markdown. Nil if it has no formatting, or if that Markdown would be read as other words or addresses.
    package var markdown: String? {
        let writer = MarkdownWriter(text: self)
        guard spans.contains(where: writer.isFormatting) else { return nil }
        let source = writer.source
        func words(_ text: FormattedText) -> String { text.visibleText.filter { !$0.isWhitespace } }
        let read = FormattedText(markdown: source)
        return words(read) == words(self) && Set(read.links).isSubset(of: links) ? source : nil
    }
}

/// Puts marks around the spans of a text. Lists, quotations and struck words have theirs already, as fallback.
private struct MarkdownWriter {
    let text: FormattedText

    private static let specials = Set(#"\`*_[]<~"#.utf8)

    func isFormatting(_ span: FormattedText.Span) -> Bool {
        marks(of: span) != nil || [.struck, .list, .quotation].contains(span.kind)
    }

    private func marks(of span: FormattedText.Span) -> (open: String, close: String)? {
        switch span.kind {
        case .bold, .heading: ("**", "**")
        case .italic: ("*", "*")
        case .code: ("`", "`")
        case .preformatted: ("```\n", "\n```")
        // A mention or hashtag that the post does not list is a link, too.
        case .link where !span.target.isEmpty && !["@", "#"].contains(text[span.range].prefix(1)):
            ("[", "](\(span.target))")
        default: nil
        }
    }

    var source: String {
        let bytes = Array(text.text.utf8)
        // The marks before each byte: those that close a span, the inner one first, and then those that open one.
        var (closing, opening) = ([Int: String](), [Int: String]())
        var (verbatim, skipped, code) = (Set<Int>(), Set<Int>(), 0..<0)
        var endOfLink: Int?
        for span in text.spans where !span.range.isEmpty && !code.contains(span.range.lowerBound) {
            if let marks = marks(of: span) {
                opening[span.range.lowerBound, default: ""] += marks.open
                closing[span.range.upperBound] = marks.close + (closing[span.range.upperBound] ?? "")
            }
            switch span.kind {
            case .code, .preformatted:
                code = span.range
                verbatim.formUnion(span.range)
            case .link where marks(of: span) != nil: endOfLink = span.range.upperBound
            // The address after the words of a link.
            case .fallback where span.range.lowerBound == endOfLink: skipped.formUnion(span.range)
            case .link, .mention, .hashtag, .fallback, .quoteLink: verbatim.formUnion(span.range)
            default: break
            }
        }
        var source: [UInt8] = []
        for offset in 0...bytes.count {
            source += (closing[offset, default: ""] + opening[offset, default: ""]).utf8
            guard offset < bytes.count, !skipped.contains(offset) else { continue }
            // An underscore within a word, as in the code of an emoji, has no meaning.
            let isInWord = bytes[offset] == UInt8(ascii: "_") && offset > 0 && bytes[offset - 1] > UInt8(ascii: "/")
            let isEntity =
                bytes[offset] == UInt8(ascii: "&") && UnescapedText.entity(atStartOf: bytes[offset...]) != nil
            if isEntity || Self.specials.contains(bytes[offset]), !isInWord, !verbatim.contains(offset) {
                source.append(UInt8(ascii: "\\"))
            }
            source.append(bytes[offset])
        }
        return String(decoding: source, as: UTF8.self)
    }
}
