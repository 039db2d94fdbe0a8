import Raft

/// The servers that store blobs, by the configuration in force.
public struct BlobMembers: Equatable, Sendable {
    /// All members except this server, including learners, in ascending order.
    public var others: [NodeID] = []
    public var voters: [NodeID] = []
    /// The outgoing voters of a joint configuration. A majority of these is needed as well.
    public var outgoingVoters: [NodeID] = []
    /// Whether every member's program supports blobs.
    public var isOpen = false

    public init() {}

    public init(_ configuration: Configuration, own: NodeID, isOpen: Bool) {
        others = configuration.members.map(\.id).filter { $0 != own }
        voters = configuration.voters
        outgoingVoters = configuration.outgoingVoters
        // A server that waits to be added knows no other server yet.
        self.isOpen = isOpen && !voters.isEmpty
    }

    func isMajority(_ servers: Set<NodeID>) -> Bool {
        Self.isMajority(servers, of: voters)
            && (outgoingVoters.isEmpty || Self.isMajority(servers, of: outgoingVoters))
    }

    private static func isMajority(_ servers: Set<NodeID>, of voters: [NodeID]) -> Bool {
        2 * voters.count(where: servers.contains) > voters.count
    }
}
