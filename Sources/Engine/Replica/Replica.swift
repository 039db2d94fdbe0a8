import ByteCoding
import StarlingCollections
import Raft
import TupleSpace

/// Joins consensus and the state machine, as a value. It takes inputs from clients, peers, the disk and the clock, and returns the resulting actions
/// in `effects`. It has no thread, socket, file or clock of its own.
///
/// The shell works in passes. In each pass, it calls `advance` with the time, passes on everything that has arrived (`receive`, `command`, `query`,
/// `stored`, …), and calls `flush`, which makes one batch of all commands and one round of all reads. Then it performs the `effects`.
public struct Replica: Sendable {
    public let id: NodeID
    public internal(set) var machine: StateMachine
    public var effects = ReplicaEffects()
    public internal(set) var settings: ReplicaSettings

    // MARK: Consensus

    var raft: Node
    var raftEffects = Effects()
    /// Inputs for consensus that result from its effects. They are processed after all effects.
    var followUps: Deque<Input> = []
    var lastWrite = WriteSequence.zero
    var lastStored = WriteSequence.zero
    var peers = PeerTable()
    var knownLeader: NodeID?
    var leaderlessSince: MonotonicTime
    var wasLeader = false
    var wasRemoved = false
    var handOver = HandOver()
    var linkTest: LinkTest?
    var unfitLeader: UnfitLeader?
    var placeSearch = PlaceSearch()
    /// The shell's report on this server's health, which goes to the others with each status. It has at most `PeerStanding.maximumReportBytes`.
    public var healthReport: [UInt8] = []

    // MARK: Clients

    package var screen: CommandScreen?
    package var inspector: CommandInspector?
    var inspections = LongReadsToAnswer.Lane.forInspections.map { _ in Inspections() }
    /// Finds the next runs of schedules, for the commands that this server is asked for.
    package var calendar: (any ScheduleCalendar.Type)?
    var commands: CommandQueue
    var overload = Overload()
    var applying = ApplyQueue()
    var applied = Applied()
    var reads = ReadQueue()
    var floor: ReadFloor
    /// False while the shell's gateways refuse their clients, for example during the build of an index.
    public var gatewaysServe = true
    var subscriptions = Subscriptions()
    var unreached = UnreachedPositions()
    /// Why this server refuses commands; nil if it takes them.
    var diskFailure: Failure?
    var leaseClock = LeaseClock()
    var sessions = SessionExpiry()
    /// Sessions that are alive at this server, and that the leader must be told about.
    var keepAlives: Set<SessionID> = []

    // MARK: Operators

    var requests: ClusterRequestQueue
    public internal(set) var counters = ReplicaCounters()

    // MARK: The state as a whole

    var snapshots: SnapshotState
    var digests = DigestHistory()
    var voteRepair = VoteRepair()
    /// Not nil while this server has no state. `machine` is empty then.
    var stateRepair: StateRepair?

    // MARK: Time and random numbers

    var now: MonotonicTime
    /// The time of this server's own clock, which may be wrong. Use `clusterTime` instead.
    var wallMilliseconds: UInt64 = 0
    var clocks = ClockComparison()
    /// The time from which on this server has been leader, or has not known the other clocks.
    var clocksAwaitedSince: MonotonicTime
    /// The wrong clocks that operators have been told about.
    var wrongClocks: [NodeID: WrongClock] = [:]
    let startedAt: MonotonicTime
    /// The last log index at the start. Everything up to it happened before.
    let lastAtStart: LogIndex
    var timers = Timers()
    var standstill = Standstill()
    var random: SplitMix

    /// Always nil. Swift handles a struct with an existential only by its address. Without one, it copies all 7 KB to call a getter.
    private var staysInPlace: (any Sendable)?

    /// When each periodic task was last done.
    struct Timers: Sendable {
        var status = MonotonicTime.zero
        var clocks = MonotonicTime.zero
        var sessions = MonotonicTime.zero
        var pending = MonotonicTime.zero
        var waiting = MonotonicTime.zero
        var keepAlives = MonotonicTime.zero
        var refusals: MonotonicTime?
    }

    /// - Parameters:
    ///   - machine: the state machine from the recovered snapshot, or a new one if the snapshot's index is 0. Nil if that snapshot cannot be used.
    ///   - seed: the seed of all random decisions, such as election timeouts.
    public init(
        id: NodeID, cluster: ClusterID, recovered: RecoveredLog, machine: StateMachine?,
        settings: ReplicaSettings = ReplicaSettings(), now: MonotonicTime, seed: UInt64
    ) {
        self.id = id
        if machine == nil { stateRepair = StateRepair(progressAt: now) }
        let machine = machine ?? StateMachine()
        self.machine = machine
        floor = ReadFloor(recovered, of: id)
        if settings.mutations.contains(.readsBelowFloor) { floor.index = .zero }
        self.settings = settings
        self.now = now
        startedAt = now
        leaderlessSince = now
        clocksAwaitedSince = now
        snapshots = SnapshotState(newest: recovered.snapshot)
        snapshots.isNewestFull = stateRepair == nil && (machine.tupleFile == nil || machine.wasSpilled)
        snapshots.isNewestDamaged = stateRepair != nil
        commands = CommandQueue(settings, seed: seed)
        requests = ClusterRequestQueue(seed: seed)
        random = SplitMix(seed: ~seed)
        raft = Node(id: id, cluster: cluster, recovered: recovered, settings: settings.raft, now: now, seed: seed)
        lastAtStart = raft.status.last
        if !lacksState { self.machine.begin(after: recovered.snapshot.index.rawValue) }
        self.machine.prepareReplay(of: recovered.entries.filter { $0.kind == .command }.map(\.payload))
        subscriptions.dispatched = self.machine.lastPosition
    }

