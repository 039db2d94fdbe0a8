import HTMLTemplates
import Microblog
import RichText

extension FuzzTarget {
    static let richText: [FuzzTarget] = [
        rendering("html", "FormattedText.init(html:mentions:hashtags:)", seed: htmlParts.joined()) { bytes in
            let bea = Mention(id: "https://b.example/bea", name: "bea@b.example")
            return FormattedText(html: String(decoding: bytes, as: UTF8.self), mentions: [bea], hashtags: ["tea"])
        },
        rendering("markdown", "FormattedText.init(markdown:)", seed: markdownParts.joined()) { bytes in
            FormattedText(markdownSource: String(decoding: bytes, as: UTF8.self))
        },
        rendering("spans", "HTMLRenderer.html(of:)", seed: "any four bytes are a span") { textWithSpans($0) },
    ]

    static let htmlParts: [String] = """
        <p>|<b>|<blockquote>|<ol start=3>|<li>|<s>|@|<a href='https://b.example/bea'>|bea|</a>|</b>|</li>|<ul>|</ol>|\
        <a href='https://b.example/"x'>|#tea|<a href=javascript:x>|<pre>|\n|</pre>|</s>|<h1>|<br>|</blockquote>|&lt;|\
        <span class=quote-inline>|</span>|:fern:|é| |<img alt='<i>' onerror=x>|</p>|<
        """.split(separator: "|").map { String($0) }
    static let markdownParts: [String] = """
        # |*|**|a|***|\n|\n> |> |- |\n  1. |_|~~|`|\n```\n|[|é|](https://b.example/"x)|](javascript:x)| |@bea|#tea|\
        https://b.example/a_b|\\|<b>|:fern:|&amp;|&#95;|@b.example|<https://b.example>|\n2.
        """.split(separator: "|").map { String($0) }

    /// The spans may overlap, exceed the text and split its characters.
    private static func textWithSpans(_ bytes: [UInt8]) -> FormattedText {
        let (kinds, numbers) = (FormattedText.Kind.allCases, bytes.prefix(4_096).map { Int($0) })
        let targets = ["", "3", "javascript:x", "https://b.example/\"><script>"]
        var spans: [FormattedText.Span] = []
        for place in stride(from: 0, to: numbers.count - 3, by: 4) {
            let start: Int = numbers[place] % 8 + place / 2 - 2
            let end: Int = start + numbers[place + 1] % 64
            let kind = kinds[numbers[place + 2] % kinds.count]
            spans.append(.init(kind, start..<end, target: targets[numbers[place + 3] % 4]))
        }
        return FormattedText("tea <script>\n\né \"東京\" & :fern:\nhttps://b.example/x </p> end", spans: spans)
    }

    private static func rendering(
        _ name: String, _ decoder: String, seed: String, read: @escaping @Sendable ([UInt8]) -> FormattedText
    ) -> FuzzTarget {
        FuzzTarget(
            name, decoders: ["RichText.\(decoder)"], factor: 4_096, base: 4 << 20, seeds: { [Array(seed.utf8)] },
            check: { bytes, tamper in
                let text = read([UInt8](bytes))
                try require(text.spans.count <= FormattedText.spanLimit, "\(text.spans.count) spans")
                for layout in [HTMLRenderer.Layout.paragraphs, .preserved] {
                    var renderer = HTMLRenderer(layout)
                    renderer.emoji = [CustomEmoji("fern", url: "/f")]
                    renderer.hidesQuoteLink = true
                    try checkMarkup(tamper(Array(renderer.html(of: text).markup.utf8)))
                }
                return .accepted
            })
    }

    /// The renderer's opening tags, without the values of their attributes.
    private static let ownTags: Set<String> = [
        "p", "strong", "em", "u", "del", "sup", "sub", "ruby", "rt", "code", "pre", "blockquote", "ul", "ol", "li",
        "ol start=", "span class=", "a href= rel=", "br /", "img class= src= alt= title= loading=",
    ]

    /// The HTML has only our own elements, and they are balanced.
    private static func checkMarkup(_ html: [UInt8]) throws {
        var open: [String] = []
        for part in html.split(separator: UInt8(ascii: "<"), omittingEmptySubsequences: false).dropFirst() {
            guard let end = part.firstIndex(of: UInt8(ascii: ">")) else { throw Finding("a tag has no end") }
            let pieces: [String] = part[..<end].split(separator: UInt8(ascii: "\""), omittingEmptySubsequences: false)
                .map { String(decoding: $0, as: UTF8.self) }
            let tag: String = stride(from: 0, to: pieces.count, by: 2).map { pieces[$0] }.joined()
            if tag.hasPrefix("/") {
                try require(open.popLast() == String(tag.dropFirst()), "<\(tag)> ends another element")
                continue
            }
            try require(ownTags.contains(tag), "the foreign tag <\(tag)>")
            let name = String(tag.prefix { $0 != " " })
            if name == "a" {
                try require(!open.contains("a"), "a link within a link")
                try require(!pieces[1].lowercased().hasPrefix("javascript"), "a link to a script")
            }
            if name != "br", name != "img" { open.append(name) }
        }
        try require(open.isEmpty, "\(open) stay open")
    }
}
