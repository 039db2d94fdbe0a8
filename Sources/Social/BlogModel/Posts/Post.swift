import BlogText
import Glibc
import RecordCoding
import TupleSpace

/// A post. Its id tells when it was written.
///
/// A public post without a warning is a tuple `(user, topic, message)` in the space `blog`, which any client can write and read. All others, and
/// imported posts, are in a space that only servers can read: see `LimitedPost`.
package struct Post: Hashable, Sendable, Identifiable {
    package enum Column: Int, CaseIterable { case author, topic, message }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.posts, limits: .owner(.full, .share), onAccountDeletion: .remove(whereNamedIn: [.author]),
        afterRestore: .fromLatestState)

    package var id: TupleID
    package var user: AccountName
    package var topic: PostTopic
    package var message: String
    /// Nil for a tuple in `blog`.
    package var limited: LimitedPost?

    package init(id: TupleID, user: AccountName, topic: PostTopic, message: String) {
        self.id = id
        self.user = user
        self.topic = topic
        self.message = message
    }

    /// Reads a post from a tuple in `blog`. Nil if the tuple is not three strings: any program may write to the space.
    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let user = row[.author].name,
            case .string(let topic) = row[.topic],
            case .string(let message) = row[.message]
        else { return nil }
        self.init(id: stored.id, user: user, topic: PostTopic(topic), message: message)
    }

    /// False for a post that was in another tuple before.
    package var isNew: Bool {
        // A remote post that arrived after its replies has an id below theirs, and not that of its tuple.
        limited.map { $0.tuple == id || $0.remote != nil && !$0.isBackfilled } ?? true
    }

    package var visibility: Visibility { limited?.visibility ?? .public }

    package var isMembersOnly: Bool { limited?.details.isMembersOnly ?? false }
    /// Only servers write the posts of groups. A program's tuple is in none, whatever its topic says.
    package var group: GroupID? { isMembersOnly ? topic.group : nil }

    /// Prepares a tuple for import. The message of a post becomes plain, as if its author had posted it here. Other tuples stay as they are.
    package static func plain(_ tuple: Tuple) -> Tuple {
        guard let post = Post(StoredTuple(id: .zero, tuple: tuple)) else { return tuple }
        return Self.tuple(user: post.user.text, topic: post.topic.text, message: PostRules.plain(message: post.message))
    }

    package static func tuple(user: String, topic: String, message: String) -> Tuple {
        Tuple(
            Self.layout.fields {
                switch $0 {
                case .author: .string(user)
                case .topic: .string(topic)
                case .message: .string(message)
                }
            })
    }
}

/// The readers of a post, in Mastodon's terms.
@usableFromInline package enum Visibility: String, Sendable, CaseIterable {
    case `public`
    /// Everybody may read the post, but no list of new posts shows it.
    case unlisted
    /// The followers of the author may read the post, and the users whom it names.
    case `private`
    /// The users whom the post names may read it.
    case direct

    /// Whether some people may not read the post.
    @inlinable package var isClosed: Bool { self == .private || self == .direct }
}

extension Post {
    /// The topic of a post whose author chose none: its first `#word`, or else `general`.
    package static func defaultTopic(of message: String) -> String {
        firstWord(of: message) ?? PostTopic.none.text
    }

    /// The first `#word` of a message.
    static func firstWord(of message: String) -> String? {
        for case .hashtag(let word) in MessagePart.parts(of: message) { return String(word) }
        return nil
    }
}
