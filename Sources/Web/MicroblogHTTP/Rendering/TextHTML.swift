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
    package func html(of text: FormattedText, emoji: [CustomEmoji] = [], showsQuote: Bool = false) -> String {
        // Between blocks, an empty line would make a wider gap than their margins do.
        var renderer = renderer(origin == nil && !text.hasBlocks ? .preserved : .paragraphs)
        renderer.emoji = emoji
        renderer.hidesQuoteLink = showsQuote
        return renderer.html(of: text)
    }

    package func html(ofPlain text: String) -> String { html(of: FormattedText(plain: text)) }

    /// A text that admins wrote in Markdown, in paragraphs.
    package func html(ofMarkdown text: String, headingLevel: Int? = nil, emoji: [CustomEmoji] = []) -> String {
        var renderer = renderer(.paragraphs)
        renderer.headingLevel = headingLevel
        renderer.emoji = emoji
        return renderer.html(of: FormattedText(markdownSource: text))
    }

    /// The text without a paragraph around it, as apps expect it in the fields of a profile.
    package func line(_ text: FormattedText) -> String { renderer(.preserved).html(of: text) }

    private func renderer(_ layout: HTMLRenderer.Layout) -> HTMLRenderer {
        var renderer = HTMLRenderer(layout) { span, words in
            let name = String(words.unicodeScalars.dropFirst())
            return span.kind == .hashtag ? hashtag(name) : mention(name, id: span.target)
        }
        renderer.isForApps = origin != nil
        renderer.hidesScheme = origin == nil
        return renderer
    }

    package func hashtag(_ word: String) -> String {
        let (path, text) = (PagePath.topic(word) ?? PagePath.id(ofTopic: word), HTMLText.escaped(word))
        guard let origin else { return "<a href=\"\(path)\">#\(text)</a>" }
        return "<a href=\"\(origin)\(path)\" class=\"mention hashtag\" rel=\"tag\">#<span>\(text)</span></a>"
    }

    /// - Parameter id: the actor's id; empty in local posts.
    private func mention(_ name: String, id: String) -> String? {
        let parts = name.split { $0 == "@" || $0 == "\u{FF20}" }
        guard let user = parts.first else { return nil }
        let handle = parts.joined(separator: "@")
        guard let account = person(handle, id: id) else {
            // Most instances have their users' pages at this path.
            return parts.count < 2
                ? nil
                : renderer(.preserved).link(
                    to: id.isEmpty ? "https://\(parts[1])/@\(user)" : id, "@\(HTMLText.escaped(handle))")
        }
        let path = PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name)
        // A remote post may give a person any name.
        guard let origin else {
            return "<a href=\"\(path)\">@\(HTMLText.escaped(id.isEmpty ? handle : account.handle.text))</a>"
        }
        // Apps and other instances recognize a person by the address that the person's own instance gives.
        let address = account.remotePage.map { HTMLText.escaped($0) } ?? origin + path
        let shown = HTMLText.escaped(id.isEmpty ? String(user) : account.shortName)
        return "<span class=\"h-card\"><a href=\"\(address)\" class=\"u-url mention\">@<span>\(shown)</span></a></span>"
    }

    /// Names ignore case, so `@Bob` leads to bob.
    private func person(_ handle: String, id: String) -> Account? {
        let wanted = handle.lowercased()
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
    ) -> String {
        let renderer = TextHTML(origin: origin, people: post.mentioned)
        var html = renderer.html(of: body, showsQuote: post.quote != nil)
        // Readers who know quotes hide this paragraph.
        if post.remote == nil, let quote = post.quote, quote.isReadable || quotedPage != nil {
            let address = quotedPage ?? origin + PagePath.post(quote.post, by: quote.author)
            if !body.text.contains(address) {
                html = "<p class=\"quote-inline\">\(renderer.line(.quoteLink(to: address)))</p>" + html
            }
        }
        guard !isReply, let topic = post.namedTopic, !body.hashtags.map(Spelling.key).contains(Spelling.key(topic))
        else { return html }
        return html + "<p>\(renderer.hashtag(topic))</p>"
    }
}
