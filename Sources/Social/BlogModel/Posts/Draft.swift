import BlogText
import Federation
import TupleSpace

/// A post as its author sends it.
package struct Draft: Equatable, Sendable {
    package var message: String
    /// If nil, the topic is a private one that the message names, or else its first `#word`, or else that of the parent post, or else `general`.
    /// Replies to posts in a private topic stay in that topic.
    package var topic: String?
    package var answers: TupleID?
    /// Whether a reply is for the parent's author even if it does not mention them. Apps write that mention themselves, and people delete it there.
    package var addressesParent = true
    package var visibility = Visibility.public
    package var details = PostDetails()
    /// The post that this one quotes.
    package var quoted: QuotedAddress?
    package var quotePolicy = QuotePolicy.everybody
    /// The original time of an imported post. The post is sorted by this time, and nobody is notified of it.
    package var written: WallTime?

    package init(message: String, topic: String? = nil, answers: TupleID? = nil) {
        self.message = message
        self.topic = topic
        self.answers = answers
    }

    /// Whether the parent's author may read this reply without being mentioned. A direct reply that names nobody can be for nobody else.
    package var reachesParent: Bool {
        addressesParent || visibility == .direct && !details.parts(of: message).contains(where: \.isMention)
    }

    /// This draft, and what remains of it if the parent post, the quoted post or both are gone.
    package var remainders: [Draft] {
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
