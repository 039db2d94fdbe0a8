import TupleSpace

/// The spaces of the microblog. Each kind of data has a space of its own, so that each has its own policy (`BlogPolicies`).
package enum BlogSpaces {
    /// `(user, topic, message)`: plain posts, which any Linda client can write and read.
    package static let posts = "blog"
    /// Posts that not every client may receive, such as those with a content warning: see `LimitedPost`.
    package static let limited = "limited"
    /// Likes, boosts, follows and other actions that concern other users: see `Fact`. Everybody who may see a post also
    /// learns of these actions. But only their owner can read the tuples, because they may hold text from private
    /// topics.
    package static let relations = "relations"
    /// Data that only its owner sees: bookmarks, mutes, blocks, followed topics. See `Fact`.
    package static let own = "own"
    /// `(key, name, role, standing, profile)`; the key is the name in lower case.
    package static let accounts = "accounts"
    /// `(key, "scrypt", log2 N, r, p, salt, hash)`, links for choosing a new password (`SessionService.passwordLink`), and
    /// tickets for a person's data (`SessionService.dataTicket`).
    /// `SecondFactors` and used `Ticket`s are here, too.
    package static let credentials = "credentials"
    /// `(digest, name, kind, application, scopes, origin)`: see `SessionRecord`.
    package static let sessions = "sessions"
    /// `("restricted", topic)`, `("private", topic)`, `("poster", topic, name)`, `("reader", topic, name)`.
    package static let topics = "topics"
    /// `("sign-up", how)`, `("secret", bytes)`, `("set-up", name)`, and the tuples of `Site`, `ServedAddress`, `Backup`,
    /// `BackupPlan`, `BackupProblem`, `FirstStep`, `SiteOrigin`, `UndoneAction`, `Claim`, `PostponedPush`, `PushProblem`, `SharedCertificate`,
    /// `OrderAttempts`, `ExpiringCertificate` and `PreviewChoice`.
    package static let settings = "settings"
    /// See `Invitation`.
    package static let invitations = "invitations"
    /// `(reported user, reporter, category, comment, posts)`. A resolved report has its id as a sixth field.
    /// Tuples with four fields are copies of reported posts: see `ReportedPost`. Those with three say who looks after a report, or are
    /// a `Decision`, a `ModeratorNote` or an `Applicant`.
    package static let reports = "reports"
    /// `(what, who, about, detail)`: see `AuditRecord`.
    package static let audit = "audit"
    /// `(user, media type, description, width, height, bytes)`: see `PictureRecord` and `PreviewCard`.
    package static let media = "media"
    /// The spaces whose tuples refer to blobs. A picture of a deleted post may be only in the copy that somebody reported.
    package static let withPictures = [media, reports]

    /// The first account empties these spaces, because anybody could write there before. Posts and the addresses of adaptors stay.
    static let emptyAtFirst = [
        accounts, credentials, sessions, settings, topics, invitations, relations, own, limited, reports, audit, media,
    ]

    /// The user name of the servers themselves, for actions that no user may take.
    package static let server = Credential.serverName
}

/// First fields of tuples in `BlogSpaces.topics`.
enum TopicRight {
    static let restricted = "restricted"
    static let isPrivate = "private"
    static let poster = "poster"
    static let reader = "reader"
}
