import BlogText
import Federation
import RichText

extension FormattedText {
    /// Reads plain text, with its links, mentions and hashtags.
    package init(plain text: String) {
        let spans = MessagePart.references(in: text).compactMap { part, range in Kind(part).map { Span($0, range) } }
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
        return MarkdownReference.all(in: message).map(\.part).filter {
            if case .link(let address) = $0 { address.prefix(4).lowercased() == "http" } else { true }
        }
    }

    /// The names that a message may mean, if its author read its signs differently.
    package func otherReadings(of message: String) -> [MessagePart] {
        if readsAsMarkdown(message) { return MarkdownReference.otherReadings(of: message) }
        // People and editors also write `_see #board_` and `#board\_only` in plain text.
        let bytes = message.utf8
        guard MessagePart.mayHaveMore(message), let sign = bytes.firstIndex(of: UInt8(ascii: "#")),
            bytes[sign...].contains(where: { $0 == UInt8(ascii: "\\") || $0 == UInt8(ascii: ";") })
                || bytes.count(where: { $0 == UInt8(ascii: "_") }) > 1
        else { return [] }
        return MarkdownReference.all(in: message).filter {
            !$0.part.isMention && ($0.hasMarkup || bytes.dropFirst($0.range.upperBound).first == UInt8(ascii: "_"))
        }.map(\.part)
    }

    /// The message with other names in its mentions.
    /// - Parameter name: returns the new name without its sign, or nil to keep the mention.
    package func replacingMentions(
        in message: String, upTo limit: Int = PostRules.messageBytes, by name: (MessagePart) -> String?
    ) -> String {
        let isSource = readsAsMarkdown(message)
        let references: [(part: MessagePart, range: Range<Int>)] =
            isSource
            ? MarkdownReference.all(in: message).map { ($0.part, $0.range) }
            : MessagePart.references(in: message, upTo: limit)
        var (text, rest) = ("", message.startIndex)
        for (part, range) in references where part.isMention {
            guard let new = name(part) else { continue }
            let sign = message.utf8.index(message.startIndex, offsetBy: range.lowerBound)
            text.unicodeScalars += message.unicodeScalars[rest...sign]
            // An underscore at the end could close an emphasis.
            text += isSource && new.hasSuffix("_") ? new.replacing("_", with: "\\_") : new
            rest = message.utf8.index(sign, offsetBy: range.count)
        }
        return text.isEmpty ? message : text + String(message.unicodeScalars[rest...])
    }

    /// The words without the signs of Markdown, for titles and excerpts.
    package func withoutMarkup(_ words: String) -> String { isMarkdown ? body(of: words).visibleText.trimmed : words }

    package func hashtags(in message: String) -> [String] {
        guard isMarkdown || MessagePart.mayHaveMore(message) else { return [] }
        return parts(of: message).compactMap { if case .hashtag(let word) = $0 { String(word) } else { nil } }
    }

    /// Whether Markdown changes whom or what a message names. Such a post needs a full `PostTuple`: the index reads a plain tuple before its details.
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
    package var body: FormattedText { details.body(of: shownText) }

    /// The topic as a hashtag; nil if the author neither wrote nor chose it.
    var chosenTopic: String? { inheritsTopic ? nil : topic.hashtag }

    /// The hashtags that the author wrote or chose, each once.
    package func hashtags(in body: FormattedText) -> [String] {
        var keys: Set<String> = []
        return ((details.remote?.tags.hashtags ?? body.hashtags) + [chosenTopic].compactMap { $0 }).filter {
            keys.insert(Spelling.key($0)).inserted
        }
    }
}
