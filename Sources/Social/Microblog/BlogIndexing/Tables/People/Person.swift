import TupleSpace

extension BlogIndex {
    /// A user who has an account, wrote a post, or is named in a tuple.
    ///
    /// This is a row of `PeopleTable`, which hands out only copies. A copy is valid within one read of the index.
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
        /// The numbers of the names in `following` that have one. The home timeline reads all of them.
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

        func follows(_ other: AccountName) -> Bool { following[other] != nil }
        func mutes(_ other: AccountName) -> Bool { muted[other] != nil }
        func blocks(_ other: AccountName) -> Bool { blocked[other] != nil }
    }
}
