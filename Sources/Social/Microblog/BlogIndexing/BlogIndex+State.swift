import TupleSpace

extension BlogIndex {
    /// The tables of one server's index, at one position of the log.
    ///
    /// Each table owns its fields. Logic that spans tables is in the types of `Queries` and `Updates`, which hold only
    /// a reference to the state. All of it runs under the index's lock, so it must be quick.
    ///
    /// The names and the order of the properties that lead to stored containers are a part of `IndexStore.format`.
    /// Changing them makes every server rebuild its index.
    final class State: IndexTable {
        let clock: BlogClock
        /// Belongs to `people`. Its place here is a part of the format.
        private let personTables = PersonTables()
        let topics = TopicTable()
        /// The hashtags of posts that are not public. Only their authors' profiles list them.
        let hashtagsOutsideTimelines = TopicTable()
        let topicRights = TopicAccess()
        let posts = PostTable()
        /// All public posts.
        var everything: StoredList { publicPosts.list() }
        let publicPosts = StoredLists()
        /// Posts whose tuples are in `BlogSpaces.limited`.
        let limited = LimitedTable()
        let members = MembersTable()
        /// Favourites, boosts, replies and what else is said about posts.
        let marks = MarkTable()
        let bookmarks = BookmarkTable()
        /// By post, the posts that quote it, as their authors claim. Posts without quotes have no entry.
        let quotes = StoredLists()
        /// All posts that reply to another one.
        var allReplies: StoredList { replies.list() }
        let replies = StoredLists()
        let accounts = AccountTable()
        let settings = SiteSettings()
        let moderation = ModerationTable()
        let picturedPosts = PicturedPosts()
        /// By tuple id.
        let facts = FactTable()
        let people: PeopleTable
        let personal = PersonalTable()
        let autoDeletions = AutoDeletionTable()
        let announcements = AnnouncementTable()
        let media = PictureTable()
        let previews = PreviewTable()
        let federation = FederationIndex()
        let followers = FollowerTable()
        /// Follows that do not count yet.
        let requests = FollowRequests()
        /// Follows, mutes and blocks that several tuples state.
        let repeated = RepeatedFacts()
        /// Posts for followers that also went to followers at other instances.
        let sharedPosts = StoredValues<TupleID, [AccountName]>()
        let polls = PollTable()
        let knownConversations = KnownConversations()
        /// Tuples of scheduled posts, by the time of the post.
        let scheduledPosts = Agenda()
        /// For the latest state, the sweeps of remote posts, and the search.
        let localPosts = LocalPosts()
        let ledger = RetentionLedger()
        let searchBacklog = SearchBacklog()
        let newNotifications = NewNotifications()
        let pendingFanOut = PendingFanOut()
        @exclusivity(unchecked) var leftOut: LeftOutRecords?
        /// True while a start applies the tuples in memory again. The file has their effects already, so the stored
        /// containers ignore changes.
        @exclusivity(unchecked) var isReopening = false
        /// Nil for an index that is only in memory.
        @exclusivity(unchecked) var store: IndexStore?
        let rebuildRequests = RebuildRequests()

        init(clock: BlogClock = BlogClock()) {
            self.clock = clock
            people = PeopleTable(names: facts.names, stored: personTables, followers: followers, repeated: repeated)
        }
    }
}

// MARK: - Queries

extension BlogIndex.State {
    /// - Parameter reader: nil for a visitor who is not signed in.
    func access(for reader: Reader?) -> ReadAccess { ReadAccess(for: reader, in: self) }

    /// The access that everybody has, or every member.
    func commonAccess(amongMembers: Bool) -> ReadAccess { ReadAccess(amongMembers: amongMembers, in: self) }

    var audiences: Audiences { Audiences(state: self) }
    var blocks: Blocks { Blocks(state: self) }
    var claims: PostClaims { PostClaims(state: self) }
    var collections: CollectionRules { CollectionRules(state: self) }
    var conversations: Conversations { Conversations(state: self) }
    var emoji: EmojiLookup { EmojiLookup(state: self) }
    var federatedPosts: FederatedPosts { FederatedPosts(state: self) }
    var follows: Follows { Follows(state: self) }
    var hashtags: Hashtags { Hashtags(state: self) }
    var homeTimeline: HomeTimeline { HomeTimeline(state: self) }
    var listTimelines: ListTimelines { ListTimelines(state: self) }
    var listings: Listings { Listings(state: self) }
    var mentions: Mentions { Mentions(state: self) }
    var moves: MovedAccounts { MovedAccounts(state: self) }
    var notificationFeed: NotificationFeed { NotificationFeed(state: self) }
    var ownRecords: OwnRecords { OwnRecords(state: self) }
    var pictureAccess: PictureAccess { PictureAccess(state: self) }
    var previewCards: PreviewCards { PreviewCards(state: self) }
    var quoteRules: QuoteRules { QuoteRules(state: self) }
    var reactions: Reactions { Reactions(state: self) }
    var replyRules: ReplyRules { ReplyRules(state: self) }
    var reportRules: ReportRules { ReportRules(state: self) }
    var retentionFacts: RetentionFacts { RetentionFacts(state: self) }
    var statuses: StatusBuilder { StatusBuilder(state: self) }
    var threads: Threads { Threads(state: self) }
    var timelines: Timelines { Timelines(state: self) }
    var topicLists: TopicLists { TopicLists(state: self) }
    var topicRules: TopicRules { TopicRules(state: self) }
    var voteCounts: VoteCounts { VoteCounts(state: self) }
}

// MARK: - Updates

extension BlogIndex.State {
    var changeTracker: ChangeTracker { ChangeTracker(state: self) }
    var factIndexer: FactIndexer { FactIndexer(state: self) }
    var fanOut: FanOutScheduler { FanOutScheduler(state: self) }
    var followIndexer: FollowIndexer { FollowIndexer(state: self) }
    var notifier: Notifier { Notifier(state: self) }
    var postIndexer: PostIndexer { PostIndexer(state: self) }
    var recordIndexer: RecordIndexer { RecordIndexer(state: self) }
}
