import ByteCoding

/// The consensus of one server, as a value that takes inputs and returns effects.
///
/// It has no clock, file or socket, and only a seeded random generator. It holds back every promise to others (a vote, a term, an acknowledgement)
/// until `.stored` reports that the disk has the data behind it.
///
/// The rules are those of Ongaro's dissertation ("Consensus: Bridging Theory and Practice", 2014), with citations in the code.
public struct Node: Sendable {
    public let id: NodeID
    public let cluster: ClusterID
    let settings: Settings
    var now: MonotonicTime
    var random: SplitMix

    // The persistent state, which the disk has, or is writing (dissertation 3.4, figure 3.1: persistent state).
    var hardState: HardState
    /// The write that holds the current term and vote. No message goes out before it is done.
    var hardStateWrite = WriteSequence.zero
    var log: Log
    var durability: DurableQueue
    var disk = DiskSpeed()
    /// Unusable data on the disk, which the first write drops.
    var leftover: Leftover?
    /// Not nil while the log is damaged. Then this node neither votes nor stands for election.
    var damage: Damage?
    /// The index up to which the log on the disk was committed at the start. If a leader replaces any of these entries, others have lost them.
    var recoveredCommit: LogIndex

    // The volatile state, which is lost in a crash.
    public internal(set) var role = Role.follower
    public internal(set) var leader: NodeID?
    /// Never goes back.
    public internal(set) var commit: LogIndex
    /// The index up to which `Effects.committed`, or an installed snapshot, has delivered entries. At most `commit`.
    var handedOut: LogIndex
    /// The index of the newest snapshot.
    var snapshotIndex: LogIndex
    var voters: VoterSets
    var membership = Membership()

    // Elections.
    var electionDeadline: MonotonicTime
    var leaderContact: MonotonicTime
    /// Whether the connection to the leader broke, and nothing has come from it since.
    var leaderIsUnreachable = false
    /// This server votes for no other candidate before this time.
    var sticksUntil = MonotonicTime.zero
    var ballots = Ballots()
    var preVoteRound: PreVoteRound?
    var slowElections = SlowElections()

    /// The index up to which each member had committed entries on its disk, and when this server learned that.
    var remembered: [NodeID: (index: LogIndex, at: MonotonicTime)] = [:]

    // Timing.
    let startedAt: MonotonicTime
    var known = KnownPeers()
    var timing = Timing()

    // Leadership. All of this is empty on other servers.
    /// The other members, ascending by id.
    var progress: [Progress] = []
    /// The payload bytes of uncommitted entries.
    public internal(set) var uncommittedBytes = 0
    /// The latest entry for whose commit a client of another server waits.
    var commitAwaited = LogIndex.zero
    /// The time of the first commit that a follower has not been told.
    var commitOwedSince = MonotonicTime.zero
    /// The payload bytes that this process has appended. May wrap around.
    var appendedBytes: UInt64 = 0
    var nextHeartbeat = MonotonicTime.zero
    var leaderReads = LeaderReads()
    var transfer: Transfer?
    var outrun: OutrunEntry?
    /// Members that were told to take over in this term, but did not. Perhaps they may not vote.
    var unwilling: [NodeID] = []
    /// Whether this leader has told another member to stand for election. Then it has no lease for the rest of its term.
    var leaseIsVoid = false

    // Following.
    var followerReads: FollowerReads
    /// The latest round of leadership confirmation that this server has answered to the present leader.
    var answeredRound: UInt64 = 0
    /// The highest index that the present leader has mentioned.
    var announced = LogIndex.zero

    /// Always nil. Swift handles a struct with an existential only by its address, instead of copying it to call a getter.
    private var staysInPlace: (any Sendable)?

