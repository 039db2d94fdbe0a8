public struct Settings: Sendable, Equatable {
    /// A follower that hears nothing for a random time in this range starts a pre-vote. With adaptive timeouts, this range applies only until the
    /// first leader has measured one.
    public var electionTimeoutMilliseconds: Range<UInt64> = 300..<600
    /// The heartbeat interval. With adaptive timeouts, it applies only until the first measurement.
    public var heartbeatMilliseconds: UInt64 = 50
    /// The bounds of the least election timeout, which a leader computes from round trips and tells all servers. Nil for the fixed timeouts above. At
    /// the lower bound, scheduling delays matter more than the network.
    public var adaptiveTimeoutMilliseconds: ClosedRange<UInt64>? = 150...3_000
    /// Whether linearizable reads need no round of messages while a lease holds (dissertation 6.4.1). Safe only if, over `leaseMilliseconds`, no
    /// server's clock runs more than 1.5 times as fast as another's: the ratio of `leaseVoteMilliseconds` to `leaseMilliseconds`.
    public var leaseReads = false
    /// How long a lease lasts, from the time at which the leader sent requests that a majority has answered.
    public var leaseMilliseconds: UInt64 = 100
    /// How long after hearing a leader a server votes for no other candidate (dissertation 4.2.3). It must be the same on every server, at most the
    /// least election timeout, and longer than `leaseMilliseconds`.
    public var leaseVoteMilliseconds: UInt64 = 150
    /// The feature level that this server supports: see `Configuration.supportedFeatureLevel`. Lower it only in tests of upgrades.
    public var supportedFeatureLevel = Configuration.supportedFeatureLevel
    /// Limits of unanswered requests to one follower. The leader then waits for answers.
    public var maximumInflightRequests = 64
    public var maximumInflightBytes = 8 << 20
    /// The bytes of entries in one message. A single entry may exceed this.
    public var maximumRequestBytes = 1 << 20
    public var maximumUncommittedBytes = 64 << 20
    /// How long a new commit index may wait for the next entries if no client of a follower waits for it. Then it is sent by itself.
    public var commitTimeoutMilliseconds: UInt64 = 1
    /// A member that lacks this many entries, and that no majority needs, gets at most `catchUpBytesPerSecond`, or a quarter more than the leader
    /// appends. There is no limit if that is 0, or while nobody writes.
    public var farBehindEntries = 8_192
    public var catchUpBytesPerSecond = 6 << 20
    /// Deliberate faults, for tests only.
    public var mutations: Mutations = []

    public init() {}
}
