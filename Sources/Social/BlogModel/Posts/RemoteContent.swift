import Federation
import RichText
import TupleSpace

/// The parsed content of a remote post, beside its message. Local posts have none: their message is parsed when it is read.
package struct RemoteContent: Hashable, Sendable {
    package var spans: [FormattedText.Span] = []
    package var tags = NoteTags()
    /// The names that the instance sent for hashtags that the text spells differently, such as wroclaw for Wrocław. They are not shown.
    package var sentHashtags: [String] = []
    /// The address for the preview, if the post names one.
    package var link: String?
    /// The id of the post that this one claims to quote. A `Fact.quote` follows once its author's approval is verified.
    package var quote: String?
    package var quoteApproval: String?

    package init() {}

    /// All names under which the post is found.
    package var listedHashtags: [String] { tags.hashtags + sentHashtags }

    /// Nil if the message says everything, as in the posts that earlier releases stored.
    init?(_ entries: [Value.MapEntry]) {
        guard let stored = entries["spans"] else { return nil }
        spans = stored.spans
        tags.mentions = entries["mentions"]?.pairs.map { Mention(id: $0, name: $1) } ?? []
        if case .list(let words)? = entries["tags"] { tags.hashtags = words.compactMap(\.text) }
        if case .list(let words)? = entries["sent tags"] { sentHashtags = words.compactMap(\.text) }
        tags.emoji = entries["emoji"]?.pairs.map { CustomEmoji($0, url: $1) } ?? []
        link = entries["card"]?.text
        quote = entries["quote"]?.text
        quoteApproval = entries["approval"]?.text
    }

    var entries: [Value.MapEntry] {
        Value.map([
            "spans": .spans(spans), "mentions": .pairs(tags.mentions.map { ($0.id, $0.name) }),
            "tags": tags.hashtags.isEmpty ? nil : .list(tags.hashtags.map(Value.string)),
            "sent tags": sentHashtags.isEmpty ? nil : .list(sentHashtags.map(Value.string)),
            "emoji": .pairs(tags.emoji.map { ($0.code, $0.url) }),
            "card": link.map(Value.string), "quote": quote.map(Value.string),
            "approval": quoteApproval.map(Value.string),
        ]).entries ?? []
    }
}