    /// Lends the replica without a copy. Unoptimised code copies even an `inout` value for each getter that it calls.
    @inlinable package mutating func lend<Answer>(to question: (Replica) -> Answer) -> Answer { question(self) }

    public var status: Status { raft.status }
    /// For looking only. Do not keep the copy: the next append would then copy the log.
    package var consensus: Node { raft }
    public var hasEntryOfCurrentTerm: Bool { raft.hasEntryOfCurrentTerm }
    public var isLeader: Bool { raft.role == .leader }
    public var leader: NodeID? { raft.leader }
    public var configuration: Configuration { raft.configuration }
    /// The members that this server may have to contact, ascending by id: see `Node.reachableMembers`.
    public var reachableMembers: [Member] { raft.reachableMembers }
    /// Whether this server is certainly no longer a member. Then it may be stopped for good.
    public var isRemoved: Bool { raft.isRemoved }
    /// The member to which this leader hands over.
    public var transferee: NodeID? { raft.status.transferee }
    public var appliedIndex: LogIndex { LogIndex(machine.appliedIndex) }
    /// The state's digest at `appliedIndex`; nil if it is unknown. The machine's own may include a part of the next entry.
    public var appliedDigest: UInt64? { digests.last.flatMap { $0.index == appliedIndex ? $0.digest : nil } }
    /// The position of this server's state. A read at this position sees at least as much at any other server, and a subscription from it neither
    /// misses nor repeats events.
    public var position: Position {
        let last = machine.lastPosition
        return last.index == machine.appliedIndex ? last : Position(index: machine.appliedIndex, ordinal: 0)
    }
    public func isSubscription(_ token: RequestToken) -> Bool {
        subscriptions[token] != nil || floor.subscriptions.contains { $0.token == token }
    }
    /// The number of reads that wait for a tuple.
    public var watchCount: Int { reads.watches.count }
    public var subscriptionCount: Int { subscriptions.count }
    public var newestSnapshotIndex: LogIndex { snapshots.newest.index }
    /// The same if other servers and backups can use that snapshot, and otherwise 0.
    public var newestFullSnapshotIndex: LogIndex { snapshots.isNewestFull ? snapshots.newest.index : .zero }
    /// The size of the newest snapshot's file, as reported by the shell.
    public var newestSnapshotBytes: Int {
        get { snapshots.newestBytes }
        set { snapshots.newestBytes = newValue }
    }
    /// False after damage to the log, until the other servers have repaired it.
    public var mayVote: Bool { raft.mayVote }
    /// Whether this leader has a batch that is stamped, and that consensus has not taken yet.
    package var hasPostponedBatch: Bool { commands.postponed != nil }
    public var pendingCommandCount: Int { commands.pending.count }
    /// The size of this server's unanswered commands.
    public var pendingCommandBytes: Int { commands.pending.byteCount }
    /// The number of commands on their way to the state machine, without those that wait there.
    public var commandsInFlight: Int { commands.pending.inFlightCount }
    /// The feature level of the configuration in force.
    public var featureLevel: UInt32 { raft.configuration.featureLevel }
    public var isLearner: Bool { raft.configuration[id]?.role == .learner }
    public var peerStatuses:
        [(id: NodeID, status: PeerStatus, silentMilliseconds: UInt64, roundTripNanoseconds: UInt64)]
    {
        peers.all(at: now)
    }

    /// Whether both this server and a peer know the messages of a feature level.
    func supports(_ level: UInt32, _ peer: NodeID) -> Bool {
        min(max(peers.featureLevel(of: peer) ?? 0, featureLevel), settings.raft.supportedFeatureLevel) >= level
    }

    /// The invariants that are violated, for the simulator.
    public func violatedInvariants() -> [String] {
        var violations = raft.checkInvariants()
        if appliedIndex > raft.commit { violations.append("applied \(appliedIndex) is beyond commit \(raft.commit)") }
        return violations
    }

    // MARK: - Inputs

