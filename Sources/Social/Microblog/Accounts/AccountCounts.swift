import Federation
import TupleSpace

/// The numbers that a profile shows to everybody.
package struct AccountCounts: Equatable, Sendable {
    package var posts = 0
    package var following = 0
    package var followers = 0
    package var lastPost: TupleID?
}

extension BlogIndex.State {
    func counts(of name: AccountName) -> AccountCounts {
        let hidden = followers.hiddenCounts[name] ?? (0, 0)
        var counts = AccountCounts(followers: (followers[name]?.count ?? 0) - hidden.followers)
        guard let number = numbers[name] else { return counts }
        // Do not copy the person out of the array: the record is large.
        counts.posts = people[number].posts.count - people[number].closedPosts
        counts.following = people[number].following.count - hidden.following
        counts.lastPost = newestForAll(by: number)
        return counts
    }
}

extension AccountService {
    package func counts(of name: AccountName) -> AccountCounts {
        index.read { state in
            var counts = state.counts(of: name)
            // A remote account's own instance knows more.
            if let totals = state.federation.people[name]?.account.remote?.survey?.totals, totals.count == 3 {
                (counts.followers, counts.following) = (
                    max(counts.followers, totals[0]), max(counts.following, totals[1])
                )
                counts.posts = max(counts.posts, totals[2])
            }
            return counts
        }
    }
}
