import BlogIndexing
import BlogModel
import BlogStore

package enum SuggestionReason: Sendable {
    /// People whom the user follows also follow this account.
    case friends
    /// The account posted recently.
    case active
}

package enum DirectoryOrder: String, Sendable {
    case active, new
}

/// Suggestions of people and posts, from what others do.
extension TimelineService {
    package func suggestions(for name: AccountName, limit: Int) -> [(account: Account, reason: SuggestionReason)] {
        index.read { state in
            let isNew = Discovery(state: state).isSuggested(to: name)
            let friends = Discovery(state: state).followed(byFriendsOf: name).filter(isNew)
            let known = Set(friends)
            let others = Discovery(state: state).lastToPost(for: .member(name)).filter {
                isNew($0) && !known.contains($0)
            }
            let all = friends.map { ($0, SuggestionReason.friends) } + others.map { ($0, .active) }
            return all.prefix(limit).map { (state.author($0.0), $0.1) }
        }
    }

    /// The directory of people who want to be found. Those who posted or joined last come first.
    package func directory(_ order: DirectoryOrder, limit: Int, offset: Int, for reader: Reader?) -> [Account] {
        let active =
            order == .new
            ? []
            : index.read {
                Discovery(state: $0).lastToPost(for: reader).filter(Discovery(state: $0).isInDirectory(for: reader))
            }
        var others: [Account] = []
        if active.count < limit + offset {
            // This looks at all accounts, so do it without holding the index's lock.
            let known = Set(active)
            others = index.read(\.accounts.all).filter { !known.contains($0.name) }.sorted { $0.id > $1.id }
        }
        return index.read { state in
            let more = others.lazy.map(\.name).filter(Discovery(state: state).isInDirectory(for: reader))
            let names = active + more.prefix(max(0, limit + offset - active.count))
            return names.dropFirst(offset).prefix(limit).map(state.author)
        }
    }

    /// The followers of `other` whom the user follows.
    package func familiarFollowers(of other: AccountName, for name: AccountName) -> [Account] {
        index.read { state in
            guard state.listings.seesFollows(of: other, .member(name)), let followers = state.followers[other] else {
                return []
            }
            let (following, isSeen) = (state.people.followed(by: name), state.listings.isSeen(by: .member(name)))
            let found = following.filter { follower, _ in
                followers[follower] != nil && isSeen(follower)
                    && state.listings.seesFollows(of: follower, .member(name))
            }
            return state.newestFirst(found).prefix(80).map(state.author)
        }
    }

    /// The topics of the newest posts. Those that most people write about come first.
    /// - Parameter isNew: whether to leave out topics that the reader follows.
    package func popularTopics(
        isNew: Bool = false, limit: Int, offset: Int = 0, for reader: Reader?
    ) -> [TopicSummary] {
        let now = clock.now
        return index.read { state in
            let followed = isNew ? reader.name.flatMap(state.person)?.topics ?? [:] : [:]
            return Discovery(state: state).popularTopics(for: reader).filter { followed[$0.key] == nil }.dropFirst(
                offset
            ).prefix(limit)
                .map { state.topicLists.summary(of: $0, for: reader, now: now) }
        }
    }

    /// Those of the newest posts that most people liked, boosted or replied to.
    package func popular(limit: Int, offset: Int, for reader: Reader?) async throws -> [Status] {
        guard index.isServing else { throw BlogError.reading }
        let ids = index.read { Discovery(state: $0).popular(for: reader) }.dropFirst(offset).prefix(limit)
        return try await statuses(Array(ids), for: reader).filter { !$0.isHidden(in: .public) }
    }
}
