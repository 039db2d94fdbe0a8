import HTMLTemplates

/// Makes the HTML of a `FormattedText`, for pages, apps, feeds and other instances. It accepts any spans, and writes only its own elements.
package struct HTMLRenderer {
    package enum Layout: Sendable {
        /// Line breaks stay characters, and the stylesheet shows them.
        case preserved
        /// Line breaks become `<p>` and `<br />`.
        case paragraphs
    }

    package var layout: Layout
    /// Whether the HTML is for apps and other instances. Its links then open apart, and apps shorten them.
    package var isForApps = false
    /// Whether the reader sees the quoted post, and needs no link to it.
    package var hidesQuoteLink = false
    /// Whether addresses are shown without `https://`.
    package var hidesScheme = false
    /// The emoji that become pictures. Apps do that themselves.
    package var emoji: [CustomEmoji] = []
    /// The level of headings, from 1 to 6; nil for posts, whose headings must not become part of the page's outline.
    package var headingLevel: Int?
    private let reference: (FormattedText.Span, String) -> HTML?

    /// - Parameter reference: makes the HTML of a mention or hashtag from its span and words; nil leaves them as text.
    package init(_ layout: Layout, reference: @escaping (FormattedText.Span, String) -> HTML? = { _, _ in nil }) {
        self.layout = layout
        self.reference = reference
    }

    package func html(of text: FormattedText) -> HTML {
        var spans = text.spans[...]
        let hasTooMany = !emoji.isEmpty && text.text.utf8.count { $0 == UInt8(ascii: ":") } > 4 * Self.emojiLimit
        return blocks(text, 0..<text.text.utf8.count, &spans, Context(isLiteral: hasTooMany))
    }

    package func link(to address: String, _ html: HTML) -> HTML {
        guard FormattedText.isSafe(address) else { return html }
        return
            "<a \(isForApps ? "target=\"_blank\" " : "")href=\"\(address)\" rel=\"nofollow noopener noreferrer\">\(html)</a>"
    }

    /// An address in the form of Mastodon's links: apps show 30 characters after the scheme, and the text still has all of it.
    private static func shortened(_ address: String) -> HTML {
        let scheme =
            ["https://www.", "http://www.", "https://", "http://", "xmpp:"].first(where: address.hasPrefix) ?? ""
        let rest = address.dropFirst(scheme.count)
        func span(_ name: String, _ text: some StringProtocol) -> HTML {
            "<span class=\"\(name)\">\(Self.readable(HTML(text: String(text))))</span>"
        }
        let end = rest.dropFirst(30)
        return [
            span("invisible", scheme), span(end.isEmpty ? "" : "ellipsis", rest.prefix(30)), span("invisible", end),
        ]
        .joined()
    }

    /// Escapes plain text, such as a name, and replaces the codes of emoji.
    package static func html(of words: String, with emoji: [CustomEmoji]) -> HTML {
        guard !emoji.isEmpty else { return HTML(text: words) }
        var parts = words.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false).map {
            Substring($0)
        }[...]
        var (html, count) = (HTML(text: String(parts.removeFirst())), 0)
        while let part = parts.popFirst() {
            if count < emojiLimit, let found = emoji.first(where: { $0.code == part }), let next = parts.popFirst() {
                let code = ":\(part):"
                html +=
                    "<img class=\"emoji\" src=\"\(found.url)\" alt=\"\(code)\" title=\"\(code)\" loading=\"lazy\">"
                html += "\(next)"
                count += 1
            } else {
                html += ":\(part)"
            }
        }
        return html
    }

    /// The filter removes only control characters and combining marks, so it cannot make a tag.
    private static func readable(_ html: HTML) -> HTML { HTML(trusted: ReadableText.filter(html.markup)) }

    /// Each picture takes far more bytes than its code.
    private static let emojiLimit = 200

    // MARK: - Spans

    private typealias Spans = ArraySlice<FormattedText.Span>

    private struct Context {
        var depth = 0
        var parent: FormattedText.Kind?
        var isLiteral = false
        var isPreformatted = false
        var isInLink = false
    }

    /// Takes the next span within a range, and skips those that do not fit.
    private func next(_ spans: inout Spans, in range: Range<Int>, _ context: Context) -> FormattedText.Span? {
        while let span = spans.first, span.range.lowerBound < range.upperBound {
            spans.removeFirst()
            if span.range.lowerBound >= range.lowerBound, context.depth <= FormattedText.depthLimit {
                return .init(span.kind, span.range.clamped(to: range), target: span.target)
            }
        }
        return nil
    }

    /// Renders content that may have paragraphs and blocks.
    private func blocks(_ text: FormattedText, _ range: Range<Int>, _ spans: inout Spans, _ context: Context) -> HTML {
        var html: HTML = ""
        var run: HTML = ""
        var offset = range.lowerBound
        var isTrimmed = context.parent != nil
        while let span = next(&spans, in: offset..<range.upperBound, context) {
            run += words(text[offset..<span.range.lowerBound], context)
            let element = element(text, span, &spans, context)
            if span.kind.isBlock {
                html += paragraphs(run, isTrimmed: true, context)
                html += element
                run = ""
            } else {
                run += layout == .paragraphs ? element.replacing("\n", with: "<br />") : element
            }
            isTrimmed = isTrimmed || span.kind.isBlock || span.kind == .quoteLink
            offset = span.range.upperBound
        }
        run += words(text[offset..<range.upperBound], context)
        html += paragraphs(run, isTrimmed: isTrimmed, context)
        return html
    }

    /// - Parameter isTrimmed: whether the line breaks at the ends only separate blocks.
    private func paragraphs(_ html: HTML, isTrimmed: Bool, _ context: Context) -> HTML {
        let isBare = layout == .preserved || context.parent == .item || context.parent == .list
        guard html.markup.utf8.contains(UInt8(ascii: "\n")) else {
            return isBare || html.isEmpty ? html : "<p>\(html)</p>"
        }
        if layout == .preserved, !isTrimmed { return html }
        // Several empty lines make one gap.
        let lines = html.markup.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map {
            Substring($0)
        }
        let lineBreak: HTML = layout == .preserved ? "\n" : "<br />"
        let paragraphs = lines.split(whereSeparator: \.isEmpty).map {
            HTML(trusted: $0.joined(separator: lineBreak.markup))
        }
        return isBare
            ? paragraphs.joined(separator: "\(lineBreak)\(lineBreak)") : paragraphs.map { "<p>\($0)</p>" }.joined()
    }

    private func inline(_ text: FormattedText, _ range: Range<Int>, _ spans: inout Spans, _ context: Context) -> HTML {
        var html: HTML = ""
        var offset = range.lowerBound
        while let span = next(&spans, in: offset..<range.upperBound, context) {
            guard !span.kind.isBlock else { continue }
            html += words(text[offset..<span.range.lowerBound], context)
            html += element(text, span, &spans, context)
            offset = span.range.upperBound
        }
        html += words(text[offset..<range.upperBound], context)
        return html
    }

    private func words(_ words: String, _ context: Context) -> HTML {
        Self.readable(Self.html(of: words, with: context.isLiteral ? [] : emoji))
    }

    private func element(_ text: FormattedText, _ span: FormattedText.Span, _ spans: inout Spans, _ outer: Context)
        -> HTML
    {
        var context = outer
        context.depth = outer.depth + 1
        context.parent = span.kind
        context.isLiteral =
            outer.isLiteral || span.kind == .code || span.kind == .preformatted
            || span.kind == .link && span.target.isEmpty
        context.isPreformatted = outer.isPreformatted || span.kind == .preformatted
        context.isInLink = outer.isInLink || span.kind == .link
        let isContainer = span.kind == .list || span.kind == .item || span.kind == .quotation
        let html = isContainer ? blocks(text, span.range, &spans, context) : inline(text, span.range, &spans, context)
        func within(_ name: HTML) -> HTML { html.isEmpty ? "" : "<\(name)>\(html)</\(name)>" }
        switch span.kind {
        case .fallback: return ""
        case .link:
            let address = text.address(of: span)
            if isForApps, span.target.isEmpty, !outer.isInLink { return link(to: address, Self.shortened(address)) }
            // A long address would take several lines on a phone. The host always stays.
            let shown = max(45, address.prefix(8).count + address.dropFirst(8).prefix { $0 != "/" }.count)
            let isLong = span.target.isEmpty && address.count > shown + 15
            let words = isLong ? "\(address.prefix(shown))…" : html
            let isBare = hidesScheme && span.target.isEmpty && words.markup.hasPrefix("https://")
            return outer.isInLink
                ? html : link(to: address, isBare ? HTML(trusted: String(words.markup.dropFirst(8))) : words)
        case .mention, .hashtag: return outer.isInLink ? html : reference(span, text[span.range]) ?? html
        case .quoteLink:
            return !hidesQuoteLink ? html : layout == .preserved ? "" : "<span class=\"quote-inline\">\(html)</span>"
        case .code: return outer.isPreformatted ? html : within("code")
        case .bold: return within("strong")
        case .italic: return within("em")
        case .underline: return within("u")
        case .struck: return within("del")
        case .superscript: return within("sup")
        case .subscript: return within("sub")
        case .ruby: return within("ruby")
        case .rubyText: return within("rt")
        case .quotation: return within("blockquote")
        case .preformatted: return "<pre><code>\(html)</code></pre>"
        case .heading: return headingLevel.map { within("h\($0)") } ?? "<p>\(within("strong"))</p>"
        // An item outside a list would end the item of the page that has the post.
        case .item: return outer.parent == .list ? "<li>\(html)</li>" : "<ul><li>\(html)</li></ul>"
        case .list:
            return Int(span.target).map { $0 == 1 ? within("ol") : "<ol start=\"\($0)\">\(html)</ol>" } ?? within("ul")
        }
    }
}
