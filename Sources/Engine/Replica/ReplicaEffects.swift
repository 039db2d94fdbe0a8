import ByteCoding
import Raft
import TupleSpace

/// The number that the shell has given to a client's request. Numbers are not reused while the process runs.
public struct RequestToken: Hashable, Comparable, Sendable {
    /// The top bit marks requests of this process's own gateways. Their callers cannot ask another server.
    public static let localMark: UInt64 = 1 << 63

    public let rawValue: UInt64

    public var isLocal: Bool { rawValue & Self.localMark != 0 }

    @inlinable public init(_ rawValue: UInt64) { self.rawValue = rawValue }
    @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    public func _rawHashValue(seed: Int) -> Int { SaltedHash.of(rawValue, seed: seed) }
}

/// The actions that the shell must perform. The replica's functions add to them until the shell has performed them and calls `reset()`.
public struct ReplicaEffects: Sendable {
    public struct PeerBytes: Sendable {
        public var to: NodeID
        /// An encoded `PeerMessage`.
        public var bytes: [UInt8]
        public var haste: Haste
    }

    /// The priority of a message. Urgent messages have their own connection, so that they never wait for long ones.
    public enum Haste: Sendable {
        /// A short message that is useful only if it arrives soon.
        case urgent
        /// Log entries and heartbeats, which must keep their order, and other long messages.
        case ordered
        /// Snapshots.
        case patient

        /// A message with at least this many bytes is long. Over a link of 8 Mbit/s, it takes a fifteenth of a second.
        static let longBytes = 64 << 10
    }

    public struct ReplyRange: Sendable {
        public var token: RequestToken
        /// An encoded `Reply` within `replyBytes`.
        public var range: Range<Int>
        /// The position at which a query was answered. Events after it follow without a gap. Nil stands for the present position.
        public var position: Position?
        /// The reader who pays for the answer to a query.
        package var reader: Requester?
    }

    public struct EventDelivery: Sendable {
        public var token: RequestToken
        package var reader: Requester
        /// Encoded events, one after another.
        public var events: [UInt8]
        /// Everything up to and including this position has been seen.
        public var position: Position

        /// Decodes the events, which may take long.
        public var batch: EventBatch {
            events.withUnsafeBytes { bytes in
                var (rest, decoded) = (ByteReader(bytes), [Event]())
                // The tuples were validated when they were written.
                while !rest.isAtEnd, let event = try? Event(from: &rest) { decoded.append(event) }
                return EventBatch(events: decoded, position: position)
            }
        }
    }

    public struct SnapshotToTake: Sendable {
        public var metadata: SnapshotMetadata
        public var image: StateImage
        /// Entries from here on stay in the log.
        public var keepFrom: LogIndex
        /// Whether another server or a backup waits for it. It then needs the tuples of the tuple file, too.
        public var needsFull: Bool
    }

    public struct SnapshotRead: Sendable, Equatable {
        public var peer: NodeID
        public var index: LogIndex
        public var offset: UInt64
        public var maximumBytes: Int
        /// Whether to check the whole file first, because the receiver has discarded or lost what it was sent.
        public var verifiesWhole = false
    }

    /// Messages that may be sent at once.
    public var messages: [PeerBytes] = []
    /// Writes to make durable in this order. Report them with `stored`.
    public var writes: [StorageWrite] = []
    public var replies: [ReplyRange] = []
    public var replyBytes = ByteWriter()
    /// Queries that take long. Answer them on another thread, and call `answered`.
    public var longReads: [LongReadsToAnswer] = []
    public var events: [EventDelivery] = []
    public var endedSubscriptions: [(token: RequestToken, failure: Failure)] = []
    public var snapshotToTake: SnapshotToTake?
    /// Bring the tuple file up to this state on another thread, and call `moved`.
    package var tuplesToMove: TuplesToMove?
    /// Apply this on another thread, and call `applied`.
    package var entryToApply: EntryToApply?
    /// The log now begins with a snapshot that was received. Restore the state from its file and call `installed`.
    public var snapshotToLoad: SnapshotMetadata?
    /// Read this piece of a snapshot file, check it, and call `snapshotRead`.
    public var snapshotReads: [SnapshotRead] = []
    /// Write this piece of an arriving snapshot and call `snapshotChunkStored`.
    public var snapshotChunks: [(from: NodeID, chunk: SnapshotChunk)] = []
    /// The outcomes of operators' requests to the cluster.
    public var clusterOutcomes: [(token: RequestToken, outcome: ClusterOutcome)] = []
    /// Whether `Replica.reachableMembers` or `Replica.isRemoved` may have changed.
    public var membersChanged = false
    public var notices: [Notice] = []
    /// Whether the shell must note on the disk that the log needs repair, and start the server again: see `StateRepair`.
    public var givesUpLog = false
    /// The reason why the server must stop; nil if it need not.
    public var fatal: String?

    public init() {}

    public var isEmpty: Bool {
        messages.isEmpty && writes.isEmpty && replies.isEmpty && events.isEmpty && endedSubscriptions.isEmpty
            && longReads.isEmpty && snapshotToTake == nil && snapshotToLoad == nil && snapshotReads.isEmpty
            && snapshotChunks.isEmpty && tuplesToMove == nil && entryToApply == nil
            && notices.isEmpty && fatal == nil && clusterOutcomes.isEmpty && !membersChanged && !givesUpLog
    }

