/// A server as the replicated configuration knows it.
public struct Member: Equatable, Sendable {
    public enum Role: UInt8, Sendable {
        case voter = 0
        /// Receives the log, but has no vote.
        case learner = 1
        /// A voter of the old set that is not a member of the new one. Exists only in joint configurations.
        case leaving = 2
    }

    public var id: NodeID
    /// The name for people: unique in the cluster, 1 to 63 characters of `a-z 0-9 -`.
    public var name: String
    /// The addresses at which it listens for peers, for clients and for HTTP, as `host:port`.
    public var peerAddress: String
    public var clientAddress: String
    public var httpAddress: String
    public var role: Role
    /// The CURVE public key, 32 bytes, and the key that will replace it.
    public var publicKey: [UInt8]
    public var nextPublicKey: [UInt8]?
    /// Whether the leader makes this learner a voter as soon as it has caught up.
    public var promoteWhenCaughtUp: Bool

    public init(
        id: NodeID, name: String, peerAddress: String, clientAddress: String, httpAddress: String, role: Role = .voter,
        publicKey: [UInt8], nextPublicKey: [UInt8]? = nil, promoteWhenCaughtUp: Bool = false
    ) {
        self.id = id
        self.name = name
        self.peerAddress = peerAddress
        self.clientAddress = clientAddress
        self.httpAddress = httpAddress
        self.role = role
        self.publicKey = publicKey
        self.nextPublicKey = nextPublicKey
        self.promoteWhenCaughtUp = promoteWhenCaughtUp
    }
}

/// The members of the cluster. It is replicated as an entry, and part of every snapshot.
///
/// A change of voters goes through a *joint* configuration (dissertation 4.3), in which every decision needs a majority of the old voters and one of
/// the new. A server that is going to join starts with a configuration without members.
public struct Configuration: Equatable, Sendable {
    /// Ascending by id, without duplicates.
    public var members: [Member]
    /// The voters that a joint configuration leaves, in ascending order; empty if this one is not joint.
    public var outgoingVoters: [NodeID]
    /// The feature level that every member supports. It enables new behaviour of `apply`, and never goes down.
    public var featureLevel: UInt32

    public init(
        members: [Member], outgoingVoters: [NodeID] = [],
        featureLevel: UInt32 = Configuration.supportedFeatureLevel
    ) {
        self.members = members.sorted { $0.id < $1.id }
        self.outgoingVoters = outgoingVoters.sorted()
        self.featureLevel = featureLevel
    }

    /// The highest feature level of this version: see `FeatureLevels`. A new cluster begins at its founders' level: see `FirstStart`.
    public static let supportedFeatureLevel: UInt32 = 14
    /// The feature level of the first release.
    static let releasedFeatureLevel: UInt32 = 5

    /// Seven voters survive the loss of three at once. More would slow down every write, which would need more answers.
    public static let maximumVoters = 7
    /// The leader sends every entry to every member, so each further member costs bandwidth. This also bounds the size of a configuration.
    public static let maximumMembers = 16

    /// The new voters, in ascending order of id.
    public var voters: [NodeID] { members.filter { $0.role == .voter }.map(\.id) }

    public var isJoint: Bool { !outgoingVoters.isEmpty }

    public subscript(id: NodeID) -> Member? { members.first { $0.id == id } }

    /// The next configuration on the way from this one, which is not joint, to `target`. It is joint if any voters change (dissertation 4.3). All
    /// other changes take one step, because learners, addresses and keys do not affect majorities.
    func step(towards target: Configuration) -> Configuration {
        guard target.voters != voters else { return target }
        let leaving = members.filter { $0.role == .voter && target[$0.id] == nil }.map { member in
            var member = member
            member.role = .leaving
            return member
        }
        return Configuration(
            members: target.members + leaving, outgoingVoters: voters, featureLevel: target.featureLevel)
    }

    /// The configuration that follows a joint one. The new voters decide alone, and leaving members are gone.
    var withoutOutgoing: Configuration {
        Configuration(members: members.filter { $0.role != .leaving }, featureLevel: featureLevel)
    }
}

/// A configuration and its index in the log.
public struct PlacedConfiguration: Sendable, Equatable {
    /// The index of its entry; 0 for the cluster's first configuration, and for the empty one of a server that is going to join.
    public var index: LogIndex
    public var configuration: Configuration

    public init(index: LogIndex, configuration: Configuration) {
        self.index = index
        self.configuration = configuration
    }
}
