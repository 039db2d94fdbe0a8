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

    private func isLine(_ range: Range<Int>) -> Bool {
        [range.lowerBound - 1, range.upperBound].allSatisfy { ["\n", ""].contains(self[$0..<$0 + 1]) }
    }
}
