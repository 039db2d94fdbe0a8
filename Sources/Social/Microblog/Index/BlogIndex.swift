import Blobs
import Synchronization
import TupleSpace

/// Everything that one server derives from the tuples of the microblog: who wrote what, topics, follows, notifications. It holds ids, not messages.
/// It is never the source of truth: each server rebuilds it at start from all matching tuples, whichever client wrote them.
///
/// `State` is a set of tables. The index follows the log, and applies each entry whole under one lock, so a reader never sees half a
/// transaction. A table gets each of its tuples twice: when it is written, and when it is removed. It must end up the same for any history that
/// leaves the same tuples, because a server that starts sees only those. `NewIndexTests` checks that.
package final class BlogIndex: Sendable {
    /// One server's view at one moment. All its functions run under one lock, so they must be quick.
    struct State: Sendable {
        var clock = ClusterClock()
        var people: [Person] = []
        var numbers: [AccountName: Int32] = [:]
        var topics = TopicTable()
        /// The hashtags of posts that are not public. Only their authors' profiles list them.
        var hashtagsOutsideTimelines = TopicTable()
        var topicRights = TopicAccess()
        var posts = PostTable()
        /// All public posts.
        var everything = IDList()
        /// Posts whose tuples are in `BlogSpaces.limited`.
        var limited = LimitedTable()
        var members = MembersTable()
        /// Favourites, boosts, replies and what else is said about posts.
        var marks = MarkTable()
        var bookmarks = BookmarkTable()
        /// By post, the posts that quote it, as their authors claim. Posts without quotes have no entry.
        var quotes: [UInt64: IDList] = [:]
        /// All posts that reply to another one.
        var allReplies = IDList()
        var accounts = AccountTable()
        var settings = SiteSettings()
        /// Reports that no moderator has resolved yet.
        var openReports: [UInt64: (about: AccountName, reporter: AccountName)] = [:]
        var moderation = ModerationTable()
        /// By author and image, the posts that show the image, as this author claims. Somebody else may have written the posts.
        var picturedPosts: [AccountName: [UInt64: Set<UInt64>]] = [:]
        /// By tuple id.
        var facts = FactTable()
        /// By the id of the boost.
        var boosts: IDTable<FactTable.Mark> { facts.boosts }
        /// By user name. Users without such records have no entry.
        var personal: [AccountName: Personal] = [:]
        var autoDeletions: [AccountName: ConfirmedRule] = [:]
        var announcements = AnnouncementTable()
        var media = PictureTable()
        var previews = PreviewTable()
        var federation = FederationIndex()
        var followers = FollowerTable()
        /// Follows that do not count yet.
        var requests = FollowRequests()
        /// Follows, mutes and blocks that several tuples state.
        var repeated = RepeatedFacts()
        /// Posts for followers that also went to followers at other instances.
        var sharedPosts: [UInt64: [AccountName]] = [:]
        var polls = PollTable()
        let knownConversations = KnownConversations()
        /// Tuples of scheduled posts, by the time of the post.
        var scheduledPosts = Agenda()
        /// For `LocalPosts`, and for `RetentionLedger`.
        var changedLocalPosts = ChangedPosts()
        var changedRemotePosts = ChangedPosts()
        /// The notifications that the current event causes; nil while the index is being built.
        var notified: [(name: AccountName, notification: Notification)]?
    }

    /// A user who has an account, wrote a post, or is named in a tuple.
    struct Person: Sendable {
        var name: AccountName
        var posts = IDList()
        /// The number of `posts` that not everybody may read.
        var closedPosts = 0
        var boosts = IDList()
        /// Direct posts that this user wrote or received.
        var directs = IDList()
        var favourites = IDList()
        var bookmarks = IDList()
        var bookmarked: Set<UInt64> = []
        /// The followed names, each with the id of the tuple.
        var following: [AccountName: UInt64] = [:]
        /// The indexes in `people` of the followed users who have an entry there. The home timeline reads all of them.
        var followed: [Int32] = []
        var muted: [AccountName: UInt64] = [:]
        var blocked: [AccountName: UInt64] = [:]
        var blockedHosts = BlockedHosts()
        var topics: [String: UInt64] = [:]
        var notifications = NotificationList()
        var clearedUpTo: UInt64 = 0
        var dismissed: Set<UInt64> = []
        /// By tuple id.
        var records: [PersonalRecord.Kind: [UInt64: PersonalRecord]] = [:]
        var attention = Attention()
    }

    struct Limited: Sendable {
        var tuple: UInt64
        var visibility: Visibility
        var audience: Set<AccountName>
        /// The key of the post's topic.
        var topic: String
        var details: PostDetails
        var isBackfilled: Bool
    }

    /// The metadata that a post's author states in tuples beside the post.
    struct PostMetadata: Sendable {
        var parent: (post: UInt64, author: AccountName)?
        var details: PostDetails?
        /// The last tuple with an earlier version of the post. Its id tells when the post was edited.
        var edited: UInt64?
        /// The quoted post.
        var quoted: UInt64?
        var quotePolicy: QuotePolicy?
        /// The ids of the tuples with these two. They tell whether the author of a post forbade quotes before somebody quoted it.
        var quoteTuples = (quoted: UInt64(0), policy: UInt64(0))
    }

    private let state: Mutex<State>
    let clock: ClusterClock
    private let changes = Atomic<UInt64>(0)
    /// Changes whenever visible content changes. A caller that reads the revision before the index sees at least all changes up to it.
    package var revision: UInt64 { changes.load(ordering: .acquiring) }
    private let blobs: any BlobStore
    private let referring = Mutex(())
    /// See `Microblog.Settings.onAbsentIndexRead`.
    private let onAbsentRead: (@Sendable (String) -> Void)?
    let progress = IndexProgress()
    let changeFeed = BlogChanges()

    /// - Parameter blobs: the store that is told which blobs the pictures refer to.
    package init(
        blobs: any BlobStore = BlobsInMemory(), clock: ClusterClock = ClusterClock(),
        onAbsentRead: (@Sendable (String) -> Void)? = nil
    ) {
        self.onAbsentRead = onAbsentRead
        self.blobs = blobs
        self.clock = clock
        state = Mutex(State(clock: clock))
    }

    func read<Result>(file: StaticString = #fileID, line: UInt = #line, _ body: (State) -> Result) -> Result {
        onAbsentRead?("\(file):\(line)")
        return state.withLock { body($0) }
    }

    /// Like `read`, for code that commands run, too. Returns nil in a program without an index.
    func readIfPresent<Result>(_ body: (State) -> Result?) -> Result? {
        onAbsentRead == nil ? state.withLock { body($0) } : nil
    }

    /// Empties a list of changed posts. See `ChangedPosts.take`.
    func take(_ list: WritableKeyPath<State, ChangedPosts>) -> Set<UInt64>? {
        state.withLock { $0[keyPath: list].take() }
    }

    /// False until the index has been built for the first time. Until then, it is incomplete.
    package var isReady: Bool { progress.hasBegun }

    /// False until the index has been built from everything that the cluster had when this server started. Then it stays true.
    package var isComplete: Bool { progress.isComplete }

    /// Whether the index is complete and learns of changes at once. False while it is being built anew.
    package var isCurrent: Bool { progress.isComplete && progress.isFollowing }

    /// The user whose session has a token with this digest. Nil also while this server does not hear of sessions that end.
    package func user(by digest: TokenDigest) -> SignedInUser? {
        guard progress.isFollowing else { return nil }
        return read { state in
            // The sessions of a suspended user end only a moment after the suspension.
            guard let session = state.accounts.sessions[digest], let account = state.accounts[session.name.key],
                account.standing == .active
            else { return nil }
            var user = SignedInUser(account: account, session: session)
            user.lacksSecondFactor = session.kind == .browser && state.settings.factors.isUnmet(by: account)
            return user
        }
    }

    /// Replaces the index by one that was built separately.
    /// - Parameter isComplete: whether the new index was built from everything that the cluster had.
    func adopt(_ new: State, isComplete: Bool) {
        var new = new
        _ = new.media.takeChanges()
        // The old index is returned, so that its memory is freed only after the lock is released. That takes a while.
        _ = state.withLock { state in
            let former = state
            state = new
            changes.add(1, ordering: .releasing)
            return former
        }
        // An incomplete index must not report its references, because the store deletes all other blobs.
        if isComplete { blobs.refer(.all(IndexedBlobs(index: self))) }
    }

    /// Tells the blob store which blobs are needed now. The lock keeps the changes in order.
    func reportReferences() {
        referring.withLock { _ in
            for change in state.withLock({ $0.media.takeChanges() }) { blobs.refer(change) }
        }
    }

    /// - Returns: the changes that open pages and streams may show.
    func apply(_ events: [Event]) -> [BlogChange] {
        state.withLock { state in
            var changes: [BlogChange] = []
            for event in events {
                state.notified = []
                if let change = state.apply(event) { changes.append(change) }
                for (name, notification) in state.notified ?? [] { changes.append(.notified(name, notification)) }
            }
            state.notified = nil
            self.changes.add(1, ordering: .releasing)
            return changes
        }
    }

    /// Makes a change that comes from the passing of time, and not from an event.
    func change(_ body: (inout State) -> Void) {
        changeFeed.publish(
            state.withLock { state in
                state.notified = []
                body(&state)
                // This runs every second, and nearly always changes nothing.
                if state.notified?.isEmpty == false { changes.add(1, ordering: .releasing) }
                defer { state.notified = nil }
                return (state.notified ?? []).map { .notified($0.name, $0.notification) }
            })
    }
}

