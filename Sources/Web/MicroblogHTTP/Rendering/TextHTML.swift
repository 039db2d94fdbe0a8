import HTMLTemplates
import Microblog
import RichText

/// Renders the texts of posts and profiles with this site's addresses for people and hashtags.
package struct TextHTML {
    /// `http://host:port` for apps, feeds and other instances; nil for our own pages.
    private let origin: String?
    private let people: [Account]

    /// - Parameter people: the mentioned people. A mention of any other local name stays text.
    package init(origin: String? = nil, people: [Account] = []) {
        self.origin = origin
        self.people = people
    }

    /// - Parameters:
    ///   - emoji: those that become pictures.
    ///   - showsQuote: whether the reader gets the quoted post, or the reason why not.
    package func html(of text: FormattedText, emoji: [CustomEmoji] = [], showsQuote: Bool = false) -> HTML {
        // Between blocks, an empty line would make a wider gap than their margins do.
        var renderer = renderer(origin == nil && !text.hasBlocks ? .preserved : .paragraphs)
        renderer.emoji = emoji
        renderer.hidesQuoteLink = showsQuote
        return renderer.html(of: text)
    }

    package func html(ofPlain text: String) -> HTML { html(of: FormattedText(plain: text)) }

    /// A text that admins wrote in Markdown, in paragraphs.
    package func html(ofMarkdown text: String, headingLevel: Int? = nil, emoji: [CustomEmoji] = []) -> HTML {
        var renderer = renderer(.paragraphs)
        renderer.headingLevel = headingLevel
        renderer.emoji = emoji
        return renderer.html(of: FormattedText(markdownSource: text))
    }

    /// The text without a paragraph around it, as apps expect it in the fields of a profile.
    package func line(_ text: FormattedText) -> HTML { renderer(.preserved).html(of: text) }

    private func renderer(_ layout: HTMLRenderer.Layout) -> HTMLRenderer {
        var renderer = HTMLRenderer(layout) { span, words in
            let name = String(words.unicodeScalars.dropFirst())
            return span.kind == .hashtag ? hashtag(name) : mention(name, id: span.target)
        }
        renderer.isForApps = origin != nil
        renderer.hidesScheme = origin == nil
        return renderer
    }

    package func hashtag(_ word: String) -> HTML {
        let path = PagePath.topic(word) ?? PagePath.id(ofTopic: word)
        guard let origin else { return "<a href=\"\(path)\">#\(word)</a>" }
        return "<a href=\"\(origin)\(path)\" class=\"mention hashtag\" rel=\"tag\">#<span>\(word)</span></a>"
    }

    /// - Parameter id: the actor's id; empty in local posts.
    private func mention(_ name: String, id: String) -> HTML? {
        let parts = name.split { $0 == "@" || $0 == "\u{FF20}" }
        guard let user = parts.first else { return nil }
        let handle = parts.joined(separator: "@")
        guard let account = person(handle, id: id) else {
            // Most instances have their users' pages at this path.
            return parts.count < 2
                ? nil
                : renderer(.preserved).link(
                    to: id.isEmpty ? "https://\(parts[1])/@\(user)" : id, "@\(handle)")
        }
        let path = PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name)
        // A remote post may give a person any name.
        guard let origin else {
            return "<a href=\"\(path)\">@\(id.isEmpty ? handle : account.handle.text)</a>"
        }
        // Apps and other instances recognize a person by the address that the person's own instance gives.
        let address = account.remotePage ?? origin + path
        let shown = id.isEmpty ? String(user) : account.shortName
        return "<span class=\"h-card\"><a href=\"\(address)\" class=\"u-url mention\">@<span>\(shown)</span></a></span>"
    }

    /// Names ignore case, so `@Bob` leads to bob.
    private func person(_ handle: String, id: String) -> Account? {
        let wanted = AccountName(handle).plain.text.lowercased()
        return people.first { account in
            guard let remote = account.remoteID else { return account.name.key == AccountName(handle).key }
            return id.isEmpty
                ? [account.handle, account.name].contains { $0.text.lowercased() == wanted } : remote == id
        }
    }
}

// MARK: - Whole posts

extension TextHTML {
    /// A post for apps and other instances. If its text does not name the topic, a hashtag is added. Replies inherit their topic, which readers know
    /// from the parent post.
    /// - Parameter quotedPage: the page of the quoted post, if that is on another instance.
    package static func content(
        of post: PostContent, _ body: FormattedText, isReply: Bool, quotedPage: String? = nil, origin: String
    ) -> HTML {
        let renderer = TextHTML(origin: origin, people: post.mentioned)
        var html = renderer.html(of: body, showsQuote: post.quote != nil)
        html += EventText.paragraph(of: post.details, renderer)
        // Readers who know quotes hide this paragraph.
        if post.remote == nil, let quote = post.quote, quote.isReadable || quotedPage != nil {
            let address = quotedPage ?? origin + PagePath.post(quote.post, by: quote.author)
            if !body.text.contains(address) {
                html = "<p class=\"quote-inline\">\(renderer.line(.quoteLink(to: address)))</p>\(html)"
            }
        }
        guard !isReply, let topic = post.topic.hashtag, !body.hashtags.map(Spelling.key).contains(Spelling.key(topic))
        else { return html }
        return "\(html)<p>\(renderer.hashtag(topic))</p>"
    }

    /// Whether the message is laid out in columns, as drawings and tables are: several lines contain runs of spaces.
    package static func isVerbatim(_ message: String) -> Bool {
        // Nearly no message has so many lines.
        guard message.utf8.count(where: { $0 == UInt8(ascii: "\n") }) >= 2 else { return false }
        let lines = message.split(separator: "\n")
        let drawn = lines.filter { line in
            let inner = line.drop { $0 == " " || $0 == "\t" }
            return !inner.hasPrefix("--") && (inner.contains("    ") || (inner.contains("\t") && !inner.hasPrefix("—")))
        }
        return lines.count >= 3 && drawn.count * 2 >= lines.count
    }
}
