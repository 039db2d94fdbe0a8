import ByteCoding
import StarlingCollections
import Raft
import TupleSpace

/// Commands on their way from clients to the log: unanswered commands of this server, and those that the leader collects for the next entry.
struct CommandQueue: Sendable {
    var pending = PendingCommands()
    /// Failures for commands that only deliver the acknowledgements of a refused command. The client gets the failure as the answer.
    var refusals: [CommandKey: Failure] = [:]

    /// In the order of `CommandLane.Kind`.
    private var lanes: [CommandLane]

    // MARK: Followers

    /// The commands to send to the leader at the end of this pass.
    var forwarding: [[UInt8]] = []
    /// When the connection to the leader last broke or was missing. Commands that were on their way then are lost.
    var forwardingLostAt = MonotonicTime.zero
    /// When the latest probe of the short lane was sent that has been applied here. Short commands from before that have no answer are lost.
    var appliedProbeAt = MonotonicTime.zero
    /// The leader to which the windows belong; nil unless this server is a follower.
    var forwardsTo: NodeID?
    /// The bytes in each lane that former leaders have not confirmed. They may still occupy the link when that server leads again.
    var unconfirmed: [NodeID: [Int]] = [:]
    /// The session that probes name. It is never opened.
    let probeSession: SessionID

    // MARK: The leader

    /// The commands for the next entry.
    var batch = BatchWriter()
    /// Whether the batch has commands from clients of other servers.
    var isAwaitedByPeer = false
    var pace = BatchPace()
    var accepted = AcceptedCommands()
    /// A batch that consensus would not take yet because too much is uncommitted.
    var postponed: [UInt8]?
    /// Entries that are not applied yet, with the time of each proposal.
    var proposed: Deque<(index: LogIndex, at: MonotonicTime)> = []
    /// Whether an entry was proposed only because a deadline had passed, and none has been applied since.
    var isExpiryProposed = false
    var stragglers = Stragglers()

    init(_ settings: ReplicaSettings, seed: UInt64) {
        lanes = [settings.maximumBatchBytes, settings.maximumLongBytes].map(CommandLane.init)
        var random = SplitMix(seed: seed &+ 1)
        probeSession = SessionID(random.next() | 1)
    }

    subscript(kind: CommandLane.Kind) -> CommandLane {
        _read { yield lanes[kind.rawValue] }
        _modify { yield &lanes[kind.rawValue] }
    }

    var queuedBytes: Int { self[.short].queue.bytes + self[.long].queue.bytes }

    var bytesInFlight: Int { self[.short].window.bytes + self[.long].window.bytes }
    /// May wrap around.
    var confirmedBytes: Int { self[.short].window.confirmedBytes &+ self[.long].window.confirmedBytes }

    /// Makes flights of the commands that both windows have collected.
    mutating func dispatch(as number: UInt64, at now: MonotonicTime) {
        self[.short].window.dispatch(as: number, at: now)
        self[.long].window.dispatch(as: number, at: now)
    }

    /// Drops everything that was collected for the former leader. Every server sends its own unanswered commands to the next one.
    mutating func changeLeader(at now: MonotonicTime) {
        if let forwardsTo { unconfirmed[forwardsTo] = [self[.short].window.bytes, self[.long].window.bytes] }
        forwardsTo = nil
        batch = BatchWriter()
        accepted = AcceptedCommands()
        postponed = nil
        proposed.removeAll()
        isExpiryProposed = false
        stragglers = Stragglers()
        for kind in CommandLane.Kind.allCases {
            self[kind].pausesHeavyCallers = false
            while let queued = self[kind].queue.popFirst() { pending.leaveQueue(queued.key) }
            self[kind].window.abandon(at: now)
        }
        forwarding.removeAll()
    }
}

/// Committed entries that are still to be applied.
struct ApplyQueue: Sendable {
    var entries: Deque<Entry> = []
    /// The bytes that were applied in this pass.
    var bytesInPass = 0
    /// The offset at which the unapplied part of the first entry begins. Above 0 only between two calls of `applyCommitted`.
    var offsetInEntry = 0
    /// The index of the first entry while another thread applies it.
    var apart: LogIndex?
    var apartSince = MonotonicTime.zero
    var costly = CostlyCommandLog()
    /// When the present series of such entries began, and until when it extends the time limits of requests.
    var holdUp: (since: MonotonicTime, until: MonotonicTime)?
    /// The last entry that answered clients of other servers, if the leader has not announced its commit yet.
    var awaitedByPeer: LogIndex?
    var milestone: Milestone?
}
