import TupleSpace

/// Follows of local accounts on their way into an index that is being loaded.
///
/// Every start reads all follows, and a large site has hundreds of thousands. Most count at once, and need none of the rules of `FollowRequests`.
/// So they are gathered, and each person gets all of theirs in one go.
struct GatheredFollows {
    private struct Follow {
        var id: UInt64
        /// The number of the other person.
        var other: Int32
    }

    /// By the number of the follower, in ascending order of their ids.
    private var follows: [[Follow]] = []

    /// - Parameter other: the number of somebody who has an account.
    mutating func add(_ id: UInt64, by person: Int32, of other: Int32) {
        while follows.count <= person { follows.append([]) }
        follows[Int(person)].append(Follow(id: id, other: other))
    }

    /// Call this after all other tuples, because these say who approves followers.
    mutating func move(to state: inout BlogIndex.State) {
        let special = state.requests.peopleWithRules.union(state.followers.hidden)
        let isPlain = state.people.map { !special.contains($0.name) }
        let isOpen = zip(isPlain, state.people).map { $0 && !$1.name.isRemote }
        var followers = [[Follow]](repeating: [], count: state.people.count)
        var rest: [(person: Int, follow: Follow)] = []
        for (person, own) in follows.enumerated() where !own.isEmpty {
            let name = state.people[person].name
            let count = state.people[person].following.count + (state.requests.asked[name]?.count ?? 0) + own.count
            let isSimple = isPlain[person] && count <= BlogLimits.follows
            var following = state.people[person].following
            if isSimple { following.reserveCapacity(count) }
            for follow in own {
                guard isSimple, isOpen[Int(follow.other)] else {
                    rest.append((person, follow))
                    continue
                }
                let other = state.facts.names[follow.other]
                if let former = following.updateValue(follow.id, forKey: other) {
                    following[other] = former
                    rest.append((person, follow))
                } else {
                    state.people[person].followed.append(follow.other)
                    followers[Int(follow.other)].append(Follow(id: follow.id, other: Int32(person)))
                }
            }
            state.people[person].following = following
        }
        for (person, all) in followers.enumerated() where !all.isEmpty { Self.add(all, of: Int32(person), to: &state) }
        for (person, follow) in rest {
            state.follow(state.facts.names[follow.other], follow.id, by: state.people[person].name, isPresent: true)
        }
        follows = []
    }

    private static func add(_ followers: [Follow], of person: Int32, to state: inout BlogIndex.State) {
        let name = state.facts.names[person]
        state.followers.add(followers.map { (state.facts.names[$0.other], $0.id) }, of: name)
        let account = state.accounts[name.key]?.id.rawValue ?? .max
        let news = followers.filter { $0.other != person && $0.id > account }.sorted { $0.id < $1.id }
        state.people[Int(person)].notifications.merge(
            news.suffix(BlogLimits.followNotifications).map { .init(id: $0.id, kind: .follow, from: $0.other) })
        state.shortenNotifications(of: Int(person))
    }
}
