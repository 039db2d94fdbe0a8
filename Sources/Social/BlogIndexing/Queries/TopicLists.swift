import BlogModel
import TupleSpace

/// Finds the posts of a topic. Public, members-only and remote posts are in separate tables, so that visitors learn
/// neither the ids nor the topics of the last two. This joins them for signed-in readers.
package struct TopicLists {
    let state: BlogIndex.State

    /// The lists of the local timeline.
    func localLists(for reader: AccountName?) -> [StoredList] {
        reader == nil || state.members.posts.isEmpty ? [state.everything] : [state.everything, state.members.posts]
    }

    /// The lists of the local posts in a topic.
    package func localLists(under key: String, for reader: AccountName?) -> [StoredList] {
        [state.topics[key]?.posts, reader == nil ? nil : membersPosts(under: key)].compactMap { $0 }
    }

    func membersPosts(under key: String) -> StoredList? {
        state.members.posts.isEmpty ? nil : state.members.topics[key]?.posts
    }

    /// Whether a local post has this topic or hashtag.
    package func hasTopic(_ id: TupleID, _ name: String) -> Bool {
        state.topics.contains(id, under: name) || membersPosts(under: name)?.contains(id) ?? false
    }

    /// The newest posts of the local timeline, newest first. The reader may not be allowed to read all of them.
    package func newestLocal(_ limit: Int, for reader: AccountName?) -> ArraySlice<TupleID> {
        let lists = localLists(for: reader)
        var ids: [TupleID] = []
        ids.reserveCapacity(limit * lists.count)
        for list in lists {
            let end = ids.count + limit
            list.forEach(newestFirst: true) { id in
                ids.append(id)
                return ids.count < end
            }
        }
        if lists.count > 1 { ids.sort(by: >) }
        return ids.prefix(limit)
    }

    package func topic(named name: String, for reader: Reader?) -> TopicTable.Topic? {
        state.topics[name] ?? (reader == nil ? nil : state.members.topics[name])
    }

    /// The topics whose names begin with a text, in any spelling.
    package func topicsBeginning(with start: String, for reader: AccountName?) -> [TopicTable.Topic] {
        let others = reader == nil ? [] : state.members.topics.topics(beginningWith: start)
        return state.topics.topics(beginningWith: start) + others.filter { state.topics.number(ofKey: $0.key) == nil }
    }

    /// A listed post's topics, its own topic first.
    package func listedTopics(of id: TupleID, at header: PostHeader) -> [ListedTopic] {
        guard header.topic == .notPublic else {
            return state.topics.numbers(of: id, postedTo: header.topic).map { .public($0) }
        }
        return state.members.topics.numbers(of: id, postedTo: header.topic).dropFirst().map {
            state.topics.number(ofKey: state.members.topics.key(of: $0)).map { .public($0) } ?? .membersOnly($0)
        }
    }

    package func topic(_ listed: ListedTopic) -> TopicTable.Topic {
        switch listed {
        case .public(let id): state.topics.topic(numbered: id)
        case .membersOnly(let id): state.members.topics.topic(numbered: id)
        }
    }

    /// The remote posts with a hashtag. A topic with limited access has none.
    func remotePosts(under key: String) -> StoredList? {
        state.topicRights[key] == nil ? state.federation.timeline.hashtags[key]?.posts : nil
    }

    /// Whether a local or remote post shows under a hashtag.
    package func isUnder(_ key: String, _ id: TupleID) -> Bool {
        hasTopic(id, key) ? state.topicRules.shows(id, under: key) : remotePosts(under: key)?.contains(id) ?? false
    }

    /// Returns a test whether a reader sees any post in a topic. The name of a topic can reveal what unreadable posts are about.
    package func isKnown(to reader: Reader?) -> (TopicTable.Topic) -> Bool {
        let access = state.access(for: reader)
        return { topic in
            guard state.topicRules.isVisible(topic.key, to: reader.name) else { return false }
            var (isKnown, rest) = (false, StatusPage.lookedAt)
            for list in lists(of: topic, for: reader.name) where !isKnown {
                list.forEach(newestFirst: true) { id in
                    isKnown = access.allows(id)
                    rest = rest - 1
                    return !isKnown && rest > 0
                }
            }
            return isKnown
        }
    }

    /// Avoids looking the topic up again on a site without members-only posts.
    private func lists(of topic: TopicTable.Topic, for reader: AccountName?) -> [StoredList] {
        state.members.posts.isEmpty ? [topic.posts] : localLists(under: topic.key, for: reader)
    }

    package func summary(of topic: TopicTable.Topic, for reader: Reader?, now: WallTime) -> TopicSummary {
        var summary = TopicSummary(name: topic.name)
        let midnight = WallTime(dayNumber: now.dayNumber)
        var people: Set<PersonID> = []
        let access = state.access(for: reader)
        for list in lists(of: topic, for: reader.name) {
            summary.posts += list.count
            list.forEach(above: state.clock.firstID(at: midnight), newestFirst: true) { id in
                guard access.allows(id) else { return true }
                summary.postsToday += 1
                if let author = state.posts[id]?.author { people.insert(author) }
                return true
            }
        }
        summary.peopleToday = people.count
        // Posts in private topics may name this one, too.
        var rest = StatusPage.lookedAt
        for number in state.topicRights.privateHashtags.filter({ !state.topicRules.isVisible($0, to: reader.name) })
            .compactMap(
                state.topics.number(ofKey:))
        {
            state.topics.topic(numbered: number).posts.forEach(newestFirst: true) { id in
                if state.posts[id]?.topic == number, topic.posts.contains(id) { summary.posts -= 1 }
                rest -= 1
                return rest > 0
            }
        }
        guard reader != nil, let listed = membersPosts(under: topic.key) else { return summary }
        for key in state.topicRights.privateHashtags where !state.topicRules.isVisible(key, to: reader.name) {
            membersPosts(under: key)?.forEach(newestFirst: true) { id in
                if listed.contains(id), state.limited[id]?.topic == key { summary.posts -= 1 }
                rest -= 1
                return rest > 0
            }
        }
        return summary
    }
}
