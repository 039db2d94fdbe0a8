import Blobs
import Glibc
import Synchronization
import TupleSpace

/// Everything that one server derives from the tuples of the microblog: who wrote what, topics, follows, notifications. It holds ids, not messages.
/// It is never the source of truth: a server can rebuild it from all matching tuples, whichever client wrote them.
///
/// Whatever follows from the tuples that `DiskRule` includes must be in stored containers, such as `StoredTable`. The index file keeps these, and
/// a start applies only the other tuples. `IndexFileTests` checks that nothing is lost, and that memory does not grow with the posts.
///
/// `State` is a set of tables. The index follows the log, and applies each entry whole under one lock, so a reader never sees half a
/// transaction. A table gets each of its tuples twice: when it is written, and when it is removed. It must end up the same for any history that
/// leaves the same tuples, because a server that starts sees only those. `NewIndexTests` checks that.
package final class BlogIndex: Sendable {
    /// One server's view at one moment. All its functions run under one lock, so they must be quick.
    struct State {
        var clock = BlogClock()
        var people: [Person] = []
        var numbers: [AccountName: PersonID] = [:]
        let personTables = PersonTables()
        var topics = TopicTable()
        /// The hashtags of posts that are not public. Only their authors' profiles list them.
        var hashtagsOutsideTimelines = TopicTable()
        var topicRights = TopicAccess()
        var posts = PostTable()
        /// All public posts.
        var everything: StoredList { publicPosts.list() }
        let publicPosts = StoredLists()
        /// Posts whose tuples are in `BlogSpaces.limited`.
        var limited = LimitedTable()
        var members = MembersTable()
        /// Favourites, boosts, replies and what else is said about posts.
        var marks = MarkTable()
        var bookmarks = BookmarkTable()
        /// By post, the posts that quote it, as their authors claim. Posts without quotes have no entry.
        let quotes = StoredLists()
        /// All posts that reply to another one.
        var allReplies: StoredList { replies.list() }
        let replies = StoredLists()
        var accounts = AccountTable()
        var settings = SiteSettings()
        /// Reports that no moderator has resolved yet.
        var openReports: [TupleID: (about: AccountName, reporter: AccountName)] = [:]
        var moderation = ModerationTable()
        let picturedPosts = PicturedPosts()
        /// By tuple id.
        var facts = FactTable()
        /// By the id of the boost.
        var boosts: StoredIDTable<TupleID, FactTable.Mark> { facts.boosts }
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
        let sharedPosts = StoredValues<TupleID, [AccountName]>()
        var polls = PollTable()
        let knownConversations = KnownConversations()
        /// Tuples of scheduled posts, by the time of the post.
        var scheduledPosts = Agenda()
        /// For the latest state, the sweeps of remote posts, and the search.
        let localPosts = LocalPosts()
        let ledger = RetentionLedger()
        let searchBacklog = SearchBacklog()
        /// The notifications that the current event causes; nil while the index is being built.
        var notified: [(name: AccountName, notification: BlogNotification)]?
        /// The gathered work, each piece with its turn; nil while it is done at once.
        var fanOut: [FanOut: Int]?
        var leftOut: LeftOutRecords?
        /// True while a start applies the tuples in memory again. The file has their effects already, so the stored containers ignore changes.
        var isReopening = false
        /// Nil for an index that is only in memory.
        var store: IndexStore?
        var rebuildRequests = RebuildRequests()
    }

    /// A user who has an account, wrote a post, or is named in a tuple.
    struct Person {
        var name: AccountName
        var posts = StoredList.empty
        /// The number of `posts` that not everybody may read.
        var closedPosts = 0
        var boosts = StoredList.empty
        /// Direct posts that this user wrote or received.
        var directs = StoredList.empty
        var favourites = StoredList.empty
        var bookmarks = StoredList.empty
        /// The followed names, each with the id of the tuple.
        var following: [AccountName: TupleID] = [:]
        /// The indexes in `people` of the followed users who have an entry there. The home timeline reads all of them.
        var followed: [PersonID] = []
        var muted: [AccountName: TupleID] = [:]
        var blocked: [AccountName: TupleID] = [:]
        var blockedHosts = BlockedHosts()
        var topics: [String: TupleID] = [:]
        var notifications = NotificationList()
        var clearedUpTo: NotificationID = .zero
        var dismissed: Set<NotificationID> = []
        /// By tuple id.
        var records: [PersonalRecord.Kind: [TupleID: PersonalRecord]] = [:]
        var attention = Attention()
    }

    struct Limited: Sendable {
        var tuple: TupleID
        var visibility: Visibility
        var audience: Set<AccountName>
        /// The key of the post's topic.
        var topic: String
        var details: PostDetails
        var isBackfilled: Bool
    }

    /// The metadata that a post's author states in tuples beside the post.
    struct PostMetadata: Sendable {
        var parent: (post: TupleID, author: AccountName)?
        var details: PostDetails?
        /// The last tuple with an earlier version of the post. Its id tells when the post was edited.
        var edited: TupleID?
        /// The quoted post.
        var quoted: TupleID?
        var quotePolicy: QuotePolicy?
        /// The ids of the tuples with these two. They tell whether the author of a post forbade quotes before somebody quoted it.
        var quoteTuples = (quoted: TupleID.zero, policy: TupleID.zero)
    }

    /// `lock` guards the state. The results of `read` and `write` are `Sendable`, so no stored table can leave it.
    private nonisolated(unsafe) let state = UnsafeMutablePointer<State>.allocate(capacity: 1)
    let lock = IndexLock()
    let clock: BlogClock
    private let changes = Atomic<UInt64>(0)
    /// Changes whenever visible content changes. A caller that reads the revision before the index sees at least all changes up to it.
    package var revision: UInt64 { changes.load(ordering: .acquiring) }
    private let blobs: any BlobStore
    private let referring = Mutex(())
    /// See `Microblog.Settings.onAbsentIndexRead`.
    private let onAbsentRead: (@Sendable (String) -> Void)?
    let progress: IndexProgress
    let changeFeed = BlogChanges()
    /// Nil for an index that is only in memory.
    let keeper: IndexKeeper?
    let log: FailureLog
    private let shares: IndexShares?

    /// - Parameter blobs: the store that is told which blobs the pictures refer to.
    init(
        blobs: any BlobStore = BlobsInMemory(), clock: BlogClock = BlogClock(), keeper: IndexKeeper? = nil,
        log: FailureLog = FailureLog(), shares: IndexShares? = nil, patience: Duration = .zero,
        onAbsentRead: (@Sendable (String) -> Void)? = nil
    ) {
        progress = IndexProgress(patience: patience)
        shares?.watch(progress, log: log)
        self.shares = shares
        self.keeper = keeper
        self.log = log
        self.onAbsentRead = onAbsentRead
        self.blobs = blobs
        self.clock = clock
        state.initialize(to: State(clock: clock))
    }

    deinit {
        state.deinitialize(count: 1)
        state.deallocate()
    }

    /// Without `inout`, Swift would copy the whole state for the call.
    @inline(__always)
    private static func lend<Result>(_ state: inout State, to body: (State) -> Result) -> Result { body(state) }

    /// Changes the state without an event. No stream or cache hears of it.
    func write<Result: Sendable>(_ body: (inout State) -> Result) -> Result { lock.writing { body(&state.pointee) } }

    func read<Result: Sendable>(file: StaticString = #fileID, line: UInt = #line, _ body: (State) -> Result) -> Result {
        onAbsentRead?("\(file):\(line)")
        return lock.reading { Self.lend(&state.pointee, to: body) }
    }

    /// Reads something about each item. If an item needs the disk, waiting changes are applied before the next one. So results for different
    /// items may be from different positions.
    /// - Parameter isCostly: whether an item takes so long that other threads get the lock after it.
    func read<Items: Collection, Result: Sendable>(
        each items: Items, isCostly: (Items.Element) -> Bool = { _ in false }, _ body: (State, Items.Element) -> Result
    ) -> [Result] {
        var (results, next) = ([Result](), items.startIndex)
        results.reserveCapacity(items.count)
        while next < items.endIndex {
            var wasCostly = false
            read { state in
                let cache = state.store?.cache
                let reads = cache?.reads
                repeat {
                    results.append(body(state, items[next]))
                    wasCostly = isCostly(items[next])
                    items.formIndex(after: &next)
                } while next < items.endIndex && cache?.reads == reads && !wasCostly
            }
            // The lock is not fair. Without a pause, this thread would have it again before a waiting one wakes.
            if wasCostly, next < items.endIndex { usleep(50) }
        }
        return results
    }

    /// Like `write`, but does not block its thread while readers wait for the disk.
    func writeSoon<Result: Sendable>(_ body: @escaping @Sendable (inout State) -> Result) async -> Result {
        await lock.writingSoon { body(&self.state.pointee) }
    }

    /// Like `read`, for code that commands run, too. Returns nil in a program without an index.
    func readIfPresent<Result: Sendable>(_ body: (State) -> Result?) -> Result? {
        isAbsent ? nil : read(body)
    }

    /// Whether this is a program without an index.
    var isAbsent: Bool { onAbsentRead != nil }

    /// The user whose session has a token with this digest. Nil also while this server does not hear of sessions that end.
    package func user(by digest: TokenDigest) -> SignedInUser? {
        guard isServing else { return nil }
        return read { state in
            // The sessions of a suspended user end only a moment after the suspension.
            guard let session = state.accounts.sessions[digest], let account = state.accounts[session.name.key],
                account.standing == .active
            else { return nil }
            RequestScope.note(session: digest)
            var user = SignedInUser(account: account, session: session)
            user.lacksSecondFactor = session.kind == .browser && state.settings.factors.isUnmet(by: account)
            return user
        }
    }

    /// Replaces the index by one that was built separately.
    func adopt(_ new: State) {
        var new = new
        _ = new.media.takeChanges()
        // The old index is returned, so that its memory is freed only after the lock is released. That takes a while.
        _ = lock.writing {
            let former = state.pointee
            former.store?.cache.file.isKept.store(false, ordering: .releasing)
            new.store?.cache.file.isKept.store(true, ordering: .releasing)
            new.store?.cache.lock = lock
            state.pointee = new
            changes.add(1, ordering: .releasing)
            return former
        }
        blobs.refer(.all(IndexedBlobs(index: self)))
    }

    let blobDeletion = BlobDeletionWindow()

    /// Tells the blob store which blobs are needed now. The lock keeps the changes in order.
    func reportReferences() {
        referring.withLock { _ in
            for change in write({ $0.media.takeChanges() }) { blobs.refer(change) }
        }
    }

    /// - Returns: the changes that open pages and streams may show, and what the index needs next.
    func apply(_ batch: EventBatch) async -> (changes: [BlogChange], backlog: IndexStore.Backlog, mustRebuild: Bool) {
        await writeSoon { [self] state in
            var changes: [BlogChange] = []
            var rest = batch.events[...]
            while let caller = rest.first?.caller {
                let (events, began) = (rest.prefix { $0.caller == caller }, ContinuousClock.now)
                state.apply(events, changes: &changes)
                shares?.charge(caller, bytes: events.estimatedBytes, time: .now - began)
                rest = rest.dropFirst(events.count)
            }
            state.store?.position = batch.position.index
            self.changes.add(1, ordering: .releasing)
            return (changes, state.store?.backlog ?? .small, state.rebuildRequests.isPending)
        }
    }

    /// Makes a change that comes from the passing of time, and not from an event.
    func change(_ body: (inout State) -> Void) {
        changeFeed.publish(
            write { state in
                state.notified = []
                body(&state)
                if state.notified?.isEmpty == false { changes.add(1, ordering: .releasing) }
                defer { state.notified = nil }
                return (state.notified ?? []).map { .notified($0.name, $0.notification) }
            })
    }
}

extension BlogIndex.State {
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
