import TupleSpace

/// A producer, or one place of a worker. It sends one command at a time.
protocol QueueProgram: AnyObject {
    /// Nil if there is nothing to do now.
    func next(_ session: ProgramSession) -> Operation?
    func receive(_ reply: Reply, _ session: ProgramSession)
    /// Forgets what ends with a session, or with the whole process.
    func reset(hasDied: Bool)
}

/// Runs a `QueueProgram` in the sessions of a `SimulatedClient`, and lets it die, stall and repeat its requests.
final class ProgramSession {
    /// The first letter of a job that usually kills its worker.
    static let killer: Character = "k"

    unowned let cluster: SimulatedCluster
    let client: SimulatedClient
    var random: SeededRandom
    private let program: any QueueProgram
    /// The sessions of a process die together.
    private let process: Int
    private var life = 0
    private var pending: UInt64?
    private var restsUntil: UInt64 = 0

    init(_ program: any QueueProgram, process: Int, client: SimulatedClient, in cluster: SimulatedCluster) {
        self.program = program
        self.process = process
        self.client = client
        self.cluster = cluster
        random = cluster.random.fork()
    }

    var workerName: Value { .string("host\(process) \(life)") }

    /// Always false when the faults have ended.
    func misbehaves(percent: Int) -> Bool { !cluster.isHealing && random.chance(percent: percent) }

    func rest(milliseconds: ClosedRange<UInt64>) { restsUntil = cluster.now + random.skewed(milliseconds) * 1_000_000 }

    func text(atMost bytes: UInt64) -> String { String(repeating: "x", count: Int(random.skewed(0...bytes))) }

    func anyQueue() -> String { SimulatedCluster.queues[random.chance(percent: 80) ? 0 : 1] }

    /// Leaves the session to expire, with all that it holds.
    func abandon() {
        client.state = .none
        client.held = []
        rest(milliseconds: 100...300)
    }

    /// Lets the time pass that a job's function takes. The process may die of it.
    func work(on job: String) {
        rest(milliseconds: 0...80)
        if misbehaves(percent: job.first == Self.killer ? 70 : 1) { return killProcess() }
        guard misbehaves(percent: 3) else { return }
        cluster.trace.fault(cluster.now, "client \(client.number) stalls")
        rest(milliseconds: 900...2_000)
        client.silentUntil = restsUntil
    }

    func wake() {
        if client.isDead { killProcess() }
        guard client.operations.isEmpty else { return loseInterest() }
        if let id = pending {
            pending = nil
            // Without a reply, the session has expired or the feature level is too low.
            if let reply = client.replies.removeValue(forKey: id) { program.receive(reply, self) } else { abandon() }
        }
        guard cluster.now >= restsUntil else { return }
        guard client.isOpen else {
            program.reset(hasDied: false)
            return client.openSession(in: cluster)
        }
        guard let operation = program.next(self) else { return }
        let id = client.submit(.command(operation), in: cluster)
        pending = id
        guard misbehaves(percent: 10) else { return }
        cluster.plan(
            .attemptOverdue(client: client.number, operation: id, attempt: cluster.nextAttempt),
            after: random.within(0...5_000_000))
    }

    /// Now and then cancels the verb in flight, which ends it if it waits.
    private func loseInterest() {
        guard client.operations.count == 1, case .command(.job(let request)) = client.operations[0].kind,
            request.verb == .take, let sequence = client.operations[0].sequence, misbehaves(percent: 1)
        else { return }
        client.submit(.command(.cancel(sequence: sequence)), in: cluster)
    }

    func killProcess() {
        cluster.trace.fault(cluster.now, "the process of client \(client.number) dies, and starts again")
        // A job can die only a few times in a run if its sessions must expire first.
        let endsSessions = program is SimulatedWorker && random.chance(percent: 60)
        for session in cluster.programs where session.process == process { session.restart(endsSession: endsSessions) }
    }

    private func restart(endsSession: Bool) {
        client.die(in: cluster)
        (client.isDead, client.silentUntil, pending) = (false, 0, nil)
        life += 1
        program.reset(hasDied: true)
        guard endsSession, client.isOpen else { return abandon() }
        client.submit(.command(.endSession), in: cluster)
        rest(milliseconds: 10...100)
    }
}
