import RichText
import TupleJSON
import WebBasics

/// The words of a note. Articles, link posts, videos and events also have a title, a summary and a page.
package struct NoteContent: Sendable {
    private var title = ""
    package private(set) var event: NoteEvent?
    /// The location of something that has no time.
    private var place = ""
    private var summary = ""
    let source: String
    private let isMarkdown: Bool
    /// The page of the whole thing; nil for a short post.
    private(set) var page: String?
    /// The address that the post is about, for its preview.
    package let link: String?

    init(_ object: JSON, page: String) {
        source = object.words("content")
        isMarkdown = object["mediaType"]?.string == "text/markdown"
        link = object["attachment"]?.values.first { $0.types.contains("Link") && !NoteTags.leadsToPost($0) }?["href"]?
            .string
            .flatMap { $0.hasPrefix("http") && $0.utf8.count <= 2_000 && !$0.utf8.contains { $0 <= 0x20 } ? $0 : nil }
        let isShort = object.types.isEmpty || object.types.contains("Note") || object.types.contains("Question")
        // The name of a reply is a vote, or repeats the title of its thread.
        if !isShort || object["inReplyTo"]?.id == nil {
            title = ReadableText.filter(HTMLText.unescaped(object.words("name"))).shortened(to: 1_000)
        }
        guard !isShort else { return }
        self.page = page
        if object["sensitive"]?.isTrue != true { summary = object.words("summary") }
        event = NoteEvent(object)
        if event == nil { place = NoteEvent.place(of: object) }
    }

    /// Whether `content` has no words. A vote from snac has a line break there.
    var isBlank: Bool { HTMLText.text(of: source).allSatisfy(\.isWhitespace) }

    /// The title, the links and the words. Links come first, because lists show only the beginning of a long post.
    package func text(_ tags: NoteTags = NoteTags()) -> FormattedText {
        let words =
            isMarkdown
            ? FormattedText(markdown: source.replacing("\r\n", with: "\n"))
            : FormattedText(html: source, mentions: tags.mentions, hashtags: tags.hashtags)
        var text = FormattedText(page == nil && words.text.hasPrefix(title) ? "" : title, as: .heading)
        text.append(paragraph: FormattedText(place))
        let lead = FormattedText(html: summary)
        let known = words.links
        let links = [link, page == link ? nil : page].compactMap { $0 }.filter { !known.contains($0) }.map {
            FormattedText($0, as: .link)
        }
        // Most summaries are the beginning of the text.
        let isRepeated = words.text.prefix(2_000).contains(
            lead.text.count > 20 ? lead.text.prefix(60).dropLast(5) : lead.text[...])
        for part in page == nil ? [words] + links : links + (isRepeated && !words.isEmpty ? [] : [lead]) + [words] {
            text.append(paragraph: part)
        }
        return text
    }
}
