import BlogModel
import BlogText
import TupleSpace

/// Hashtags as apps and other instances know them: the words that an author wrote or chose. The topic that a reply
/// inherits is no hashtag.
package struct Hashtags {
    let state: BlogIndex.State

    /// The keys that a search for a hashtag finds: those with the same `Spelling.loose` form. Topics with limited access stand alone.
    package func spellings(of key: String) -> [String] {
        guard state.topicRights[key] == nil else { return [key] }
        let bare = Spelling.loose(key)
        let accented = [
            state.topics, state.members.topics, state.federation.timeline.hashtags, state.hashtagsOutsideTimelines,
        ].flatMap {
            $0.accentedKeys(of: bare)
        }
        return Set([key, bare] + accented).filter { state.topicRights[$0] == nil }
    }

    /// Whether a reply with this topic has it from its parent. If the parent is gone, that is assumed.
    func inherits(_ key: String, from parent: TupleID) -> Bool { topicKey(of: parent) ?? key == key }

    /// Whether a local post is listed under a topic for no other reason than that its parent is.
    package func onlyInherits(_ key: String, _ id: TupleID) -> Bool {
        guard let parent = state.parent(of: id), state.federation.posts[id] == nil, topicKey(of: id) == key,
            inherits(key, from: parent.post)
        else { return false }
        let written = state.topics.keys(ofWordsIn: id) + state.members.topics.keys(ofWordsIn: id).dropFirst()
        return !written.contains(key)
    }

    /// The same for many posts. Public posts are compared by the number of their topic, which is faster than reading its key.
    private func onlyInherits(_ key: String, numbered number: TopicID?, _ id: TupleID, at header: PostHeader) -> Bool {
        guard header.topic != .notPublic else { return onlyInherits(key, id) }
        guard header.topic == number, !state.topics.hasWord(header.topic, in: id), let parent = state.parent(of: id)
        else { return false }
        return state.posts[parent.post]?.topic == number || inherits(key, from: parent.post)
    }

    /// Whether a post has a hashtag, whoever may read it.
    func hasHashtag(_ id: TupleID, _ key: String) -> Bool {
        state.topicLists.hasTopic(id, key) && !onlyInherits(key, id)
            || state.federation.timeline.hashtags.contains(id, under: key)
            || state.hashtagsOutsideTimelines.contains(id, under: key)
    }

    /// The topics under which a post is listed, except for one that it only inherits.
    package func listedHashtags(of id: TupleID, at header: PostHeader) -> [ListedTopic] {
        let listed = state.topicLists.listedTopics(of: id, at: header)
        guard let own = listed.first, onlyInherits(state.topicLists.topic(own).key, id) else { return listed }
        return Array(listed.dropFirst())
    }

    private func topicKey(of id: TupleID) -> String? {
        state.limited[id]?.topic ?? state.posts[id].map { state.topics.key(of: $0.topic) }
    }

    /// The number of posts of each list that count for a hashtag's history.
    private static let countedUses = 5_000

    package func history(of key: String, for reader: Reader?, now: WallTime) -> [(uses: Int, people: Int)] {
        var days = Array(repeating: (uses: 0, people: Set<PersonID>()), count: 7)
        let (today, access) = (now.dayNumber, state.access(for: reader))
        let start = state.clock.firstID(at: WallTime(dayNumber: today) - .days(6))
        let number = state.topics.number(ofKey: key)
        let remote = reader == nil ? nil : state.topicLists.remotePosts(under: key)
        for list in state.topicLists.localLists(under: key, for: reader.name) + [remote].compactMap({ $0 }) {
            var rest = Self.countedUses
            list.forEach(above: start, newestFirst: true) { id in
                let age = Int(today - min(today, state.clock.time(of: id).dayNumber))
                if age < days.count, let post = state.posts[id], !onlyInherits(key, numbered: number, id, at: post),
                    access.allows(id)
                {
                    days[age].uses += 1
                    days[age].people.insert(post.author)
                }
                rest -= 1
                return rest > 0
            }
        }
        return days.map { ($0.uses, $0.people.count) }
    }
}
