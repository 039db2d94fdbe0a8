import TupleSpace

/// The state of a queue.
public struct QueueOverview: Equatable, Sendable {
    public var name: String
    public var waiting: UInt64
    public var running: Int
    /// Jobs that come later, because they have failed or were delayed.
    public var later: Int
    public var failed: UInt64
    public var isPaused: Bool
    /// Schedules that are due, and wait for a worker to add their jobs.
    package var dueSchedules: UInt64 = 0
}

/// A job that waits, comes later or is worked on.
public struct ListedJob: Equatable, Sendable {
    public var id: TupleID
    public var text: String
    public var priority: JobPriority
    /// The name of the worker, or nil if nobody works on the job.
    public var worker: String?
    /// The progress that the worker has reported.
    public var progress = ""
    /// The seconds until workers can take the job, or nil if they can take it now.
    public var secondsLeft: Double?
    /// The id of the job's tuple, or of the record of its running attempt. It contains the time.
    package var record: TupleID
}

/// A job that has failed for good.
public struct FailedJob: Equatable, Sendable {
    public var id: TupleID
    public var text: String
    /// The error of the last attempt.
    public var error: String
    /// The id of the tuple that records the failure. It contains the time.
    public var record: TupleID
}

extension QueueActions {
    /// The names of all queues, for admins.
    public static func names(
        in store: any TupleStore, consistency: Consistency = .linearizable
    ) async throws(Failure) -> [String] {
        var names: Set<String> = []
        var after: String?
        repeat {
            let (reply, _) = try await store.ask(
                .spaces(after: after, limit: Limits.pageTuples), consistency: consistency)
            guard case .spaces(let page, let more) = reply else { throw .unexpected(reply) }
            for space in page {
                for suffix in [QueueSpaces.suffix, " failed"] where space.name.hasSuffix(suffix) {
                    names.insert(String(space.name.dropLast(suffix.count)))
                }
            }
            after = more ? page.last?.name : nil
        } while after != nil
        return names.filter { !$0.isEmpty }.sorted()
    }

    /// Counts the jobs. The time does not depend on their number.
    public func overview(consistency: Consistency = .linearizable) async throws(Failure) -> QueueOverview {
        do throws(Failure) {
            let counts = try await store.counts(of: spaces.jobs, consistency: consistency).counts
            // Ticks have three fields.
            let jobs = counts.groups.filter { $0.fields == 2 || $0.fields == 4 }
            let failed = try await store.count(
                Template([.any, .any, .any]), in: spaces.failed, consistency: consistency)
            let paused = try await store.count(
                Template([.literal(.string("paused"))]), in: spaces.control, consistency: consistency)
            return QueueOverview(
                name: spaces.name, waiting: jobs.map(\.visible).reduce(0, +), running: Int(clamping: counts.held),
                later: Int(clamping: jobs.map(\.reserved).reduce(0, +)), failed: failed.count,
                isPaused: paused.count > 0, dueSchedules: counts.groups.first { $0.fields == 3 }?.visible ?? 0)
        } catch {
            guard consistency == .linearizable, error.code == .notAllowed || error.code == .malformed else {
                throw error
            }
            return try await overviewByListing()
        }
    }

    /// For callers who may read only some jobs, and for servers of earlier releases.
    private func overviewByListing() async throws(Failure) -> QueueOverview {
        let hidden = try await allHidden()
        let later = hidden.count { $0.reservation != nil }
        return QueueOverview(
            name: spaces.name,
            waiting: try await count(Template([.literal(.string("job")), .type(.string)]), spaces.jobs)
                + count(Self.optional, spaces.jobs),
            running: hidden.count - later, later: later,
            failed: try await count(Self.given, spaces.failed),
            isPaused: try await count(Template([.literal(.string("paused"))]), spaces.control) > 0)
    }

    /// The next jobs that workers can take, in the order of their ids.
    public func waiting(limit: Int) async throws(Failure) -> [ListedJob] { try await waiting(limit: limit, after: nil) }

    /// - Parameter after: the `record` of the previous page's last job.
    package func waiting(limit: Int, after: TupleID?) async throws(Failure) -> [ListedJob] {
        var found: [StoredTuple] = []
        // Large jobs can end one reply early. The other's later jobs must then wait for the next page.
        var end = TupleID(.max)
        for template in [Template([.literal(.string("job")), .type(.string)]), Self.optional] {
            let page = try await store.readAll(template, from: spaces.jobs, page: Page(limit: limit, after: after))
            found += page.tuples
            end = min(end, page.next ?? end)
        }
        let jobs = found.filter { $0.id <= end }.sorted { $0.id < $1.id }.prefix(limit).compactMap { ListedJob($0) }
        return try await withChainIDs(jobs, \.id)
    }

    /// Jobs that somebody works on, followed by those that come later, in the order of their time. This reads all of them.
    public func hiddenJobs() async throws(Failure) -> [ListedJob] { try await listed(allHidden()) }

    /// The oldest jobs that somebody works on.
    public func running(limit: Int) async throws(Failure) -> [ListedJob] {
        try await running(limit: limit, skipping: 0)
    }

