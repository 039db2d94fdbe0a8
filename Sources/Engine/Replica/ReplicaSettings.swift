import CVersion
import Raft

/// Limits and intervals of one server. They do not affect the results of `apply`.
public struct ReplicaSettings: Sendable, Equatable {
    public var raft = Settings()
    /// A command fails if the state machine does not know it after this time, and a read fails if no leader has confirmed it. The time limits of
    /// admission control are fractions of it: see `tuneWindows()`. Slow disks extend all of them: see `allowForDisks()`.
    public var answerTimeoutMilliseconds: UInt64 = 4_000
    /// After this time without a leader, this server counts as cut off. Then this also replaces `answerTimeoutMilliseconds` for clients that can ask
    /// another server. It must be longer than an election.
    public var cutOffMilliseconds: UInt64 = 1_000
    /// If this server has not reached a client's position after this time, it asks the leader whether the position belongs to another history.
    public var doubtMilliseconds: UInt64 = 1_000
    /// If a forwarded command has no answer after this time, a follower checks whether it was lost, and then sends it again.
    public var resendMilliseconds: UInt64 = 1_000
    /// The time after which the outcome of an operator's request (a change of members, a transfer of leadership) counts as unknown.
    public var clusterTimeoutMilliseconds: UInt64 = 10_000
    /// How often a repaired member asks for another leader, under which it may vote.
    public var voteRepairMilliseconds: UInt64 = 5_000
    /// A batch of this size is proposed at once, whatever else is in progress.
    public var batchBytes = 512 << 10
    /// The bytes of short commands, and of long ones, that may wait for room in the log or on the link to the leader. Further ones are answered `busy`.
    public var maximumBatchBytes = 16 << 20
    public var maximumLongBytes = 64 << 20
    /// The bytes of entries to apply in one pass, which take some milliseconds. The last entry may exceed this.
    public var appliedBytesPerPass = 1 << 20
    /// The number of commands to apply before their clients are answered.
    public var commandsPerPart = 64
    public var maximumPendingCommands = 200_000
    public var maximumPendingBytes = 256 << 20
    /// The bytes of commands that a follower sends to the leader in one message. A single command may exceed this.
    public var forwardedBytes = 1 << 20
    public var maximumPendingReads = 100_000
    /// The bytes of their queries, and of answers that wait for a later pass.
    public var maximumPendingReadBytes = 64 << 20
    /// The bytes of commands that seem forbidden, and wait until that is certain.
    public var maximumDoubtfulBytes = 16 << 20
    /// A query that examines more tuples than `tuplesPerAnswer` is answered on another thread. The other settings limit how many such queries may
    /// wait, their size, and how many are answered from one picture of the state.
    public var tuplesPerAnswer = 1_000
    public var maximumLongReads = 2_000
    public var maximumLongReadBytes = 16 << 20
    public var longReadsPerPicture = 8
    /// The work of the replica's thread for one query or one page of older events, in nanoseconds of a nominal machine. Other threads do the rest.
    public var workPerAnswer = 5_000_000
    /// After this much work for queries, and as much for pages of events, further ones wait for the next pass.
    public var readWorkPerPass = 2_000_000
    /// The work of one pass to give new events to one reader's waiting reads and subscriptions.
    public var listenerWorkPerPass = 10_000_000
    /// The work of another thread for one reader before the next has a turn, and the most for one query of a reader who has a share.
    public var workPerTurn = 100_000_000
    public var workPerQuery = 30_000_000_000
    /// The bytes of replies to reads that one pass creates, which takes a fraction of a millisecond. The next pass creates the rest. So a write never
    /// waits for more than this, however much others read.
    public var replyBytesPerPass = 256 << 10
    /// After an answer of this size, further reads wait for the write that is in progress, but no longer than this. A write needs several passes, and
    /// each of them could have to wait for such an answer.
    public var largeReplyBytes = 32 << 10
    public var readPauseMilliseconds: UInt64 = 10
    public var maximumWatches = 100_000
    public var maximumSubscriptions = 20_000
    /// The bytes of the templates of waiting reads, and of subscriptions.
    public var maximumListenerBytes = 32 << 20
    /// The number of events that a subscription gets at a time.
    public var eventsPerDelivery = 1_000
    /// How often an idle subscription is told its position.
    public var subscriptionHeartbeatMilliseconds: UInt64 = 10_000
    /// A snapshot is taken once this many bytes of entries, entries, or commands and changes of tuples have been applied since the last one.
    public var snapshotBytes = 128 << 20
    public var snapshotEntries = 200_000
    public var snapshotCommands = 200_000
    /// The log after a snapshot is in memory. Once it has this many bytes, the next snapshot is taken, even if the state is large.
    public var longestLogBytes = Int.max
    /// The time before the next attempt if a snapshot could not be written.
    public var snapshotRetryMilliseconds: UInt64 = 10_000
    /// The number of entries before a snapshot that stay in the log, for followers that are slightly behind.
    public var trailingEntries = 10_000
    /// The maximum bytes of these entries. They are in memory, and a restart must read them.
    public var trailingBytes = 32 << 20
    public var snapshotChunkBytes = 512 << 10
    /// The limit for all snapshot streams of this server together, which spares the disk and the network.
    public var snapshotBytesPerSecond: UInt64 = 16 << 20
    /// The number of unanswered pieces to one peer.
    public var snapshotWindow = 4
    /// A peer that accepts no piece of a snapshot for this long is given up for now.
    public var snapshotTimeoutMilliseconds: UInt64 = 5_000
    public var statusIntervalMilliseconds: UInt64 = 250
    /// The bytes of memory that this server has for the tuplespace; 0 for no limit.
    public var memoryForTuples: UInt64 = 0
    /// The same for the tuples that may move to disk; 0 if they count against the memory.
    public var diskForTuples: UInt64 = 0
    /// Nil if the shell moves no tuples to disk.
    public var tupleFile: TupleFileSettings?
    public var version = STARLING_VERSION
    /// Deliberate faults, which the simulator must detect. Never set this in production.
    public var mutations: ReplicaMutations = []

