import Federation
import TupleSpace

/// The numbers that a profile shows to everybody.
package struct AccountCounts: Equatable, Sendable {
    package var posts = 0
    package var following = 0
    package var followers = 0
    package var lastPost: TupleID?
}

extension AccountService {
    package func counts(of name: AccountName) -> AccountCounts {
        index.read { state in
            var counts = state.statuses.counts(of: name)
            // A remote account's own instance knows more.
            if let totals = state.federation.actors[name]?.survey?.totals, totals.count == 3 {
                (counts.followers, counts.following) = (
                    max(counts.followers, totals[0]), max(counts.following, totals[1])
                )
                counts.posts = max(counts.posts, totals[2])
            }
            return counts
        }
    }
}