    /// - Parameters:
    ///   - recovered: the contents of the disk. The state machine must have loaded the snapshot already, and nothing after it.
    ///   - seed: determines the random election timeouts and the tokens of forwarded reads. Nothing else is random. It must differ from one start of
    ///     the server to the next.
    public init(
        id: NodeID, cluster: ClusterID, recovered: RecoveredLog, settings: Settings = Settings(), now: MonotonicTime,
        seed: UInt64
    ) {
        self.id = id
        self.cluster = cluster
        self.settings = settings
        self.now = now
        startedAt = now
        random = SplitMix(seed: seed)
        let log = recovered.usableLog()
        self.log = log.log
        leftover = log.leftover
        durability = DurableQueue(durable: log.log.last)
        hardState = recovered.consistentHardState(lastTerm: log.log.lastTerm, id: id)
        damage = log.isWhole && recovered.mayVote ? nil : Damage(recoveredTerm: hardState.term)
        recoveredCommit = min(recovered.committed, log.log.last)
        commit = recovered.snapshot.index
        handedOut = recovered.snapshot.index
        snapshotIndex = recovered.snapshot.index
        voters = VoterSets(log.log.latestConfiguration.configuration)
        electionDeadline = now
        leaderContact = now
        followerReads = FollowerReads(token: random.next())
        electionDeadline = now.advanced(byMilliseconds: firstElectionTimeout())
        stickAfterStart()
        var unheard = Effects()  // nobody has seen an earlier state
        updateRemoved(into: &unheard)
    }

    /// Processes one input, and adds the resulting actions to `effects`.
    public mutating func step(_ input: Input, into effects: inout Effects) {
        switch input {
        case .tick(let time): tick(time, into: &effects)
        case .message(let message): receive(message, into: &effects)
        case .stored(let sequence): stored(sequence, into: &effects)
        case .read(let context): read(context, into: &effects)
        case .snapshotTaken(let metadata, let keepFrom): snapshotTaken(metadata, keepFrom: keepFrom, into: &effects)
        case .snapshotReceived(let metadata, _): snapshotReceived(metadata, into: &effects)
        case .snapshotSent(let peer, let index): snapshotSent(to: peer, index: index, into: &effects)
        case .awaitedByPeer(let index):
            guard role == .leader, index <= commit else { return }
            commitAwaited = max(commitAwaited, index)
            lead(into: &effects)
        case .connectionLost(let peer): connectionLost(to: peer, into: &effects)
        case .wake(let time):
            tick(time, heedsSilence: isPlanted(.pauseIsSilence), into: &effects)
        case .peerLog(let peer, let last, let commit, let madeAfter):
            heedLog(of: peer, last: last, commit: commit, madeAfter: madeAfter, into: &effects)
        case .reminded(let index, let term): heedReminder(of: index, in: term, into: &effects)
        }
    }

    /// Appends a batch to the log if this node is leader.
    /// - Parameter isAwaitedByPeer: whether clients of other servers wait for the batch. Then the leader announces its commit at once.
    /// - Returns: the index and the term of the entry. It is committed once an entry of exactly this term is committed at this index.
    @discardableResult
    public mutating func propose(
        _ payload: [UInt8], isAwaitedByPeer: Bool = true, into effects: inout Effects
    ) throws(ProposalRefusal) -> (index: LogIndex, term: Term) {
        guard role == .leader else { throw .notLeader(known: leader) }
        if let transferee, !isPlanted(.proposalsDuringTransfer) {
            throw .transferring(to: transferee)
        }
        guard uncommittedBytes == 0 || uncommittedBytes + payload.count <= settings.maximumUncommittedBytes else {
            throw .busy
        }
        let entry = Entry(index: log.last.next, term: term, kind: .command, payload: payload)
        appendAsLeader(entry, isAwaitedByPeer: isAwaitedByPeer, into: &effects)
        lead(into: &effects)
        return (entry.index, entry.term)
    }

    private mutating func tick(_ time: MonotonicTime, heedsSilence: Bool = true, into effects: inout Effects) {
        now = max(now, time)
        learnTime(now)
        if !membership.formerMembers.isEmpty { forgetFormerMembers(into: &effects) }
        if role == .leader {
            tickAsLeader(heedsSilence: heedsSilence, into: &effects)
        } else {
            if now >= electionDeadline, isFreeToStand, heedsSilence { electionTimeoutElapsed(into: &effects) }
            tickFollowerReads(into: &effects)
        }
    }

    private mutating func stored(_ sequence: WriteSequence, into effects: inout Effects) {
        let wasStoringVote = isStoringVote
        disk.finished(sequence, of: durability, at: now)
        guard durability.complete(through: sequence) else { return }
        durability.release(into: &effects.messages)
        if leader == nil, hardState.vote != nil, wasStoringVote, !isStoringVote { awaitVotes() }
        if role == .candidate { countOwnVote(into: &effects) }
        if role == .leader { lead(into: &effects) }
        considerRepaired()
    }
}

