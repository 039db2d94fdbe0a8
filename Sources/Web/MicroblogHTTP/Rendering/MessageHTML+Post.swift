import Microblog

/// The text of posts for readers outside our pages: apps and other instances.
extension MessageHTML {
    /// The post's text. If it does not name the topic, a hashtag is added, so that apps and other instances see it,
    /// too. Replies inherit their topic, which readers know from the parent post. `hashtags` has it in any case.
    /// - Parameter parts: those of the text.
    package static func text(
        of post: PostContent, _ parts: [MessagePart], isAnswer: Bool, origin: String
    ) -> String {
        let html = paragraphs(parts, origin: origin, people: post.mentioned)
        guard !isAnswer, let topic = post.namedTopic, !words(in: parts).map(Spelling.key).contains(Spelling.key(topic))
        else { return html }
        return html + "<p>\(hashtag(topic, origin: origin))</p>"
    }

    /// The hashtags of a post and its topic, each once.
    package static func hashtags(of post: PostContent, _ parts: [MessagePart]) -> [String] {
        var keys: Set<String> = []
        return (words(in: parts) + [post.namedTopic].compactMap { $0 }).filter {
            keys.insert(Spelling.key($0)).inserted
        }
    }

    private static func words(in parts: [MessagePart]) -> [String] {
        parts.compactMap { if case .hashtag(let word) = $0 { String(word) } else { nil } }
    }

    /// A link to the quoted post, for apps and instances that do not know quotes. All others hide this paragraph.
    /// - Parameter elsewhere: the page of the quoted post, if that is on another instance.
    package static func quoteLink(_ post: PostContent, elsewhere: String? = nil, origin: String) -> String {
        guard let quote = post.quote, quote.isReadable || elsewhere != nil else { return "" }
        let address = elsewhere ?? origin + PagePath.post(quote.post, by: quote.author)
        guard !post.words.contains(address) else { return "" }
        return "<p class=\"quote-inline\">\(line([.text("RE: "), .link(address[...])], origin: origin))</p>"
    }

    /// The whole post for other instances, which know neither our polls nor our quotes. The options of a poll follow
    /// the text, and a link leads there.
    /// - Parameters:
    ///   - page: the address of the post's page.
    ///   - quotedPage: that of the quoted post, if that is on another instance.
    package static func document(
        _ post: PostContent, isAnswer: Bool, page: String, quotedPage: String? = nil, origin: String
    ) -> String {
        let options = (post.details.poll?.options ?? []).map { "\n- \($0)" }.joined()
        let text = text(of: post, MessagePart.parts(of: post.words + options), isAnswer: isAnswer, origin: origin)
        let poll = post.details.poll == nil ? "" : "<p>\(line([.link(page[...])], origin: origin))</p>"
        return quoteLink(post, elsewhere: quotedPage, origin: origin) + text + poll
    }
}

extension PostContent {
    /// The topic, unless the author chose none.
    fileprivate var namedTopic: String? { topic.isEmpty || topic == Post.noTopic ? nil : topic }
}
