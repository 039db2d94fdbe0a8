import Foundation
import StarlingClient
import TupleJSON
import TupleSpace

/// Seconds until what a dead player held is free. A busy machine holds up the living, too.
private let session = 30.0

/// As a program connects that is given nothing.
func connect() throws -> StarlingClient {
    var settings = ClientSettings()
    settings.sessionTimeout = UInt64(session * 1_000)
    // So that a time-out is not taken for an error that is told at once.
    settings.operationTimeout =
        (ProcessInfo.processInfo.environment["STARLING_REQUEST_TIMEOUT"].flatMap { UInt64($0) } ?? 180) * 1_000
    settings.token = ProcessInfo.processInfo.environment["STARLING_TOKEN"] ?? ""
    return try StarlingClient(settings: settings)
}

/// Does with the client what the suite asks for.
actor Player {
    /// A lock, and the task that holds it until it is cancelled.
    private struct Held {
        var lock: LeasedLock
        var token: TupleID
        var task: Task<Void, any Error>
    }

    private let client: StarlingClient
    private let output: Output
    private var jobs: [UInt64: HeldTuple] = [:]
    private var holding: [String: Held] = [:]
    private var subscriptions: Int64 = 0
    private var workers: [String: QueueWorker] = [:]

    init(_ client: StarlingClient, _ output: Output) { (self.client, self.output) = (client, output) }

    func play(_ request: Request) async throws -> JSON {
        switch request.what {
        case "write":
            let lease: Timeout = request.seconds("lease")
            guard case .milliseconds(let time) = lease else {
                _ = try await client.write(try request.tuple(), to: try request.text("space"))
                return .null
            }
            _ = try await client.write(try request.tuple(), to: try request.text("space"), lease: time)
            return .null
        case "read":
            let found = try await client.read(
                try request.template(), from: try request.text("space"), timeout: request.seconds("timeout"),
                consistency: .linearizable)
            return found.tuple.map { TupleJSON.json($0.tuple) } ?? .null
        case "take":
            let held = try await take(request)
            await held?.acknowledge()
            return held.map { TupleJSON.json($0.stored.tuple) } ?? .null
        case "count":
            return .int(Int64(try await client.count(try request.template(), in: try request.text("space")).count))
        case "begin":
            guard let held = try await take(request) else { return .null }
            let handle = UInt64(jobs.count + 1)
            jobs[handle] = held
            return ["job": .int(Int64(handle)), "tuple": TupleJSON.json(held.stored.tuple)]
        case "finish":
            let (job, results) = (jobs[try request.number("job")], try request.results())
            await job?.acknowledge()
            // The acknowledgement goes with the next command, and is done as one with it.
            if !results.isEmpty { _ = try await client.run(Transaction([.init(.always, results)], timeout: .none)) }
            return .null
        case "abandon":
            await jobs[try request.number("job")]?.release()
            return .null
        case "permits":
            let limiter = client.limiter(
                try request.text("name"), calls: Int(try request.number("calls")),
                in: .seconds(try request.number("seconds")))
            var allowed: Int64 = 0
            for _ in 0..<(try request.number("tries")) where try await limiter.wait(timeout: .none) { allowed += 1 }
            return .int(allowed)
        case "subscribe": return try await subscribe(request)
        case "knows":
            return .bool(
                try request.texts("requests").allSatisfy(
                    (Self.queueRequests + Self.lockRequests + ["permits"]).contains))
        case _ where Self.queueRequests.contains(request.what): return try await queue(request)
        default: return try await coordinate(request)
        }
    }

    // MARK: Queues

    private static let queueRequests = [
        "add", "work", "stop", "result", "failed", "retry", "cancel", "state", "counts", "clear", "schedule",
    ]

    private func queue(_ request: Request) async throws -> JSON {
        let name = try request.text("queue")
        let (queue, options) = (client.queue(name), request.jobOptions())
        switch request.what {
        case "add":
            var ids: [JSON] = []
            for job in try request.texts("jobs") {
                let id = try await queue.add(
                    job, priority: options.priority, delay: request.delay, attempts: options.attempts,
                    limit: options.limit, unique: options.unique, then: options.then, backoff: options.backoff,
                    headers: options.headers)
                ids.append(.string(id.description))
            }
            return .array(ids)
        case "work":
            let report: QueueWorker.FailureHook = { [output] failure in
                let trace = Self.json(failure.job.headers["trace"])
                await output.say(["failure": .array([.count(failure.attempt), .bool(failure.retryIn == nil), trace])])
            }
            let worker = queue.worker(
                attempts: (try? request.number("attempts")).map { Int($0) },
                concurrency: (try? request.number("concurrency")).map { Int($0) } ?? 1, onFailure: report
            ) { [output, client] in try await PlayedJob($0.text).play(output, client) }
            workers[name] = worker
            return .int(Int64(try await worker.run()))
        case "stop":
            workers.removeValue(forKey: name)?.stop()
            return .null
        case "result":
            let id = TupleID(UInt64(try request.text("job")) ?? 0)
            return try await queue.result(of: id, timeout: request.seconds("timeout")).map { .string($0) } ?? .null
        case "state":
            let state = try await queue.state(of: TupleID(UInt64(try request.text("job")) ?? 0))
            let times: [JSON] = [state.addedAt, state.dueAt, state.startedAt, state.finishedAt].map { .bool($0 != nil) }
            let texts = [state.result, state.error, state.traceback].map(Self.json)
            let head: [JSON] = [.string(state.status.rawValue), .count(state.attempts)]
            return .array(head + texts + [.array(times)])
        case "counts":
            let counts = try await queue.counts()
            return .array([Int(counts.waiting), counts.later, counts.running, Int(counts.failed)].map(JSON.count))
        case "clear": return .count(try await queue.actions.clear())
        case "schedule":
            try await queue.schedule(
                "schedule", try request.text("cron"), try request.text("job"), priority: options.priority,
                unique: options.unique)
            return .null
        case "cancel": return .bool(try await queue.actions.cancel(TupleID(UInt64(try request.text("job")) ?? 0)))
        case "retry":
            let id = TupleID(UInt64(try request.text("job")) ?? 0)
            return try await queue.actions.retry(id).map { .string($0.description) } ?? .null
        default:
            return .array(
                try await queue.actions.failed().map {
                    .array([.string($0.id.description), .string($0.text), .string($0.error)])
                })
        }
    }

    private static func json(_ text: String?) -> JSON { text.map { .string($0) } ?? .null }

    private func take(_ request: Request) async throws -> HeldTuple? {
        try await client.take(
            try request.template(), from: try request.text("space"), timeout: request.seconds("timeout"))
    }

    private func subscribe(_ request: Request) async throws -> JSON {
        subscriptions += 1
        let handle = JSON.int(subscriptions)
        let (space, template) = (try request.text("space"), try request.template())
        // So that it begins before the answer is given.
        let now = try await client.readAll(template, from: space, page: Page(limit: 1)).position
        let events = try await client.events(matching: template, in: space, after: now)
        Task { [output] in
            for try await batch in events {
                for event in batch.events where event.kind == .write {
                    await output.say(
                        ["subscription": handle, "kind": "write", "tuple": TupleJSON.json(event.tuple.tuple)])
                }
            }
        }
        return ["subscription": handle]
    }

    // MARK: Locks and leaders

    private static let lockRequests = ["lock", "unlock", "holds", "campaign", "resign"]

    private func coordinate(_ request: Request) async throws -> JSON {
        let name = try request.text("name")
        let leadership = "leader of \(name)"
        switch request.what {
        case "lock":
            let lock = client.lock(name, holder: "player", lease: .seconds(session))
            let token = try await hold(name, lock, request.seconds("timeout"))
            return token.map { .string("\($0)") } ?? .null
        case "holds": return .bool(holding[name].map { $0.lock.isHeld(with: $0.token) } ?? false)
        case "campaign":
            let election = client.election(
                name, candidate: try request.text("candidate"), lease: .seconds(session))
            _ = try await hold(leadership, election, .forever)
            return .null
        case "unlock", "resign":
            let held = holding.removeValue(forKey: request.what == "resign" ? leadership : name)
            held?.task.cancel()
            try await held?.task.value
            return .null
        default: throw Request.Missing(name: "do")
        }
    }

    /// Holds a lock until its task is cancelled.
    /// - Returns: the token, or nil if the lock was not free in time.
    private func hold(_ name: String, _ lock: LeasedLock, _ timeout: Timeout) async throws -> TupleID? {
        let (tokens, source) = AsyncStream<TupleID>.makeStream()
        let task = Task {
            defer { source.finish() }
            try await lock.use(timeout: timeout) { token in
                source.yield(token)
                try? await Task.sleep(for: .seconds(86_400))
            }
        }
        guard let token = await tokens.first(where: { _ in true }) else {
            try await task.value
            return nil
        }
        holding[name] = Held(lock: lock, token: token, task: task)
        return token
    }
}
