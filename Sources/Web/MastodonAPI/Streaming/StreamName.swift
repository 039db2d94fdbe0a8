import HTTPServer
import HTTPMessages
import Microblog
import TupleSpace

/// A stream of news that clients can follow.
enum StreamName: Hashable, Sendable {
    /// The home timeline, with notifications if the application may read them.
    case user(AccountName, withNotifications: Bool)
    case notifications(AccountName)
    case everybody(PostConditions.Origin, onlyMedia: Bool)
    case hashtag(String, PostConditions.Origin)
    /// A user's list of people.
    case list(TupleID, of: AccountName)
    case direct(AccountName)

    /// - Parameter name: Mastodon's name, such as `public:local`.
    /// - Parameter tag: the hashtag, for streams that need one.
    /// - Parameter list: the id of the list, for streams that need one.
    /// - Throws: an error if the name is wrong, or the caller may not read the stream.
    init(_ name: String, tag: String?, list: String?, for call: Call, _ relationships: RelationshipService) throws {
        let origin: PostConditions.Origin = name.contains(":local") ? .local : name.contains(":remote") ? .remote : .any
        switch name {
        case "public", "public:local", "public:remote": self = .everybody(origin, onlyMedia: false)
        case "public:media", "public:local:media", "public:remote:media": self = .everybody(origin, onlyMedia: true)
        case "hashtag", "hashtag:local":
            guard let tag, !tag.isEmpty else {
                throw APIError(.unprocessableContent, "invalid", "Missing tag name parameter")
            }
            // The length is limited, because a client can follow many hashtags, and each of them is compared with each post.
            guard tag.utf8.count <= PostRules.topicBytes else {
                throw APIError(.unprocessableContent, "invalid", "A tag has at most \(PostRules.topicBytes) bytes")
            }
            self = .hashtag(tag, origin)
        case "list":
            let user = try call.user("read:lists")
            // The text is limited, because leading zeros could make it as long as the client likes.
            guard let list, list.utf8.count <= 20, let id = TupleID(list) else { throw APIError.noRecord }
            self = .list(try relationships.list(id, of: user.name).id, of: user.name)
        case "user":
            let user = try call.user("read:statuses")
            self = .user(user.name, withNotifications: user.session.scopes.allow("read:notifications"))
        case "user:notification": self = .notifications(try call.user("read:notifications").name)
        case "direct": self = .direct(try call.user("read:statuses").name)
        default: throw APIError(.badRequest, "malformed", "Unknown stream type")
        }
    }

    /// Nil for the streams that everybody shares.
    var owner: AccountName? {
        switch self {
        case .user(let name, _), .notifications(let name), .list(_, let name), .direct(let name): name
        case .everybody, .hashtag: nil
        }
    }

    /// The user whose notifications are part of the stream.
    var notified: AccountName? {
        switch self {
        case .user(let name, withNotifications: true), .notifications(let name): name
        default: nil
        }
    }

    /// The place whose filters apply to the stream's posts.
    var place: PostFilter.Place {
        if case .everybody = self { .public } else if case .hashtag = self { .public } else { .home }
    }

    /// Whether the stream contains posts, and reports their deletion.
    var hasPosts: Bool {
        switch self {
        case .user, .everybody, .hashtag, .list: true
        case .notifications, .direct: false
        }
    }
}