    public mutating func reset() {
        messages.removeAll(keepingCapacity: true)
        writes.removeAll(keepingCapacity: true)
        replies.removeAll(keepingCapacity: true)
        replyBytes.reset()
        if !longReads.isEmpty { longReads = [] }
        events.removeAll(keepingCapacity: true)
        endedSubscriptions.removeAll(keepingCapacity: true)
        snapshotToTake = nil
        tuplesToMove = nil
        entryToApply = nil
        snapshotToLoad = nil
        snapshotReads.removeAll(keepingCapacity: true)
        snapshotChunks.removeAll(keepingCapacity: true)
        clusterOutcomes.removeAll(keepingCapacity: true)
        membersChanged = false
        notices.removeAll(keepingCapacity: true)
        givesUpLog = false
        fatal = nil
    }

    mutating func reply(_ reply: Reply, to token: RequestToken) {
        let start = replyBytes.count
        reply.encode(into: &replyBytes)
        replies.append(ReplyRange(token: token, range: start..<replyBytes.count))
    }

    /// - Parameter position: the position of the state that the reply was read from; nil for the present one.
    mutating func reply(
        encoded reply: UnsafeRawBufferPointer, to token: RequestToken, at position: Position? = nil,
        for reader: Requester? = nil
    ) {
        let start = replyBytes.count
        replyBytes.write(raw: reply)
        replies.append(ReplyRange(token: token, range: start..<replyBytes.count, position: position, reader: reader))
    }

    /// - Parameter haste: nil to choose the priority by the message's length.
    mutating func send(_ message: PeerMessage, to peer: NodeID, haste: Haste? = nil) {
        var writer = ByteWriter()
        message.encode(into: &writer)
        let usual: Haste = writer.count < Haste.longBytes ? .urgent : .ordered
        messages.append(PeerBytes(to: peer, bytes: writer.take(), haste: haste ?? usual))
    }
}

/// An event that operators should know about. The cluster's event log shows it.
public enum Notice: Sendable, Equatable {
    case becameLeader(Term)
    case lostLeadership(Term)
    case leaderChanged(NodeID?, Term)
    case snapshotTaken(LogIndex)
    case snapshotInstalled(LogIndex, from: NodeID?)
    case sendingSnapshot(LogIndex, to: NodeID)
    /// The file of the newest snapshot is unreadable or damaged. A new snapshot is taken.
    case snapshotDamaged(LogIndex)
    /// A member has discarded the snapshot that it was being sent, for this reason. This server checks its file again.
    case snapshotRefused(LogIndex, by: NodeID, String)
    case sessionsExpired(Int)
    case costlyCommand(CostlyCaller)
    case lastWillsRefused(tuples: Int, firstSpace: String)
    case diverged(NodeID, at: LogIndex)
    case configurationChanged(LogIndex)
    /// The name of a member, because the configuration no longer has it once the member has left.
    case joined(String)
    case left(String)
    case transferring(to: NodeID)
    case transferFailed(to: NodeID)
    /// This server was repaired by its peers, and asks for this member as leader. Under a leader of a later term, it may vote again.
    case asksForLeader(NodeID)
    /// This server's log ends at `has`, but once had everything up to `had`, committed and on disk. The server does not vote until it is repaired.
    case forgot(had: LogIndex, has: LogIndex)
    /// Like `forgot`, for another server.
    case peerForgot(NodeID, had: LogIndex)
    /// The cluster has lost these committed entries.
    case lost(from: LogIndex, through: LogIndex)
    /// This server is no longer a member. The index is that of its removal; nil if this server does not have it.
    case removed(at: LogIndex?)
    /// A member's wall clock differs from the cluster's time.
    /// - Parameter isCertain: whether a majority of the clocks agrees. Otherwise it is unknown which of two clocks is right.
    case clockIsWrong(NodeID, aheadMilliseconds: Int64, isCertain: Bool)
    case clockIsRight(NodeID)
    /// This server's wall clock was set, or its machine was suspended.
    case clockWasSet(byMilliseconds: Int64)
    /// This server cannot commit in time, and refuses commands.
    case overloaded(OverloadCause)
    case overloadEnded
    /// Every commit waits for the disks of some of these voters.
    case disksAreSlow([NodeID])
    /// This server has stopped leading while a write waited for its disk.
    case diskTooSlowToLead
    /// This leader hands over, because the successor has proved to have a faster link.
    case linkTooSlowToLead(successor: NodeID)
    /// This leader hands over, because it cannot serve.
    case unfitToLead(successor: NodeID)
    /// This leader hands over, because the successor hears more voters, or else is much nearer to a majority.
    case badlyPlacedToLead(successor: NodeID, hearsMore: Bool)
    /// This server has no state, and asks a peer for it, or hears none that has one.
    case asksForState(NodeID)
    case nobodyHasState
    /// This user's reads or subscriptions wait behind others, or are refused. The name is empty for callers without a token.
    case costlyReader(String)
    /// A member sent a message that could not be used, for this reason. Reported at most once a second.
    case refused(from: NodeID, String)
}
