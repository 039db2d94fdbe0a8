import Raft
import Replica
import TupleSpace
import WriteAheadLog

/// Functions for tests that control the whole cluster step by step.
extension SimulatedCluster {
    /// Makes a cluster without random faults and clients. A script adds both.
    /// - Parameter options: only the mutations, the spares, the length of the trace and `isRecorded` are used.
    package static func scripted(
        servers: Int, seed: UInt64 = 1, _ options: SimulationOptions,
        _ adjust: (inout ReplicaSettings) -> Void = { _ in }
    ) -> SimulatedCluster {
        scripted(
            servers: servers, spares: options.spares ?? 0, seed: seed, mutations: options.mutations,
            replicaMutations: options.replicaMutations,
            storageMutations: options.storageMutations, tupleMutations: options.tupleMutations,
            traceLines: options.traceLines, isRecorded: options.isRecorded, adjust)
    }

    package static func scripted(
        servers: Int, spares: Int = 0, seed: UInt64 = 1, mutations: Mutations = [],
        replicaMutations: ReplicaMutations = [],
        storageMutations: StorageMutations = [], tupleMutations: TupleMutations = [], traceLines: Int = 0,
        isRecorded: Bool = false,
        _ adjust: (inout ReplicaSettings) -> Void = { _ in }
    ) -> SimulatedCluster {
        var options = SimulationOptions()
        options.servers = servers
        options.mutations = mutations
        options.replicaMutations = replicaMutations
        options.storageMutations = storageMutations
        options.tupleMutations = tupleMutations
        options.spares = spares
        options.traceLines = traceLines
        options.isRecorded = isRecorded
        var settings = ReplicaSettings()
        settings.raft.electionTimeoutMilliseconds = 150..<300
        settings.raft.heartbeatMilliseconds = 25
        settings.raft.adaptiveTimeoutMilliseconds = nil
        settings.subscriptionHeartbeatMilliseconds = 300
        settings.raft.mutations = mutations
        settings.mutations = replicaMutations
        settings.resendMilliseconds = 200
        adjust(&settings)
        return SimulatedCluster(seed: seed, options: options, faults: Faults.none, settings: settings)
    }

    /// Adds a client that does only what the script says, and opens its session.
    /// - Parameter asOperator: works only for the first client.
    package func addScriptedClient(asOperator: Bool = false) -> SimulatedClient {
        let client = SimulatedClient(
            number: clients.count, random: random.fork(), options: options, isScripted: true, drawsRights: asOperator)
        clients.append(client)
        client.openSession(in: self)
        run(upTo: 5_000) { _ in client.isOpen }
        return client
    }

    /// Begins an operation.
    /// - Parameters:
    ///   - server: nil means any server, and another one if there is no answer.
    ///   - once: whether to send the operation only once. A failure then counts as the answer.
    package func begin(
        _ operation: TupleSpace.Operation, by client: SimulatedClient, at server: Int? = nil, once: Bool = false,
        as credential: Credential? = nil
    ) -> UInt64 {
        client.submit(.command(operation), in: self, at: server, once: once, as: credential)
    }

    package func begin(
        _ query: Query, _ consistency: Consistency = .linearizable, timeout: Timeout = .none,
        by client: SimulatedClient,
        at server: Int? = nil, once: Bool = false
    ) -> UInt64 {
        client.submit(.query(query, consistency, timeout), in: self, at: server, once: once)
    }

    /// Sends an open operation again, with the same number.
    package func resend(_ operation: UInt64, by client: SimulatedClient, to server: Int) {
        guard let index = client.operations.firstIndex(where: { $0.id == operation }) else { return }
        client.operations[index].server = server
        client.send(index, in: self)
    }

    /// Runs until the operation has an answer.
    package func reply(
        to operation: UInt64, of client: SimulatedClient, within milliseconds: UInt64 = 10_000
    ) -> Reply? {
        run(upTo: milliseconds) { _ in client.replies[operation] != nil }
        return client.replies[operation]
    }

    /// Runs until one of these servers leads, and has committed an entry of its own term.
    @discardableResult
    package func awaitLeader(among some: [Int]? = nil, within milliseconds: UInt64 = 10_000) -> Int? {
        let candidates = some ?? Array(servers.indices)
        func find(_ cluster: SimulatedCluster) -> Int? {
            candidates.first { number in
                guard let process = cluster.servers[number].process, process.replica.isLeader else { return false }
                return cluster.checker.committed.last?.entry.term == process.seenTerm
            }
        }
        run(upTo: milliseconds) { find($0) != nil }
        return find(self)
    }

    /// Ends all faults. Returns nil if the cluster then recovers completely, and otherwise the reason why it does not.
    package func recover(within milliseconds: UInt64 = 30_000) -> String? {
        beginHealing()
        let end = now + milliseconds * 1_000_000
        while now < end, checker.violation == nil {
            run(milliseconds: 25)
            if unhealed() == nil { break }
        }
        checkFinalStates()
        return violationText ?? unhealed()
    }

    // MARK: - Members

    package func ask(_ request: ClusterRequest, at server: Int) -> UInt64 {
        simulatedOperator.ask(request, at: server, in: self)
    }

    /// Runs until the operator has the outcome of a request.
    package func outcome(of request: UInt64, within milliseconds: UInt64 = 15_000) -> ClusterOutcome? {
        run(upTo: milliseconds) { $0.simulatedOperator.outcomes[request] != nil }
        return simulatedOperator.outcomes[request]
    }

    /// Changes the members.
    /// - Returns: whether the change was done.
    package func change(_ changes: [MemberChange], at server: Int) -> Bool {
        if case .changed = outcome(of: ask(.change(changes), at: server)) { true } else { false }
    }

    /// Starts a new node on a spare machine. It knows no other server yet.
    /// - Returns: the member to add.
    package func startJoiner(
        _ server: Int, role: Member.Role = .learner, promoteWhenCaughtUp: Bool = true
    ) -> Member {
        let isSpare = servers[server].incarnation == 0 && !servers[server].hasStarted
        wipe(servers[server])
        if isSpare { servers[server].forgetWipes() }
        start(servers[server])
        var member = SimulatedCluster.member(servers[server].id, named: servers[server].name, role: role)
        member.promoteWhenCaughtUp = role == .learner && promoteWhenCaughtUp
        return member
    }

    package func id(_ server: Int) -> NodeID { servers[server].id }
    /// The latest committed configuration.
    package var committedConfiguration: Configuration { checker.configuration }
    package func areConnected(_ one: Int, _ other: Int) -> Bool {
        !network.isBlocked(from: one, to: other) && !network.isBlocked(from: other, to: one)
    }
    package var elections: UInt64 { statistics.elections }
}

extension SimulatedClient {
    package var isOpen: Bool { state == .open }

    /// Allows further attempts of the operation at any server.
    package func redirect(_ operation: UInt64) {
        guard let index = operations.firstIndex(where: { $0.id == operation }) else { return }
        operations[index].server = nil
    }
}
