/// Runs with `Faults.workers`, whose clients are a producer and workers.
extension SimulatedCluster {
    /// Chains lead from the first queue to the second.
    static let queues = ["first", "second"]

    var queueAccounts: [QueueAccount] { checker.reference.ledger?.accounts ?? [] }
    var queuesWithJobs: [String] { queueAccounts.filter { !$0.now.jobs.isEmpty }.map(\.name) }

    /// Half of the runs also have workers of release 0.2.0.
    func addWorkers() {
        mayRepeatTuples = true
        addProcess([SimulatedProducer()])
        for _ in 0..<max(1, options.clients ?? random.within(1...3)) {
            let concurrency = random.pick([1, 2, 4]) ?? 1
            addProcess((0..<concurrency).map { _ in SimulatedWorker(concurrency: concurrency) })
        }
        for _ in 0..<(random.pick([0, 0, 1, 2]) ?? 0) { addProcess([OldWorker()]) }
    }

    private func addProcess(_ places: [any QueueProgram]) {
        let process = programs.count
        for program in places {
            let client = SimulatedClient(
                number: clients.count, random: random.fork(), options: options, isScripted: true)
            (client.sessionTimeout, client.programUser) = (1_000, "user\(process)")
            clients.append(client)
            plan(.programWakes(programs.count), after: random.within(0...300_000_000))
            programs.append(ProgramSession(program, process: process, client: client, in: self))
        }
    }

    func wakeProgram(_ number: Int) {
        plan(.programWakes(number), after: programs[number].random.within(2_000_000...12_000_000))
        programs[number].wake()
    }

    func undrained() -> String? {
        let busy = queueAccounts.first { !$0.now.jobs.isEmpty || !$0.now.marks("schedule").isEmpty }
        return busy.map { "queue \($0.name), with the jobs \($0.now.jobs.prefix(5).map(\.id)), is not drained" }
    }
}
