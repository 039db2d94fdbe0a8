/// All limits of one server's HTTP interfaces. Each server counts by itself.
package enum GatewayLimits {
    /// Bytes of a request's body: the largest tuple in base64, and the JSON around it.
    package static let bodyBytes = 1_468_006
    package static let headerFieldBytes = 16 << 10
    package static let headerListBytes = 32 << 10
    package static let headerFields = 100
    package static let connections = 32_768
    /// Event streams that are open at the same time.
    package static let streams = 16_384
    /// Reads and takes that wait for a tuple at the same time.
    package static let waitingRequests = 16_384
    /// Connections of one address: half of all. IPv6 addresses count by /64 network.
    package static func addressConnections(of all: Int) -> Int { max(1, all / 2) }
    /// In this many seconds, a client must send this many bytes of a request's body or read this many of a response, or
    /// else all that are left.
    package static let leastBytes = 12_000
    package static let leastBytesSeconds = 120
    /// Seconds for which a planned stop waits for uploads and downloads. The units and container files in `packaging` must allow for them.
    package static let stopTransferSeconds = 60
    /// Seconds for which it waits for a transfer's first progress.
    package static let stopStallSeconds = 5
    /// Seconds for which a transfer may pause after that.
    package static let stopPauseSeconds = 15
    /// Bytes that the connections of one address keep in memory: unread responses and events, long heads, and input that no handler has read.
    package static let unreadBytes = 128 << 20
    /// The memory of a request that is not counted, so that ordinary requests pass beside any flood. The number of connections bounds the sum.
    package static let uncountedBytes = 8 << 10
    /// Bytes of a request that a connection keeps for its handler before it stops reading. This exceeds `headerListBytes`, or a long head would never
    /// be complete.
    package static let bufferedBytes = 64 << 10
    /// Bytes and seconds for which the rest of a request is read and dropped after an early response, such as 413. Then the connection is closed.
    package static let droppedBytes = 256 << 20
    package static let droppingSeconds = 30
    /// Seconds after which a connection without a request is closed.
    package static let idleSeconds = 75
    /// The same for a connection over which a browser loads our pages without our service worker. See `Deadlines.browserIdleEnd`.
    package static let browserIdleSeconds = 2
    /// Requests of browsers whose ids the server remembers at the same time.
    package static let arrivedRequests = 65_536

    // MARK: Readers

    /// Requests of one address that wait for their responses at the same time. At some milliseconds each, the last of
    /// them waits for a second or two.
    package static let waitingReads = 256
    package static let totalWaitingReads = 4_096
    /// Longer requests are answered on threads of their own, where the addresses take turns.
    static let shortRequestBytes = (target: 2 << 10, body: 16 << 10)

    // MARK: Requests of one caller, where there are accounts

    /// Requests in five minutes at the Mastodon API with one token, or from one address without a token. The same limit holds for the forms that one
    /// account sends on the pages. It is Mastodon's own, and clients expect it.
    package static let requests = 300
    /// Searches on the page in five minutes, by one account, or from one address without an account.
    package static let searches = 300
    /// Requests in five minutes at the Mastodon API with all tokens of one account. This is Mastodon's limit, too.
    package static let accountRequests = 1_500
    /// Requests in five minutes at the tuplespace's own interfaces with one token: over three thousand a second. Queues and locks need many.
    package static let programRequests = 1_000_000
    /// Requests in five minutes at the same interfaces from one address without a token: a hundred a second. Strangers only read there.
    package static let strangerRequests = 30_000
    /// Wrong passwords in five minutes for one name from one address, or from one browser in which the name signed in before.
    package static let wrongPasswords = 5
    /// Wrong passwords in five minutes from one address, which a class or an office may share. This is Mastodon's limit.
    package static let wrongPasswordsFromAddress = 25
    /// Wrong passwords in an hour for one name from all addresses. Browsers in which its owner signed in before are not locked out.
    package static let wrongPasswordsForName = 50
    /// Accounts that are made in half an hour from one address without an invitation.
    package static let signUps = 25
    /// Requests for a mailed password link from one address, in 30 minutes.
    package static let passwordLinks = 10
    /// Pictures in half an hour: several posts with the most that one can have.
    package static let images = 150
    /// Deletions in half an hour. This is Mastodon's limit.
    package static let deletions = 30
    /// Log lines in five minutes about refused requests of one address, so that strangers cannot fill the disk.
    package static let refusalLines = 30
    /// Activities in five minutes from one other instance, and the follows from an instance that was unknown before.
    /// When somebody moves here, a thousand followers may arrive within a minute, beside everything else that a large
    /// instance sends.
    package static let activities = 6_000
    /// Activities in a day from an instance to which no follow leads, in either direction.
    package static let strangeActivities = 300
    /// Activities in five minutes from one address that are refused, for example because of a wrong signature.
    package static let refusedActivities = 300
    /// Unknown remote actors that are resolved for one user's mentions within five minutes. Other mentions stay plain
    /// names.
    package static let unknownMentions = 30
    /// Callers whose requests are counted, for each kind of request.
    package static let rememberedCounts = 100_000
    /// Bytes of the accounts in a response's lists that have no pages, such as all people on a list.
    package static let unpagedAccountBytes = 16 << 20
    /// Bytes of outgoing documents that are kept for further recipients.
    package static let outgoingDocumentBytes = 4 << 20
    /// People at one address who wait for their password check at the same time. The checks run one after the other, and the addresses take turns.
    package static let waitingSignIns = 16
    package static let totalWaitingSignIns = 256

    // MARK: Pages and streams

    /// Seconds between two heartbeats on an event stream.
    package static let heartbeatSeconds = 15
    /// The streams of pages have this many heartbeats in the same time, so that a page notices a dead machine within seconds.
    package static let pageBeats = 5
    /// Bytes of one message that a client sends on a WebSocket.
    package static let messageBytes = 16 << 10
    /// Messages of a client that the server has not handled yet. Further ones wait in the socket.
    package static let unreadMessages = 64
    /// Bytes of the events that wait for one app to read them.
    package static let unreadEventBytes = 4 << 20
    /// Streams that one WebSocket can follow at the same time.
    package static let streamsPerSocket = 100
    /// Posts on one page of a timeline. The script loads the next page before the reader reaches it.
    package static let postsPerTimeline = 20
    /// Entries on one page of a feed, a search, a conversation or the notifications.
    package static let postsPerPage = 30
    /// Replies on one page of a post, approximately.
    package static let repliesPerPage = 100
    /// The number of newest posts from which the lists of topics and users are made.
    package static let recentPosts = 300
    /// The same for Home, which members load most often. Each post needs a check of the reader's rights.
    package static let recentPostsOnHome = 100
    /// Bytes of a message that a list shows. It is folded long before that.
    package static let listedBytes = 5_000
    /// Bytes of the page's post form. Each byte of the message may take three when it is percent-encoded.
    package static let formBytes = 128 << 10
    /// Bytes of a form with somebody's own data, or with an archive of another service: some thirty thousand posts in Mastodon's format. Most of it
    /// is never in memory at the same time.
    package static let ownDataBytes = 128 << 20
    /// Bytes of such an archive with pictures, which is stored on the disk.
    package static let ownArchiveBytes = 4 << 30
    /// Bytes of a post's form: its files, even if they are far too large. The excess is read and dropped, so that people do not lose their text.
    package static let sentPicturesBytes = 4 << 30
    /// Bytes of tuples in one response to `_rdall` of legacy clients.
    package static let readAllBytes = 16 << 20
}
