import TupleSpace

/// The spaces of the microblog. Each kind of data has a space of its own, so that each has its own policy (`BlogPolicies`).
/// `Records.all` has the tuples of each space.
package enum BlogSpaces {
    /// `(user, topic, message)`: plain posts, which any Linda client can write and read.
    package static let posts = "blog"
    /// Posts that not every client may receive, such as those with a content warning: see `PostTuple`.
    package static let limited = "limited"
    /// Likes, boosts, follows and other actions that concern other users: see `Fact`. Everybody who may see a post also
    /// learns of these actions. But only their owner can read the tuples, because they may hold text from private
    /// topics.
    package static let relations = "relations"
    /// Data that only its owner sees: bookmarks, mutes, blocks, followed topics. See `Fact`.
    package static let own = "own"
    /// See `Account`.
    package static let accounts = "accounts"
    /// Passwords, second factors, mail addresses, and links and tickets that work once.
    package static let credentials = "credentials"
    /// See `SessionRecord` and `AuthorizationCode`.
    package static let sessions = "sessions"
    /// See `TopicRight`, `GroupMark` and `GroupProfile`.
    package static let topics = "topics"
    /// The site's settings, and the state of work that servers do for the whole cluster.
    package static let settings = "settings"
    /// See `Invitation`.
    package static let invitations = "invitations"
    /// What only moderators see: reports, copies of reported posts, decisions, notes and applicants.
    package static let reports = "reports"
    /// See `AuditRecord`.
    package static let audit = "audit"
    /// See `PictureRecord` and `PreviewCard`.
    package static let media = "media"
    /// How far each user's adaptor has announced events by multicast.
    package static let adaptors = "announcements"
    /// The spaces whose tuples refer to blobs. A picture of a deleted post may be only in the copy that somebody reported.
    package static let withPictures = [media, reports]

    /// The first account empties these spaces, because anybody could write there before. Posts and the addresses of adaptors stay.
    package static let emptyAtFirst = [
        accounts, credentials, sessions, settings, topics, invitations, relations, own, limited, reports, audit, media,
    ]

    /// The user name of the servers themselves, for actions that no user may take.
    package static let server = Credential.serverName
}
