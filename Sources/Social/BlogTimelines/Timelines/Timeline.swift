import BlogModel
import BlogText
import RecordCoding
import TupleSpace

/// A timeline of posts.
package enum Timeline: Hashable, Sendable {
    case everyone
    case topic(String)
    case user(AccountName)

    private static let anyPost = PostTuple.plainLayout.template(matching: [
        .author: .type(.string), .topic: .type(.string), .message: .type(.string),
    ])

    /// Finds the posts of the timeline. Tuples that are not three strings do not match.
    package var template: Template {
        switch self {
        case .everyone: Self.anyPost
        case .topic(let topic): Self.template(topic: PostRules.plain(topic: topic))
        case .user(let user):
            PostTuple.plainLayout.template(matching: [
                .author: .literal(.name(user)), .topic: .type(.string), .message: .type(.string),
            ])
        }
    }

    /// For a topic that is given as `#tea`: finds posts whose topic is literally `#tea`, as raw tuples and old posts may have it.
    package var literalTemplate: Template? {
        guard case .topic(let topic) = self, !PostRules.plain(topic: topic).utf8.elementsEqual(topic.utf8) else {
            return nil
        }
        return Self.template(topic: topic)
    }

    private static func template(topic: String) -> Template {
        PostTuple.plainLayout.template(matching: [
            .author: .type(.string), .topic: .literal(.string(topic)), .message: .type(.string),
        ])
    }
}

package enum TimelineCursor: Hashable, Sendable {
    case newest
    /// Older than this post.
    case before(TupleID)
}

package struct TimelinePage: Equatable, Sendable {
    /// Newest first.
    package var posts: [Post]
    package var hasOlder: Bool
    /// The page does not have events after this position yet.
    package var position: Position

    package init(posts: [Post], hasOlder: Bool, position: Position) {
        self.posts = posts
        self.hasOlder = hasOlder
        self.position = position
    }
}

/// The topics and users of some posts, each with its number of posts. Those with the latest posts come first.
package struct Activity: Equatable, Sendable {
    package struct Entry: Equatable, Sendable {
        package var name: String
        package var posts: Int
    }

    package var topics: [Entry]
    package var users: [Entry]

    init(topics: [Entry], users: [Entry]) {
        self.topics = topics
        self.users = users
    }
}
