import Federation
import HTMLTemplates
import RichText
import HTTPServer
import MicroblogHTTP
import Localization
import Microblog
import TupleSpace
import WebBasics

/// A post as a page shows it, with the actions that its reader can take.
package struct PostView: Sendable {
    struct Link: Encodable, Equatable, Sendable {
        var name: String
        var url: String?
        /// The pictures for the codes in a person's name.
        var emoji: [CustomEmoji] = []
        /// See `Account.handleBesideName`.
        var handle: String?

        var nameHTML: HTML { "<bdi>\(HTMLRenderer.html(of: name, with: emoji))</bdi>" }

        /// The link, and a remote person's handle.
        var html: HTML {
            let link = PostView.anchor(url, "", nameHTML)
            return handle.map { "\(link) <bdi>\($0)</bdi>" } ?? link
        }

        func shown(to reader: PostSource.Reader) -> Link {
            Link(name: name, url: url, emoji: reader.shown(emoji), handle: handle)
        }
    }

    struct Picture: Encodable, Sendable {
        var url: String
        /// The address of the version that lists show.
        var smallURL: String
        var description: String?
        var width: String
        var height: String
        var hasSize: Bool
        /// Whether the picture is animated. The small version does not show that.
        var isAnimated: Bool
        var kind: MediaKind
        /// The address of a remote file on its own instance.
        var origin: String?
        /// The address of a version that shows only the colours.
        var blurredURL: String
        /// Set for a PDF.
        var fileName: String?
        var byteCount: Int

        init(_ shown: ShownPicture) {
            url = shown.address
            let preview = shown.preview
            smallURL = preview?.address ?? shown.address
            description = shown.image.description.isEmpty ? nil : shown.image.description
            hasSize = shown.image.width > 0
            // Without a size, the page reserves the space of a usual photo, and fits the picture into it.
            width = String(hasSize ? shown.image.width : 1_200)
            height = String(hasSize ? shown.image.height : 900)
            isAnimated = shown.isAnimated
            kind = shown.kind
            origin = shown.origin
            (fileName, byteCount) = (shown.image.label?.name, shown.image.label?.byteCount ?? 0)
            blurredURL = BlurredPoster.path(shown.blurhash)
            if !kind.isPicture, preview == nil { smallURL = blurredURL }
        }
    }

    /// A button that likes, boosts, bookmarks or pins the post, or undoes that.
    struct Mark: Sendable {
        var action: String
        var icon: String
        var label: String
        var isSet: Bool
        /// The state that the button asks for.
        var value: String { isSet ? "no" : "yes" }
        var count: Int

        init(_ action: String, _ icon: String, _ label: String, _ count: Int = 0, isSet: Bool) {
            self.action = action
            self.icon = icon
            self.label = label
            self.count = count
            self.isSet = isSet
        }
    }

    struct Cause: Equatable, Sendable {
        var icon: String
        var html: HTML
    }

    /// The post's position on its page.
    package enum Place: Sendable {
        /// The post is in a list, which may show only its beginning.
        case list
        /// The page is about a reply to this post, which shows only its beginning, so that the reply is in view.
        case parent
        /// The post is on the page of a conversation.
        case thread
        /// The page is about this post.
        case own

        var folds: Bool {
            switch self {
            case .list, .parent: true
            case .thread, .own: false
            }
        }
    }

    package var id: String
    /// The path of the post's own page.
    var path: String
    /// The page of a remote post on its own instance; nil for local posts.
    var original: String?
    var author: Link
    var user: String
    /// The author's avatar.
    var avatarHTML: HTML
    /// Nil if the post has no topic, or if its text names the topic.
    var topic: Link?
    var messageHTML: HTML
    /// Whether the message has quotations or lists, which no paragraph may contain.
    var hasBlocks: Bool
    /// Whether the post is a remote article, video or event.
    var hasTitle: Bool
    /// The hashtags of a remote post that are not in its text.
    var hashtags: [String] = []
    var emoji: [CustomEmoji]
    var nameHTML: HTML { author.nameHTML }
    var mayReply: Bool
    /// Says why the reader cannot boost the post, or why others do not see the boost yet.
    var boostNotice: String?
    var isVerbatim: Bool
    var isShortened: Bool
    /// Whether the post is so long that lists fold it.
    var isTall: Bool
    var iso: String
    var readable: String
    var relative: String
    /// The people who can read the post, or nil if they are the usual ones.
    var audience: String?
    /// The page of the post's group, if the reader can open it.
    var groupURL: String?
    var isPublic: Bool
    /// The icon beside them: a lock if not everybody can.
    var audienceIcon: String
    /// The time of the last edit.
    var edited: String?
    var language: String?
    /// The warning that hides the message until the reader opens it.
    var warning: String?
    /// The line that stands for everything that one of the reader's filters hides.
    var filtered: String?
    var pictures: [Picture]
    /// Whether the pictures are hidden until the reader opens them, although the message is visible.
    var coversPictures: Bool
    /// Says who does not get the post.
    var notice: String?
    var awaitsApproval: Bool
    var poll: HTML?
    var event: EventCard?
    /// The quoted post.
    var quote: HTML = ""
    /// The number of posts that quote this one.
    var quotes = 0
    var mayQuote = false
    /// The preview of the post's first link. Posts with pictures have none.
    var card: PreviewCard?
    /// Whether the preview may come within seconds.
    var awaitsCard: Bool
    var parent: Link?
    /// The beginning of the parent post, unless that post is shown above this one.
    var parentExcerpt: String?
    var parentLanguage: String?
    /// Whether the position shows which post this one replies to. Then only screen readers need to be told.
    var isBelowParent = false
    /// The people who boosted the post.
    var boosters: [Link] = []
    /// The id of the boost that put the post into its list.
    var boost: String?
    var opensWarning: Bool
    /// Whether the post comes first because it is pinned.
    var isPinned = false
    /// The line that says why the post is among the reader's notifications.
    var cause: Cause?
    /// The page with the form for a reply, if that is not the post's own page.
    var replyURL: String?
    var replies: Int
    /// Buttons below the post. There are none if the reader is not signed in.
    var marks: [Mark]
    /// Links to the people who boosted or like the post, on its own page and for readers who have no buttons.
    var figures: [(icon: String, text: String, url: String)]
    /// The token for the page's forms, or nil if the reader is not signed in.
    var token: String?
    /// The page to which the forms lead back.
    var back: String
    var isOwn: Bool
    var mayChange: Bool
    /// The author's user name, if the reader can mute and block them.
    var otherPerson: String?
    var isAuthorMuted: Bool
    /// The post where the reader goes on if they mute or block the author.
    var next: String?
    /// Whether the reader can delete the post as a moderator.
    var mayRemove: Bool
    /// Whether the reader can delete the post as an owner of its group.
    var mayRemoveFromGroup: Bool
    var place: Place
    var say: Language

    /// - Parameter filters: the reader's filters for this place apply to the post. nil applies none.
    package init(
        _ status: Status, _ clock: BlogClock, back: String, viewer: Viewer,
        in filters: PostFilter.Place? = .public, as place: Place = .list
    ) {
        let fields = PostFormFields(of: status, as: place, back: back, viewer)
        self.init(PostSource(status, clock, viewer: viewer, in: filters, as: place), fields)
    }

    init(_ source: PostSource, _ fields: PostFormFields) {
        let (status, reader, filters, place) = (source.status, source.reader, source.filters, source.place)
        let (id, account, post) = status.original
        let (words, say) = (post.shownText, reader.say)
        let whole = post.details.body(of: words)
        let body = place.folds ? whole.shortened(toBytes: GatewayLimits.listedBytes) : whole
        let shown = body.text
        self.id = id.description
        self.place = place
        self.say = say
        (back, next) = (fields.back, fields.next)
        path = PagePath.post(id, by: account.handle)
        user = account.handle.text.clipped(to: 64)
        let shownEmoji = reader.shown(post.emoji)
        author = Self.link(to: account).shown(to: reader)
        if post.remote == nil { author.emoji = shownEmoji }
        opensWarning = reader.opensWarnings
        avatarHTML = Self.avatar(of: account, isInline: !reader.isSignedIn)
        // Most posts name their topic in the text, as in `#tea`.
        if let hashtag = post.topic.hashtag, !source.surroundings.hidesTopic, !Self.names(hashtag, in: words) {
            topic = Link(name: hashtag.clipped(to: 64), url: PagePath.topic(hashtag))
        }
        let titled = (post.remote?.page).flatMap(body.linkingTitle)
        hasTitle = titled != nil
        let renderer = TextHTML(people: post.mentioned)
        var (text, eventCard) = (titled ?? body, EventCard?.none)
        if let plan = post.details.event ?? post.details.remoteEvent {
            let (title, rest) = text.splittingTitle()
            (text, eventCard) = (
                rest, EventCard(plan, title: renderer.html(of: title, emoji: shownEmoji), source, fields)
            )
        }
        messageHTML = renderer.html(of: text, emoji: shownEmoji, showsQuote: post.quote != nil)
        hasBlocks = text.hasBlocks
        emoji = shownEmoji
        mayReply = !post.readerState[.mayNotReply]
        isVerbatim = !body.hasBlocks && TextHTML.isVerbatim(shown)
        isShortened = post.isShortened
        if post.remote != nil {
            let named = Set((whole.hashtags + [post.topic.text]).map(Spelling.key))
            hashtags = post.hashtags(in: whole).filter { !named.contains(Spelling.key($0)) }
        }
        awaitsApproval = post.awaitsApproval
        let lines = shown.utf8.count { $0 == UInt8(ascii: "\n") }
        isTall =
            switch place {
            case .list: lines > 24 || shown.utf8.count > 4_000 || shown.utf8.count > 800 && shown.count > 800
            case .parent: lines > 3 || shown.count > 300
            case .thread, .own: false
            }
        // A remote post that is not public can be opened on its instance only by that instance's own users.
        let page = post.visibility.isClosed ? nil : post.remote?.page
        original = page.flatMap { $0.hasPrefix("https://") ? $0 : nil }
        iso = Timestamp.iso8601(source.times.written)
        readable = Timestamp.readable(source.times.written)
        relative = source.times.age
        edited = source.times.edited.map { Timestamp.readable($0) }
        language = post.details.language
        let readers = NamedAudience(post.audience, in: post.group, by: account.name) { name in
            post.mentioned.first { $0.name == name }?.handle
        }
        isPublic = readers.audience == .public()
        audience = source.isObvious(readers.audience, isRemote: post.remote != nil) ? nil : readers.label(say)
        audienceIcon = readers.icon
        groupURL = post.group.flatMap { $0.title.isEmpty ? nil : PagePath.group($0.id) }
        warning = post.details.warning.isEmpty ? nil : post.shownWarning
        filtered = filters.flatMap { status.filterTitle(in: $0) }.map { say("Filtered: \($0)") }
        pictures = post.attachments.map(Picture.init)
        let isBlurred = filters.flatMap { status.filter(.blur, in: $0) } != nil
        coversPictures = (post.details.isSensitive || isBlurred) && warning == nil && !pictures.isEmpty
        poll = post.results.flatMap { Self.html(of: $0, source, reader.isSignedIn ? fields : nil) }
        if let news = post.details.news, news.linksToAnswers {
            poll =
                "<p><a href=\"\(PagePath.answers(to: news.event))\">\(say("See all answers, or change yours"))</a></p>"
        }
        let hasCard = pictures.isEmpty && post.quote == nil
        card = hasCard ? post.card : nil
        awaitsCard = hasCard && post.awaitsCard
        // The preview's picture may show the sensitive content, too.
        if post.details.isSensitive || isBlurred { card?.picture = nil }
        parent = post.parent.map { parent in
            post.readerState[.isParentGone]
                ? Link(name: say("a post that is gone"))
                : Self.link(to: parent.account, at: PagePath.post(parent.post, by: parent.account.handle)).shown(
                    to: reader)
        }
        if parent == nil, let url = post.remote?.answers, url.hasPrefix("https://") {
            parent = Link(name: say("a post on another instance"), url: url)
        }
        if case .boost = status.content { (boosters, boost) = ([Self.link(to: status.account)], status.id.description) }
        if !source.surroundings.boosters.isEmpty { boosters = source.surroundings.boosters }
        boosters = boosters.map { $0.shown(to: reader) }
        if source.surroundings.hidesParent { parent = nil }
        replies = post.replies
        isOwn = reader.name == account.name
        mayChange = isOwn && !post.readerState[.isKeptByGroup]
        otherPerson =
            isOwn || !reader.isSignedIn || account.isStranger && account.remote == nil ? nil : account.name.text
        isAuthorMuted = post.readerState[.isAuthorMuted]
        mayRemoveFromGroup = !isOwn && post.readerState[.isInOwnedGroup] && post.group?.id != .everybody
        mayRemove = !isOwn && reader.isModerator
        token = reader.isSignedIn ? fields.token : nil
        marks = []
        figures = []
        event = eventCard
        show(source.surroundings)
        addQuote(of: post, source)
        addMarks(of: post, for: reader)
    }

    private static func html(of results: QuestionResults, _ source: PostSource, _ fields: PostFormFields?) -> HTML? {
        guard case .poll = results.question else { return nil }
        let ((id, _, post), reader) = (source.status.original, source.reader)
        return PollView(
            results, of: id, language: post.details.language, emoji: reader.shown(post.emoji),
            now: source.times.pollTime, fields: fields, reader.say
        ).html
    }

    private mutating func addMarks(of post: PostContent, for reader: PostSource.Reader) {
        if !reader.isSignedIn || isMain {
            if post.boosts > 0 { figures.append(("boost", say("Boosted \(post.boosts) times"), "\(path)/reblogs")) }
            if post.favourites > 0 {
                figures.append(("like", say("Liked \(post.favourites) times"), "\(path)/favourites"))
            }
        }
        guard reader.isSignedIn else { return }
        marks = [
            Mark("boost", "boost", say("Boost"), post.boosts, isSet: post.readerState[.isBoosted]),
            Mark("favourite", "like", say("Like"), post.favourites, isSet: post.readerState[.isFavourite]),
            Mark("bookmark", "bookmark", say("Bookmark"), isSet: post.readerState[.isBookmarked]),
        ]
        // Nobody can boost a post that is not for everybody.
        if post.visibility.isClosed || post.readerState[.mayNotBoost] && !post.readerState[.isBoosted] {
            marks.removeAll { $0.action == "boost" }
        }
        // The script replaces the notice after a boost, so it needs an empty one.
        if post.details.boostRule != nil { boostNotice = "" }
        if post.readerState[.isBoosted], post.readerState[.mustAskToBoost] {
            boostNotice = say("Your boost is waiting for the author’s approval.")
        }
        if post.readerState[.mayNotBoost], isMain || post.readerState[.isBoosted] {
            boostNotice = say("The author has limited who can boost this post.")
        }
        if isOwn, post.visibility != .direct {
            let label = post.readerState[.isPinned] ? say("Unpin from your profile") : say("Pin to your profile")
            more.append(Mark("pin", "", label, isSet: post.readerState[.isPinned]))
        }
        if post.readerState[.isInOwnedGroup] {
            let label = post.readerState[.isPinnedInGroup] ? say("Unpin from the group") : say("Pin to the group")
            more.append(Mark("group-pin", "", label, isSet: post.readerState[.isPinnedInGroup]))
        }
        // Only these conversations notify the reader.
        if isOwn || post.readerState[.isMuted] || post.mentioned.contains(where: { $0.name == reader.name }) {
            let label = post.readerState[.isMuted] ? say("Unmute the conversation") : say("Mute the conversation")
            more.append(Mark("mute", "", label, isSet: post.readerState[.isMuted]))
        }
    }

    /// Buttons in the menu.
    var more: [Mark] = []

    /// Whether the text has the topic as a hashtag.
    private static func names(_ topic: String, in text: String) -> Bool {
        guard let first = text.utf8.firstIndex(of: UInt8(ascii: "#")) else { return false }
        return text[first...].lowercased().contains("#\(topic.lowercased())")
    }

    private mutating func show(_ surroundings: PostSource.Surroundings) {
        (isBelowParent, isPinned) = (surroundings.isBelowParent, surroundings.isPinned)
        (notice, cause) = (surroundings.notice, surroundings.cause)
        if mayReply { replyURL = surroundings.replyURL }
        guard let parent = surroundings.parent else { return }
        (parentExcerpt, parentLanguage) = (parent.text, parent.language)
    }

    /// - Parameter isInline: whether a drawn avatar is a part of the page. The browsers of readers who are signed in
    ///   know most avatars already.
    private static func avatar(of account: Account, isInline: Bool) -> HTML {
        let isDrawn = account.shownProfile.avatar == nil && account.remoteAvatar == nil
        if isInline, isDrawn { return Avatar.inline(for: account.name.text) }
        let url = Avatar.url(of: account)
        return "<img class=\"avatar\" src=\"\(url)\" alt=\"\" width=\"44\" height=\"44\" loading=\"lazy\">"
    }

    static func link(to account: Account) -> Link { link(to: account, at: PagePath.person(account.name)) }

    private static func link(to account: Account, at url: String?) -> Link {
        Link(
            name: account.displayName ?? account.handle.text.clipped(to: 64), url: url, emoji: account.remoteEmoji,
            handle: account.handleBesideName)
    }
}

extension PostView {
    /// The warning that hides a version until the reader opens it.
    static func warning(of details: PostDetails, _ say: Language) -> String? {
        if !details.warning.isEmpty { return details.warning }
        return details.isSensitive && !details.attachments.isEmpty
            ? say("\(details.attachments.count) sensitive pictures") : nil
    }
}
