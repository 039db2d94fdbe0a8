public enum Role: String, Sendable {
    case follower, preCandidate = "pre-candidate", candidate, leader
}

/// The state of a node, for operators and tests.
public struct Status: Sendable, Equatable {
    public struct Peer: Sendable, Equatable {
        public var id: NodeID
        /// The index up to which the peer's log is known to agree. Known only to the leader.
        public var match: LogIndex
        /// The time since the last message from the peer; nil if none has arrived since this server became leader.
        public var silentMilliseconds: UInt64?
        /// The smoothed round trip in nanoseconds; 0 if there is no measurement.
        public var roundTripNanoseconds: UInt64
    }

    public var id: NodeID
    public var role: Role
    public var term: Term
    public var leader: NodeID?
    public var first: LogIndex
    public var last: LogIndex
    public var commit: LogIndex
    public var durable: LogIndex
    public var peers: [Peer]
    /// The member to which the leader hands over.
    public var transferee: NodeID?
    /// The least election timeout that is in use.
    public var electionTimeoutMilliseconds: UInt64

    public init(
        id: NodeID, role: Role, term: Term, leader: NodeID?, first: LogIndex, last: LogIndex, commit: LogIndex,
        durable: LogIndex, peers: [Peer], transferee: NodeID? = nil, electionTimeoutMilliseconds: UInt64 = 0
    ) {
        self.transferee = transferee
        self.electionTimeoutMilliseconds = electionTimeoutMilliseconds
        self.id = id
        self.role = role
        self.term = term
        self.leader = leader
        self.first = first
        self.last = last
        self.commit = commit
        self.durable = durable
        self.peers = peers
    }
}