    /// Finds only the first `Limits.pageTuples` jobs.
    package func running(limit: Int, skipping: Int) async throws(Failure) -> [ListedJob] {
        let held = try await store.heldBySessions(in: spaces.jobs, limit: min(skipping + limit, Limits.pageTuples))
        return try await listed(Array(held.dropFirst(skipping)))
    }

    /// The delayed jobs that are due first.
    public func delayed(limit: Int) async throws(Failure) -> [ListedJob] {
        try await delayed(limit: limit, skipping: 0)
    }

    /// Finds only the first `Limits.pageTuples` jobs.
    package func delayed(limit: Int, skipping: Int) async throws(Failure) -> [ListedJob] {
        // Each schedule has a tick among the delayed tuples.
        let ticks = Int(clamping: try await count(Template(Array(repeating: .any, count: 6)), spaces.control))
        let next = try await store.nextToAppear(
            in: spaces.jobs, limit: min(skipping + limit + ticks, Limits.pageTuples))
        return try await listed(Array(next.filter(\.isJob).dropFirst(skipping).prefix(limit)))
    }

    private func listed(_ tuples: [HiddenTuple]) async throws(Failure) -> [ListedJob] {
        var said: [Int64: (worker: String, progress: String, record: TupleID)] = [:]
        let template = Template([.type(.int), .type(.string), .type(.string), .type(.string)])
        let isAnyRunning = tuples.contains { $0.reservation == nil }
        for one in isAnyRunning ? try await store.readAllPages(template, from: spaces.running) : [] {
            guard case .int(let id) = one.tuple.fields[0], case .string(let worker) = one.tuple.fields[1],
                case .string(let progress) = one.tuple.fields[3]
            else { continue }
            said[id] = (worker, progress, one.id)
        }
        let jobs = tuples.compactMap { hidden -> ListedJob? in
            var job = ListedJob(hidden.stored)
            if hidden.reservation != nil {
                job?.secondsLeft = Double(hidden.milliseconds) / 1_000
            } else {
                let told = said[Int64(clamping: hidden.stored.id.rawValue)]
                // Workers of earlier releases do not write their names.
                job?.worker = told?.worker ?? hidden.caller
                job?.progress = told?.progress ?? ""
                job?.record = told?.record ?? hidden.stored.id
            }
            return job
        }
        let sorted = jobs.sorted { ($0.secondsLeft ?? -1, $0.id) < ($1.secondsLeft ?? -1, $1.id) }
        return try await withChainIDs(sorted, \.id)
    }

    /// The failed jobs, the oldest first.
    public func failed() async throws(Failure) -> [FailedJob] {
        try await failedJobs(store.readAllPages(Self.given, from: spaces.failed))
    }

    /// A page of the failed jobs.
    public func failed(_ page: Page) async throws(Failure) -> [FailedJob] {
        try await failedJobs(store.readAll(Self.given, from: spaces.failed, page: page).tuples)
    }

    private func failedJobs(_ records: [StoredTuple]) async throws(Failure) -> [FailedJob] {
        guard !records.isEmpty else { return [] }
        let template = Template([.literal(.string("retried")), .type(.int), .type(.int)])
        var firstIDs: [TupleID: TupleID] = [:]
        for link in try await store.readAllPages(template, from: spaces.control) {
            guard case .int(let job) = link.tuple.fields[1], case .int(let tuple) = link.tuple.fields[2] else {
                continue
            }
            firstIDs[TupleID(UInt64(clamping: tuple))] = TupleID(UInt64(clamping: job))
        }
        let jobs = records.compactMap { record -> FailedJob? in
            guard var job = FailedJob(record) else { return nil }
            job.id = firstIDs[job.id] ?? job.id
            return job
        }
        return try await withChainIDs(jobs, \.id)
    }

    static var given: Template { Template([.type(.string), .type(.string), .type(.string)]) }
    static var optional: Template {
        Template([.literal(.string("job")), .type(.string), .type(.string), .type(.map)])
    }

    private func count(_ template: Template, _ space: String) async throws(Failure) -> UInt64 {
        try await store.count(template, in: space).count
    }

    /// All hidden tuples except the ticks of schedules.
    private func allHidden() async throws(Failure) -> [HiddenTuple] {
        var found: [HiddenTuple] = []
        var after: TupleID?
        repeat {
            let page = try await store.hidden(in: spaces.jobs, after: after)
            found += page.tuples
            after = page.more ? page.tuples.last?.stored.id : nil
        } while after != nil
        return found.filter(\.isJob)
    }
}

extension HiddenTuple {
    fileprivate var isJob: Bool { if case .job? = QueuedTuple(stored.tuple) { true } else { false } }
}

extension ListedJob {
    fileprivate init?(_ stored: StoredTuple) {
        guard case .job(let text, let options)? = QueuedTuple(stored.tuple) else { return nil }
        self.init(id: options.firstID ?? stored.id, text: text, priority: options.priority, record: stored.id)
    }
}

extension FailedJob {
    fileprivate init?(_ stored: StoredTuple) {
        guard case .string(let id) = stored.tuple.fields[0], let id = UInt64(id),
            case .string(let text) = stored.tuple.fields[1], case .string(let error) = stored.tuple.fields[2]
        else { return nil }
        self.init(id: TupleID(id), text: text, error: error, record: stored.id)
    }
}
