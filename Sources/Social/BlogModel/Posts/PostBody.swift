import BlogText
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
        readsAsMarkdown(words) ? FormattedText(markdownSource: words) : FormattedText(words, storedSpans: remote?.spans)
    }

    /// Any program may write a megabyte.
    private func readsAsMarkdown(_ words: String) -> Bool {
        isMarkdown && words.utf8.count <= 2 * PostRules.messageBytes
    }

    /// The mentions, hashtags and links that a local post shows, and perhaps its other text. Readers, topics and notifications all follow from these.
    package func parts(of message: String) -> [MessagePart] {
        guard readsAsMarkdown(message) else { return MessagePart.parts(of: message) }
        let body = FormattedText(markdownSource: message)
        return body.spans.flatMap { span -> [MessagePart] in
            switch span.kind {
            case .mention, .hashtag: MessagePart.parts(of: body[span.range])
            case .link:
                body.address(of: span).lowercased().hasPrefix("http") ? [.link(body.address(of: span)[...])] : []
            default: []
            }
        }
    }

    package func hashtags(in message: String) -> [String] {
        parts(of: message).compactMap { if case .hashtag(let word) = $0 { String(word) } else { nil } }
    }

    /// Whether Markdown changes whom or what a message names. Such a post must be a `LimitedPost`: the index reads a plain tuple before its details.
    package func changesNames(in message: String) -> Bool {
        isMarkdown && parts(of: message).filter(\.isName) != MessagePart.parts(of: message).filter(\.isName)
    }
}

extension PostDetails {
    /// The text that filters must read besides the message: words that formatting divides, and hashtags outside the text.
    func furtherWords(of message: String) -> [String] {
        guard isMarkdown || remote != nil else { return [] }
        let visible = body(of: message).visibleText
        return (visible == message ? [] : [visible]) + (remote?.listedHashtags ?? []).map { "#\($0)" }
    }
}

extension PostContent {
    package var body: FormattedText { details.body(of: ownText) }

    /// The topic, unless the author chose none.
    package var namedTopic: String? { topic.isEmpty || topic == Post.noTopic ? nil : topic }

    /// The topic as a hashtag; nil if the author neither wrote nor chose it.
    var chosenTopic: String? { inheritsTopic ? nil : namedTopic }

    /// The hashtags that the author wrote or chose, each once.
    package func hashtags(in body: FormattedText) -> [String] {
        var keys: Set<String> = []
        return ((details.remote?.tags.hashtags ?? body.hashtags) + [chosenTopic].compactMap { $0 }).filter {
            keys.insert(Spelling.key($0)).inserted
        }
    }
}
