import BlogModel
import TupleSpace

/// Follows of local accounts on their way into an index that is being loaded.
///
/// Every start reads all follows, and a large site has hundreds of thousands. Most count at once, and need none of the rules of `FollowRequests`.
/// So they are gathered, and each person gets all of theirs in one go.
struct GatheredFollows {
    private struct Follow {
        var id: TupleID
        /// The number of the other person.
        var other: PersonID
    }

    /// By the number of the follower, in ascending order of their ids.
    private var follows: [[Follow]] = []

    /// - Parameter other: the number of somebody who has an account.
    mutating func add(_ id: TupleID, by person: PersonID, of other: PersonID) {
        while follows.count <= person.index { follows.append([]) }
        follows[person.index].append(Follow(id: id, other: other))
    }

    /// Call this after all other tuples, because these say who approves followers.
    mutating func move(to state: BlogIndex.State) {
        let special = state.requests.peopleWithRules
        let isPlain = state.people.all.map { !special.contains($0.name) && !state.followers.isHidden($0.name) }
        let isOpen = zip(isPlain, state.people.all).map { $0 && !$1.name.isRemote }
        var followers = [[Follow]](repeating: [], count: state.people.count)
        var rest: [(person: PersonID, follow: Follow)] = []
        for (person, own) in zip(state.people.ids, follows) where !own.isEmpty {
            let name = state.people.name(of: person)
            let count = state.people[person].following.count + state.requests.asked(by: name).count + own.count
            let isSimple = isPlain[person.index] && count <= BlogLimits.follows
            if isSimple { state.people.reserveFollows(count, by: person) }
            for follow in own {
                if isSimple, isOpen[follow.other.index],
                    state.people.load(follow: follow.id, of: follow.other, by: person)
                {
                    followers[follow.other.index].append(Follow(id: follow.id, other: person))
                } else {
                    rest.append((person, follow))
                }
            }
        }
        for (person, all) in zip(state.people.ids, followers) where !all.isEmpty {
            Self.add(all, of: person, to: state)
        }
        for (person, follow) in rest {
            state.followIndexer.follow(
                state.facts.names[follow.other], follow.id, by: state.people.name(of: person), isPresent: true)
        }
        follows = []
    }

    private static func add(_ followers: [Follow], of person: PersonID, to state: BlogIndex.State) {
        let name = state.facts.names[person]
        state.followers.add(followers.map { (state.facts.names[$0.other], $0.id) }, of: name)
        let account = state.accounts[name.key]?.id ?? .max
        let news = followers.filter { $0.other != person && $0.id > account }.sorted { $0.id < $1.id }
        state.people.changeNotifications(of: person) { list in
            list.merge(
                news.suffix(BlogLimits.followNotifications).map {
                    .init(id: NotificationID($0.id), kind: .follow, from: $0.other)
                })
        }
        state.notifier.shortenNotifications(of: person)
    }
}
