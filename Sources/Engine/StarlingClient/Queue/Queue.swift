import FoundationEssentials
import Queues
import TupleSpace

/// A queue of jobs. If a worker dies, another worker does its job. Programs in other languages can use the same queue.
///
///     let photos = client.queue("photos")
///     let id = try await photos.add("cat.png", priority: .high)
///     try await photos.work { photo in "\(photo) is small now" }
///
/// Jobs and results are strings. Use JSON for structured data.
public struct Queue: Sendable {
    let store: any TupleStore
    let spaces: QueueSpaces
    private let admin: (any TupleStore)?

    public var name: String { spaces.name }

    /// - Parameter admin: see `QueueActions`.
    package init(_ name: String, of store: any TupleStore, admin: (any TupleStore)? = nil) {
        spaces = QueueSpaces(name)
        self.store = store
        self.admin = admin
    }

    // MARK: - Jobs

    /// Adds a job.
    /// - Parameters:
    ///   - job: the text that workers get, such as JSON.
    ///   - priority: workers take jobs of a higher priority first.
    ///   - delay: the time until workers can take the job. The program need not run until then.
    ///   - time: the time when workers can take the job, by the cluster's clock. Use it instead of a delay.
    ///   - attempts: the number of failures after which the job fails for good.
    ///   - limit: the time limit for one attempt.
    ///   - keep: how long the result is kept. Nil means as long as the worker says, or a week.
    ///   - unique: a key. While a job with the same key waits or is worked on, no other one is added.
    ///   - then: names of queues. The result becomes a job of the first queue, and so on. The last result has the id of the first job.
    ///   - backoff: the pauses before the first, second and later retries. The last one repeats.
    ///   - headers: texts that the worker gets with the job, such as the id of a trace.
    /// - Returns: the id of the job, or that of the existing job with the same key.
    @discardableResult
    public func add(
        _ job: String, priority: JobPriority = .normal, delay: Duration = .zero, at time: Date? = nil,
        attempts: Int? = nil, limit: Duration? = nil, keep: Duration? = nil, unique: String? = nil, then: [String] = [],
        backoff: [Duration] = [], headers: [String: String] = [:]
    ) async throws(Failure) -> TupleID {
        let options = JobOptions(
            priority: priority, attempts: attempts, limit: limit, keep: keep, unique: unique, then: then,
            backoff: backoff, headers: headers)
        var arguments = try arguments(options, delay: delay, at: time)
        arguments["job"] = .string(job)
        return try await actions.send(.add, arguments).requiredID("id")
    }

    /// Adds many jobs with few requests. Each request adds its jobs atomically.
    /// - Returns: the ids of the jobs, in the same order.
    @discardableResult
    public func addAll(
        _ jobs: [String], priority: JobPriority = .normal, delay: Duration = .zero, at time: Date? = nil,
        attempts: Int? = nil, limit: Duration? = nil, keep: Duration? = nil, then: [String] = [],
        backoff: [Duration] = [], headers: [String: String] = [:]
    ) async throws(Failure) -> [TupleID] {
        let options = JobOptions(
            priority: priority, attempts: attempts, limit: limit, keep: keep, then: then, backoff: backoff,
            headers: headers)
        var arguments = try arguments(options, delay: delay, at: time)
        let extra = arguments.value.encodedByteCount
        var ids: [TupleID] = []
        for batch in jobs.writeBatches(bytes: { $0.utf8.count + extra }) {
            arguments["jobs"] = .list(batch.map(Value.string))
            ids += try await actions.send(.add, arguments).ids("ids")
        }
        return ids
    }

    private func arguments(_ options: JobOptions, delay: Duration = .zero, at time: Date? = nil) throws(Failure)
        -> JobFields
    {
        try options.validate(for: spaces)
        var arguments = options.arguments
        if let time {
            arguments["at"] = .double(max(0, min(time.timeIntervalSince1970, 1e12)))
        } else if delay > .zero {
            arguments["delay"] = .duration(delay)
        }
        return arguments
    }

