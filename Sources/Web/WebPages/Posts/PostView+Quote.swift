import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import Localization
import Microblog
import TupleSpace

/// The quoted post below a post, and the reader's actions on quotes.
extension PostView {
    mutating func addQuote(of post: PostContent, _ source: PostSource) {
        mayQuote = post.readerState[.mayQuote]
        quotes = post.quotes
        defer {
            // In lists, only the menu has this link. Visitors have no menu.
            if case .own = place, let quotesLink {
                quote +=
                    "<p class=\"quiet\"><a href=\"\(quotesLink.path)\">\(quotesLink.text)</a></p>"
            }
        }
        guard let quoted = post.quote else { return }
        quote = Self.html(of: quoted, source.quoted, say)
        if source.reader.name == quoted.author, [.accepted, .revoked].contains(quoted.state) {
            let isWithdrawn = quoted.state == .revoked
            let label = isWithdrawn ? say("Show my post in this quote again") : say("Remove my post from this quote")
            more.append(Mark("withdraw", "", label, isSet: isWithdrawn))
        }
    }

    /// The quoted post as HTML, or a sentence that says why it is not shown.
    /// - Parameter source: that of the quoted post, to which the reader's filters apply, too.
    static func html(of quote: Quote, _ source: PostSource?, _ say: Language) -> HTML {
        func note(_ sentence: String) -> HTML { "<p class=\"quoted quiet\">\(sentence)</p>" }
        func link(_ text: String) -> HTML {
            let path = PagePath.post(quote.post, by: quote.author)
            return "<p class=\"quoted quiet\"><a href=\"\(path)\">\(text)</a></p>"
        }
        switch quote.state {
        case .revoked, .rejected: return note(say("The author of the quoted post has withdrawn it."))
        case .pending: return link(say("The author of the quoted post has not approved this quote yet."))
        case .deleted: return note(say("The quoted post has been deleted."))
        case .unauthorized: return note(say("You cannot read the quoted post."))
        case .blockedAccount: return note(say("You block the author of the quoted post."))
        case .mutedAccount: return link(say("You mute the author of the quoted post. Show it"))
        case .accepted:
            // A quoted post may itself quote another one.
            guard let source else { return link(say("Quotes another post")) }
            if let filter = source.filters.flatMap({ source.status.filter(.hide, in: $0) }) {
                return note(say("Filtered: \(filter.title)"))
            }
            // A quoted post has no forms.
            return PostView(source, PostFormFields(token: "", back: "")).quotedHTML
        }
    }

    /// The post as a card within the one that quotes it.
    private var quotedHTML: HTML {
        let name = Self.anchor(author.url, "user name", nameHTML)
        let time: HTML = "<time datetime=\"\(iso)\" title=\"\(readable)\">\(relative)</time>"
        var html: HTML =
            "<blockquote class=\"quoted\"><p class=\"by\">\(avatarHTML)\(name)\(handleHTML)<a class=\"when\" href=\"\(path)\">\(time)</a></p>"
        html += "<div\(language.map { " lang=\"\($0)\"" } ?? "")>"
        let cover = [filtered, warning].compactMap { $0 }.joined(separator: " · ")
        if !cover.isEmpty {
            html += "<details class=\"warned\"><summary><bdi>\(cover)</bdi></summary>"
        }
        if let event { html += event.quotedHTML }
        html += message
        // People vote on the post's own page.
        if poll != nil {
            let label = say("Poll")
            html += "<p class=\"quiet\">\(Self.icon("poll"))<a href=\"\(path)\">\(label)</a></p>"
        }
        return "\(html)\(gallery)\(quote)\(cover.isEmpty ? "" : "</details>")</div></blockquote>"
    }

    /// The link to the posts that quote this one, if there are any.
    var quotesLink: (path: String, text: String)? {
        quotes > 0 ? ("/posts/\(id)/quotes", say("\(quotes) quotes")) : nil
    }
}
