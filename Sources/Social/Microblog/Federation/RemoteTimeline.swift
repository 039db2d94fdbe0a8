import TupleSpace

/// The public remote posts, and their hashtags. Only signed-in users get them, so they are apart from the local topics.
struct RemoteTimeline: Sendable {
    private(set) var posts = IDList()
    private(set) var hashtags = TopicTable()

    mutating func insert(_ post: UInt64, under words: some Sequence<String>) {
        posts.insert(post)
        for word in words { hashtags.insert(post, underWord: word) }
    }

    mutating func remove(_ post: UInt64) {
        posts.remove(post)
        hashtags.remove(wordsOf: post)
    }
}

extension BlogIndex.State {
    /// The remote posts with a hashtag. A topic with limited access has none.
    func remotePosts(under key: String) -> IDList? {
        topicRights[key] == nil ? federation.timeline.hashtags[key]?.posts : nil
    }

    /// Whether a local or remote post shows under a hashtag.
    func isUnder(_ key: String, _ id: UInt64) -> Bool {
        hasTopic(id, key) ? shows(id, under: key) : remotePosts(under: key)?.contains(id) ?? false
    }

}
