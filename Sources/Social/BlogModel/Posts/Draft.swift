import BlogText
import Federation
import TupleSpace

/// A post as its author sends it.
package struct Draft: Equatable, Sendable {
    package var message: String
    /// The topic as the author typed it. `Destination` decides which one the post gets.
    package var topic: String?
    /// Whether `topic` was decided earlier, as for a scheduled or imported post. The text then has no say in it.
    package var isTopicFinal = false
    package var inReplyTo: TupleID?
    /// Whether a reply is for the parent's author even if it does not mention them. Apps write that mention themselves, and people delete it there.
    package var addressesParent = true
    /// The readers whom the author chose. `Destination` narrows them by the text and by related posts.
    package var choice = Audience.public()
    package var details = PostDetails()
    /// The post that this one quotes.
    package var quoted: QuotedAddress?
    package var quotePolicy = QuotePolicy.everybody
    /// The original time of an imported post. The post is sorted by this time, and nobody is notified of it.
    package var written: WallTime?
    /// Whether the post was scheduled or imported, so that nobody can be asked about its readers any more.
    package var isStored = false
    /// The audience that a stored post had. It gets no further reader.
    package var decided: Audience?
    /// The name in the label that an app has copied from an earlier post.
    package var labelledGroup: String?
    /// The event from whose text an app has made this one, as by *Delete and re-draft*.
    package var replacedEvent: TupleID?
    /// The audience that the author was shown. The post is refused if it would get another one.
    package var expected: Audience?

    package init(message: String, topic: String? = nil, inReplyTo: TupleID? = nil) {
        self.message = message
        self.topic = topic
        self.inReplyTo = inReplyTo
    }

    package var visibility: Visibility {
        get { choice.visibility }
        set { choice.visibility = newValue }
    }

    package var chosenTopic: PostTopic? { topic.map { PostTopic($0) } }

    /// Whether the parent's author may read this reply without being mentioned. A direct reply that names nobody can be for nobody else.
    package var reachesParent: Bool {
        addressesParent || visibility == .direct && !details.parts(of: message).contains(where: \.isMention)
    }

    /// This draft, and what remains of it if the parent post, the quoted post or both are gone.
    package var remainders: [Draft] {
        var drafts = [self]
        if inReplyTo != nil {
            drafts += drafts.map { draft in
                var draft = draft
                draft.inReplyTo = nil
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
