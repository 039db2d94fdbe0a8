import ByteCoding
import Raft
import Simulation
import Synchronization
import TupleFiles
import WriteAheadLog

@testable import TupleSpace

/// Two state machines that get the same commands. One keeps all tuples in memory. The other has a data directory on a simulated disk.
final class TestSite {
    final class Failures: Sendable { let reasons = Mutex<[String]>([]) }

    let files: SimulatedFileSystem
    var settings = TupleFolder.Settings()
    private(set) var store: StateStore<SimulatedFileSystem>!
    var plain = StateMachine()
    var machine: StateMachine
    /// The first command whose outcomes differed.
    private(set) var difference: String?
    private(set) var lastApplied = Applied()
    var newest: SnapshotPlace?
    private var failures = Failures()
    private var directory: LogDirectory<SimulatedFileSystem>?
    private var log: [(index: UInt64, batch: [UInt8])] = []
    private var sequence: UInt64 = 0
    var time: UInt64 = 1_700_000_000_000
    var examined = Limits.examinedCandidates {
        didSet { (plain.tuples.examinedCandidates, machine.tuples.examinedCandidates) = (examined, examined) }
    }

    static let users = ["ann", "bob", "!"]

    init(seed: UInt64 = 1, mutations: TupleMutations = [], level: UInt32 = FeatureLevels.disk) throws {
        files = SimulatedFileSystem(seed: seed, capacity: 1 << 30)
        settings.tupleMutations = mutations
        machine = StateMachine(mutations: mutations)
        try open()
        lead(.raiseLevel(level))
        for user in Self.users { send(.openSession(timeoutMilliseconds: 60_000), as: user) }
    }

    var failure: String? { failures.reasons.withLock { $0.first } }

    func open() throws {
        directory?.close()
        var directory = try LogDirectory.open("data", files: files, holder: "test")
        try directory.initialise(clusterID: ClusterID(1), nodeID: NodeID(1), name: "a", secret: 1)
        let failures = Failures()
        let folder = TupleFolder("data", files: files, settings: settings) { reason in
            failures.reasons.withLock { $0.append(reason) }
        }
        (self.directory, self.failures) = (directory, failures)
        store = StateStore(snapshots: try SnapshotStore(directory), tuples: folder)
    }

    // MARK: - Commands

    func lead(_ operation: Operation) { apply(CommandHeader(session: SessionID(0), sequence: 0), operation) }

    /// - Parameter keeps: whether the session keeps the replies so far, and so the tuples that it holds.
    @discardableResult
    func send(_ operation: Operation, as user: String = "ann", keeps: Bool = false) -> Reply? {
        sequence += 1
        return apply(header(of: user, keeps: keeps), operation)
    }

    /// Sends a command again under its number.
    func repeated(_ number: UInt64, _ operation: Operation, as user: String = "ann") -> Reply? {
        var header = header(of: user, keeps: true)
        header.sequence = number
        return apply(header, operation)
    }

    var lastSequence: UInt64 { sequence }

    private func header(of user: String, keeps: Bool) -> CommandHeader {
        CommandHeader(
            session: SessionID(UInt64((Self.users.firstIndex(of: user) ?? 0) + 1)), sequence: sequence,
            acknowledgedBelow: keeps ? 0 : sequence, caller: user)
    }

    func batch(_ operation: Operation, as user: String = "ann") -> [UInt8] {
        batch(header(of: user, keeps: false), operation)
    }

    private func batch(_ header: CommandHeader, _ operation: Operation) -> [UInt8] {
        var (writer, batch) = (ByteWriter(), BatchWriter())
        operation.encode(into: &writer)
        writer.bytes.withUnsafeBytes { batch.append(header, operation: $0) }
        return batch.finish(leaseTime: time - 1_700_000_000_000, wallStamp: time)
    }

    @discardableResult
    private func apply(_ header: CommandHeader, _ operation: Operation) -> Reply? {
        time += 10
        let (index, batch) = (plain.appliedIndex + 1, batch(header, operation))
        log.append((index, batch))
        var (expected, found) = (Applied(), Applied())
        batch.withUnsafeBytes { batch in
            plain.apply(batch, at: index, into: &expected)
            machine.apply(batch, at: index, into: &found)
        }
        if expected.bytes.bytes != found.bytes.bytes || plain.digest != machine.digest || expected.work != found.work {
            note("\(operation)")
        }
        lastApplied = found
        return found.outcomes.last.flatMap { outcome in
            found.bytes.bytes[outcome.range].withUnsafeBytes { bytes in
                var reader = ByteReader(bytes)
                return try? Reply(from: &reader)
            }
        }
    }

    func note(_ difference: String) { self.difference = self.difference ?? difference }

    @discardableResult
    func post(_ text: String, by author: String = "ann") -> TupleID {
        let reply = send(.write(space: "blog", tuple: Tuple([.string(author), .string("topic"), .string(text)])))
        guard case .written(let id, _)? = reply else { return TupleID(0) }
        return id
    }

    // MARK: - Snapshots and moves

    var metadata: SnapshotMetadata {
        let member = Member(
            id: NodeID(1), name: "a", peerAddress: "a:1", clientAddress: "a:2", httpAddress: "a:3", role: .voter,
            publicKey: [UInt8](repeating: 1, count: 32))
        return SnapshotMetadata(
            index: LogIndex(machine.appliedIndex), term: Term(1), configuration: Configuration(members: [member]),
            configurationIndex: .zero)
    }

    /// - Returns: the move that may follow.
    func snapshot(keeping kept: Int = 0, step: Int = .max, needsFull: Bool = false) throws(TupleFileError) -> TupleMove?
    {
        let move = machine.beginMove(keeping: kept, inStepsOf: step)
        _ = try store.write(machine.capture(), as: metadata, needsFull: needsFull)
        newest = SnapshotPlace(index: metadata.index, term: metadata.term)
        try store.prune(keeping: [], marked: metadata.index)
        return move
    }

    func perform(_ move: TupleMove?) throws(TupleFileError) {
        if let move, let result = try store.tuples.perform(move) { machine.finish(result) }
    }

    /// Moves all tuples that can, and takes a thin snapshot of the result.
    func moveAll() throws {
        try perform(snapshot())
        while machine.hasCopies { machine.evict(atMost: 1_000) }
        try perform(snapshot())
    }

    /// Loads the newest snapshot, and applies the log after it.
    func restart(losing loss: SimulatedFileSystem.CrashLoss = .some) throws {
        files.crash(loss)
        try open()
        machine = try newest.map { try store.load($0) } ?? StateMachine(mutations: settings.tupleMutations)
        machine.tuples.examinedCandidates = examined
        var applied = Applied()
        for (index, batch) in log { batch.withUnsafeBytes { machine.apply($0, at: index, into: &applied) } }
    }

    var tupleFile: String {
        try! "data/" + files.list("data").first { $0.hasPrefix("tuples-") && $0.hasSuffix(".sqlite") }!
    }

    /// The files that contain a text.
    func files(containing text: String) throws -> [String] {
        let wanted = Array(text.utf8)
        return try files.list("data").filter {
            try files.open("data/" + $0, .read).readAll().firstRange(of: wanted) != nil
        }
    }
}

extension StateMachine {
    var fullSnapshot: [UInt8] {
        var bytes: [UInt8] = []
        capture().encode { bytes += $0 }
        return bytes
    }

    func count(_ template: Template = Template([.any, .literal(.string("topic")), .any])) -> Reply {
        answer(.count(space: "blog", template: template))
    }
}

extension Reply {
    var failure: Failure? { if case .failed(let failure) = self { failure } else { nil } }
}
