import RichText

/// Reads a content warning. Mastodon sends plain text and GoToSocial sends HTML, and neither says which.
enum NoteWarning {
    /// The form of `<` in our warnings where it could begin a tag.
    static let plainBracket = "<\u{2060}"

    /// The elements that Markdown produces. Other words in angle brackets, such as `<rant>`, are text.
    private static let elements: Set<Substring> = [
        "a", "blockquote", "code", "del", "em", "h1", "h2", "h3", "h4", "h5", "h6", "li", "ol", "p", "pre", "span",
        "strong", "sup", "ul",
    ]
    private static let voidElements: Set<Substring> = ["br", "hr"]

    /// - Parameter isHTML: whether the summary is known to be HTML.
    static func text(of summary: String, isHTML: Bool) -> String {
        guard summary.utf8.contains(UInt8(ascii: "<")) || isHTML else { return HTMLText.unescaped(summary) }
        let html = isHTML || summary.hasPrefix("<p>") && summary.contains("</p>") ? summary : markup(in: summary)
        return (html.map(HTMLText.text) ?? HTMLText.unescaped(summary)).replacing(plainBracket, with: "<")
    }

    /// The summary with each `<` escaped that begins no tag; nil if it has no tag. An element must be closed to count.
    private static func markup(in summary: String) -> String? {
        let pieces = summary.split(separator: "<", omittingEmptySubsequences: false)
        let names = pieces.dropFirst().map { $0.contains(">") ? $0.prefix { $0 != ">" && $0 != " " } : "" }
        let found = Set(names)
        let paired = elements.filter { found.contains($0) && found.contains("/" + $0) }
        var tags = paired.union(voidElements)
        for name in paired { tags.insert("/" + name) }
        for name in voidElements { tags.insert(name + "/") }
        guard !tags.isDisjoint(with: found) else { return nil }
        return zip(names, pieces.dropFirst()).reduce(into: String(pieces[0])) { html, next in
            html += tags.contains(next.0) ? "<" : "&lt;"
            html += next.1
        }
    }
}
