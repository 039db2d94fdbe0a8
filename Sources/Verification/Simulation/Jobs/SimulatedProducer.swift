import TupleSpace

/// Adds jobs of all kinds, and manages the queues. It learns their contents from the ledger.
final class SimulatedProducer: QueueProgram {
    /// So many jobs fill a small memory, and can be done in the time for recovery.
    private static let backlog = 50

    func receive(_ reply: Reply, _ session: ProgramSession) { session.rest(milliseconds: 0...40) }
    func reset(hasDied: Bool) {}

    func next(_ session: ProgramSession) -> Operation? {
        let name = session.anyQueue()
        guard let queue = session.cluster.queueAccounts.first(where: { $0.name == name })?.now,
            let (verb, arguments) = session.cluster.isHealing ? windDown(queue) : draw(name, queue, session)
        else { return nil }
        return .job(JobRequest(verb, queue: name, arguments))
    }

    private func windDown(_ queue: QueueCensus) -> (JobVerb, JobFields)? {
        queue.isPaused ? (.resume, [:]) : queue.marks("schedule").first.map { (.unschedule, ["name": $0[1]]) }
    }

    private func draw(_ name: String, _ queue: QueueCensus, _ session: ProgramSession) -> (JobVerb, JobFields)? {
        if queue.isPaused, session.random.chance(percent: 30) { return (.resume, [:]) }
        let schedule = Value.string("s\(session.random.below(2 as Int))")
        var arguments = job(for: name, session)
        // A change is most dangerous while a run is due.
        if session.random.chance(percent: queue.isDue(schedule) ? 50 : 6) {
            arguments["name"] = schedule
            arguments["cron"] = session.random.pick([.string("200"), .string("500")])
            return (.schedule, arguments)
        }
        let jobs = queue.jobs.map { Value.decimal($0.name) }
        let running = queue.jobs.filter { $0.place == .held }.map { Value.decimal($0.name) }
        let failed = queue.failed.map { $0[0] }
        switch session.random.below(100 as Int) {
        case 0: return (.clear, [:])
        case 1: return (.unschedule, ["name": schedule])
        case 2..<4: return (.pause, [:])
        case 4..<7: return (.clear, ["results": .bool(true)])
        case 7..<14: return session.random.pick(failed).map { (.retry, ["id": $0]) }
        case 14..<20: return session.random.pick(jobs + failed).map { (.delete, ["id": $0]) }
        case 20..<28: return session.random.pick(running + jobs.suffix(1)).map { (.cancel, ["id": $0]) }
        case 28..<34:
            arguments["jobs"] = .list((0..<8).map { _ in .string(session.text(atMost: 600)) })
            arguments["job"] = nil
            arguments["unique"] = nil
        case 34..<44: arguments["delay"] = .double(0.3)
        case 44..<50:
            let chains = queue.marks("chain").suffix(3).map { $0[1] }
            guard let verb = session.random.pick([JobVerb.retry, .delete, .cancel]) else { return nil }
            return session.random.pick(chains).map { (verb, ["id": $0]) }
        default: break
        }
        return jobs.count < Self.backlog ? (.add, arguments) : nil
    }

    private func job(for queue: String, _ session: ProgramSession) -> JobFields {
        func sometimes(_ values: Value...) -> Value? {
            session.random.chance(percent: 25) ? session.random.pick(values) : nil
        }
        let text = session.random.chance(percent: 5) ? String(ProgramSession.killer) : session.text(atMost: 600)
        let last = SimulatedCluster.queues[1]
        return [
            "job": .string(text), "priority": sometimes(.string("high"), .string("low")),
            "attempts": sometimes(.int(1), .int(2)), "backoff": sometimes(.int(0), .double(0.2)),
            "unique": sometimes(.string("u"), .string("v")), "then": queue == last ? nil : sometimes(.string(last)),
        ]
    }
}
