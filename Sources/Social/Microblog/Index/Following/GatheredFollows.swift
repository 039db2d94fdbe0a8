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
        let special = state.requests.peopleWithRules.union(state.followers.hidden)
        let isPlain = state.people.map { !special.contains($0.name) }
        let isOpen = zip(isPlain, state.people).map { $0 && !$1.name.isRemote }
        var followers = [[Follow]](repeating: [], count: state.people.count)
        var rest: [(person: PersonID, follow: Follow)] = []
        for (person, own) in zip(state.people.ids, follows) where !own.isEmpty {
            let name = state.people[person].name
            let count = state.people[person].following.count + (state.requests.asked[name]?.count ?? 0) + own.count
            let isSimple = isPlain[person.index] && count <= BlogLimits.follows
            var following = state.people[person].following
            if isSimple { following.reserveCapacity(count) }
            for follow in own {
                guard isSimple, isOpen[follow.other.index] else {
                    rest.append((person, follow))
                    continue
                }
                let other = state.facts.names[follow.other]
                if let former = following.updateValue(follow.id, forKey: other) {
                    following[other] = former
                    rest.append((person, follow))
                } else {
                    state.people[person].followed.append(follow.other)
                    followers[follow.other.index].append(Follow(id: follow.id, other: person))
                }
            }
            state.people[person].following = following
        }
        for (person, all) in zip(state.people.ids, followers) where !all.isEmpty { Self.add(all, of: person, to: state) }
        for (person, follow) in rest {
            state.followIndexer.follow(state.facts.names[follow.other], follow.id, by: state.people[person].name, isPresent: true)
        }
        follows = []
    }

    private static func add(_ followers: [Follow], of person: PersonID, to state: BlogIndex.State) {
        let name = state.facts.names[person]
        state.followers.add(followers.map { (state.facts.names[$0.other], $0.id) }, of: name)
        let account = state.accounts[name.key]?.id ?? .max
        let news = followers.filter { $0.other != person && $0.id > account }.sorted { $0.id < $1.id }
        state.people[person].notifications.merge(
            news.suffix(BlogLimits.followNotifications).map { .init(id: NotificationID($0.id), kind: .follow, from: $0.other) })
        state.notifier.shortenNotifications(of: person)
    }
}