    /// Advances the time. Call this at the beginning of each pass. `planPass` says when the next one must come.
    /// - Parameter wallMilliseconds: the milliseconds since 1970, by this server's own clock.
    public mutating func advance(to now: MonotonicTime, wallMilliseconds: UInt64) {
        let electionIsDue = raft.nextElection.map { $0 <= now } ?? false
        let hasStoodStill = standstill.pass(at: now, after: self.now, isDecisive: electionIsDue)
        self.now = max(self.now, now)
        readClock(wallMilliseconds)
        applying.bytesInPass = 0
        if !applying.entries.isEmpty {
            applyBacklog()
            serveReads()
        }
        serveDeferred()
        step(hasStoodStill ? .wake(self.now) : .tick(self.now))
        runTimers()
    }

    /// Notes that storage has made every write up to this one durable.
    public mutating func stored(_ sequence: WriteSequence) {
        lastStored = max(lastStored, sequence)
        step(.stored(sequence))
    }

    /// Notes that the connection to a peer broke, as far as the transport can tell.
    public mutating func connectionLost(_ peer: NodeID) {
        loseForwarded(to: peer)
        step(.connectionLost(peer))
    }

    /// Notes that a message was dropped because there is no connection to its receiver, as in the first moments after a start. Commands in it must
    /// be sent again without a probe, because a follower that is behind sends no probes.
    public mutating func lackedConnection(for message: ReplicaEffects.PeerBytes) {
        if PeerMessage.isForward(message.bytes), message.to == raft.leader { commands.forwardingLostAt = now }
    }

    /// Handles a message from a peer, which the transport has authenticated as `sender`.
    /// - Throws: if the message is malformed. Then nothing has changed.
    public mutating func receive(_ bytes: UnsafeRawBufferPointer, from sender: NodeID) throws(MalformedBytes) {
        if PeerMessage.isForward(bytes) {
            // Forwarded commands are the bulk of a leader's work. So they are copied only once, from the frame into the batch.
            try receiveForwarded(bytes, from: sender)
            return peers.heard(sender, at: now)
        }
        let message = try PeerMessage(decoding: bytes)
        peers.heard(sender, at: now)
        switch message {
        case .raft(let message):
            guard message.from == sender else {
                return noteRefused(sender, "a Raft message that claims to be from \(message.from)")
            }
            if peers.supports(message.featureLevel, sender) { askForClock(of: sender) }
            if stateRepair == nil || !lacksRoom(for: message) { step(.message(message)) }
        case .forward: break  // Handled above, without decoding.
        case .refused(let keys): receiveRefused(keys)
        case .keepAlive(let alive):
            for session in alive { sessions.hear(session, at: now) }
        case .status(let status): receive(status, from: sender)
        case .clock(let clock): receive(clock, from: sender)
        case .snapshotPiece(let chunk): receive(chunk, from: sender)
        case .clusterQuestion(let question): serve(question, for: sender)
        case .clusterAnswer(let id, let outcome): receiveAnswer(id, outcome)
        case .snapshotProgress(let index, let next, let complete):
            receiveSnapshotProgress(index, nextOffset: next, complete: complete, from: sender)
        case .reminder(let index, let term): step(.reminded(of: index, in: term))
        case .strain(let strain): peers.received(strain, from: sender, at: now)
        case .obstacle(let obstacle): peers.received(obstacle, from: sender, at: now)
        case .stateRequest(let index): receiveStateRequest(atLeast: index, from: sender)
        case .linkTest(let message): receive(message, from: sender)
        case .memory(let bytes): peers.hasMemory(bytes, sender)
        case .disk(let bytes): peers.hasDisk(bytes, sender)
        case .snapshotRefused(let index, let reason): receiveSnapshotRefused(index, reason, from: sender)
        }
    }

    /// Ends the first half of a pass: proposes the collected commands, forwards others to the leader, and begins a round of reads. Perform the
    /// effects after this call, and then call `applyCommitted`.
    public mutating func flush() {
        advanceQueues()
        proposeBatch()
        sendForwarded()
        sendKeepAlives()
        beginReads()
        seekFloor()
        beginLongReads()
        beginInspections()
        beatSubscriptions()
        continueBacklog()
        advanceMove()
        considerSnapshot()
        reviewCluster()
        pumpSnapshots()
    }

    /// The second half of a pass. It applies committed entries and answers clients, while the disk and the other servers work on the results of the
    /// first half. It does so part by part, so that the first clients can continue early.
    /// - Returns: whether anything was applied. Then perform the effects, and call this again before anything else.
    public mutating func applyCommitted() -> Bool {
        guard !applying.entries.isEmpty, snapshots.installing == nil, mayApply else { return false }
        applyBacklog(inParts: true)
        guard applying.offsetInEntry == 0 else { return true }
        serveReads()
        considerSnapshot()
        return true
    }

    /// Notes that a member's message could not be used. All are counted, but a reason is reported at most once a second.
    public mutating func noteRefused(_ sender: NodeID, _ reason: String) {
        counters.refusedMessages += 1
        if let last = timers.refusals, now.since(last) < 1_000_000_000 { return }
        timers.refusals = now
        effects.notices.append(.refused(from: sender, reason))
    }
}
