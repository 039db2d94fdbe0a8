import Raft
import Replica
import TupleFiles
import TupleSpace
import WriteAheadLog

/// A machine with a disk and clocks, which outlive its processes, and the current process, if there is one.
final class SimulatedServer {
    let number: Int
    private(set) var id: NodeID
    private(set) var files: SimulatedFileSystem
    var random: SeededRandom
    /// The number of wipes. A wiped disk makes the machine a new node.
    private(set) var incarnation = 0
    /// The configuration for an empty disk: the cluster's first one, or an empty one for a server that is to join.
    private(set) var firstConfiguration: Configuration
    /// Whether the machine is not in use. It is a spare that was never started, or its server was removed and stopped for good.
    var isRetired = false
    /// The feature level that its program supports.
    var featureLevel = Configuration.supportedFeatureLevel
    var process: ServerProcess?
    /// The number of earlier processes. Events that were planned for an earlier process are ignored.
    var life = 0
    var isPaused = false

    // The checkers' knowledge about the server.
    /// The log that is certainly on the disk.
    var durable = LogImage()
    /// The log that may be on the disk instead, while the server is down after an interrupted write.
    var perhapsDurable: LogImage?
    var hasStarted = false
    /// Whether bits have rotted on the disk since the server's last start.
    var isRotten = false {
        didSet { if isRotten { hasEverLostData = true } }
    }
    /// The paths of the files in which they did.
    var rottenFiles: [String] = []
    /// Whether bits have ever rotted on the disk, or it was restored from an older copy.
    var hasEverLostData = false
    /// Whether the server has found damage that its peers have not repaired yet.
    var isDamaged = false
    /// The highest term that the server ever began to write. A damaged log may contain it, even if the write was never finished.
    var highestTerm = Term.zero
    /// The logs that were on the disk before bits rotted. Other servers may still rely on them.
    var lost: [LogImage] = []
    /// An older copy of the disk, with the log that is certainly on it.
    var copy: (disk: SimulatedDisk, image: LogImage)?
    /// The last entry that the server had acknowledged when its disk was restored from a copy.
    var owed = LogIndex.zero
    /// The latest index at which the server has answered a read, and the same for its earlier processes.
    var shown = LogIndex.zero
    var shownBeforeStart = LogIndex.zero

    /// Whether the disk certainly contains the information that the server is, or was, a member.
    var hasNotedMembership: Bool { durable.configurations.first?.configuration[id] != nil }

    // The machine's clocks and disk.
    private var clockBase: UInt64
    private var clockSetAt: UInt64 = 0
    /// The speed of the monotonic clock, in 1,024ths. It may influence the speed of the cluster, but not its correctness.
    private var clockRate: UInt64 = 1_024
    var wallOffset: Int64
    var writeDelay: ClosedRange<UInt64> = 100_000...800_000
    /// The speed at which the disk writes the log; nil if it has no limit.
    var diskBytesPerSecond: UInt64?
    /// The disk finishes no write before this time.
    var stalledUntil: UInt64 = 0
    /// An interruption between two effects of the next pass.
    var interruption: Interruption?

    enum Interruption {
        case crash(afterEffects: Int, SimulatedFileSystem.CrashLoss)
        case pause(afterEffects: Int, nanoseconds: UInt64)

        var afterEffects: Int {
            switch self {
            case .crash(let count, _), .pause(let count, _): count
            }
        }
    }

    static let capacity: UInt64 = 64 << 20

    init(number: Int, id: NodeID, first: Configuration, random: SeededRandom) {
        self.number = number
        self.id = id
        firstConfiguration = first
        var random = random
        files = SimulatedFileSystem(seed: random.next(), capacity: Self.capacity)
        clockBase = random.within(1...1_000_000_000_000)
        wallOffset = Int64(random.within(0...10_000)) - 5_000
        self.random = random
    }

    /// Turns the machine into a new node with a wiped disk, which can join. Its process must have ended.
    func wipe(as id: NodeID) {
        self.id = id
        incarnation += 1
        firstConfiguration = Configuration(members: [])
        files = SimulatedFileSystem(seed: random.next(), capacity: Self.capacity)
        durable = LogImage()
        perhapsDurable = nil
        hasStarted = false
        isRotten = false
        isDamaged = false
        lost.removeAll()
        rottenFiles.removeAll()
        copy = nil
        owed = .zero
        isRetired = false
    }

    /// Lets a spare that has never run have its plain letter.
    func forgetWipes() { incarnation = 0 }

    /// The server's letter: "a", "b", … After a wipe, a number follows, as in "b2".
    var name: String {
        let letter = String(UnicodeScalar(UInt8(97 + number)))
        return incarnation == 0 ? letter : letter + "\(incarnation + 1)"
    }

    /// Whether the server's disk has the entry, or had it before bits rotted.
    func holds(_ index: LogIndex, _ term: Term) -> Bool {
        durable.holds(index, term) || lost.contains { $0.holds(index, term) }
    }

    func clock(_ time: UInt64) -> MonotonicTime {
        MonotonicTime(nanoseconds: clockBase + (time - clockSetAt) / 1_024 * clockRate)
    }

    /// The virtual time that passes while the monotonic clock advances by this much.
    func nanoseconds(until milliseconds: Int) -> UInt64 { UInt64(milliseconds) * 1_000_000 * 1_024 / clockRate }

