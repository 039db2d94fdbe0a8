import TupleSpace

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
            let isNew = state.isSuggested(to: name)
            let friends = state.followed(byFriendsOf: name).filter(isNew)
            let known = Set(friends)
            let others = state.lastToPost(for: .member(name)).filter { isNew($0) && !known.contains($0) }
            let all = friends.map { ($0, SuggestionReason.friends) } + others.map { ($0, .active) }
            return all.prefix(limit).map { (state.author($0.0), $0.1) }
        }
    }

    /// The directory of people who want to be found. Those who posted or joined last come first.
    package func directory(_ order: DirectoryOrder, limit: Int, offset: Int, for reader: Reader?) -> [Account] {
        let active =
            order == .new ? [] : index.read { $0.lastToPost(for: reader).filter($0.isInDirectory(for: reader)) }
        var others: [Account] = []
        if active.count < limit + offset {
            // This looks at all accounts, so do it without holding the index's lock.
            let known = Set(active)
            others = index.read(\.accounts.byKey).values.filter { !known.contains($0.name) }.sorted { $0.id > $1.id }
        }
        return index.read { state in
            let more = others.lazy.map(\.name).filter(state.isInDirectory(for: reader))
            let names = active + more.prefix(max(0, limit + offset - active.count))
            return names.dropFirst(offset).prefix(limit).map(state.author)
        }
    }

    /// The followers of `other` whom the user follows.
    package func familiarFollowers(of other: AccountName, for name: AccountName) -> [Account] {
        index.read { state in
            guard state.seesFollows(of: other, .member(name)), let followers = state.followers[other] else { return [] }
            let (following, isSeen) = (state.person(name)?.following ?? [:], state.isSeen(by: .member(name)))
            let found = following.filter { follower, _ in
                followers[follower] != nil && isSeen(follower) && state.seesFollows(of: follower, .member(name))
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
            return state.popularTopics(for: reader).filter { followed[$0.key] == nil }.dropFirst(offset).prefix(limit)
                .map { state.summary(of: $0, for: reader, now: now) }
        }
    }

    /// Those of the newest posts that most people liked, boosted or replied to.
    package func popular(limit: Int, offset: Int, for reader: Reader?) async throws -> [Status] {
        guard index.isServing else { throw BlogError.reading }
        let ids = index.read { $0.popular(for: reader) }.dropFirst(offset).prefix(limit)
        return try await statuses(Array(ids), for: reader).filter { !$0.isHidden(in: .public) }
    }
}

extension BlogIndex.State {
    /// The numbers of newest posts, of followed people, and of people whom each of these follows that are examined. A part of very many is enough.
    private static let lookedAt = 1_000
    private static let friends = 50
    private static let followedByFriend = 500

    /// Returns a test of whether a person may be suggested to a user, who neither follows nor mutes them, nor has turned them down.
    fileprivate func isSuggested(to name: AccountName) -> (AccountName) -> Bool {
        let person = person(name)
        let personal = personal[name]
        let isSeen = isSeen(by: .member(name))
        return { other in
            other != name && person?.following[other] == nil && person?.muted[other] == nil && isSeen(other)
                && !hasAsked(name, toFollow: other) && accounts[other.key]?.standing == .active
                && preferences(of: other).isDiscoverable && !isLimited(other)
                && !(personal?.followOptions[other]?.followOptions.isNotSuggested ?? false)
        }
    }

    /// The people whom the user's friends follow. Those with the most friends among their followers come first.
    fileprivate func followed(byFriendsOf name: AccountName) -> [AccountName] {
        var counts: [AccountName: Int] = [:]
        for friend in newestFirst(person(name)?.following).prefix(Self.friends)
        where seesFollows(of: friend, .member(name)) {
            for other in (person(friend)?.following ?? [:]).keys.prefix(Self.followedByFriend) {
                counts[other, default: 0] += 1
            }
        }
        return counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
    }

    /// Returns a test of whether the reader finds a person in the directory.
    fileprivate func isInDirectory(for reader: Reader?) -> (AccountName) -> Bool {
        let isSeen = isSeen(by: reader)
        return { isSeen($0) && author($0).standing == .active && preferences(of: $0).isDiscoverable && !isLimited($0) }
    }

    /// The authors of the newest posts that the reader may know of, without duplicates.
    fileprivate func lastToPost(for reader: Reader?) -> [AccountName] {
        var (names, known) = ([AccountName](), Set<AccountName>())
        let canRead = canRead(reader)
        for id in newestLocal(Self.lookedAt, for: reader.name) {
            if canRead(id), let author = author(ofPost: id), known.insert(author).inserted { names.append(author) }
        }
        return names
    }

    fileprivate func popularTopics(for reader: Reader?) -> [TopicTable.Topic] {
        var (people, newest) = ([ListedTopic: Set<PersonID>](), [ListedTopic]())
        let isListed = isListed(for: reader)
        for id in newestLocal(Self.lookedAt, for: reader.name) {
            guard isListed(id), let place = posts[id] else { continue }
            for number in listedHashtags(of: id, at: place)
            where topicRights.isEmpty || shows(id, under: topic(number).key) {
                if people[number] == nil { newest.append(number) }
                people[number, default: []].insert(place.author)
            }
        }
        return newest.enumerated().map { (place: $0, people: people[$1]?.count ?? 0, topic: topic($1)) }
            // Most posts name no topic. They are in `general`, which is none that people choose.
            .filter { $0.topic.name != Post.noTopic && isVisible($0.topic.key, to: reader.name) }
            .sorted { ($1.people, $0.place) < ($0.people, $1.place) }.map(\.topic)
    }

    fileprivate func popular(for reader: Reader?) -> [TupleID] {
        var found: [(id: TupleID, count: Int)] = []
        let isListed = isListed(for: reader)
        for id in newestLocal(Self.lookedAt, for: reader.name) {
            if isListed(id), let author = author(ofPost: id), preferences(of: author).isDiscoverable {
                let counts = [.boost, .favourite, .answer].map { marks.count($0, on: id) }
                found.append((id, counts.reduce(0, +)))
            }
        }
        return found.sorted { ($0.count, $0.id) > ($1.count, $1.id) }.map(\.id)
    }
}
