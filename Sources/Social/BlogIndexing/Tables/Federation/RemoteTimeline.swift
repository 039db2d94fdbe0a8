import TupleSpace

/// The public remote posts, and their hashtags. Only signed-in users get them, so they are apart from the local topics.
package struct RemoteTimeline {
    private let ids = StoredLists()
    let hashtags = TopicTable()

    package var posts: StoredList { ids.list() }

    func insert(_ post: TupleID, under words: some Sequence<String>) {
        ids.set(post, isPresent: true)
        for word in words { hashtags.insert(post, underWord: word) }
    }

    func remove(_ post: TupleID) {
        ids.set(post, isPresent: false)
        hashtags.remove(wordsOf: post)
    }
}
