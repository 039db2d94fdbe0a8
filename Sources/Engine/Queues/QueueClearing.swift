import Synchronization
import TupleSpace

extension QueueActions {
    /// The number of requests that clearing has in flight.
    private static let requestsAtOnce = 64

    /// Deletes all waiting, delayed and failed jobs, and frees their unique keys. Running jobs, results and schedules stay.
    /// - Parameter progress: gets the number of jobs that have been deleted so far.
    /// - Returns: the number of deleted jobs.
    /// - Throws: `notAllowed`, after all else is deleted, if another user has delayed a job. Only that user and admins can delete it.
    @discardableResult
    public func clear(progress: (Int) -> Void = { _ in }) async throws(Failure) -> Int {
        var count = 0
        func note(_ deleted: Int) {
            count += deleted
            progress(count)
        }
        let refusal = Mutex<Failure?>(nil)
        // Delayed jobs come first, because they become waiting ones.
        var after: TupleID?
        repeat {
            let page = try await store.hidden(in: spaces.jobs, after: after)
            let delayed = page.tuples.filter { if case .job? = QueuedTuple($0.stored.tuple) { true } else { false } }
            note(
                try await Self.count(delayed.compactMap(\.reservation)) { reservation throws(Failure) in
                    do throws(Failure) {
                        return try await reservations.complete(reservation).isPresent
                    } catch {
                        guard error.code == .notAllowed else { throw error }
                        refusal.withLock { $0 = error }
                        return false
                    }
                })
            after = page.more ? page.tuples.last?.stored.id : nil
        } while after != nil
        try await takeAll(Template([.literal(.string("job")), .type(.string)]), from: spaces.jobs, note)
        try await takeAll(Self.optional, from: spaces.jobs, note)
        try await takeAll(Self.given, from: spaces.failed, note)
        try await takeAll(Template([.literal(.string("options")), .any, .any, .any, .any]), from: spaces.control) { _ in
        }
        try await freeKeysOfMissingJobs()
        if let failure = refusal.withLock({ $0 }) { throw failure }
        return count
    }

    private func takeAll(_ template: Template, from space: String, _ note: (Int) -> Void) async throws(Failure) {
        while true {
            let page = try await store.takeAll(template, from: space, page: Page(limit: Limits.pageTuples))
            note(page.tuples.count)
            guard page.more else { return }
        }
    }

    private func freeKeysOfMissingJobs() async throws(Failure) {
        let template = Template([.literal(.string("unique")), .type(.string), .type(.int)])
        var page = Page(limit: Limits.pageTuples)
        repeat {
            let keys = try await store.readAll(template, from: spaces.control, page: page).tuples
            _ = try await Self.count(keys) { key throws(Failure) in
                guard case .int(let id)? = key.tuple.fields.last,
                    try await store.locate(TupleID(UInt64(clamping: id)), in: spaces.jobs).tuple == nil
                else { return false }
                return try await store.take(key.id, from: spaces.control).tuple != nil
            }
            page.after = keys.last?.id
        } while page.after != nil
    }

    /// Calls `body` for several items at a time, and counts those for which it returns true.
    private static func count<Item: Sendable>(
        _ items: [Item], _ body: @escaping @Sendable (Item) async throws(Failure) -> Bool
    ) async throws(Failure) -> Int {
        let results = await withTaskGroup(of: Result<Int, Failure>.self, returning: [Result<Int, Failure>].self) {
            group in
            for first in 0..<min(requestsAtOnce, items.count) {
                group.addTask {
                    do throws(Failure) {
                        var count = 0
                        for index in stride(from: first, to: items.count, by: requestsAtOnce) {
                            if try await body(items[index]) { count += 1 }
                        }
                        return .success(count)
                    } catch {
                        return .failure(error)
                    }
                }
            }
            var results: [Result<Int, Failure>] = []
            for await result in group { results.append(result) }
            return results
        }
        var count = 0
        for result in results { count += try result.get() }
        return count
    }
}
