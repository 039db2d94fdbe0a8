import ByteCoding
import Raft
import Replica
import TupleSpace

/// A whole cluster with its clients, disks, clocks and network, in one thread and in virtual time. One seed decides everything.
///
/// `Simulator` runs it with faults from the seed. Tests control it step by step with the same functions (crash,
/// partition, …). Only one task at a time may use it.
package final class SimulatedCluster {
    let options: SimulationOptions
    let seed: UInt64
    let faults: Faults
    let replicaSettings: ReplicaSettings
    let clusterID: ClusterID
    /// The members at the beginning of the run.
    let configuration: Configuration
    var random: SeededRandom
    /// The random numbers of the current fault.
    var faultRandom: SeededRandom
    /// Each fault has its own random stream, so that the removal of one does not change the others.
    let faultSeed: UInt64
    var faultCount = 0

    /// The virtual time in nanoseconds.
    package internal(set) var now: UInt64 = 0
    /// The number of events so far.
    package internal(set) var step: UInt64 = 0
    var queue = EventQueue<SimulationEvent>()
    var network: SimulatedNetwork
    /// Empty unless the bandwidth is limited.
    var connections: [SimulatedConnection] = []
    /// Nil if each connection has a speed of its own.
    var sharedUplinks: SharedUplinks?
    var load: SteadyLoad?
    var servers: [SimulatedServer]
    var clients: [SimulatedClient] = []
    /// Empty without `Faults.workers`.
    var programs: [ProgramSession] = []
    var simulatedOperator: SimulatedOperator
    /// The positions of nodes in `servers`, without nodes whose disk was wiped. Never iterate over this
    /// dictionary: its order is not the same in every run.
    private(set) var numbers: [NodeID: Int]
    var checker: SafetyChecker
    var history = HistoryRecorder()
    var trace: TraceLog
    let recorder: Recorder?
    var statistics = RunStatistics()
    var isHealing = false
    var healingBegan: UInt64 = 0
    /// The time between two ticks of a server, in nanoseconds.
    var tick: ClosedRange<UInt64> = 8_000_000...10_000_000
    /// No fault happens before this time.
    var quietUntil: UInt64 = 0
    /// The longest time between two faults, in nanoseconds.
    var calm: UInt64 = 800_000_000
    /// Returns true for messages that a script wants to be lost.
    package var drops: ((_ message: PeerMessage, _ from: Int, _ to: Int) -> Bool)?
    /// Returns the nanoseconds by which a script delays a message, in addition to its link.
    package var lateness: ((PeerMessage) -> UInt64)?
    /// Whether clients write equal tuples on purpose. Otherwise, an equal tuple means that a command was done twice.
    package var mayRepeatTuples = false
    /// If set, a violation does not end the run, but this number of events does. See `playOn`.
    var lastStep: UInt64?
    var nextAttempt: UInt64 = 0
    var nextUnique: Int64 = 0
    /// Whether clients set policies and tokens in this run, and act by them. This is so in half of all runs.
    let drawsRights: Bool
    /// Reservations that clients have recently heard of.
    var reservations: [ReservationID] = []

    package init(seed: UInt64, options: SimulationOptions, faults: Faults? = nil, settings: ReplicaSettings? = nil) {
        self.seed = seed
        self.options = options
        // Newer random decisions use a separate stream, so that the seeds of plain runs still give the same runs.
        var latest = SeededRandom(seed: ~seed)
        drawsRights = !options.usesPlainOperations && !options.isSmallHistory && latest.chance(percent: 50)
        var random = SeededRandom(seed: seed)
        var character = random.fork()
        self.faults = faults ?? SimulatedCluster.drawFaults(options, seed, &character)
        let drawn = character.below(20)
        let usual = [1, 2, 2, 2, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 5, 6, 7, 3][drawn]
        // Of fewer than three servers, none can be spared.
        let count = options.servers ?? (self.faults.isLasting && usual < 3 && self.faults != .slowMachines ? 3 : usual)
        replicaSettings = settings ?? SimulatedCluster.drawSettings(options, self.faults, &character)
        clusterID = ClusterID(character.next() | 1)
        let level =
            self.faults.contains(.upgrades) ? FeatureLevels.released : Configuration.supportedFeatureLevel
        let spares = options.spares ?? (self.faults.contains(.members) ? 3 : 0)
        let ids = (0..<count + spares).map { NodeID(character.next() >> 8 | UInt64($0 + 1) << 56) }
        let first = Configuration(
            members: zip(ids, 0..<count).map { SimulatedCluster.member($0, named: "\(SimulatedCluster.letter($1))") },
            featureLevel: level)
        configuration = first
        numbers = Dictionary(uniqueKeysWithValues: zip(ids, 0...))
        servers = zip(ids, 0...).map { id, number in
            let server = SimulatedServer(number: number, id: id, first: first, random: random.fork())
            server.featureLevel = level
            server.isRetired = number >= count
            return server
        }
        network = SimulatedNetwork(servers: count + spares, random: random.fork())
        checker = SafetyChecker(
            first, options.tupleMutations(with: self.faults), rule: Self.diskRule(self.faults),
            reachesLimits: self.faults.reachesLimits,
            queues: self.faults.contains(.workers) ? Self.queues : [])
        trace = TraceLog(lines: options.traceLines)
        recorder = options.isRecorded ? Recorder() : nil
        faultRandom = random.fork()
        faultSeed = random.next()
        simulatedOperator = SimulatedOperator()
        self.random = random
        drawFaultProfile(&character)
        for server in servers where !server.isRetired { start(server) }
    }

    static func letter(_ number: Int) -> Character { Character(UnicodeScalar(UInt8(97 + number))) }

    static func member(_ id: NodeID, named name: String, role: Member.Role = .voter) -> Member {
        Member(
            id: id, name: name, peerAddress: "\(name):1", clientAddress: "\(name):2", httpAddress: "\(name):3",
            role: role, publicKey: (0..<32).map { UInt8(truncatingIfNeeded: id.rawValue >> UInt64($0 % 8 * 8)) })
    }

    /// Turns the machine into another node with an empty disk, which can join.
    func wipe(_ server: SimulatedServer) {
        numbers[server.id] = nil
        let id = NodeID(random.next() >> 8 | UInt64(server.number + 1) << 56)
        server.wipe(as: id)
        numbers[id] = server.number
    }

    func server(_ id: NodeID) -> SimulatedServer? { numbers[id].map { servers[$0] } }

    // MARK: - The loop

    /// - Parameter time: the absolute virtual time in nanoseconds.
    func plan(_ event: SimulationEvent, at time: UInt64) { queue.plan(event, at: max(time, now)) }
    func plan(_ event: SimulationEvent, after delay: UInt64) { queue.plan(event, at: now + delay) }

    var violation: SafetyChecker.Violation? {
        checker.violation.map { .init(invariant: $0.invariant, details: naming($0.details)) }
    }

    /// Handles the next event.
    /// - Returns: false if there is none, or the run has ended.
    @discardableResult
    package func advance() -> Bool {
        guard !hasEnded, let (time, event) = queue.pop() else { return false }
        // A script may have changed something since the last event.
        recorder?.look(at: self)
        now = time
        step += 1
        // No real run has so many events. Some message must cause another one without a delay, again and again.
        if step > 200_000 + now / 1_000 {
            checker.report("virtual time goes on", "\(step) events in \(now / 1_000_000) ms")
        }
        handle(event)
        recorder?.look(at: self)
        return !hasEnded
    }

    /// Runs for this much virtual time.
    /// - Returns: false if the run has ended.
    @discardableResult
    package func run(milliseconds: UInt64) -> Bool {
        let end = now + milliseconds * 1_000_000
        while let next = queue.nextTime, next <= end {
            guard advance() else { return false }
        }
        now = end
        return !hasEnded
    }

    /// Runs until the condition holds, and checks it after every event.
    /// - Returns: whether the condition held in time.
    @discardableResult
    package func run(upTo milliseconds: UInt64, until condition: (SimulatedCluster) -> Bool) -> Bool {
        let end = now + milliseconds * 1_000_000
        if condition(self) { return true }
        while let next = queue.nextTime, next <= end {
            guard advance() else { return false }
            if condition(self) { return true }
        }
        return false
    }

    private func handle(_ event: SimulationEvent) {
        switch event {
        case .tick(let number, let life):
            guard let process = process(number, life), now >= process.wakesAt else { return }
            trace.mix(1, now, UInt64(number))
            if options.sleepsUntilDue != true { plan(.tick(server: number, life: life), after: random.within(tick)) }
            if !process.isPassPlanned { pass(servers[number]) }
        case .pass(let number, let life):
            guard process(number, life) != nil else { return }
            trace.mix(2, now, UInt64(number))
            pass(servers[number])
        case .deliver(let to, let from, let bytes):
            // The transport checks who is at the other end, so a message never reaches another node than intended.
            guard let server = server(to) else { return }
            trace.mix(3, now, UInt64(server.number), UInt64(bytes.count))
            receive(server, .peer(from: from, bytes))
        case .carried(let connection): finishCarrying(connection)
        case .connectionLost(let number, let peer): receive(servers[number], .connectionLost(peer))
        case .request(let number, let request): receive(servers[number], .request(request))
        case .keepAlive(let number, let session): receive(servers[number], .keepAlive(session))
        case .writeDone(let number, let life):
            if process(number, life) != nil { finishWriting(servers[number]) }
        case .longReadsDone(let number, let life, let reads):
            if process(number, life) != nil { receive(servers[number], .answered(reads.answer())) }
        case .entryApplied(let number, let life, let entry):
            if process(number, life) != nil { receive(servers[number], .applied(entry.apply())) }
        case .tuplesMoved(let number, let life):
            if process(number, life) != nil { moveTuples(servers[number]) }
        case .snapshotWritten(let number, let life):
            if process(number, life) != nil { writeSnapshot(servers[number]) }
        case .snapshotRead(let number, let life, let read):
            if process(number, life) != nil { readSnapshot(servers[number], read) }
        case .chunkWritten(let number, let life, let from, let chunk):
            if process(number, life) != nil { storeChunk(servers[number], from, chunk) }
        case .snapshotLoaded(let number, let life, let metadata):
            if process(number, life) != nil { loadSnapshot(servers[number], metadata) }
        case .reply(let client, let operation, let attempt, let reply):
            clients[client].receive(reply, operation: operation, attempt: attempt, in: self)
        case .programWakes(let number): wakeProgram(number)
        case .loadWakes: load?.wake(in: self)
        case .clientWakes(let client): clients[client].wake(in: self)
        case .attemptOverdue(let client, let operation, let attempt):
            clients[client].overdue(operation, attempt, in: self)
        case .sessionPulse(let client, let session): clients[client].pulse(session, in: self)
        case .decideHeld(let client, let sequence, let session):
            clients[client].decide(sequence, session, in: self)
        case .subscribe(let number, let subscription): receive(servers[number], .subscribe(subscription))
        case .events(let client, let attempt, let number, let batch):
            clients[client].receive(batch, number, attempt, in: self)
        case .subscriptionPulse(let client): clients[client].pulseSubscription(in: self)
        case .operatorAsks(let number, let request): receive(servers[number], .cluster(request))
        case .operatorHears(let id, let outcome): simulatedOperator.hears(outcome, id, in: self)
        case .retire(let id): retire(id)
        case .stop(let number, let life): stop(number, life)
        case .upgrade(let number): upgrade(servers[number])
        case .fault: injectFault()
        case .end(let ending): end(ending)
        }
    }

    /// The server's process, if it is still the one of this life.
    private func process(_ number: Int, _ life: Int) -> ServerProcess? {
        servers[number].life == life ? servers[number].process : nil
    }

    /// Gives an input to a server. Its next pass handles all inputs that have arrived by then.
    func receive(_ server: SimulatedServer, _ input: ServerProcess.Inbound) {
        guard let process = server.process else { return }
        process.inbox.append(input)
        guard !process.isPassPlanned, !server.isPaused else { return }
        process.isPassPlanned = true
        plan(.pass(server: server.number, life: server.life), after: 1_000 + random.below(60_000 as UInt64))
    }

    // MARK: - State

    package var serverCount: Int { servers.count }
    package func isUp(_ server: Int) -> Bool { servers[server].process != nil }
    package func isLeader(_ server: Int) -> Bool { servers[server].process?.replica.isLeader ?? false }
    package func status(_ server: Int) -> Status? { servers[server].process?.replica.status }
    package func appliedIndex(_ server: Int) -> LogIndex { servers[server].process?.replica.appliedIndex ?? .zero }
    package func machine(_ server: Int) -> StateMachine? { servers[server].process?.replica.machine }
    /// The leader of the latest term, if there is one.
    package var leader: Int? {
        servers.indices.filter { isLeader($0) }.max {
            servers[$0].process?.seenTerm ?? .zero < servers[$1].process?.seenTerm ?? .zero
        }
    }
    package var commit: LogIndex { checker.commit }
    package var violationText: String? { violation.map { "\($0.invariant): \($0.details)" } }
}
