import Federation
import RichText

extension FormattedText {
    /// Reads plain text, with its links, mentions and hashtags.
    package init(plain text: String) {
        var (spans, start) = ([Span](), 0)
        for part in MessagePart.parts(of: text) {
            let end = text.utf8.distance(from: text.startIndex, to: part.endIndex)
            switch part {
            case .link: spans.append(Span(.link, start..<end))
            case .hashtag: spans.append(Span(.hashtag, start..<end))
            case .mention, .handle: spans.append(Span(.mention, start..<end))
            case .text: break
            }
            start = end
        }
        self.init(text, spans: spans)
    }

    /// Reads a stored text of a remote user.
    /// - Parameter spans: nil if none were stored.
    init(_ text: String, storedSpans spans: [Span]?) {
        self = spans.map { FormattedText(text, spans: $0) } ?? FormattedText(plain: text)
    }
}

extension PostDetails {
    /// The formatted text of a post with these details. Every reader of posts gets it from here.
    package func body(of words: String) -> FormattedText {
        let text = FormattedText(words, storedSpans: remote?.spans)
        // Any program may write a megabyte.
        return isMarkdown && words.utf8.count <= 2 * PostRules.messageBytes ? FormattedText(markdown: text) : text
    }
}

extension PostDetails {
    /// The text that filters must read besides the message: words that formatting divides, and hashtags outside the text.
    func furtherWords(of message: String) -> [String] {
        guard isMarkdown || remote != nil else { return [] }
        let visible = body(of: message).visibleText
        return (visible == message ? [] : [visible]) + (remote?.tags.hashtags ?? []).map { "#\($0)" }
    }
}

extension PostContent {
    package var body: FormattedText { details.body(of: words) }

    /// The topic, unless the author chose none.
    package var namedTopic: String? { topic.isEmpty || topic == Post.noTopic ? nil : topic }

    /// The hashtags of the post and its topic, each once.
    package func hashtags(in body: FormattedText) -> [String] {
        var keys: Set<String> = []
        return ((details.remote?.tags.hashtags ?? body.hashtags) + [namedTopic].compactMap { $0 }).filter {
            keys.insert(Spelling.key($0)).inserted
        }
    }
}
