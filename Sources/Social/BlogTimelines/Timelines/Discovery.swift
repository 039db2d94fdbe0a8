import BlogIndexing
import BlogModel
import TupleSpace

/// Finds people, topics and posts to suggest. It examines only the newest posts and a sample of the follows.
struct Discovery {
    let state: BlogIndex.State

    /// The numbers of newest posts, of followed people, and of people whom each of these follows that are examined. A part of very many is enough.
    private static let lookedAt = 1_000

    private static let friends = 50

    private static let followedByFriend = 500

    /// Returns a test of whether a person may be suggested to a user, who neither follows nor mutes them, nor has turned them down.
    func isSuggested(to name: AccountName) -> (AccountName) -> Bool {
        let person = state.person(name)
        let personal = state.personal[name]
        let isSeen = state.listings.isSeen(by: .member(name))
        return { other in
            other != name && person?.follows(other) != true && person?.mutes(other) != true && isSeen(other)
                && !state.requests.hasAsked(name, toFollow: other) && state.accounts.isActive(other)
                && state.preferences(of: other).isDiscoverable && !state.isLimited(other)
                && !(personal?.followOptions[other]?.followOptions.isNotSuggested ?? false)
        }
    }

    /// The people whom the user's friends follow. Those with the most friends among their followers come first.
    func followed(byFriendsOf name: AccountName) -> [AccountName] {
        var counts: [AccountName: Int] = [:]
        for friend in state.newestFirst(state.people.followed(by: name)).prefix(Self.friends)
        where state.listings.seesFollows(of: friend, .member(name)) {
            for other in state.people.followed(by: friend).keys.prefix(Self.followedByFriend) {
                counts[other, default: 0] += 1
            }
        }
        return counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
    }

    /// Returns a test of whether the reader finds a person in the directory.
    func isInDirectory(for reader: Reader?) -> (AccountName) -> Bool {
        let isSeen = state.listings.isSeen(by: reader)
        return {
            isSeen($0) && state.author($0).standing == .active && state.preferences(of: $0).isDiscoverable
                && !state.isLimited($0)
        }
    }

    /// The authors of the newest posts that the reader may know of, without duplicates.
    func lastToPost(for reader: Reader?) -> [AccountName] {
        var (names, known) = ([AccountName](), Set<AccountName>())
        let access = state.access(for: reader)
        for id in state.topicLists.newestLocal(Self.lookedAt, for: reader.name) {
            if access.allows(id), let author = state.author(ofPost: id), known.insert(author).inserted {
                names.append(author)
            }
        }
        return names
    }

    func popularTopics(for reader: Reader?) -> [TopicTable.Topic] {
        var (people, newest) = ([ListedTopic: Set<PersonID>](), [ListedTopic]())
        let isListed = state.listings.isListed(for: reader)
        for id in state.topicLists.newestLocal(Self.lookedAt, for: reader.name) {
            guard isListed(id), let header = state.posts[id] else { continue }
            for topic in state.hashtags.listedHashtags(of: id, at: header)
            where state.topicRights.isEmpty || state.topicRules.shows(id, under: state.topicLists.topic(topic).key) {
                if people[topic] == nil { newest.append(topic) }
                people[topic, default: []].insert(header.author)
            }
        }
        return newest.enumerated().map {
            (offset: $0, people: people[$1]?.count ?? 0, topic: state.topicLists.topic($1))
        }
        // Most posts name no topic. They are in `general`, which is none that people choose.
        .filter { $0.topic.name != PostTopic.none.text && state.topicRules.isVisible($0.topic.key, to: reader.name) }
        .sorted { ($1.people, $0.offset) < ($0.people, $1.offset) }.map(\.topic)
    }

    func popular(for reader: Reader?) -> [TupleID] {
        var found: [(id: TupleID, count: Int)] = []
        let isListed = state.listings.isListed(for: reader)
        for id in state.topicLists.newestLocal(Self.lookedAt, for: reader.name) {
            if isListed(id), let author = state.author(ofPost: id), state.preferences(of: author).isDiscoverable {
                let counts = [.boost, .favourite, .reply].map { state.marks.count($0, on: id) }
                found.append((id, counts.reduce(0, +)))
            }
        }
        return found.sorted { ($0.count, $0.id) > ($1.count, $1.id) }.map(\.id)
    }
}
