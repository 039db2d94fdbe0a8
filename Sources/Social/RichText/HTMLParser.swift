import WebBasics

extension FormattedText {
    /// Reads the HTML of another service. Strangers send it, so the time is linear in its size, whatever it contains.
    /// - Parameters:
    ///   - mentions: the actors in the post's tags. A link to anybody else is only a link.
    ///   - hashtags: the same for hashtags, without `#`.
    package init(html: String, mentions: [Mention] = [], hashtags: [String] = []) {
        var parser = HTMLParser(links: LinkMeaning(mentions: mentions, hashtags: Set(hashtags.map { $0.lowercased() })))
        var tokens = HTMLTokenizer(Array(html.utf8))
        while let token = tokens.next() {
            switch token {
            case .text(let words): parser.read(HTMLText.unescaped(String(decoding: words, as: UTF8.self)))
            case .tag(let tag): if tag.isEnd { parser.end(tag.name) } else { parser.begin(tag) }
            }
        }
        self = parser.finish()
    }
}

private struct HTMLParser {
    private struct Element {
        var name: String
        /// Nil if the element has no span.
        var kind: FormattedText.Kind?
        var target = ""
        var isMention = false
        var isHashtag = false
        /// The number of a list's next item.
        var number: Int?
    }

    private static let kinds: [String: FormattedText.Kind] = [
        "b": .bold, "strong": .bold, "i": .italic, "em": .italic, "u": .underline, "ins": .underline, "del": .struck,
        "s": .struck,
        "strike": .struck, "sup": .superscript, "sub": .subscript, "code": .code, "kbd": .code, "ruby": .ruby,
        "rt": .rubyText,
        "rp": .fallback, "blockquote": .quotation, "ul": .list, "ol": .list, "li": .item, "pre": .preformatted,
        "h1": .heading,
        "h2": .heading, "h3": .heading, "h4": .heading, "h5": .heading, "h6": .heading, "a": .link,
    ]
    private static let paragraphs: Set = [
        "p", "div", "hr", "table", "figure", "figcaption", "details", "summary", "section", "dl",
    ]
    private static let addressBytes = 2_000

    private let links: LinkMeaning
    private var builder = TextBuilder()
    private var elements: [Element] = []
    /// White space that is written only if more words follow.
    private var breaks = 0
    private var spaces = 0
    /// Whether the text or a block has begun, and has no words yet.
    private var isAtStart = true

    init(links: LinkMeaning) { self.links = links }

    mutating func finish() -> FormattedText {
        while let last = elements.last { end(last.name) }
        return builder.finish()
    }

    // MARK: - Words

    mutating func read(_ text: String) {
        guard !builder.isOpen(.preformatted) else {
            return write(isAtStart ? text.drop(while: \.isNewline) : text[...])
        }
        var rest = text.unicodeScalars[...]
        while !rest.isEmpty {
            let blank = rest.prefix { $0.value <= 0x20 && $0.properties.isWhitespace }
            // A line break and the spaces around it only separate words.
            spaces = blank.contains("\n") ? 1 : spaces + blank.count
            let word = rest[blank.endIndex...].prefix { $0.value > 0x20 || !$0.properties.isWhitespace }
            write(Substring(word))
            rest = rest[word.endIndex...]
        }
    }

    private mutating func write(_ words: Substring) {
        guard !words.isEmpty else { return }
        flush()
        builder.append(words)
        isAtStart = false
    }

    private mutating func flush() {
        defer {
            breaks = 0
            spaces = 0
        }
        guard !isAtStart else { return }
        builder.append(breaks > 0 ? String(repeating: "\n", count: breaks) : String(repeating: " ", count: spaces))
        guard breaks > 0 else { return }
        if builder.isOpen(.quotation) { builder.append("> ", as: .fallback) }
        isAtStart = true
    }

    // MARK: - Elements

    mutating func begin(_ tag: HTMLTokenizer.Tag) {
        switch tag.name {
        case "br": return breaks += 1
        case "tr", "dt", "dd": return breaks = max(breaks, 1)
        case "td", "th": return spaces = 1
        case "img": return read(tag.text(of: "alt") ?? "")
        case "a", "p": end(tag.name)
        case "li" where builder.innermostBlock == .item: end("li")
        default: break
        }
        if Self.paragraphs.contains(tag.name) { breaks = max(breaks, 2) }
        var element = element(for: tag)
        guard element.kind != nil || tag.name == "span" else { return }
        if let kind = element.kind, kind.isBlock { breaks = gap(around: kind) }
        guard elements.count < 2 * FormattedText.depthLimit else { return }
        if let kind = element.kind {
            flush()
            if builder.begin(kind, target: element.target) { mark(kind) } else { element.kind = nil }
        }
        elements.append(element)
    }

    private func element(for tag: HTMLTokenizer.Tag) -> Element {
        var element = Element(name: tag.name, kind: Self.kinds[tag.name])
        let classes = tag.text(of: "class")?.split(separator: " ") ?? []
        if classes.contains("quote-inline"), element.kind == nil { element.kind = .quoteLink }
        if tag.name == "ol" {
            element.number = tag.text(of: "start").flatMap { Int32($0) }.map(Int.init) ?? 1
            element.target = String(element.number ?? 1)
        } else if tag.name == "a" {
            element.target =
                tag.text(of: "href").flatMap {
                    $0.utf8.count <= Self.addressBytes && FormattedText.isSafe($0) ? $0 : nil
                } ?? ""
            element.isMention = classes.contains("mention") && !classes.contains("hashtag")
            element.isHashtag =
                classes.contains("hashtag") || tag.text(of: "rel")?.split(separator: " ").contains("tag") == true
            if element.target.isEmpty { element.kind = nil }
        }
        return element
    }

    private func gap(around block: FormattedText.Kind) -> Int {
        block == .item || block == .list && builder.isOpen(.item) ? 1 : 2
    }

    /// Writes the characters that show readers of plain text where a span begins.
    private mutating func mark(_ kind: FormattedText.Kind) {
        switch kind {
        case .quotation: builder.append("> ", as: .fallback)
        case .struck: builder.append("~~", as: .fallback)
        case .superscript: builder.append("^", as: .fallback)
        case .item:
            guard let list = elements.lastIndex(where: { $0.kind == .list }), let number = elements[list].number else {
                return builder.append("- ", as: .fallback)
            }
            builder.append("\(number). ", as: .fallback)
            elements[list].number = number + 1
        default: break
        }
    }

    mutating func end(_ name: String) {
        if Self.paragraphs.contains(name) { breaks = max(breaks, 2) }
        guard let index = elements.lastIndex(where: { $0.name == name }) else { return }
        let element = elements.remove(at: index)
        guard let kind = element.kind else { return }
        if kind == .link {
            return links.endLink(
                to: element.target, isMention: element.isMention, isHashtag: element.isHashtag, in: &builder)
        }
        if kind == .struck { builder.append("~~", as: .fallback) }
        builder.end(kind)
        guard kind.isBlock else { return }
        // The builder has ended the blocks within this one.
        elements = Array(elements[..<index]) + elements[index...].filter { $0.kind?.isBlock != true }
        breaks = gap(around: kind)
        isAtStart = builder.bytes.isEmpty
    }
}
