import BlogModel
import TupleSpace

extension BlogIndex {
    /// A user who has an account, wrote a post, or is named in a tuple.
    ///
    /// This is a row of `PeopleTable`, which hands out only copies. A copy is valid within one read of the index.
    package struct Person {
        package internal(set) var name: AccountName
        package internal(set) var posts = StoredList.empty
        /// The number of `posts` that not everybody may read.
        package internal(set) var closedPosts = 0
        /// The number of `posts` that were not written for visitors, whatever their topic is now.
        var unpublishedPosts = 0
        package internal(set) var boosts = StoredList.empty
        /// Direct posts that this user wrote or received.
        package internal(set) var directs = StoredList.empty
        package internal(set) var favourites = StoredList.empty
        package internal(set) var bookmarks = StoredList.empty
        /// The followed names, each with the id of the tuple.
        package internal(set) var following: [AccountName: TupleID] = [:]
        /// The numbers of the names in `following` that have one. The home timeline reads all of them.
        var followed: [PersonID] = []
        package internal(set) var muted: [AccountName: TupleID] = [:]
        package internal(set) var blocked: [AccountName: TupleID] = [:]
        package internal(set) var blockedHosts = BlockedHosts()
        package internal(set) var topics: [String: TupleID] = [:]
        package internal(set) var notifications = NotificationList()
        package internal(set) var clearedUpTo: NotificationID = .zero
        var dismissed: Set<NotificationID> = []
        /// By tuple id.
        package internal(set) var records: [PersonalRecord.Kind: [TupleID: PersonalRecord]] = [:]
        package internal(set) var attention = Attention()

        package func follows(_ other: AccountName) -> Bool { following[other] != nil }
        package func mutes(_ other: AccountName) -> Bool { muted[other] != nil }
        package func blocks(_ other: AccountName) -> Bool { blocked[other] != nil }
    }
}
