import BlogModel
import BlogText
import TupleSpace

/// Programs such as `starling post` take the first hashtag for the topic, because they cannot read which topics are private. On pages and in apps,
/// a private topic wins wherever it stands. A program's post is refused instead, so that the order of hashtags never decides who reads.
extension PostScreen {
    /// The private topic that a post names after the hashtag that is its topic. Nil unless its author has a right there: nobody else may learn
    /// that the topic exists.
    static func missedTopic(of post: Post, in machine: StateMachine) -> String? {
        func has(_ template: Template) -> Bool { machine.has(template, in: BlogSpaces.topics) }
        func isPrivate(_ key: String) -> Bool { has(TopicRight.limits(TopicRight.isPrivate, of: key)) }
        guard has(TopicRight.limits(TopicRight.isPrivate)) else { return nil }
        let (hashtags, topic) = (PostDetails().hashtags(in: post.message), Spelling.key(post.topic))
        guard hashtags.first.map(Spelling.key) == topic, !isPrivate(topic) else { return nil }
        return hashtags.dropFirst().first { word in
            let key = Spelling.key(word)
            return isPrivate(key)
                && [TopicRight.reader, TopicRight.poster].contains {
                    has(TopicRight.grants($0, in: key, to: post.user))
                }
        }
    }
}

extension WrittenPost {
    /// The post, if it may have more than one hashtag.
    var postWithHashtags: Post? {
        guard case .post(let post) = self else { return nil }
        // The second byte begins the wide sign `＃`.
        return post.message.utf8.count { $0 == UInt8(ascii: "#") || $0 == 0xEF } > 1 ? post : nil
    }
}