    /// Changes the speed of the monotonic clock from now on.
    func setClock(rate: UInt64, at time: UInt64) {
        clockBase = clock(time).nanoseconds
        clockSetAt = time
        clockRate = rate
    }

    func advanceClock(milliseconds: UInt64) { clockBase += milliseconds * 1_000_000 }

    /// The server's wall clock, in milliseconds since 1970.
    func wall(_ time: UInt64) -> UInt64 {
        UInt64(max(0, Int64(Self.rightTime(time)) + wallOffset))
    }

    /// Whether the wall clock is wrong by a few seconds at most, as at the beginning.
    var hasRightClock: Bool { wallOffset.magnitude <= 5_000 }

    static func rightTime(_ time: UInt64) -> UInt64 { 1_700_000_000_000 + time / 1_000_000 }
}

/// A running server: its replica, its durable log, and the state of its shell.
final class ServerProcess {
    var replica: Replica
    let log: WriteAheadLog<SimulatedFileSystem>
    let states: StateStore<SimulatedFileSystem>
    var store: SnapshotStore<SimulatedFileSystem> { states.snapshots }
    let fileFailure: TupleFileFailure
    let directory: LogDirectory<SimulatedFileSystem>

    var inbox: [Inbound] = []
    var isPassPlanned = false
    /// When the next pass is due if nothing happens before. Ticks that were planned for an earlier time are void.
    var wakesAt: UInt64 = 0

    /// The log including all unfinished writes.
    var issued: LogImage
    /// Writes that storage has not begun yet. `writing` is the group that it writes now.
    var queue: [StampedWrite] = []
    var writing: [StampedWrite] = []
    var isWriting = false
    /// The bytes of `writing` for which a disk with a limited speed still needs time.
    var unwrittenBytes: UInt64 = 0

    var requests: [RequestToken: ClientRequest] = [:]
    var operatorRequests: [RequestToken: OperatorRequest] = [:]
    var subscriptions: [(token: RequestToken, subscription: ClientSubscription)] = []
    private var nextToken: UInt64 = 1

    var snapshotInFlight: ReplicaEffects.SnapshotToTake?
    var moveInFlight: TuplesToMove?
    var keepFrom: LogIndex = .zero
    var receiver: SnapshotReceiver<SimulatedFileSystem>?

    /// Effects that a pause has interrupted.
    var remaining: Performance?
    var spareEffects = ReplicaEffects()
    /// The applied index at which each reply of this pass was made.
    var replyIndices: [LogIndex] = []

    // The state after the last pass.
    var seenRole = Role.follower
    var seenTerm = Term.zero
    var seenCommit: LogIndex
    var seenApplied: LogIndex
    var seenConfiguration = LogIndex(.max)
    var passes = 0
    /// The latest entry in which this process has appended each command as a leader.
    var appended: [CommandKey: (index: LogIndex, term: Term)] = [:]
    /// By the follower's number.
    var appendBounds: [Int: AppendBounds] = [:]
    /// Not nil while the replica has a batch that it has stamped, but could not propose yet.
    var postponedStamp: ExpectedStamp?

    struct StampedWrite {
        var write: StorageWrite
        var stamps: [StampedEntry]
    }

    enum Inbound {
        case peer(from: NodeID, [UInt8])
        case connectionLost(NodeID)
        case request(ClientRequest)
        case cluster(OperatorRequest)
        case subscribe(ClientSubscription)
        /// The client's connection has closed.
        case unsubscribe(client: Int)
        case keepAlive(SessionID)
        case stored(WriteSequence)
        case snapshotTaken(SnapshotMetadata?, keepFrom: LogIndex)
        case snapshotRead(ReplicaEffects.SnapshotRead, [UInt8]?, total: UInt64)
        case chunkStored(from: NodeID, index: LogIndex, next: UInt64, SnapshotMetadata?)
        case installed(StateMachine, SnapshotMetadata)
        case takeSnapshot
        case answered(LongReadsToAnswer.Answers)
        case applied(EntryToApply.Result)
        case moved(MovedTuples?)
    }

    func takeToken() -> RequestToken {
        defer { nextToken += 1 }
        return RequestToken(nextToken)
    }

    init(
        replica: Replica, log: WriteAheadLog<SimulatedFileSystem>, states: StateStore<SimulatedFileSystem>,
        fileFailure: TupleFileFailure, directory: LogDirectory<SimulatedFileSystem>, issued: LogImage
    ) {
        self.replica = replica
        self.log = log
        self.states = states
        self.fileFailure = fileFailure
        self.directory = directory
        self.issued = issued
        seenCommit = issued.snapshot.index
        seenApplied = replica.appliedIndex
    }
}

/// The effects of one pass, which are carried out one after another.
struct Performance {
    enum Step {
        case message(Int)
        case writes
        case reply(Int)
        case events(Int)
        case endedSubscription(Int)
        case outcome(Int)
        case answerLongReads(Int)
        case applyEntry
        case moveTuples
        case takeSnapshot
        case loadSnapshot
        case readSnapshot(Int)
        case storeChunk(Int)
    }

    var effects: ReplicaEffects
    var replyIndices: [LogIndex]
    var steps: [Step]
    var next = 0
}

struct ClientRequest {
    enum Body {
        case command(CommandHeader, [UInt8])
        case query(Query, [UInt8], Consistency, Timeout, Credential)
    }

    var client: Int
    var operation: UInt64
    var attempt: UInt64
    var body: Body
    /// All entries up to this index were committed when the request was sent.
    var floor: LogIndex
}
