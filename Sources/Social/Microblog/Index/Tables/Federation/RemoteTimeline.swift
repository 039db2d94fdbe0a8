import TupleSpace

/// The public remote posts, and their hashtags. Only signed-in users get them, so they are apart from the local topics.
struct RemoteTimeline {
    private let ids = StoredLists()
    private(set) var hashtags = TopicTable()

    var posts: StoredList { ids.list() }

    mutating func insert(_ post: TupleID, under words: some Sequence<String>) {
        ids.set(post, isPresent: true)
        for word in words { hashtags.insert(post, underWord: word) }
    }

    mutating func remove(_ post: TupleID) {
        ids.set(post, isPresent: false)
        hashtags.remove(wordsOf: post)
    }
}

extension BlogIndex.State {
    /// The remote posts with a hashtag. A topic with limited access has none.
    func remotePosts(under key: String) -> StoredList? {
        topicRights[key] == nil ? federation.timeline.hashtags[key]?.posts : nil
    }

    /// Whether a local or remote post shows under a hashtag.
    func isUnder(_ key: String, _ id: TupleID) -> Bool {
        hasTopic(id, key) ? shows(id, under: key) : remotePosts(under: key)?.contains(id) ?? false
    }

}
