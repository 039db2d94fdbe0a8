import RichText

extension FormattedText {
    /// Makes the title of a remote article, video or event a link to its page, and hides the line with that page's address.
    /// - Returns: nil if the text has no title or no such line.
    func linkingTitle(to page: String) -> FormattedText? {
        guard let title = spans.first, title.kind == .heading, title.range.lowerBound == 0,
            let line = spans.firstIndex(where: { $0.kind == .link && isLine($0.range) && self[$0.range] == page })
        else { return nil }
        var spans = spans
        spans[line].kind = .fallback
        spans.insert(Span(.link, title.range, target: page), at: 1)
        return FormattedText(text, spans: spans)
    }

    /// Separates an event's title from its description. The title is empty if the first line is too long for one.
    func splittingTitle() -> (title: FormattedText, rest: FormattedText) {
        let lineBreak = UInt8(ascii: "\n")
        let end = text.utf8.prefix { $0 != lineBreak }.count
        guard self[0..<end].count <= Self.titleLength else { return (FormattedText(), self) }
        let next = end + text.utf8.dropFirst(end).prefix { $0 == lineBreak }.count
        return (part(0..<end, with: spans.filter { !$0.kind.isBlock }), part(next..<text.utf8.count, with: spans))
    }

    private static let titleLength = 200

    private func part(_ range: Range<Int>, with spans: [Span]) -> FormattedText {
        let moved = spans.filter { $0.range.overlaps(range) }.map { span in
            let (kept, start) = (span.range.clamped(to: range), range.lowerBound)
            return Span(span.kind, kept.lowerBound - start..<kept.upperBound - start, target: span.target)
        }
        return FormattedText(self[range], spans: moved)
    }

    private func isLine(_ range: Range<Int>) -> Bool {
        [range.lowerBound - 1, range.upperBound].allSatisfy { ["\n", ""].contains(self[$0..<$0 + 1]) }
    }
}
