/// A message between the consensus of two servers. The transport may lose, repeat, delay and reorder messages.
public struct Message: Equatable, Sendable {
    public var cluster: ClusterID
    public var from: NodeID
    public var to: NodeID
    /// The sender's term. In a pre-vote request, the term that the sender would have as candidate.
    public var term: Term
    /// The highest feature level the sender supports.
    public var featureLevel: UInt32
    public var body: Body
    /// Whether an append request may overtake earlier ones, and should if these are long. Not part of the encoding.
    public var isUrgent = false

    public init(
        cluster: ClusterID, from: NodeID, to: NodeID, term: Term,
        featureLevel: UInt32 = Configuration.supportedFeatureLevel, body: Body
    ) {
        self.cluster = cluster
        self.from = from
        self.to = to
        self.term = term
        self.featureLevel = featureLevel
        self.body = body
    }

    public enum Body: Equatable, Sendable {
        case preVoteRequest(VoteRequest)
        case preVoteResponse(VoteResponse)
        case voteRequest(VoteRequest)
        case voteResponse(VoteResponse)
        case appendRequest(AppendRequest)
        case appendResponse(AppendResponse)
        /// A follower asks the leader for the index that its reads must have applied. The follower chooses `context`.
        case readIndexRequest(context: UInt64)
        /// The answer. `index` is nil if this server cannot say, because it is not leader, or not certain yet. Then ask again.
        case readIndexResponse(context: UInt64, index: LogIndex?)
        /// The leader hands over, and tells the receiver to stand for election now (dissertation 3.10).
        case timeoutNow
    }
}

/// A request for a vote, or for a pre-vote, which asks whether an election could be won (dissertation 3.4, 9.6).
public struct VoteRequest: Equatable, Sendable {
    public var lastIndex: LogIndex
    public var lastTerm: Term
    /// Whether the leader itself asked for this election. Then servers vote although they still hear the leader (dissertation 4.2.3).
    public var isTransfer: Bool
    /// The index of the sender's newest committed configuration, so that the receiver can send a newer one.
    public var configurationIndex: LogIndex
    /// The sender's monotonic clock in nanoseconds. The response returns it, which measures the round trip.
    public var sentAt: UInt64

    public init(
        lastIndex: LogIndex, lastTerm: Term, isTransfer: Bool = false, configurationIndex: LogIndex = .zero,
        sentAt: UInt64 = 0
    ) {
        self.lastIndex = lastIndex
        self.lastTerm = lastTerm
        self.isTransfer = isTransfer
        self.configurationIndex = configurationIndex
        self.sentAt = sentAt
    }
}

public struct VoteResponse: Equatable, Sendable {
    public var granted: Bool
    /// The value from the request.
    public var sentAt: UInt64
    /// In the answer to a pre-vote, the newest committed configuration, if it is newer than the sender's. From it, a server that was away learns the
    /// present members, their addresses and keys, or that it was removed.
    public var newerConfiguration: PlacedConfiguration?

    public init(granted: Bool, sentAt: UInt64 = 0, newerConfiguration: PlacedConfiguration? = nil) {
        self.granted = granted
        self.sentAt = sentAt
        self.newerConfiguration = newerConfiguration
    }
}

/// Entries, or a heartbeat when there are none (Raft paper, figure 2; dissertation 10.2.1 for pipelining).
public struct AppendRequest: Equatable, Sendable {
    public var previousIndex: LogIndex
    public var previousTerm: Term
    public var commit: LogIndex
    public var entries: [Entry]
    /// The leader's round of leadership confirmation, which the response returns (dissertation 6.4).
    public var readRound: UInt64
    /// The leader's monotonic clock in nanoseconds. The response returns it, which measures the round trip. 0 if a heartbeat needs no answer.
    public var sentAt: UInt64
    /// The least election timeout for all servers, which the leader has computed from round trips; 0 if it says nothing.
    public var electionTimeoutMilliseconds: UInt32

    public init(
        previousIndex: LogIndex, previousTerm: Term, commit: LogIndex, entries: [Entry], readRound: UInt64,
        sentAt: UInt64, electionTimeoutMilliseconds: UInt32 = 0
    ) {
        self.electionTimeoutMilliseconds = electionTimeoutMilliseconds
        self.previousIndex = previousIndex
        self.previousTerm = previousTerm
        self.commit = commit
        self.entries = entries
        self.readRound = readRound
        self.sentAt = sentAt
    }
}

public struct AppendResponse: Equatable, Sendable {
    public enum Result: Equatable, Sendable {
        /// The follower's log agrees with the leader's up to this index, durably.
        case accepted(match: LogIndex)
        /// The entry at `previousIndex` of the request is missing or of another term. `hintIndex` is the last index at which the logs may agree,
        /// judging by the follower's log, and `hintTerm` is the follower's term there. So the leader can skip a conflicting term in one step.
        case rejected(previousIndex: LogIndex, hintIndex: LogIndex, hintTerm: Term)
        /// A sign of life that says nothing about the log. It is sent at once while the disk is still writing.
        case alive
    }

    public var result: Result
    public var readRound: UInt64
    public var sentAt: UInt64
    /// Whether the answer had to wait for the disk. Then its round trip does not measure the network.
    public var waitedForDisk: Bool

    public init(result: Result, readRound: UInt64, sentAt: UInt64, waitedForDisk: Bool = false) {
        self.waitedForDisk = waitedForDisk
        self.result = result
        self.readRound = readRound
        self.sentAt = sentAt
    }
}
