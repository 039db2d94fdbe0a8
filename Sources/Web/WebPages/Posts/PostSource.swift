import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import RichText
import TupleSpace

/// Everything from which a post is rendered, except the fields of its forms.
///
/// `PostView` gets neither the viewer nor a clock. So equal sources give the same HTML, on which `RenderedPosts` relies.
struct PostSource: Equatable, Sendable {
    /// The facts about a reader that change a post's HTML. They are the same for most members.
    struct Reader: Hashable, Sendable {
        private let language: String
        let isSignedIn: Bool
        /// Nil unless the reader wrote the post or the quoted one, or is mentioned.
        let name: AccountName?
        let isModerator: Bool
        let access: SiteAccess
        let opensWarnings: Bool
        let stopsEmoji: Bool

        var say: Language { Languages.named(language) ?? Languages.english }

        fileprivate init(_ viewer: Viewer, of post: PostContent, by author: AccountName) {
            language = viewer.say.code
            isSignedIn = viewer.user != nil
            name = (viewer.user?.name).flatMap { name in
                name == author || name == post.quote?.author || post.mentioned.contains { $0.name == name } ? name : nil
            }
            isModerator = viewer.user.map { $0.role >= .moderator } ?? false
            access = viewer.access
            opensWarnings = viewer.preferences.opensWarnings
            stopsEmoji = viewer.preferences.stopsEmoji
        }

        func shown(_ emoji: [CustomEmoji]) -> [CustomEmoji] { stopsEmoji ? emoji.map(\.still) : emoji }
    }

    /// The times that a post's HTML shows.
    struct Times: Equatable, Sendable {
        let written: WallTime
        let age: String
        let edited: WallTime?
        /// The present time if the post has a poll; otherwise `epoch`.
        let pollTime: WallTime

        fileprivate init(_ id: TupleID, _ post: PostContent, _ clock: BlogClock, _ say: Language) {
            let now = clock.now
            // Another instance may say any time.
            written = post.written.map { min($0, now) } ?? clock.time(of: id)
            age = say.time(written, now: now)
            edited = post.edited.map { clock.time(of: $0) }
            pollTime = post.results == nil ? .epoch : now
        }
    }

    /// The part of a parent that its reply shows. The whole post would differ between readers, for example by their likes.
    struct Excerpt: Equatable, Sendable {
        let text: String
        let language: String?

        init(of post: PostContent, _ say: Language) {
            text = post.excerpt(say)
            language = post.details.warning.isEmpty ? post.details.language : nil
        }
    }

    /// What the post's page changes about it. `PostView` explains the fields that it shares.
    struct Surroundings: Equatable, Sendable {
        var boosters: [PostView.Link] = []
        /// Whether the parent post stands above this one.
        var hidesParent = false
        /// Nil if the parent post is not quoted.
        var parent: Excerpt?
        var isBelowParent = false
        var hidesTopic = false
        var isOnGroupPage = false
        var isPinned = false
        var notice: String?
        var cause: PostView.Cause?
        var replyURL: String?
    }

    private(set) var status: Status
    let reader: Reader
    private(set) var times: Times
    private var quotedTimes: Times?
    let filters: PostFilter.Place?
    private(set) var place: PostView.Place
    var surroundings = Surroundings()
    /// That of `status`, whose content is costly to reach.
    private let readerState: ReaderState

    /// Tells apart the usual ways in which one post appears at the same time.
    var variant: Int {
        Self.bits(
            surroundings.hidesParent, surroundings.parent == nil, surroundings.hidesTopic, surroundings.isOnGroupPage,
            after: Int(readerState.bits))
    }

    @inline(__always) private static func bits(_ flags: Bool..., after start: Int) -> Int {
        flags.reduce(start) { $0 << 1 | ($1 ? 1 : 0) }
    }

    /// - Parameter filters: the reader's filters for this place apply to the post. nil applies none.
    init(
        _ status: Status, _ clock: BlogClock, viewer: Viewer, in filters: PostFilter.Place?,
        as place: PostView.Place = .list
    ) {
        let (id, account, post) = status.original
        self.status = status
        // Unless a filter matches, a post looks the same in all timelines.
        self.filters = post.filters.isEmpty && post.quote == nil ? nil : filters
        readerState = post.readerState
        self.place = place
        reader = Reader(viewer, of: post, by: account.name)
        times = Times(id, post, clock, viewer.say)
        quotedTimes = (post.quote?.status?.original).map { Times($0.id, $0.post, clock, viewer.say) }
    }

    /// Whether the reader expects this audience here, so that the post needs no label.
    func isObvious(_ audience: Audience, isRemote: Bool) -> Bool {
        switch audience {
        // Where posts are usually for members, a public one is the exception.
        case .public: audience == .public() && (reader.access != .members || !reader.isSignedIn || isRemote)
        case .members:
            surroundings.isOnGroupPage
                || reader.access != .open && (audience.group != nil || audience.visibility == .public)
        case .group: surroundings.isOnGroupPage
        case .followers, .people: false
        }
    }

    /// The source of the quoted post, if the reader gets it.
    var quoted: PostSource? {
        guard let status = status.original.post.quote?.status, let quotedTimes else { return nil }
        var quoted = self
        (quoted.status, quoted.times, quoted.quotedTimes) = (status, quotedTimes, nil)
        (quoted.place, quoted.surroundings) = (.list, Surroundings())
        return quoted
    }

    /// Whether a source of a later moment can be equal to this one.
    var isLasting: Bool { times.pollTime == .epoch && quotedTimes?.pollTime ?? .epoch == .epoch }
}

/// The hidden fields of a post's forms, which differ from page to page.
struct PostFormFields: Sendable {
    var token: String
    /// The page to which the forms lead back.
    var back: String
    /// The post where the reader goes on if they mute or block the author.
    var next: String?

    /// Posts are written without templates, so this stands for the partial `token`.
    var html: HTML {
        "<input type=\"hidden\" name=\"token\" value=\"\(token)\"><input type=\"hidden\" name=\"back\" value=\"\(back)\">"
    }
}

extension PostFormFields {
    /// The fields of a post that is in no group. In a conversation, readers go on at its parent.
    init(of status: Status, as place: PostView.Place, back: String, _ viewer: Viewer) {
        self.init(token: viewer.formToken, back: back)
        if case .thread = place { next = status.original.post.parent?.post.description }
    }
}