// MARK: - Public state

extension Node {
    public var term: Term { hardState.term }
    public var lastIndex: LogIndex { log.last }
    /// The index up to which the log is on this server's disk.
    public var durableIndex: LogIndex { durability.durable }
    /// The nanoseconds for which the oldest unfinished write has waited for the disk.
    public var diskDelay: UInt64 { durability.oldestAge(at: now) }
    /// The configuration in force, which is the latest appended one.
    public var configuration: Configuration { log.latestConfiguration.configuration }
    /// False while the log is damaged. The storage must remember the damage across restarts until this is true again.
    public var mayVote: Bool { damage == nil }

    /// Whether this leader has committed an entry of its own term (dissertation 6.4). Before that, its commit index may be outdated.
    public var leaderIsCurrent: Bool { role == .leader && log.term(at: commit) == term }

    /// The metadata for a snapshot of the state at `index`.
    /// - Precondition: first - 1 <= index <= commit.
    public func snapshotMetadata(at index: LogIndex) -> SnapshotMetadata {
        guard let term = log.term(at: index), index <= commit else {
            preconditionFailure("no snapshot of \(index): the log holds \(log.first) to \(log.last), commit \(commit)")
        }
        let placed = log.configuration(at: index)
        return SnapshotMetadata(
            index: index, term: term, configuration: placed.configuration, configurationIndex: placed.index)
    }

    /// The configuration in force at an entry, which must be committed and not compacted away.
    public func configuration(at index: LogIndex) -> Configuration { log.configuration(at: index).configuration }

    /// The term of an entry; nil if the entry is compacted away or does not exist yet.
    public func term(at index: LogIndex) -> Term? { log.term(at: index) }

    /// The first index of a window that ends with `last` and has at most this many entries and bytes of payload; `last.next` if no entry fits.
    public func firstIndex(endingWith last: LogIndex, entries: Int, bytes: Int) -> LogIndex {
        log.firstIndex(endingWith: last, entries: entries, bytes: bytes)
    }

    /// Whether followers have yet to be told the commit index. Then the next tick should come soon.
    public var owesCommit: Bool {
        role == .leader && progress.contains { owesCommit(to: $0) }
    }

    /// The earliest time at which a tick has something to do if nothing else happens before. A later tick delays what is due then: heartbeats,
    /// elections, and the repetition of requests.
    public var nextTick: MonotonicTime {
        let never = MonotonicTime(nanoseconds: .max)
        guard let election = nextElection else {
            // Without other members, there is nobody to hear a heartbeat.
            return min(progress.isEmpty ? never : nextHeartbeat, transfer?.endsAt ?? never)
        }
        return followerReads.out.isEmpty
            ? election : min(election, followerReads.failsAt, followerReads.repeatsAt)
    }

    /// When this server stands for election unless it hears a leader before; nil while it is leader.
    public var nextElection: MonotonicTime? { role == .leader ? nil : max(electionDeadline, sticksUntil) }

    /// Whether reads wait for the next tick, because only the present time can show that a lease still holds. Then send a tick at once.
    public var readsAwaitTick: Bool {
        settings.leaseReads && leaderIsCurrent && !leaderReads.waiting.isEmpty && leaderReads.out.isEmpty
    }

    /// - Returns: entries with at most `maximumBytes` of payload, but at least one entry if there is any.
    public func entries(from: LogIndex, through: LogIndex, maximumBytes: Int) -> [Entry] {
        log.batch(from: from, through: through, maximumBytes: maximumBytes)
    }

    /// Whether the log reaches into the current term. It then has every configuration from before the leader's election.
    public var hasEntryOfCurrentTerm: Bool { log.lastTerm == term }

    public var status: Status {
        Status(
            id: id, role: role, term: term, leader: leader, first: log.first, last: log.last, commit: commit,
            durable: durability.durable,
            peers: progress.map { peer in
                Status.Peer(
                    id: peer.id, match: peer.match,
                    silentMilliseconds: peer.wasHeard ? now.since(peer.contact) / 1_000_000 : nil,
                    roundTripNanoseconds: known[peer.id]?.roundTrip ?? 0)
            },
            transferee: transferee, electionTimeoutMilliseconds: leastElectionTimeout)
    }
}
