/// The times at which a connection must act without any input. A connection that waits for its client always has one of them.
struct Deadlines {
    typealias Instant = ConnectionTime

    static let idle = Duration.seconds(GatewayLimits.idleSeconds)
    static let browserIdle = Duration.seconds(GatewayLimits.browserIdleSeconds)
    static let dropping = Duration.seconds(GatewayLimits.droppingSeconds)
    /// How long a client may go on sending after a response that ends the connection. It may not have seen that response yet.
    static let lastResponse = Duration.seconds(1)
    /// How long a handler may take to tell a client that its body is too slow.
    static let slowBodyResponse = Duration.seconds(5)
    /// How long an aborted connection waits for its responses to arrive. It is short, because the server may be stopping.
    static let lastReplies = Duration.seconds(3)
    /// How long a client may take to confirm the end of a WebSocket.
    static let webSocketClosure = Duration.seconds(1)
    /// The pause between two checks for a hang-up while the connection does not read.
    static let hangUpPause = Duration.seconds(1)
    /// The pause before the first look at a client that is behind. Its machine takes the beginning of a response even if nobody reads it.
    private static let firstReadPause = Duration.seconds(5)
    private static let replyPauses = Duration.milliseconds(1)...Duration.milliseconds(250)

    /// The time for which the socket's timer is set.
    var timer: Instant?
    var abort: Instant?
    var hangUpCheck: Instant?
    private(set) var idleEnd: Instant
    /// A browser sends the next click over an idle connection, and waits for minutes if the machine has died meanwhile. For a new connection, it
    /// tries the site's other addresses. So its connections end early, unless our service worker rescues that click.
    var browserIdleEnd: Instant?
    /// The next look at a client that is behind with reading, and the bytes that its machine had acknowledged at the last one.
    var readCheck: (time: Instant, acknowledged: UInt64?)?
    private(set) var replyCheck: Instant?
    private var replyPause = replyPauses.lowerBound

    init(idleSince now: Instant) { idleEnd = now + Self.idle }

    mutating func restartIdleTime(at now: Instant, isBrief: Bool) {
        idleEnd = now + Self.idle
        browserIdleEnd = isBrief ? now + Self.browserIdle : nil
    }

    mutating func noteClient(isBehind: Bool, at now: Instant) {
        readCheck = isBehind ? (now + Self.firstReadPause, nil) : nil
    }

    mutating func restartReplyChecks() { (replyCheck, replyPause) = (nil, Self.replyPauses.lowerBound) }

    /// Plans the next question about responses that have not arrived. Each pause is twice as long as the last.
    mutating func planReplyCheck(at now: Instant) {
        guard replyCheck.map({ $0 <= now }) ?? true else { return }
        replyCheck = now + replyPause
        replyPause = min(replyPause * 2, Self.replyPauses.upperBound)
    }
}
