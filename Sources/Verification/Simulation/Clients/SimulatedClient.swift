import ByteCoding
import ClientProtocol
import ReferenceModel
import TupleSpace

/// A client. It opens a session and does random operations. It repeats unanswered ones at other servers, acknowledges or releases the tuples that
/// it has taken, and may die at any moment.
package final class SimulatedClient {
    package static let spaces = ["jobs", "log"]
    /// The space with the tuples that give rights, for policies that refer to them.
    static let grants = "grants"

    /// A client with more operations in flight has a fault. Without this limit, such a run would take hours instead of failing.
    private static let maximumOperations = 5_000

    enum SessionState { case none, opening, open }

    package let number: Int
    /// Whether the client does only what a script says.
    let isScripted: Bool
    /// Whether this is a gateway for clients without sessions. It sends commands under idempotency keys, with a new number for every attempt.
    let usesKeys: Bool
    /// Whether the client sets policies and tokens, if the run uses any. Its sessions belong to no particular user.
    let isOperator: Bool
    var random: SeededRandom
    let think: ClosedRange<UInt64>
    let maximumOutstanding: Int
    var sessionTimeout: UInt64
    /// The user of a client that a `ProgramSession` controls.
    var programUser: String?
    /// The client sends no keep-alives before this time.
    var silentUntil: UInt64 = 0
    /// How often the client uses the same server again, in percent.
    private let loyalty: Int
    private var favourite = 0

    package internal(set) var session = SessionID(0)
    var state = SessionState.none
    /// The session rules of the real clients.
    var commands = ClientSession(SessionID(0))
    var operations: [ClientOperation] = []
    /// The numbers of takes whose tuples are held, until the client decides about them.
    var held: [UInt64] = []
    /// Recently seen tuples, which may no longer exist.
    var known: [KnownTuple] = []
    var reservations: [ReservationID] = []
    var subscription: ClientSubscription?
    /// Whether an operation stays open after a failure, so that a script can send it again.
    package var keepsFailedOperations = false
    var isDead = false
    var isWindingDown = false
    var operationsLeft = Int.max
    private var nextOperation: UInt64 = 1
    /// The replies to the operations of a script.
    package internal(set) var replies: [UInt64: Reply] = [:]

    init(
        number: Int, random: SeededRandom, options: SimulationOptions, isScripted: Bool = false,
        drawsRights: Bool = false
    ) {
        self.number = number
        self.isScripted = isScripted
        var random = random
        usesKeys = !isScripted && !options.isSmallHistory && random.chance(percent: 25)
        loyalty = random.pick([0, 0, 50, 90]) ?? 0
        maximumOutstanding = options.isSmallHistory ? 1 : random.pick([1, 1, 2, 4]) ?? 1
        let thinks: [ClosedRange<UInt64>] = [1...10, 5...40, 20...120]
        think = options.thinkMilliseconds ?? random.pick(thinks) ?? 5...40
        // A run lasts until the sessions of dead clients have ended, so short runs need short timeouts.
        let timeouts: [UInt64] = options.faultMilliseconds < 2_000 ? [1_000, 1_000, 1_200] : [1_000, 1_500, 4_000]
        let drawn = random.pick(timeouts) ?? 1_000
        sessionTimeout = options.isSmallHistory || isScripted ? 60_000 : drawn
        isOperator = drawsRights && number % 3 == 0
        if options.isSmallHistory { operationsLeft = 10 }
        if let bound = options.operations { operationsLeft = min(operationsLeft, bound) }
        self.random = random
    }

    var isIdle: Bool {
        isDead || (operations.isEmpty && held.isEmpty)
    }

    var whatItWaitsFor: String {
        "\(operations.map { "\($0.kind) as \($0.sequence ?? 0), attempt \($0.attempts)" }), "
            + "held \(held), session \(state)"
    }

    func lives(_ id: SessionID) -> Bool { !isDead && id == session }

    // MARK: - New operations

    func wake(in cluster: SimulatedCluster) {
        guard !isDead, !isScripted else { return }
        if !isWindingDown { cluster.plan(.clientWakes(number), after: random.within(think) * 1_000_000) }
        guard ensureSession(in: cluster), !isWindingDown, operations.count < maximumOutstanding, operationsLeft > 0,
            !operations.contains(where: \.endsSession)
        else { return }
        operationsLeft -= 1
        if cluster.faults.reachesLimits { return submitNearLimits(in: cluster) }
        let kind = draw(cluster)
        submit(kind, in: cluster, as: credential(for: kind, cluster))
    }

    /// The user's name, for which the servers vouch. This works at every feature level.
    var ownName: Credential { isOperator ? .anonymous : .user(programUser ?? "user\(number)") }

    /// Opens a session if there is none.
    /// - Returns: whether the session is open.
    private func ensureSession(in cluster: SimulatedCluster) -> Bool {
        if state == .none { openSession(in: cluster) }
        return state == .open
    }

    func openSession(in cluster: SimulatedCluster) {
        session = SessionID(random.next() | 1)
        commands = ClientSession(session)
        held.removeAll()
        state = .opening
        submit(.open, in: cluster)
        cluster.plan(.sessionPulse(client: number, session), after: sessionTimeout / 4 * 1_000_000)
    }

    @discardableResult
    func submit(
        _ kind: ClientOperation.Kind, in cluster: SimulatedCluster, at server: Int? = nil, once: Bool = false,
        as credential: Credential? = nil, isUndoing: Bool = false
    ) -> UInt64 {
        var operation = ClientOperation(id: UInt64(number) << 32 | nextOperation, kind: kind)
        nextOperation += 1
        operation.server = server
        operation.isSentOnce = once
        operation.isUndoing = isUndoing
        operation.credential = credential ?? (operation.isQuery ? .anonymous : ownName)
        cluster.history.begins(operation, client: number, at: cluster.now)
        operations.append(operation)
        if operations.count > Self.maximumOperations {
            cluster.checker.report(
                "clients do not flood the cluster", "client \(number) has \(operations.count) operations in flight")
        }
        send(operations.count - 1, in: cluster)
        return operation.id
    }

    func send(_ index: Int, in cluster: SimulatedCluster) {
        prepare(index)
        cluster.nextAttempt += 1
        operations[index].attempt = cluster.nextAttempt
        operations[index].attempts += 1
        operations[index].isRefused = false
        if operations[index].attempts > 1 { cluster.statistics.retries += 1 }
        let operation = operations[index]
        let body: ClientRequest.Body
        switch operation.kind {
        case .query(let query, let consistency, let timeout):
            body = .query(query, operation.bytes, consistency, timeout, operation.credential)
        case .open, .command:
            guard let header = operation.header else { return }
            body = .command(header, operation.bytes)
        }
        let server = operation.server ?? chooseServer(cluster)
        let request = ClientRequest(
            client: number, operation: operation.id, attempt: operation.attempt, body: body,
            floor: cluster.checker.commit)
        if cluster.trace.isReadable {
            cluster.trace.note(
                cluster.now,
                "client \(number) asks \(server), operation \(operation.id) as "
                    + "\(operation.sequence ?? 0): \(operation.kind.words)"
            )
        }
        cluster.recorder?.note(operation, of: number, to: cluster.servers[server])
        if let delay = cluster.network.clientDelay(server: server) {
            cluster.plan(.request(server: server, request), after: delay)
        }
        guard !operation.isSentOnce else { return }
        cluster.plan(
            .attemptOverdue(client: number, operation: operation.id, attempt: operation.attempt),
            after: random.within(40...900) * 1_000_000)
    }

    private func chooseServer(_ cluster: SimulatedCluster) -> Int {
        if !random.chance(percent: loyalty) { favourite = cluster.anyServer(&random) }
        return favourite
    }

    /// Numbers and encodes an operation once. A command under an idempotency key gets a new number for every attempt.
    private func prepare(_ index: Int) {
        var operation = operations[index]
        guard operation.header == nil || operation.isKeyed else { return }
        var writer = ByteWriter()
        switch operation.kind {
        case .query(let query, _, _):
            guard operation.bytes.isEmpty else { return }
            query.encode(into: &writer)
        case .open:
            operation.header = CommandHeader(session: session, sequence: 0, caller: operation.credential.text)
            TupleSpace.Operation.openSession(timeoutMilliseconds: sessionTimeout).encode(into: &writer)
        case .command(let command):
            var header = commands.begin(isLast: operation.endsSession)
            header.caller = operation.credential.text
            operation.sequence = header.sequence
            operation.usedSequences.append(header.sequence)
            operation.header = header
            command.encode(into: &writer)
        }
        operation.bytes = writer.take()
        operations[index] = operation
    }

    // MARK: - Answers

    func receive(_ reply: Reply, operation id: UInt64, attempt: UInt64, in cluster: SimulatedCluster) {
        guard !isDead, let index = operations.firstIndex(where: { $0.id == id }) else { return }
        let operation = operations[index]
        if keepsFailedOperations, reply.isFailure { return }
        if case .failed(let failure) = reply, !operation.isSentOnce {
            switch failure.code {
            case .unsupported: return giveUp(index, in: cluster)
            case .unknownToken where !operation.isQuery: return tokenIsUnknown(index, in: cluster)
            case .superseded: return retrySoon(operation, attempt, in: cluster)
            case .alreadyAcknowledged: return
            default: if losesPatience(index, after: failure, in: cluster) { return }
            }
        }
        switch next(after: reply, to: operation) {
        case .done, .held, .unknown: complete(index, reply, in: cluster)
        case .sessionOver: sessionIsLost(operation, in: cluster)
        case .again(let mayBeDone):
            if operation.attempt == attempt {
                operations[index].isRefused = true
                operations[index].mayBeDone = mayBeDone
            }
            if mayBeDone { retrySoon(operation, attempt, in: cluster) } else { refused(index, attempt, in: cluster) }
        }
    }

    private func next(after reply: Reply, to operation: ClientOperation) -> ClientSession.Next {
        if let sequence = operation.sequence, !operation.isKeyed, !operation.isSentOnce {
            return commands.replied(
                .init(reply), to: sequence, for: operation.purpose, mayBeDone: operation.mayBeDone)
        }
        guard case .failed(let failure) = reply, !operation.isSentOnce else { return .done }
        if failure.code == .sessionExpired { return .sessionOver }
        return failure.code.isPassing ? .again(mayBeDone: failure.code == .outcomeUnknown) : .done
    }

    /// Handles a reply that the token is unknown. An earlier attempt may have been done while the token was valid, so
    /// undo a take that may have found a tuple.
    private func tokenIsUnknown(_ index: Int, in cluster: SimulatedCluster) {
        let operation = operations.remove(at: index)
        cluster.history.gaveUp(operation.id)
        guard let sequence = operation.sequence, !operation.isKeyed else { return }
        undo(commands.giveUp(sequence, isTake: operation.holds, mayBeDone: operation.mayBeDone), in: cluster)
    }

    private func undo(_ step: ClientSession.Purpose?, in cluster: SimulatedCluster) {
        guard state == .open, let step, let operation = commands.operation(for: step) else { return }
        submit(.command(operation), in: cluster, isUndoing: true)
    }

    private func complete(_ index: Int, _ reply: Reply, in cluster: SimulatedCluster) {
        let operation = operations.remove(at: index)
        cluster.history.ends(operation.id, reply, at: cluster.now)
        learn(from: reply, to: operation.kind, in: cluster)
        if case .reserved(let id, _, _) = reply { learn(of: id, in: cluster) }
        if isScripted { replies[operation.id] = reply }
        switch operation.kind {
        case .query: return
        case .open: state = .open
        case .command(let command):
            if operation.isKeyed || operation.isSentOnce {
                // Every attempt under an idempotency key had its own number.
                for used in operation.usedSequences where !(operation.holds && reply.isFound) {
                    _ = commands.giveUp(used, isTake: false, mayBeDone: true)
                }
            }
            undo(operation.purpose.next, in: cluster)
            switch command {
            case .endSession: state = .none
            case .releaseLater(let sequence, _) where reply.isFailure:
                // The cluster has refused to release the tuple later, so release it now.
                submit(.command(.release(sequence: sequence)), in: cluster)
            case .release(let sequence), .releaseLater(let sequence, _):
                held.removeAll { $0 == sequence }
                commands.acknowledge(sequence)
            case _ where operation.holds:
                guard reply.isFound || reply.isTransaction, let sequence = operation.sequence else { return }
                held.append(sequence)
                guard !isScripted else { return }
                cluster.plan(
                    .decideHeld(client: number, sequence: sequence, session), after: random.within(0...200) * 1_000_000)
            default: return
            }
        }
    }

    /// Handles a reply that the operation was certainly not done.
    private func refused(_ index: Int, _ attempt: UInt64, in cluster: SimulatedCluster) {
        let operation = operations[index]
        guard operation.attempt == attempt else { return }
        guard operation.attempts == 1, !operation.isQuery, !operation.isKeyed, !isWindingDown,
            let sequence = operation.sequence,
            case .command(.write) = operation.kind, random.chance(percent: 30)
        else { return retrySoon(operation, attempt, in: cluster) }
        operations.remove(at: index)
        cluster.history.gaveUp(operation.id)
        cluster.history.neverDone(session, sequence)
        // Leave its number unacknowledged, as for a take. If the command is done after all, the reason must not be missed.
        _ = commands.giveUp(sequence, isTake: true, mayBeDone: true)
    }

    /// Handles a reply that the cluster's or the server's feature level is too low. Another server may have done an earlier attempt.
    private func giveUp(_ index: Int, in cluster: SimulatedCluster) {
        let operation = operations.remove(at: index)
        cluster.history.gaveUp(operation.id)
        guard !operation.isKeyed, let sequence = operation.sequence else { return }
        _ = commands.giveUp(sequence, isTake: true, mayBeDone: true)
        if !operation.mayBeDone { cluster.history.neverDone(session, sequence) }
        guard case .command(.releaseLater(let take, _)) = operation.kind, state == .open else { return }
        submit(.command(.release(sequence: take)), in: cluster)
    }

    private func retrySoon(_ operation: ClientOperation, _ attempt: UInt64, in cluster: SimulatedCluster) {
        guard operation.attempt == attempt else { return }
        cluster.plan(
            .attemptOverdue(client: number, operation: operation.id, attempt: attempt),
            after: random.within(2...40) * 1_000_000)
    }

    /// Repeats an operation at any server, because there was no answer in time, or the answer was to try again.
    func overdue(_ id: UInt64, _ attempt: UInt64, in cluster: SimulatedCluster) {
        guard !isDead, let index = operations.firstIndex(where: { $0.id == id && $0.attempt == attempt }) else {
            return
        }
        if !operations[index].isRefused { operations[index].mayBeDone = true }
        let operation = operations[index]
        if isWindingDown, case .query(_, _, let timeout) = operation.kind, timeout != .none {
            operations.remove(at: index)
            cluster.history.gaveUp(id)
            return
        }
        if operation.isKeyed, !ensureSession(in: cluster) {
            // The session has ended. Use the same key in the next one.
            return cluster.plan(
                .attemptOverdue(client: number, operation: id, attempt: attempt), after: 20_000_000)
        }
        if isWindingDown, operation.waitsForever { cancel(operation, in: cluster) }
        send(index, in: cluster)
    }

    /// Cancels all attempts, unless an earlier cancellation is still in flight. Otherwise the load would grow with the square of the time without an
    /// answer, and a slow cluster would never catch up.
    private func cancel(_ operation: ClientOperation, in cluster: SimulatedCluster) {
        let isInFlight = operations.contains { $0.cancelled.map(operation.usedSequences.contains) ?? false }
        guard state == .open, !isInFlight else { return }
        for sequence in operation.usedSequences { submit(.command(.cancel(sequence: sequence)), in: cluster) }
    }

    private func sessionIsLost(_ operation: ClientOperation, in cluster: SimulatedCluster) {
        guard operation.header?.session == session, state != .none else { return }
        state = .none
        held.removeAll()
        for lost in operations where !lost.isQuery && !lost.isKeyed { cluster.history.gaveUp(lost.id) }
        operations.removeAll { !$0.isQuery && !$0.isKeyed }
        for index in operations.indices { operations[index].usedSequences.removeAll() }
        if operations.contains(where: \.isKeyed) { _ = ensureSession(in: cluster) }
    }

    /// Stops new operations, and cancels those that would wait forever.
    func windDown(in cluster: SimulatedCluster) {
        isWindingDown = true
        guard !isDead, !isScripted else { return }
        for operation in operations where operation.waitsForever { cancel(operation, in: cluster) }
    }
}
