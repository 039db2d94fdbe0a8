import BlogText
import Federation
import RichText
import TupleSpace

/// A post as a reader sees it, or a boost of one.
package struct Status: Equatable, Sendable, Identifiable {
    /// The id of the post, or the boost's own id.
    package var id: TupleID
    /// The author of the post, or the person who boosted it.
    package var account: Account
    package var content: Content
    /// Whether a remote user made this boost for their followers only.
    package var isBoostForFollowers = false

    package init(id: TupleID, account: Account, content: Content, isBoostForFollowers: Bool = false) {
        self.id = id
        self.account = account
        self.content = content
        self.isBoostForFollowers = isBoostForFollowers
    }

    package indirect enum Content: Equatable, Sendable {
        case post(PostContent)
        case boost(Status)
    }

    /// The post itself, even if this is a boost.
    package var original: (id: TupleID, account: Account, post: PostContent) {
        switch content {
        case .post(let post): (id, account, post)
        case .boost(let status): status.original
        }
    }

    // The following are read for each post of a timeline. `original` would copy the post and its author.

    package var originalID: TupleID { if case .boost(let status) = content { status.originalID } else { id } }

    package var author: Account { if case .boost(let status) = content { status.author } else { account } }

    package var parentID: TupleID? {
        switch content {
        case .post(let post): post.parent?.post
        case .boost(let status): status.parentID
        }
    }

    package var visibility: Visibility {
        switch content {
        case .post(let post): post.visibility
        case .boost(let status): status.visibility
        }
    }

    package var readerState: ReaderState {
        switch content {
        case .post(let post): post.readerState
        case .boost(let status): status.readerState
        }
    }

    package var hasOversizedField: Bool {
        switch content {
        case .post(let post): post.details.hasOversizedField
        case .boost(let status): status.hasOversizedField
        }
    }

    package var quote: Quote? {
        switch content {
        case .post(let post): post.quote
        case .boost(let status): status.quote
        }
    }

    var filters: [FilterMatch] {
        switch content {
        case .post(let post): post.filters
        case .boost(let status): status.filters
        }
    }

    /// The same post or boost with a changed content of the post.
    package func changed(_ body: (inout PostContent) -> Void) -> Status {
        var status = self
        switch content {
        case .post(var post):
            body(&post)
            status.content = .post(post)
        case .boost(let boosted): status.content = .boost(boosted.changed(body))
        }
        return status
    }
}

/// Everything about a post except its author.
package struct PostContent: Equatable, Sendable {
    package var topic: PostTopic
    package var message: String
    /// Whether `message` is only the beginning. See `ResponseLimits`.
    package var isShortened = false
    package var audience: Audience
    package var details = PostDetails()
    @Boxed package var results: QuestionResults?
    /// Nil unless the post is remote.
    @Boxed package var remote: RemoteOrigin?
    /// When the post was written, if that differs much from the time in its id; nil for
    /// local posts.
    package var written: WallTime?
    /// The attachments, with addresses that the reader can open.
    package var attachments: [ShownPicture] = []
    /// The preview of the post's first link.
    @Boxed package var card: PreviewCard?
    /// Whether that preview may come within seconds.
    package var awaitsCard = false
    @Boxed package var parent: Parent?
    /// The id of the last edit, which tells its time.
    package var edited: TupleID?
    package var replies = 0
    package var boosts = 0
    package var favourites = 0
    package var quotes = 0
    /// The quoted post.
    @Boxed package var quote: Quote?
    /// The people whom the message mentions. A mention of nobody is left out.
    package var mentioned: [Account] = []
    /// The custom emoji in the text, the warning and the poll, with paths on this site.
    package var emoji: [CustomEmoji] = []
    /// Whether the remote author of the parent post has yet to approve this reply.
    package var awaitsApproval = false
    /// Whether this is a reply with the topic of its parent.
    package var inheritsTopic = false
    @Boxed package var group: GroupLabel?
    /// See `Audience.visibilityForApps`.
    package var visibilityForApps: Visibility
    package var readerState = ReaderState()
    /// The reader's filters that match the post.
    package var filters: [FilterMatch] = []
    package var quotePolicy = QuotePolicy.everybody
    /// The people whose quotes a remote author approves by hand.
    package var manualQuotePolicy = QuotePolicy.nobody

    package init(topic: PostTopic, message: String, audience: Audience = .public()) {
        self.topic = topic
        self.message = message
        self.audience = audience
        visibilityForApps = audience.visibility
    }

    /// The parent post and its author.
    package struct Parent: Equatable, Sendable {
        package var post: TupleID
        package var account: Account
        /// The account whom the reply answers: see `Threads.addressee(of:)`.
        package var addressee: TupleID

        package init(post: TupleID, account: Account, addressee: TupleID) {
            self.post = post
            self.account = account
            self.addressee = addressee
        }
    }

    package var visibility: Visibility { audience.visibility }

    /// The text for readers. It lacks the `!name` that addressed the post, because the group's label says that.
    package var shownText: String { shown(ownText) }

    package var shownWarning: String { shown(warning: details.warning) }

    /// The same for any version of the text.
    package func shown(_ text: String) -> String { group?.hidingNames(in: text, mentioning: mentioned) ?? text }

    /// A warning never becomes empty, because it would then hide nothing.
    package func shown(warning: String) -> String {
        guard !warning.isEmpty, case let shown = shown(warning), !shown.isEmpty else { return warning }
        return shown
    }

    /// The author's text, without what the message has for clients that do not support pictures, polls or quotes.
    package var ownText: String { details.ownText(of: message, quoting: quote?.post) }
}
