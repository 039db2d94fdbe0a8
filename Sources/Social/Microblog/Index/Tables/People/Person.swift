import TupleSpace

extension BlogIndex {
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
}
