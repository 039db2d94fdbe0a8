import ByteCoding

/// The replicated tuplespace, as a value. It applies batches in log order and returns their outcomes. The same batches give the same state, replies
/// and digest on every server.
public struct StateMachine: Sendable {
    /// The last log index applied.
    public internal(set) var appliedIndex: UInt64 = 0
    /// Lease time, which all deadlines use: the milliseconds for which the cluster has had a leader. It stands still without a leader.
    public internal(set) var leaseTime: UInt64 = 0
    /// The cluster's wall time in ms since 1970, from the last entry. Used for ids and display. Below `FeatureLevels.clocks` it never goes back.
    public internal(set) var wallStamp: UInt64 = 0
    /// How far the times in ids are ahead of `wallStamp`.
    public internal(set) var corrections = ClockCorrections()
    /// A chained hash of every decision of `apply`. Servers whose digests differ at the same index have diverged.
    public var digest: UInt64 { decisions.value }

    /// The cluster's feature level, as set by the leader; 0 until then. Below a level, the state machine behaves as it did before that level.
    public internal(set) var featureLevel: UInt32 = 0 {
        didSet { tuples.mayHaveFile = featureLevel >= FeatureLevels.disk }
    }

    /// How many bytes the tables may take together, by their own estimate; 0 until the leader sets a limit.
    public internal(set) var memoryLimit: UInt64 = 0
    /// The same for the tuples that may move to disk. Until the leader sets it, they count against `memoryLimit`.
    public internal(set) var diskLimit: UInt64 = 0

    var decisions = StableHash()
    var lastTupleID: UInt64 = 0
    var lastWaiterID: UInt64 = 0
    /// The ordinal of the next event within the entry being applied.
    var ordinal: UInt32 = 0
    /// The feature level that decides which operations the entry being applied can have. A leader accepts the operations of a new level at once,
    /// and announces that level at the end of the same entry. See also `prepareReplay`.
    var entryLevel: UInt32 = 0
    var acknowledgements = Acknowledgements()
    /// Hidden tuples that the entry being applied has written or returned. They are offered to the waiters before they become visible.
    var offers: [UInt64] = []
    var isOffering = false
    var tuples: TupleTable
    var waiters = WaiterTable()
    var keys = IdempotencyTable()
    var table = SessionTable()
    var ring = EventRing()
    package internal(set) var purges = PurgeSchedule()
    var reservations = ReservationTable()
    var lastWills = LastWillTable()
    var jobs = JobTable()
    var rights = RightsTable()
    var work = WorkBudget()
    let mutations: TupleMutations
    /// Always nil. Swift handles a struct with an existential only by its address, instead of copying it to call a getter.
    private var staysInPlace: (any Sendable)?

    public init(mutations: TupleMutations = []) { self.init(mutations: mutations, rule: .standard) }

    /// - Parameter rule: only tests use another rule than the standard one.
    package init(mutations: TupleMutations, rule: DiskRule) {
        self.mutations = mutations
        tuples = TupleTable(rule: rule, mutations: mutations)
    }

    /// An empty state at the highest feature level, for use without a leader.
    package static var upgraded: StateMachine {
        var machine = StateMachine()
        machine.featureLevel = FeatureLevels.highest
        return machine
    }

    /// Skips an entry that is not for the state machine. The digest stays.
    public mutating func skip(to index: UInt64) { appliedIndex = max(appliedIndex, index) }

    /// Marks this state as that of a snapshot at `index`. The next entry to apply comes after `index`.
    ///
    /// A restore or a recovery gives a snapshot a higher index than it has applied. Clients may have seen events that the snapshot lacks, so they
    /// cannot resume from an earlier position.
    public mutating func begin(after index: UInt64) {
        guard index > appliedIndex else { return }
        appliedIndex = index
        let start = Position(index: index, ordinal: 0)
        ring = EventRing(firstResumable: start, last: start)
    }

    /// The earliest lease time at which something expires; nil if nothing ever does.
    public var nextDeadline: UInt64? {
        // Each pass asks for this, so it makes no array.
        let first = min(
            waiters.firstDeadline?.time ?? .max, keys.firstExpiry ?? .max, tuples.firstLeaseEnd?.time ?? .max,
            min(reservations.first?.time ?? .max, purges.deadline ?? .max))
        return first == .max ? nil : first
    }

