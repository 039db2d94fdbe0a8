import BlogIndexing
import BlogModel
import BlogText
import Localization
import RichText

/// Refuses a post whose readers depend on whether a sign is markup or part of a name.
enum UnclearNames {
    static func check(_ post: Post, by user: SignedInUser, in index: BlogIndex)
        throws(BlogError)
    {
        guard !post.isBackfilled, post.visibility.isClosed || index.read({ !$0.topicRights.isEmpty }) else { return }
        for part in post.details.otherReadings(of: post.message) + unmarkedHashtags(in: post.message, post.details) {
            switch part {
            case .mention(let name) where post.visibility.isClosed:
                if index.read({ $0.accounts[AccountName(name).key] != nil }) { throw refusal("@\(name)") }
            case .hashtag(let word):
                let key = TopicTable.key(String(word))
                // Outsiders must not learn that the topic exists.
                guard let rights = index.read({ $0.topicRights[key] }),
                    rights.mayPost(user) || rights.isKnown(to: user.name)
                else { continue }
                if rights.isPrivate, key != post.topic.key { throw refusal("#\(word)") }
            default: continue
            }
        }
    }

    /// The words that look like hashtags but are none: `#crew` in `#tea#crew`, `#tea/#crew` and `[#crew](address)`.
    private static func unmarkedHashtags(in message: String, _ details: PostDetails) -> [MessagePart] {
        guard PrivateTopicNames.hasSign(message) else { return [] }
        let body = details.body(of: message)
        return body.spans.flatMap { span -> [MessagePart] in
            if span.kind == .link, !span.target.isEmpty {
                return MessagePart.parts(of: body[span.range].filter { $0 != "\\" })
            }
            let end = span.range.upperBound
            guard span.kind == .hashtag, body[end..<end + 2].drop(while: { $0 == "/" }).first == "#" else { return [] }
            let word = body[end..<end + PostRules.topicBytes].prefix { !$0.isWhitespace }
            return MessagePart.parts(of: String(word).replacing("#", with: " #"))
        }.filter { !$0.isMention }
    }

    private static func refusal(_ name: String) -> BlogError {
        BlogError(
            .invalid, "It is not clear whether you mean \(name). Write that name between spaces, without formatting.")
    }
}
