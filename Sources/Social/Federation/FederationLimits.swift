/// The limits of federation. Times are in milliseconds.
package enum FederationLimits {
    private static let minute: UInt64 = 60_000
    private static let hour = 60 * minute
    package static let day = 24 * hour

    // MARK: - Sending

    /// How long the delivery of an activity is retried.
    package static let outboxMilliseconds = 7 * day
    /// The outbox entries that a user's own programs may write within an hour. Actions through pages and apps do not
    /// count: see `OutboxEntry.seal`.
    package static let entriesPerHour = 500
    /// The same for follows.
    package static let followsPerHour = 5_000
    /// The texts of an outbox entry that a user writes. The sender keeps all entries in memory.
    package static let entryBytes = 8 << 10
    /// The time before other instances learn of a deletion. Mastodon never accepts a deleted post again, and people
    /// undo deletions.
    package static let deletionMilliseconds = minute
    /// How long an activity waits after one on which it depends. Instances respond first, and then store several activities at once.
    package static let dependencyMilliseconds: UInt64 = 2_000
    /// How long a remote reply is passed on to the followers of the local author. Its text stays in the outbox meanwhile.
    package static let forwardMilliseconds = hour
    package static let forwardBytes = 32 << 10
    /// The inboxes that a followers-only post remembers, so that they get its edits and its deletion after their follows have ended.
    package static let rememberedInboxes = 100
    /// The author of a direct message is told if it has not been delivered within this time.
    package static let undeliveredMilliseconds = hour
    /// The lease of the server that sends for the whole cluster.
    package static let senderMilliseconds: UInt64 = 10_000
    /// The first pause before an instance is tried again. Each further pause is three times as long, up to the longest.
    package static let firstPause = minute
    package static let longestPause = 6 * hour
    /// An instance that has been unreachable for this long is tried once a day.
    package static let silenceMilliseconds = 7 * day
    package static let hosts = 50_000
    /// The activities that wait beside one instance's queue, for a retry or for others. With more, the queue waits, too.
    package static let latePerHost = 2_000
    /// An instance may always have this many. All instances with more have equal shares of `sharedLate`.
    package static let assuredLatePerHost = 80
    package static let sharedLate = 50_000
    /// If more activities fail at one instance, the next retry waits for `retrySpacing` after a failed one. Otherwise
    /// retries would use up the instance's rate limit.
    static let promptRetries = 16
    static let retrySpacing: UInt64 = 10_000
    /// The inboxes of one instance that get an activity at the same time.
    static let inboxesAtOnce = 8
    /// The inboxes that are tried for a change that an instance needs only once.
    package static let substitutes = 20
    /// An activity waits for a failed one on which it depends until that has failed more often than this, which takes two hours.
    static let failuresOfPrerequisite = 5
    /// The activities that the sender remembers for one instance. It finds later ones when they are due.
    static let queuePerHost = 32
    /// How many follows, and responses to follows, one instance gets at the same time. All other activities go out one
    /// after another.
    static let followsAtOnce = 8
    /// The steps of one write of the sender's records. `Limits.steps` is a little more, because the write also extends the claim.
    static let stepsPerRecord = 900

    // MARK: - Receiving

    package static let documentBytes = 256 << 10
    /// The depth of objects and lists within each other.
    package static let documentDepth = 32
    /// Three for a person, and one for a note.
    package static let fetchesPerActivity = 4
    package static let fetchesPerThread = 20
    /// The fetches that find the person or post at an address that somebody typed.
    package static let fetchesPerSearch = 8
    /// The posts that are fetched for a profile.
    package static let postsPerProfile = 20
    /// The posts that one search adds to a thread.
    package static let postsPerThread = 200
    /// The beginning of a page in which its document may be named: see `Documents.address(inPage:at:)`.
    package static let pageBytes = 64 << 10
    package static let redirects = 3
    /// How far the clock of another instance may be wrong.
    package static let clockSkew = hour
    /// The time within which an activity is applied. After it, the response is 503.
    package static let timeout: UInt64 = 10_000
    /// A key is fetched again at most once in this time.
    package static let keyMilliseconds: UInt64 = 10_000
    /// How long another instance may serve an outdated document. Mastodon's cache keeps it for three minutes.
    package static let cacheMilliseconds: UInt64 = 200_000
    /// The pages of a list of followers that are fetched: see `FollowerDigest`.
    package static let followerPages = 10
    /// A profile is fetched again after this time.
    package static let profileMilliseconds = day
    /// How far the edit of an unknown post may arrive ahead of the post. Instances retry several times within an hour.
    static let editMilliseconds = hour
    /// The posts in one report.
    package static let reportedPosts = 50
    package static let reportBytes = 4 << 10

    // MARK: - Storing

    /// How long a remote actor is kept whom no post, follow, like, block or rule names.
    package static let personMilliseconds = 30 * day
    package static let people = 50_000
    package static let personBytes = 16 << 10
    package static let addressBytes = 600
    /// The mentions, the hashtags and the custom emoji of one post, each.
    package static let tags = 50
    package static let attachments = 16
    package static let descriptionLength = 10_000
    package static let pollOptions = 20
    package static let pins = 10
    package static let relays = 20
    /// The remote quotes and replies that one local author has approved.
    package static let approvals = 10_000
    /// The accepted activities whose posts could not be fetched yet.
    package static let deferredActivities = 4_000
    /// How long a suspension or an instance block can be lifted without loss.
    package static let suspensionMilliseconds = 30 * day
    /// How long a remote post is kept that was neither written to nor chosen by a local user.
    package static let postMilliseconds = 14 * day
    /// How long a remote post that a moderator deleted cannot be fetched again.
    package static let moderatedPostMilliseconds = 366 * day
    /// How long an activity can be undone by its id alone.
    package static let undoMilliseconds = 90 * day
    package static let posts = 200_000
    package static let postBytes = 64 << 10
    /// How long a post is kept that only a relay has offered.
    package static let relayedPostMilliseconds = 2 * day
    /// The memory of the remote posts that expire, unless a small server allows less.
    package static let postMemory = 250_000_000
    package static let markMilliseconds = 7 * day
    package static let marks = 200_000
    package static let rules = 50_000
    /// The size of each server's cache of remote files. Video and audio get half of it.
    package static let pictureBytes: UInt64 = 1 << 30
}
