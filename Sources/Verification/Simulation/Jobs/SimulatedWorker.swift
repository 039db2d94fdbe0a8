import TupleSpace

/// One place of a worker that uses the verbs.
final class SimulatedWorker: QueueProgram {
    private let concurrency: Int
    private var queue = ""
    private var mustTakeAgain = false
    /// The requests about the current job; the last one ends it. They outlive the session, because a late result still counts.
    private var requests: [JobRequest] = []

    init(concurrency: Int) { self.concurrency = concurrency }

    func reset(hasDied: Bool) {
        mustTakeAgain = false
        if hasDied { requests = [] }
    }

    func next(_ session: ProgramSession) -> Operation? {
        if let request = requests.first { return .job(request) }
        let cluster = session.cluster
        if !mustTakeAgain {
            let chosen = cluster.isHealing ? session.random.pick(cluster.queuesWithJobs) : session.anyQueue()
            guard let chosen else { return nil }
            queue = chosen
        }
        var arguments = take(session)
        // Only a take that waits for over a second leaves a new job in the queue.
        arguments["timeout"] = .double(session.misbehaves(percent: 8) ? 1.5 : session.random.pick([0, 0.05, 0.2]) ?? 0)
        return .job(JobRequest(.take, queue: queue, arguments))
    }

    func receive(_ reply: Reply, _ session: ProgramSession) {
        mustTakeAgain = false
        let request = requests.isEmpty ? nil : requests.removeFirst()
        // The platform kills a worker whose job takes too long for a deployment.
        if request?.verb == .stopping { return session.misbehaves(percent: 70) ? session.killProcess() : () }
        guard case .job(let fields) = reply else { return react(toRefusalOf: request, session) }
        guard let taken = request == nil ? fields : fields.fields("next") else { return }
        if taken.status == .nothing { return session.rest(milliseconds: 5...50) }
        if session.misbehaves(percent: 4) { return requests = [JobRequest(.release, queue: queue)] }
        guard let ticket = taken["ticket"] else { return mustTakeAgain = true }
        if session.misbehaves(percent: 10) {
            requests = [JobRequest(.progress, queue: queue, ["ticket": ticket, "progress": .string("half")])]
        }
        if session.misbehaves(percent: 3),
            session.cluster.queueAccounts.allSatisfy({ $0.level >= JobVerb.stopping.level })
        {
            requests.append(JobRequest(.stopping, queue: queue, ["worker": session.workerName]))
        }
        requests.append(ending(ticket, session))
        session.work(on: taken.string("job") ?? "")
    }

    private func react(toRefusalOf request: JobRequest?, _ session: ProgramSession) {
        session.rest(milliseconds: 10...80)
        // A copy of the refused take may have got a job.
        guard let request, let ticket = request.arguments["ticket"] else {
            return requests = [JobRequest(.release, queue: queue)]
        }
        guard request.verb != .progress else { return }
        // A result may never fit. Without one, the job can always end.
        let givesUp = session.cluster.isHealing || session.random.chance(percent: 30)
        requests = [givesUp ? JobRequest(.finish, queue: queue, ["ticket": ticket], steps: []) : request]
    }

    private func take(_ session: ProgramSession) -> JobFields {
        ["worker": session.workerName, "concurrency": .int(Int64(concurrency)), "attempts": .int(3)]
    }

    private func ending(_ ticket: Value, _ session: ProgramSession) -> JobRequest {
        if session.misbehaves(percent: 20) {
            let arguments: JobFields = [
                "ticket": ticket, "error": .string("no"), "traceback": .string(session.text(atMost: 400)),
                "permanent": .bool(session.random.chance(percent: 20)), "attempts": .int(3), "backoff": .double(0.05),
            ]
            return JobRequest(.fail, queue: queue, arguments)
        }
        if session.misbehaves(percent: 8) {
            return JobRequest(
                .release, queue: queue, ["ticket": ticket, "delay": session.random.pick([.int(0), .double(0.1)])])
        }
        let result =
            session.misbehaves(percent: 10)
            ? String(repeating: "r", count: 3_000) : session.text(atMost: session.cluster.isHealing ? 0 : 200)
        let arguments: JobFields = [
            "ticket": ticket, "result": .string(result), "keep": session.misbehaves(percent: 50) ? .double(0.5) : nil,
            "next": session.random.chance(percent: 60) ? take(session).value : nil,
        ]
        let steps: [Transaction.Step] = [
            .absent(space: "effects", .init([.plain(.any)])),
            .write(space: "effects", .init([.value(ticket)]), lease: .milliseconds(200)),
        ]
        return JobRequest(.finish, queue: queue, arguments, steps: session.misbehaves(percent: 10) ? steps : nil)
    }
}