extension BlogIndex.State {
    mutating func number(of name: AccountName) -> Int {
        if let number = numbers[name] { return Int(number) }
        let personNumber = Int32(people.count)
        numbers[name] = personNumber
        facts.add(name)
        people.append(BlogIndex.Person(name: name))
        // A user can have followers before this entry exists.
        for follower in (followers[name] ?? [:]).keys {
            if let number = numbers[follower] { people[Int(number)].followed.append(personNumber) }
        }
        return people.count - 1
    }

    func person(_ name: AccountName) -> BlogIndex.Person? { numbers[name].map { people[Int($0)] } }

    // MARK: - Accounts

    /// The account with this name, ignoring case. A name that has posts but no account belongs to a stranger.
    func account(_ name: AccountName) -> Account? {
        let key = name.key
        if let account = accounts[key] ?? federation.account(named: name) { return account }
        return accounts.deleted[key] != nil || person(name)?.posts.isEmpty ?? true ? nil : .stranger(name)
    }

    /// The author whom a reader means: `ANN` and `@ann` mean ann, unless there are posts by exactly that name.
    func readName(ofUser name: AccountName) -> AccountName {
        if let person = person(name), !person.posts.isEmpty { return name }
        return (accounts[name.key] ?? federation.account(named: name))?.name ?? name.plain
    }

    /// The account for the name on a tuple, or a stranger if there is none.
    func author(_ name: AccountName) -> Account {
        if let account = accounts[name.key], account.name == name { return account }
        return federation.account(of: name) ?? .stranger(name)
    }
}
