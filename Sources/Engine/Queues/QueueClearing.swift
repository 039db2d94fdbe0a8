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
        let refused = try await clearPages([:], note)
        guard refused > 0 else { return count }
        let refusal = Failure(
            .notAllowed,
            "other users have delayed \(refused) of the jobs: only they and admins can delete these; the other \(count) are deleted"
        )
        guard let admin else { throw refusal }
        do { try await deleteDelayedJobs(as: admin, note) } catch { throw error.code == .notAllowed ? refusal : error }
        // Their keys are left, and so are the jobs that have become due meanwhile.
        _ = try await clearPages([:], note)
        return count
    }

    /// Deletes all results, and the errors of jobs that have ended.
    /// - Returns: the number of deleted results.
    package func clearResults(progress: (Int) -> Void = { _ in }) async throws(Failure) -> Int {
        var count = 0
        _ = try await clearPages(["results": .bool(true)]) { deleted in
            count += deleted
            progress(count)
        }
        return count
    }

    package func resultCount() async throws(Failure) -> UInt64 {
        try await store.count(Template([.any, .any]), in: spaces.results).count
    }

    /// - Returns: the number of delayed jobs that the cluster has refused to delete.
    private func clearPages(_ arguments: JobFields, _ note: (Int) -> Void) async throws(Failure) -> Int {
        var (arguments, refused) = (arguments, 0)
        repeat {
            let reply = try await send(.clear, arguments)
            note(reply.int("deleted") ?? 0)
            refused += reply.int("refused") ?? 0
            arguments["after"] = reply["after"]
        } while arguments["after"] != nil
        return refused
    }

    private func deleteDelayedJobs(as admin: any TupleStore, _ note: (Int) -> Void) async throws(Failure) {
        var after: TupleID?
        repeat {
            let page = try await store.hidden(in: spaces.jobs, after: after)
            let jobs = page.tuples.filter { if case .job? = QueuedTuple($0.stored.tuple) { true } else { false } }
            note(
                try await Self.count(jobs.compactMap(\.reservation)) { reservation throws(Failure) in
                    try await admin.complete(reservation).isPresent
                })
            after = page.more ? page.tuples.last?.stored.id : nil
        } while after != nil
    }

    /// Calls `body` for several items at a time, and counts those for which it returns true.
    static func count<Item: Sendable>(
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
