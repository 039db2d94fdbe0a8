import BlogModel
import TupleSpace

/// The followers of each user. Follows that do not count yet are in `FollowRequests`.
///
/// `PeopleTable` has the other direction, and its `setFollow` changes both. No inner dictionary is empty.
package final class FollowerTable: IndexTable {
    @exclusivity(unchecked) private var followers: [AccountName: [AccountName: TupleID]] = [:]
    /// By author.
    @exclusivity(unchecked) private var watchers: [AccountName: [AccountName: TupleID]] = [:]

    /// The remote actors whom lists of followers leave out.
    @exclusivity(unchecked) private var hidden: Set<AccountName> = []
    /// For each user, the number of hidden followers, and of hidden actors whom the user follows. Each post on a timeline
    /// has its author's numbers, so they are not counted there.
    @exclusivity(unchecked) private var hiddenCounts: [AccountName: (followers: Int, following: Int)] = [:]

    /// The followers of a user, each with the id of the tuple; nil if there are none. The followed user need not exist.
    package subscript(followed: AccountName) -> [AccountName: TupleID]? { followers[followed] }

    package func names(of followed: AccountName) -> Dictionary<AccountName, TupleID>.Keys {
        (followers[followed] ?? [:]).keys
    }
    func follow(of followed: AccountName, by follower: AccountName) -> TupleID? { followers[followed]?[follower] }
    package func contains(_ follower: AccountName, of followed: AccountName) -> Bool {
        followers[followed]?[follower] != nil
    }

    /// The users who want a notification of each new post, each with the id after which they want it.
    package func watchers(of author: AccountName) -> [AccountName: TupleID] { watchers[author] ?? [:] }

    func isHidden(_ name: AccountName) -> Bool { hidden.contains(name) }
    func hiddenCounts(of name: AccountName) -> (followers: Int, following: Int) { hiddenCounts[name] ?? (0, 0) }

    /// The users who have followers.
    var followed: some Collection<AccountName> { followers.keys }

    /// - Parameter id: the id of the follow's tuple; nil removes the follower.
    func set(follower: AccountName, of followed: AccountName, to id: TupleID?) {
        if !hidden.isEmpty, (followers[followed]?[follower] == nil) != (id == nil) {
            let step = id == nil ? -1 : 1
            if hidden.contains(follower) { countHidden(of: followed, followers: step) }
            if hidden.contains(followed) { countHidden(of: follower, following: step) }
        }
        Self.set(follower, of: followed, to: id, in: &followers)
    }

    /// Adds the first followers of a user. None of these people may be hidden.
    func add(_ new: [(follower: AccountName, id: TupleID)], of followed: AccountName) {
        var all = [AccountName: TupleID](minimumCapacity: new.count)
        for (follower, id) in new { all[follower] = id }
        followers[followed] = all
    }

    /// - Parameter following: the users whom the actor follows.
    func setHidden(_ name: AccountName, _ isHidden: Bool, following: some Sequence<AccountName>) {
        guard isHidden ? hidden.insert(name).inserted : hidden.remove(name) != nil else { return }
        let step = isHidden ? 1 : -1
        for other in following { countHidden(of: other, followers: step) }
        for other in (followers[name] ?? [:]).keys { countHidden(of: other, following: step) }
    }

    private func countHidden(of name: AccountName, followers: Int = 0, following: Int = 0) {
        let old = hiddenCounts(of: name)
        let new = (old.followers + followers, old.following + following)
        hiddenCounts[name] = new == (0, 0) ? nil : new
    }

    /// - Parameter id: the id after which the watcher wants notifications; nil removes the watcher.
    func set(watcher: AccountName, of author: AccountName, since id: TupleID?) {
        Self.set(watcher, of: author, to: id, in: &watchers)
    }

    private static func set(
        _ name: AccountName, of other: AccountName, to id: TupleID?,
        in table: inout [AccountName: [AccountName: TupleID]]
    ) {
        table[other, default: [:]][name] = id
        if table[other]?.isEmpty ?? false { table[other] = nil }
    }
}
