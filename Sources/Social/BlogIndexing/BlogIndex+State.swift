import BlogModel
import TupleSpace

extension BlogIndex {
    /// The tables of one server's index, at one position of the log.
    ///
    /// Each table owns its fields. Logic that spans tables is in the types of `Queries` and `Updates`, which hold only
    /// a reference to the state. All of it runs under the index's lock, so it must be quick.
    ///
    /// The names and the order of the properties that lead to stored containers are a part of `IndexStore.format`.
    /// Changing them makes every server rebuild its index.
    @usableFromInline package final class State: IndexTable {
        package let clock: BlogClock
        /// Belongs to `people`. Its place here is a part of the format.
        private let personTables = PersonTables()
        package let topics = TopicTable()
        /// The hashtags of posts that are not public. Only their authors' profiles list them.
        let hashtagsOutsideTimelines = TopicTable()
        package let topicRights = TopicAccess()
        package let posts = PostTable()
        /// All public posts.
        package var everything: StoredList { publicPosts.list() }
        let publicPosts = StoredLists()
        /// Posts whose tuples are in `BlogSpaces.limited`.
        package let limited = LimitedTable()
        package let members = MembersTable()
        let groupPosts = GroupPostTable()
        package let groupNews = GroupNewsTable()
        let knownMemberships = KnownMemberships()
        /// Favourites, boosts, replies and what else is said about posts.
        package let marks = MarkTable()
        package let bookmarks = BookmarkTable()
        /// By post, the posts that quote it, as their authors claim. Posts without quotes have no entry.
        let quotes = StoredLists()
        /// All posts that reply to another one.
        var allReplies: StoredList { replies.list() }
        let replies = StoredLists()
        package let accounts = AccountTable()
        package let settings = SiteSettings()
        package let moderation = ModerationTable()
        package let picturedPosts = PicturedPosts()
        /// By tuple id.
        package let facts = FactTable()
        package let people: PeopleTable
        package let personal = PersonalTable()
        package let autoDeletions = AutoDeletionTable()
        package let announcements = AnnouncementTable()
        package let media = PictureTable()
        package let previews = PreviewTable()
        package let federation = FederationIndex()
        package let followers = FollowerTable()
        /// Follows that do not count yet.
        package let requests = FollowRequests()
        /// Follows, mutes and blocks that several tuples state.
        let repeated = RepeatedFacts()
        let timedMutes = TimedMutes()
        /// Posts for followers that also went to followers at other instances.
        let sharedPosts = StoredValues<TupleID, [AccountName]>()
        package let polls = PollTable()
        let knownConversations = KnownConversations()
        /// Tuples of scheduled posts, by the time of the post.
        package let scheduledPosts = Agenda()
        /// For the latest state, the sweeps of remote posts, and the search.
        package let localPosts = LocalPosts()
        package let ledger = RetentionLedger()
        package let searchBacklog = SearchBacklog()
        let newNotifications = NewNotifications()
        let pendingFanOut = PendingFanOut()
        @exclusivity(unchecked) var leftOut: LeftOutRecords?
        /// True while a start applies the tuples in memory again. The file has their effects already, so the stored
        /// containers ignore changes.
        @exclusivity(unchecked) var isReopening = false
        /// Nil for an index that is only in memory.
        @usableFromInline @exclusivity(unchecked) var store: IndexStore?
        let rebuildRequests = RebuildRequests()
        /// Whether all servers support a feature. Only addresses may depend on it, and no table.
        let offers: @Sendable (Feature) -> Bool

        init(clock: BlogClock = BlogClock(), offers: @escaping @Sendable (Feature) -> Bool = { _ in true }) {
            self.offers = offers
            self.clock = clock
            people = PeopleTable(names: facts.names, stored: personTables, followers: followers, repeated: repeated)
        }
    }
}

// MARK: - Queries

extension BlogIndex.State {
    /// - Parameter reader: nil for a visitor who is not signed in.
    package func access(for reader: Reader?) -> ReadAccess { ReadAccess(for: reader, in: self) }

    /// The access that everybody has, or every member.
    package func commonAccess(amongMembers: Bool) -> ReadAccess { ReadAccess(amongMembers: amongMembers, in: self) }

    package var audiences: Audiences { Audiences(state: self) }
    package var blocks: Blocks { Blocks(state: self) }
    package var claims: PostClaims { PostClaims(state: self) }
    package var collections: CollectionRules { CollectionRules(state: self) }
    package var conversations: Conversations { Conversations(state: self) }
    package var emoji: EmojiLookup { EmojiLookup(state: self) }
    package var eventListeners: EventListeners { EventListeners(state: self) }
    package var events: Events { Events(state: self) }
    package var federatedPosts: FederatedPosts { FederatedPosts(state: self) }
    package var follows: Follows { Follows(state: self) }
    package var groupFeeds: GroupFeeds { GroupFeeds(state: self) }
    package var groups: Groups { Groups(state: self) }
    package var hashtags: Hashtags { Hashtags(state: self) }
    package var homeTimeline: HomeTimeline { HomeTimeline(state: self) }
    package var postCandidates: PostCandidates { PostCandidates(state: self) }
    package var listTimelines: ListTimelines { ListTimelines(state: self) }
    package var listings: Listings { Listings(state: self) }
    package var mentions: Mentions { Mentions(state: self) }
    package var moves: MovedAccounts { MovedAccounts(state: self) }
    package var notificationFeed: NotificationFeed { NotificationFeed(state: self) }
    package var outsiders: Outsiders { Outsiders(state: self) }
    package var ownRecords: OwnRecords { OwnRecords(state: self) }
    package var pictureAccess: PictureAccess { PictureAccess(state: self) }
    package var pictureKeys: PictureKeys { PictureKeys(state: self) }
    package var previewCards: PreviewCards { PreviewCards(state: self) }
    package var quoteRules: QuoteRules { QuoteRules(state: self) }
    package var reactions: Reactions { Reactions(state: self) }
    package var boostRules: BoostRules { BoostRules(state: self) }
    package var replyRules: ReplyRules { ReplyRules(state: self) }
    package var reportRules: ReportRules { ReportRules(state: self) }
    package var retentionFacts: RetentionFacts { RetentionFacts(state: self) }
    package var statuses: StatusBuilder { StatusBuilder(state: self) }
    package var threads: Threads { Threads(state: self) }
    package var timelines: Timelines { Timelines(state: self) }
    package var topicLists: TopicLists { TopicLists(state: self) }
    package var endedPolls: EndedPolls { EndedPolls(state: self) }
    package var topicRules: TopicRules { TopicRules(state: self) }
    package var voteCounts: VoteCounts { VoteCounts(state: self) }
}

// MARK: - Updates

extension BlogIndex.State {
    var changeTracker: ChangeTracker { ChangeTracker(state: self) }
    var eventNotifier: EventNotifier { EventNotifier(state: self) }
    var factIndexer: FactIndexer { FactIndexer(state: self) }
    var fanOut: FanOutScheduler { FanOutScheduler(state: self) }
    var followIndexer: FollowIndexer { FollowIndexer(state: self) }
    var groupNotifier: GroupNotifier { GroupNotifier(state: self) }
    var notifier: Notifier { Notifier(state: self) }
    var postIndexer: PostIndexer { PostIndexer(state: self) }
    var recordIndexer: RecordIndexer { RecordIndexer(state: self) }
}
