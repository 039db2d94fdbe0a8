/// The followers of each user. Follows that do not count yet are in `FollowRequests`.
struct FollowerTable: Sendable {
    private var followers: [AccountName: [AccountName: UInt64]] = [:]
    /// By author, the users who want a notification of each new post, each with the id after which they want it.
    private(set) var watchers: [AccountName: [AccountName: UInt64]] = [:]

    /// The followers of a user, each with the id of the tuple; nil if there are none. The followed user need not exist.
    subscript(followed: AccountName) -> [AccountName: UInt64]? { followers[followed] }

    /// The users who have followers.
    var followed: some Collection<AccountName> { followers.keys }

    /// - Parameter id: the id of the follow's tuple; nil removes the follower.
    mutating func set(follower: AccountName, of followed: AccountName, to id: UInt64?) {
        Self.set(follower, of: followed, to: id, in: &followers)
    }

    /// - Parameter id: the id after which the watcher wants notifications; nil removes the watcher.
    mutating func set(watcher: AccountName, of author: AccountName, since id: UInt64?) {
        Self.set(watcher, of: author, to: id, in: &watchers)
    }

    private static func set(
        _ name: AccountName, of other: AccountName, to id: UInt64?, in table: inout [AccountName: [AccountName: UInt64]]
    ) {
        table[other, default: [:]][name] = id
        if table[other]?.isEmpty ?? false { table[other] = nil }
    }
}
