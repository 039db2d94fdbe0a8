import ClusterStatus
import Gateways
import HTTPServer
import ServerLogging
import Microblog
import Raft
import Synchronization
import Testing
import TupleSpace
import ZeroMQ
@_exported import Waiting

/// A cluster of three in which nothing happens.
struct FakeCluster: ClusterView {
    var id: UInt64 = 0xc1
    /// The server that responds.
    var server = "a"
    var leader: String? = "b"
    var isCutOff = false
    /// Whether a, b and c are reachable.
    var reachable = [true, true, false]
    /// Whether c only learns.
    var hasLearner = false
    /// The number of missing pictures on each server.
    var missingPictures: [UInt64?] = [0, 0, 0]
    /// How many milliseconds the clock of each is ahead.
    var clocks: [Int64?] = [0, 20, nil]
    var isTimeCertain = true
    var recentSeconds: [ClusterStatus.Second] = []
    var pictureStoreProblem: PictureStoreProblem?
    var events: [ClusterStatus.Event] = []
    var joining: [MemberStatus] = []
    var checks = [HealthCheck(name: "has-leader", isOK: true, detail: "b leads")]
    var isAlive = true
    var hasSecurePages = false
    var publicAddress: String?
    var waiting: [String: [WaitingCommand]] = [:]
    /// The public key of a.
    var publicKey: [UInt8] = []
    /// How many of a, b and c are members.
    var count = 3
    var change: @Sendable (inout ClusterStatus) -> Void = { _ in }
    var invitesMachines = false
    let actions = FakeActions()

    func snapshot() async -> ClusterStatus {
        var status = ClusterStatus(id: ClusterID(id), server: server)
        (status.leader, status.isCutOff) = (leader, isCutOff)
        status.members = ["a", "b", "c"].enumerated().map { i, name in
            var member = MemberStatus.sample(i + 1, name, role: hasLearner && name == "c" ? .learner : .voter)
            (member.role, member.isReachable) = (leader == name ? .leader : .follower, reachable[i])
            member.missingPictures = missingPictures[i]
            member.clock = clocks[i].map { ClockDeviation(aheadMilliseconds: $0) }
            return member
        }
        for i in 0..<2 { (status.members[i].term, status.members[i].commitIndex) = (Term(3), LogIndex(41 + UInt64(i))) }
        (status.members[1].trailsBy, status.members[1].roundTripMilliseconds) = (0, 0.25)
        (status.members[0].member.publicKey, status.members[2].trailsBy) = (publicKey, 12_345)
        status.members.removeLast(3 - count)
        status.commitLatency = [.init(percent: 50, milliseconds: 0.5), .init(percent: 99.9, milliseconds: 2)]
        (status.events, status.time, status.isTimeCertain) = (events, 1_700_000_000_000, isTimeCertain)
        (status.tuples, status.joining, status.recentSeconds) = (7, joining, recentSeconds)
        (status.hasSecurePages, status.publicAddress) = (hasSecurePages, publicAddress)
        var report = ServerReport()
        report.heard = status.members.filter(\.isReachable).map(\.id)
        report.failedChecks = leader == nil ? [CheckName.hasLeader.failure("no leader is known")] : []
        report.pictureStoreProblem = pictureStoreProblem
        for i in status.members.indices where reachable[i] { status.members[i].report = report }
        change(&status)
        return status
    }

    func readiness() async -> [HealthCheck] { checks }
    func liveness() async -> HealthCheck {
        .init(name: "replica-thread", isOK: isAlive, detail: isAlive ? "" : "silent")
    }
    func metrics() async -> [MetricFamily] { [.gauge("starling_tuples", "Tuples kept.", 7)] }
    func waiting(in space: String, limit: Int) async -> [WaitingCommand]? { waiting[space] ?? [] }
    func perform(_ action: ClusterAction) async -> ClusterActionOutcome { await actions.perform(action) }
    func invitation(for name: String) async throws -> MachineInvitation? {
        MachineInvitation(line: "sudo starling setup --join \(name)@secret", files: [], needsObjectStore: false)
    }
}

extension MemberStatus {
    /// - Parameter key: 40 characters of Z85.
    static func sample(_ id: Int, _ name: String, role: Raft.Member.Role = .voter, key: String = "") -> MemberStatus {
        MemberStatus(
            Raft.Member(
                id: NodeID(UInt64(id)), name: name, peerAddress: "10.0.0.\(id):7440", clientAddress: "",
                httpAddress: "127.0.0.1:\(id)", role: role, publicKey: CurvePublicKey(z85: key)?.bytes ?? []))
    }
}

