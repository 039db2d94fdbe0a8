import TupleSpace

/// A post as its author sends it.
package struct Draft: Equatable, Sendable {
    package var message: String
    /// If nil, the topic is the first `#word` of the message, or else that of the parent post, or else `general`.
    /// Replies to posts in a private topic stay in that topic.
    package var topic: String?
    package var answers: TupleID?
    package var visibility = Visibility.public
    package var details = PostDetails()
    /// The post that this one quotes.
    package var quoted: QuotedAddress?
    package var quotePolicy = QuotePolicy.everybody
    /// The original time of an imported post, in milliseconds since 1970. The post is sorted by this time, and nobody is notified of it.
    package var written: UInt64?

    package init(message: String, topic: String? = nil, answers: TupleID? = nil) {
        (self.message, self.topic, self.answers) = (message, topic, answers)
    }

    /// This draft, and what remains of it if the parent post, the quoted post or both are gone.
    var remainders: [Draft] {
        var drafts = [self]
        if answers != nil {
            drafts += drafts.map { draft in
                var draft = draft
                draft.answers = nil
                return draft
            }
        }
        if quoted != nil {
            drafts += drafts.map { draft in
                var draft = draft
                draft.quoted = nil
                return draft
            }
        }
        return drafts
    }
}
