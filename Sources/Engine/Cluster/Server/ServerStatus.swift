import Blobs
import ClusterStatus
import PeerTransport
import Raft
import Replica

/// The cluster's status as a server sees it, and the server's own figures for `/metrics`. The replica thread publishes it ten times a second.
package struct ServerStatus: Sendable {
    package var cluster: ClusterStatus
    package var node: NodeID
    package var version: String
    package var role = Role.follower
    package var term = Term.zero
    package var leader: NodeID?
    package var commit = LogIndex.zero
    package var applied = LogIndex.zero
    package var last = LogIndex.zero
    package var first = LogIndex.zero
    package var durable = LogIndex.zero
    package var snapshot = LogIndex.zero
    /// Reads at this server that wait for a tuple, and subscriptions.
    package var watches = 0
    package var subscriptions = 0
    package var held = 0
    package var pendingCommands = 0
    package var clientConnections = 0
    package var clientRequests: UInt64 = 0
    package var malformedFrames: UInt64 = 0
    package var droppedReplies: UInt64 = 0
    package var leaderChanges: UInt64 = 0
    package var proposalsFailed: UInt64 = 0
    /// The failed commands that were refused because the cluster could not commit them in time.
    package var proposalsRefused: UInt64 = 0
    package var commitDelayNanoseconds: UInt64 = 0
    /// Nil if this server commits in time.
    package var overload: OverloadCause?
    package var sync = Histogram()
    package var commitLatency = Histogram()
    /// The durations of the replica thread's passes that applied entries.
    package var applyLatency = Histogram()
    package var snapshotSave = Histogram()
    package var snapshotFailures: UInt64 = 0
    package var blobs = BlobExchange.Figures()
    /// Whether `blobs` may be outdated, because this server is comparing its files with the list of all references.
    package var isCountingBlobs = false
    package var blobBytes: UInt64 = 0
    package var isDiskFull = false
    /// The memory of the tuplespace in bytes, by its own estimate, and the limit; 0 if there is no limit.
    package var memoryUse = 0
    package var memoryLimit: UInt64 = 0
    /// The same for the tuples that may move to disk.
    package var diskUse = 0
    package var diskLimit: UInt64 = 0
    /// Those of them that are in memory, in the same unit, and the number of the others.
    package var movableBytes = 0
    package var tuplesInFile = 0
    package var longEntries: UInt64 = 0
    package var isLearner = false
    /// Whether this server is no longer a member, and is to be stopped.
    package var isRemoved = false
    package var featureLevel: UInt32 { cluster.featureLevel ?? 0 }
    /// The smallest election time-out in use.
    package var electionTimeoutMilliseconds: UInt64 = 0
    package var snapshotBytesSent: UInt64 = 0
    /// Transfers of leadership that this server began, and those of them that failed.
    package var transfers: UInt64 = 0
    package var transfersFailed: UInt64 = 0
    /// Messages of members that were refused because of their contents.
    package var refusedMessages: UInt64 = 0
    /// Messages of peers that were dropped, by reason.
    package var droppedFrames: [(reason: DropReason, count: Int)] = []
    /// When the certificate for other servers expires, in seconds since 1970. Nil if there is none.
    package var certificateExpires: UInt64?
    package var mayVote = true
    /// How long this server has lacked an entry that its leader has applied.
    package var timeBehindLeader = Duration.zero
    /// How long its leader has not heard this server.
    package var timeUnheardByLeader = Duration.zero
    /// The probes that have not come back, or have met an error.
    package var failedProbes: [CheckName: String] = [:]
    /// Whether this server waits for a peer's snapshot, because its own state is damaged.
    package var lacksState = false

    package init(cluster: ClusterStatus, node: NodeID, version: String) {
        self.cluster = cluster
        self.node = node
        self.version = version
    }

    package var isLeader: Bool { role == .leader }
    package var isMember: Bool { cluster.members.contains { $0.id == node } }

    func name(of id: NodeID?) -> String? {
        id.map { id in cluster.members.first { $0.id == id }?.name ?? id.description }
    }
}
