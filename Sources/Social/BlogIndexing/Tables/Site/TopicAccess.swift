import BlogModel
import TupleSpace

/// Groups, and the rights of restricted and private topics, by topic key. An open topic has no entry.
package final class TopicAccess: IndexTable {
    @exclusivity(unchecked) private var topics: [String: TopicState] = [:]
    /// The topics in which each user has, or has had, a part, except the group of everybody.
    @exclusivity(unchecked) private var keysByUser: [AccountName: Set<String>] = [:]
    /// The keys of the private topics that admins made. Other groups have no public posts, so most queries need not visit them.
    @exclusivity(unchecked) package private(set) var privateHashtags: Set<String> = []

    package subscript(key: String) -> TopicState? { topics[key] }
    package var isEmpty: Bool { topics.isEmpty }
    package var all: Dictionary<String, TopicState>.Values { topics.values }
    package func name(ofKey key: String) -> String? { topics[key]?.spelling }
    func keys(knownTo name: AccountName) -> Set<String> { keysByUser[name] ?? [] }

    package func privateKeys(knownTo user: SignedInUser) -> [String] {
        privateHashtags.filter { topics[$0].map { $0.mayPost(user) || $0.isKnown(to: user.name) } ?? false }
    }

    /// Applies a tuple of `BlogSpaces.topics`.
    /// - Returns: the key of the topic whose rights may have changed, whether it was private before, and the tuple's content.
    func change(_ fields: [Value], _ id: TupleID, isPresent: Bool) -> (
        key: String, wasPrivate: Bool, row: TopicRight.Row
    )? {
        guard let row = TopicRight.Row(fields.compactMap(\.text)) else { return nil }
        let group = GroupID(topic: row.topic)
        let key = group.topic
        // The entry leaves the table, so that its members are not copied.
        var topic = topics.removeValue(forKey: key) ?? TopicState(group)
        let wasPrivate = topic.isPrivate
        topic.apply(fields, id, isPresent: isPresent)
        if !topic.isEmpty { topics[key] = topic }
        if topic.isPrivate, group.isHashtag { privateHashtags.insert(key) } else { privateHashtags.remove(key) }
        if let user = row.user.map({ AccountName($0) }), group != .everybody {
            if topic.isKnown(to: user) {
                keysByUser[user, default: []].insert(key)
            } else {
                keysByUser[user]?.remove(key)
            }
            if keysByUser[user]?.isEmpty == true { keysByUser[user] = nil }
        }
        return (key, wasPrivate, row)
    }
}