    public init() {}
}

/// Deliberate faults, for tests only. Each switches off one safeguard.
public struct ReplicaMutations: OptionSet, Sendable {
    public let rawValue: UInt32

    public init(rawValue: UInt32) { self.rawValue = rawValue }

    /// A read is answered from this server's state, without asking the leader.
    public static let readsWithoutBarrier = ReplicaMutations(rawValue: 1 << 0)
    /// A read confirmed for an index is answered before that index is applied.
    public static let readsBeforeApply = ReplicaMutations(rawValue: 1 << 1)
    /// The leader answers a write as soon as it has proposed it.
    public static let answersBeforeCommit = ReplicaMutations(rawValue: 1 << 2)
    /// A repeated command gets a new number, so that the state machine does not recognise it.
    public static let forgetsSequenceNumbers = ReplicaMutations(rawValue: 1 << 3)
    /// The wall clock drives lease time.
    public static let leaseTimeFromWallClock = ReplicaMutations(rawValue: 1 << 4)
    /// A repaired server does not ask for another leader.
    public static let repairedStaysMute = ReplicaMutations(rawValue: 1 << 5)
    /// All commands enter the log, even if the cluster's feature level is too low for them.
    public static let levelNotAwaited = ReplicaMutations(rawValue: 1 << 6)
    /// The leader's own wall clock is the cluster's time.
    public static let leaderTrustsItsClock = ReplicaMutations(rawValue: 1 << 7)
    /// The leader sleeps past the ends of leases and waits.
    public static let deadlinesNotPlanned = ReplicaMutations(rawValue: 1 << 8)
    /// Servers send every unanswered command again at regular intervals, and the leader appends each copy.
    public static let appendsRepetitions = ReplicaMutations(rawValue: 1 << 9)
    /// Servers pass on every command at once, however slow the cluster is.
    public static let admitsEverything = ReplicaMutations(rawValue: 1 << 10)
    /// All callers wait in one queue, in order of arrival.
    public static let callersShareOneQueue = ReplicaMutations(rawValue: 1 << 11)
    /// A leader keeps its role, however slow its link is.
    public static let slowLinkLeadsOn = ReplicaMutations(rawValue: 1 << 12)
    /// Commands have the same time limits, however slow the disks are.
    public static let timeoutsIgnoreDisks = ReplicaMutations(rawValue: 1 << 13)
    /// A leader compacts entries that the receiver of a snapshot still needs.
    public static let compactionIgnoresCatchUps = ReplicaMutations(rawValue: 1 << 14)
    /// A leader lets heavy callers fill its uplink, although a follower gets too little of it.
    public static let stragglersAreIgnored = ReplicaMutations(rawValue: 1 << 15)
    /// Tuples move to the tuple file before their snapshot is durable.
    public static let movesBeforeSnapshot = ReplicaMutations(rawValue: 1 << 16)
    /// A server that has restarted answers local reads from its snapshot.
    public static let readsBelowFloor = ReplicaMutations(rawValue: 1 << 17)
}