    /// The earliest wall stamp at which a hidden tuple appears; nil if none waits for a time of day.
    public var nextTimeOfDay: UInt64? { reservations.firstByClock?.time }

    /// The open sessions and their full time-outs in ms, ascending by id.
    public var sessions: [(id: SessionID, timeoutMilliseconds: UInt64)] {
        table.ids.compactMap { id in
            table.slot(of: id).map { (SessionID(id), table[$0].timeoutMilliseconds) }
        }
    }

    public func sessionTimeout(_ id: SessionID) -> UInt64? {
        table.slot(of: id.rawValue).map { table[$0].timeoutMilliseconds }
    }

    /// The number of visible tuples, without held ones.
    public var tupleCount: Int { tuples.count - tuples.heldCount }
    public var waiterCount: Int { waiters.count }
    public var sessionCount: Int { table.count }
    /// The number of commands that all sessions remember.
    package var unacknowledgedCount: Int { table.commandCount }
    public var heldCount: Int { tuples.heldCount }
    /// The number of tuples that expire unless their leases are renewed, including held ones.
    public var leaseCount: Int { tuples.leaseCount }
    public var spaceCount: Int { tuples.spaces.count }
    public var reservationCount: Int { reservations.count }
    /// The number of idempotency keys, including those of waiting takes.
    public var keyCount: Int { keys.count }

    /// How many changes of tuples the last applied entry has made.
    public var lastChanges: Int { Int(ordinal) }

    /// The first position that `events(after:)` can still resume from.
    public var firstResumablePosition: Position { ring.firstResumable }
    /// The position of the last event or applied entry. All later events come after it.
    public var lastPosition: Position { max(ring.last, Position(index: appliedIndex, ordinal: 0)) }
    /// The spaces that had events since the last call.
    public mutating func takeNews() -> SpacesWithNews { ring.takeNews() }

    /// The events after a position, in order, at most `limit` (at least 1); nil if the ring no longer reaches back that far.
    public func events(after position: Position, limit: Int) -> [Event]? {
        var events: [Event] = []
        let isPresent = ring.forEach(after: position) { view in
            if let event = view.event { events.append(event) }
            return events.count < limit
        }
        return isPresent ? events : nil
    }

    /// Calls `visit` with the events after a position, in order, until it returns false. Faster than `events` if you need only a few.
    /// - Returns: false, without any visit, if the ring no longer reaches back that far.
    public func forEachEvent(after position: Position, _ visit: (EventView) -> Bool) -> Bool {
        ring.forEach(after: position, visit)
    }
}

/// The outcomes of a batch. Reuse one value for all batches: `reset()` keeps the memory.
public struct Applied: Sendable {
    /// A reply to a command of a session. Bytes `range` of `bytes` are an encoded `Reply`.
    public struct Outcome: Sendable {
        public var session: SessionID
        public var sequence: UInt64
        public var range: Range<Int>

        public init(session: SessionID, sequence: UInt64, range: Range<Int>) {
            self.session = session
            self.sequence = sequence
            self.range = range
        }
    }

    public var outcomes: [Outcome] = []
    public var bytes = ByteWriter()
    public var sessionsOpened: [(id: SessionID, timeoutMilliseconds: UInt64)] = []
    public var sessionsEnded: [SessionID] = []
    /// The work of all commands, and of the costliest, in nanoseconds of a nominal machine.
    public var work = 0
    public var mostWork = 0
    public var costlyCallers: [CostlyCaller] = []
    /// The space of each tuple that a last will could not write. No client is left who could get a reply.
    package var refusedLastWills: [String] = []

    public init() {}

    public mutating func reset() {
        outcomes.removeAll(keepingCapacity: true)
        bytes.reset()
        (work, mostWork, costlyCallers, refusedLastWills) = (0, 0, [], [])
        sessionsOpened.removeAll(keepingCapacity: true)
        sessionsEnded.removeAll(keepingCapacity: true)
    }
}