/// The actions that the fake cluster was asked for, and its outcome.
actor FakeActions {
    var asked: [ClusterAction] = []
    var outcome = ClusterActionOutcome.done

    func answer(_ outcome: ClusterActionOutcome) { self.outcome = outcome }

    func perform(_ action: ClusterAction) -> ClusterActionOutcome {
        asked.append(action)
        return outcome
    }
}

/// Runs a server on a free port while the closure runs, then stops it and waits until it has.
func withServer(
    store: any SharedTupleStore = InMemoryTupleStore(), cluster: FakeCluster = FakeCluster(),
    heartbeat: Duration = .seconds(15), logger: Logger = Logger.silent,
    configured: (inout GatewayConfiguration) -> Void = { _ in }, _ body: (RawClient) async throws -> Void
) async throws {
    let (ports, source) = AsyncStream.makeStream(of: Int.self)
    var configuration = GatewayConfiguration(port: 0, heartbeat: heartbeat, stopTimeout: .seconds(30))
    // A request right after the start must find what was written before.
    if cluster.checks.allSatisfy(\.isOK), isWhole(store) { configuration.readyWithin = .seconds(60) }
    configuration.legacyTimeout = .seconds(60)
    configuration.setupSecret = "the secret"
    configuration.microblog = Microblog.Settings()
    configuration.anyoneCanWrite = true
    configured(&configuration)
    let checked = (store as? InMemoryTupleStore).map { DeclaredRecordsStore(whole: $0) }
    let server = try GatewayServer(
        store: checked ?? store, cluster: cluster, configuration: configuration, logger: logger)
    let running = Task {
        defer { source.finish() }
        try await server.run { source.yield($0) }
    }
    var iterator = ports.makeAsyncIterator()
    let port = try #require(await iterator.next())
    let result: Result<Void, any Error>
    do { result = .success(try await body(RawClient(port: port))) } catch { result = .failure(error) }
    running.cancel()
    try await running.value
    try result.get()
}

/// Whether a server can read all that it has.
private func isWhole(_ store: any SharedTupleStore) -> Bool {
    if let store = store as? BreakableStore { return !store.isBroken.withLock { $0 } }
    return store is InMemoryTupleStore || store is BusyStore
}

/// A store whose server can lose the majority: then its users can do nothing, but the server keeps its local data.
final class BreakableStore: SharedTupleStore, TupleStoreWrapper {
    private let inner = InMemoryTupleStore()
    var base: any TupleStore { acting(as: .anonymous) }
    let isBroken = Mutex(false)

    func acting(as credential: Credential) -> any TupleStore {
        let own = inner.acting(as: credential)
        return isBroken.withLock { $0 } ? FailingStore(code: .noLeader, known: own) : own
    }
}

/// A store that does nothing but fail.
struct FailingStore: SharedTupleStore, ChangeSource {
    var code: Failure.Code
    var page = Reply.tuples([], more: false)
    /// Serves the reads that need no majority, if it is set.
    var known: (any TupleStore)?
    private var failure: Failure { Failure(code, "a sentence about it") }

    func write(_ tuple: Tuple, to space: String, key: IdempotencyKey?) async throws(Failure) -> WriteResult {
        throw failure
    }
    func perform(
        _ operation: TupleSpace.Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) { throw failure }
    func take(
        _ template: Template, from space: String, timeout: Timeout, key: IdempotencyKey?
    ) async throws(Failure) -> HeldTuple? { throw failure }
    func read(
        _ template: Template, from space: String, timeout: Timeout, consistency: Consistency
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        guard consistency == .local else { throw failure }
        return (nil, Position(index: 0, ordinal: 0))
    }
    func ask(
        _ query: Query, consistency: Consistency
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        if let known, consistency == .local { return try await known.ask(query, consistency: .local) }
        // A server without a majority can still read its own data.
        guard case .readAll = query, consistency == .local else { throw failure }
        return (page, Position(index: 0, ordinal: 0))
    }
    func acting(as credential: Credential) -> any TupleStore { self }
    func follow(_ spaces: [String]) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed) {
        guard let known else { throw failure }
        return try await known.changeSource().follow(spaces)
    }
    func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream { throw failure }
}
