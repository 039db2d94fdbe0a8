import TupleSpace

/// The site's access, and the members-only posts that timelines show.
///
/// These posts have their own lists, so that visitors learn neither their ids nor the names of their topics.
struct MembersTable {
    private let ids = StoredLists()
    /// A post's own topic is its first word here.
    private(set) var topics = TopicTable()
    private var choice = Latest<SiteAccess>()

    var posts: StoredList { ids.list() }
    var access: SiteAccess { choice.value ?? .open }

    mutating func insert(_ post: TupleID, under words: [String]) {
        ids.set(post, isPresent: true)
        for word in words { topics.insert(post, underWord: word) }
    }

    mutating func remove(_ post: TupleID) {
        ids.set(post, isPresent: false)
        topics.remove(wordsOf: post)
    }

    mutating func set(_ new: SiteAccess, _ id: TupleID, isPresent: Bool) {
        choice.apply(new, id, isPresent: isPresent)
    }
}

/// Joins public and members-only posts for signed-in readers.
extension BlogIndex.State {
    /// The lists of the local timeline.
    func localLists(for reader: AccountName?) -> [StoredList] {
        reader == nil || members.posts.isEmpty ? [everything] : [everything, members.posts]
    }

    /// The lists of the local posts in a topic.
    func localLists(under key: String, for reader: AccountName?) -> [StoredList] {
        [topics[key]?.posts, reader == nil ? nil : membersPosts(under: key)].compactMap { $0 }
    }

    func membersPosts(under key: String) -> StoredList? { members.posts.isEmpty ? nil : members.topics[key]?.posts }

    /// Whether a local post has this topic or hashtag.
    func hasTopic(_ id: TupleID, _ name: String) -> Bool {
        topics.contains(id, under: name) || membersPosts(under: name)?.contains(id) ?? false
    }

    /// The newest posts of the local timeline, newest first. The reader may not be allowed to read all of them.
    func newestLocal(_ limit: Int, for reader: AccountName?) -> ArraySlice<TupleID> {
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

    func topic(named name: String, for reader: Reader?) -> TopicTable.Topic? {
        topics[name] ?? (reader == nil ? nil : members.topics[name])
    }

    /// The topics whose keys begin with a text.
    func topicsBeginning(with start: String, for reader: AccountName?) -> [TopicTable.Topic] {
        let others = reader == nil ? [] : members.topics.topics(beginningWith: start)
        return topics.topics(beginningWith: start) + others.filter { topics.number(ofKey: $0.key) == nil }
    }

    /// A listed post's topics, its own topic first.
    func listedTopics(of id: TupleID, at header: PostTable.Place) -> [ListedTopic] {
        guard header.topic == .notPublic else { return topics.numbers(of: id, postedTo: header.topic).map { .public($0) } }
        return members.topics.numbers(of: id, postedTo: header.topic).dropFirst().map {
            topics.number(ofKey: members.topics.key(of: $0)).map { .public($0) } ?? .membersOnly($0)
        }
    }

    func topic(_ listed: ListedTopic) -> TopicTable.Topic {
        switch listed {
        case .public(let id): topics.topic(numbered: id)
        case .membersOnly(let id): members.topics.topic(numbered: id)
        }
    }
}
