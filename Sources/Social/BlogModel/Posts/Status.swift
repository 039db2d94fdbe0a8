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

    package var isParentGone: Bool {
        switch content {
        case .post(let post): post.isParentGone
        case .boost(let status): status.isParentGone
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
    package var visibility = Visibility.public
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
    /// Whether the parent post is gone, or hidden from the reader.
    package var isParentGone = false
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
    /// True in open groups, too.
    package var isInPrivateTopic = false
    @Boxed package var group: GroupLabel?
    /// See `Audience.people`.
    package var namedReaders: [AccountName] = []
    /// The visibility that apps are told in place of the real one.
    package var standInVisibility: Visibility?
    // These depend on the reader.
    package var isFavourite = false
    package var isBoosted = false
    package var isBookmarked = false
    /// Whether the reader muted the conversation.
    package var isMuted = false
    package var isAuthorMuted = false
    /// Whether the reader pinned this post on their own profile.
    package var isPinned = false
    /// Whether the reader owns the post's group.
    package var isInOwnedGroup = false
    /// Whether the reader wrote this event, but its group has kept it: see `TopicState.keeps`.
    package var isKeptByGroup = false
    /// Only the group's owners are told this.
    package var isPinnedInGroup = false
    /// The reader's filters that match the post.
    package var filters: [FilterMatch] = []
    package var quotePolicy = QuotePolicy.everybody
    /// The people whose quotes a remote author approves by hand, and whether the reader needs that.
    package var manualQuotePolicy = QuotePolicy.nobody
    package var mustAskToQuote = false
    package var mayQuote = false
    package var mayReply = true
    package var mayBoost = true
    /// Whether the reader's boost counts only once the author has approved it.
    package var mustAskToBoost = false

    package init(topic: PostTopic, message: String, visibility: Visibility = .public) {
        self.topic = topic
        self.message = message
        self.visibility = visibility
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

    /// The content without everything that depends on the reader or the time. It is cached for all readers, so clear every such member here.
    package var common: PostContent {
        var content = self
        content.results = nil
        content.attachments = []
        content.parent = nil
        content.isParentGone = false
        content.isFavourite = false
        content.isBoosted = false
        content.isBookmarked = false
        content.isMuted = false
        content.isPinned = false
        (content.isInOwnedGroup, content.isPinnedInGroup, content.isKeptByGroup) = (false, false, false)
        content.isAuthorMuted = false
        content.filters = []
        content.quotePolicy = .everybody
        content.mayQuote = false
        content.awaitsCard = false
        content.mustAskToQuote = false
        content.mayReply = true
        (content.mayBoost, content.mustAskToBoost) = (true, false)
        // The address of the quoted post is for everybody who can read that post.
        content.quote = quote.flatMap { $0.isReadable ? Quote(.accepted, $0.post, by: $0.author) : nil }
        return content
    }

    package var audience: Audience {
        Audience(
            visibility, isMembersOnly: details.isMembersOnly, privateTopic: isInPrivateTopic ? topic : nil,
            people: namedReaders)
    }

    package var visibilityForApps: Visibility { standInVisibility ?? visibility }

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
