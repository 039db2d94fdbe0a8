import BlogIndexing
import BlogModel
import BlogText
import Localization

/// Refuses a post whose readers depend on whether a sign is markup or part of a name.
enum UnclearNames {
    static func check(_ post: Post, _ details: PostDetails, by user: SignedInUser, in index: BlogIndex)
        throws(BlogError)
    {
        guard !post.isBackfilled, post.visibility.isClosed || index.read({ !$0.topicRights.isEmpty }) else { return }
        for part in details.otherReadings(of: post.message) {
            switch part {
            case .mention(let name) where post.visibility.isClosed:
                if index.read({ $0.accounts[AccountName(name).key] != nil }) { throw refusal("@\(name)") }
            case .hashtag(let word):
                let key = TopicTable.key(String(word))
                // Outsiders must not learn that the topic exists.
                guard let rights = index.read({ $0.topicRights[key] }),
                    rights.mayPost(user) || rights.readers.contains(user.name)
                else { continue }
                if rights.isPrivate, key != TopicTable.key(post.topic) { throw refusal("#\(word)") }
            default: continue
            }
        }
    }

    private static func refusal(_ name: String) -> BlogError {
        BlogError(.invalid, "It is not clear whether you mean \(name). Remove the formatting in and around that name.")
    }
}