    /// Adds a job, and waits for its result. A program that runs `work` has to do the job.
    /// - Returns: nil if there is no result in time. No worker begins the job after that.
    /// - Throws: ``JobFailed`` if the job has failed for good.
    public func ask(_ job: String, timeout: Duration = .seconds(60)) async throws -> String? {
        let tuple = QueuedTuple.job(job, JobOptions()).tuple
        let id = try await store.write(tuple, to: spaces.jobs, lease: timeout.wholeMilliseconds).id.description
        func template(_ fields: Int) -> Transaction.TemplateExpression {
            .init([.plain(.literal(.string(id)))] + Array(repeating: .plain(.type(.string)), count: fields - 1))
        }
        let answer = Transaction(
            [.init(.take(space: spaces.results, template(2))), .init(.read(space: spaces.failed, template(3)))],
            timeout: .milliseconds(timeout.wholeMilliseconds))
        guard case .found(let found, _)? = try await store.run(answer).done?.results.first,
            case .string(let text)? = found.tuple.fields.last
        else { return nil }
        if found.tuple.fields.count == 3 { throw JobFailed(message: text) }
        return text
    }

    /// Waits until a job has ended, with all steps of its chain.
    /// - Returns: the last step's result, or nil if there is none in time.
    /// - Throws: ``JobFailed`` as soon as the job has failed for good, and ``UnknownJob``.
    public func wait(for id: TupleID, timeout: Timeout = .forever) async throws -> String? {
        let state = try await Outage.outlasted(by: timeout) { () async throws(Failure) in
            try await actions.finalState(of: id, timeout: timeout)
        }
        if state.status == .failed { throw JobFailed(message: state.error ?? "") }
        if state.status == .unknown { throw UnknownJob(id: id) }
        return state.result
    }

    /// The result of a job in this queue. It also waits for a failed job, which somebody may retry.
    /// - Returns: nil if there is no result in time.
    public func result(of id: TupleID, timeout: Timeout = .none) async throws(Failure) -> String? {
        let template = Template([.literal(.string(id.description)), .type(.string)])
        let found = try await store.read(
            template, from: spaces.results, timeout: timeout, consistency: .linearizable)
        if case .string(let result)? = found.tuple?.tuple.fields.last { return result }
        return nil
    }

    /// The latest progress that the worker has reported for a job, or nil if nobody works on it.
    public func progress(of id: TupleID) async throws(Failure) -> String? {
        try await state(of: id).progress
    }

    /// Whether a job is waiting, delayed, running, done or failed, with its attempts, times and last error.
    public func state(of id: TupleID) async throws(Failure) -> JobState { try await actions.state(of: id) }

    /// The numbers of waiting, delayed, running and failed jobs.
    public func counts() async throws(Failure) -> QueueOverview { try await actions.overview() }

    // MARK: - Schedules

    /// Adds a job again and again, for example with `schedule("report", "0 7 * * mon-fri", "weather", zone: "Europe/Berlin")`. Each job is added
    /// only once, however many machines there are.
    ///
    /// Call this at each start of your program. The same schedule again changes nothing, and a different one with this name replaces the old one. If
    /// no worker ran at several due times, the job is added once. With `unique`, a run is skipped while the previous one is waiting or running.
    public func schedule(
        _ name: String, _ cron: String, _ job: String, zone: String = "UTC", priority: JobPriority = .normal,
        attempts: Int? = nil, limit: Duration? = nil, keep: Duration? = nil, unique: String? = nil, then: [String] = [],
        backoff: [Duration] = [], headers: [String: String] = [:]
    ) async throws(Failure) {
        let options = JobOptions(
            priority: priority, attempts: attempts, limit: limit, keep: keep, unique: unique, then: then,
            backoff: backoff, headers: headers)
        var arguments = try arguments(options)
        for (key, text) in [("name", name), ("cron", cron), ("zone", zone), ("job", job)] {
            arguments[key] = .string(text)
        }
        try await actions.send(.schedule, arguments)
    }

    /// - Returns: false if there is no such schedule.
    @discardableResult
    public func unschedule(_ name: String) async throws(Failure) -> Bool {
        try await actions.send(.unschedule, ["name": .string(name)]).status == .done
    }

    public func schedules() async throws(Failure) -> [QueueSchedule] { try await actions.schedules() }

    /// The actions of admins: pause, resume, retry, delete, clear, and lists of jobs.
    public var actions: QueueActions { QueueActions(name, of: store, admin: admin) }
}

/// The error of a call that waited for a failed job.
public struct JobFailed: Error, CustomStringConvertible {
    /// The error of the job's last attempt.
    public var message: String
    public var description: String { "the job has failed: \(message)" }
}

/// The error of a call that waited for a job that never existed or was deleted, or whose result has expired.
public struct UnknownJob: Error, CustomStringConvertible {
    public var id: TupleID
    public var description: String { "there is no job \(id): it was deleted, or its result has expired" }
}

extension TupleStore {
    /// The queue with this name. This sends no request.
    public func queue(_ name: String) -> Queue { Queue(name, of: self) }
}
