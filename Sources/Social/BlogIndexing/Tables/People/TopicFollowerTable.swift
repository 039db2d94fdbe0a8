import BlogModel
import BlogText

/// The followers of each topic. `PeopleTable` has the other direction, and changes both.
final class TopicFollowerTable: IndexTable {
    /// One person can follow several spellings of a topic.
    private struct Follow: Hashable {
        var follower: AccountName
        var key: String
    }

    /// By the `Spelling.loose` form of the topic's key. No set is empty.
    @exclusivity(unchecked) private var follows: [String: Set<Follow>] = [:]

    var isEmpty: Bool { follows.isEmpty }

    /// The people who follow a topic in any spelling. A name may come several times.
    func names(of key: String) -> some Collection<AccountName> {
        (follows[Spelling.loose(key)] ?? []).lazy.map(\.follower)
    }

    func set(follower: AccountName, of key: String, isPresent: Bool) {
        let (bare, follow) = (Spelling.loose(key), Follow(follower: follower, key: key))
        if isPresent {
            follows[bare, default: []].insert(follow)
        } else {
            follows[bare]?.remove(follow)
            if follows[bare]?.isEmpty == true { follows[bare] = nil }
        }
    }
}
