import StarlingClient
import TupleSpace

/// A work queue that loses no job when a worker or server dies: docs/programming/recipes.md.
///
///     ("job", what)            in the space of jobs, the oldest first
///     (job's id, result)       in the space of results, one for each job
public struct WorkQueue: Sendable {
    private let jobs: Space
    private let results: Space

    public init(in store: any TupleStore, named name: String) {
        jobs = store.space("\(name) jobs")
        results = store.space("\(name) results")
    }

    @discardableResult
    public func add(_ job: String) async throws -> String { String(describing: try await jobs.write("job", job).id) }

    /// Works on the oldest job, once there is one.
    ///
    /// While `work` runs, the job is reserved and nobody else sees it; the reservation is extended again and again.
    /// The job returns to the queue if `work` throws, at most `milliseconds` after this worker dies, and if `work`
    /// takes longer than `forAtMost`. So two workers may do the same job, but only one result is kept.
    /// - Returns: false if no job came in time.
    public func workOnce(
        waiting timeout: Timeout, reserving milliseconds: UInt64 = 30_000, forAtMost limit: UInt64 = 3_600_000,
        _ work: @escaping @Sendable (String) async throws -> String
    ) async throws -> Bool {
        let template = Template([.literal(.string("job")), .type(.string)])
        let found = try await jobs.store.reserve(template, from: jobs.name, timeout: timeout, for: milliseconds)
        guard let reserved = found.reserved, case .string(let job) = reserved.stored.tuple.fields[1] else {
            return false
        }
        do {
            let result = try await keeping(reserved.reservation, milliseconds, forAtMost: limit) { try await work(job) }
            let id = String(describing: reserved.stored.id)
            // If two workers have done the same job, the second one finds a result here and adds none.
            _ = try await results.write(id, result, ifAbsent: id, .any(String.self))
        } catch {
            // If this fails, too, the job returns when its reservation ends.
            _ = try? await jobs.store.release(reserved.reservation)
            throw error
        }
        // If the reservation has ended, another worker does the job, or has done it, and its result is not kept.
        _ = try await jobs.store.complete(reserved.reservation)
        return true
    }

    /// Extends a reservation while work goes on.
    private func keeping(
        _ reservation: ReservationID, _ milliseconds: UInt64, forAtMost limit: UInt64,
        _ work: @escaping @Sendable () async throws -> String
    ) async throws -> String {
        try await withThrowingTaskGroup(of: String?.self) { group in
            group.addTask { try await work() }
            group.addTask { [store = jobs.store] in
                let pause = max(1, milliseconds / 3)
                for _ in 0..<(limit / pause) {
                    try await Task.sleep(for: .milliseconds(pause))
                    // If this fails, the next attempt may succeed; otherwise the reservation ends.
                    let isOver = try? await !store.extend(reservation, milliseconds: milliseconds).isPresent
                    if isOver == true { break }
                }
                return nil
            }
            while let result = try await group.next() {
                guard let result else { continue }
                group.cancelAll()
                return result
            }
            throw CancellationError()
        }
    }

    /// The result of a job, once it is there.
    public func result(of id: String, waiting timeout: Timeout) async throws -> String? {
        try await results.read(id, .any(String.self), timeout: timeout)?.1
    }

    public func counts() async throws -> (waiting: Int, done: Int) {
        (try await jobs.count("job", .any(String.self)), try await results.count(.any(String.self), .any(String.self)))
    }
}
