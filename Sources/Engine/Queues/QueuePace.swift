import TupleSpace

/// How a queue moves. It follows from the times in the ids of its tuples, so it costs workers nothing.
package struct QueuePace: Sendable {
    /// The seconds since the oldest waiting job was added, and since the longest running one began; 0 if there is none.
    package var oldestWaiting = 0.0
    package var longestRunning = 0.0
    /// Jobs a second that got a result, and that failed for good.
    package var done = 0.0
    package var failed = 0.0
}

/// A job that has a result.
package struct FinishedJob: Sendable {
    package var id: String
    package var result: String
    /// The id of the result's tuple, which contains the time.
    package var record: TupleID
}

extension QueueActions {
    /// Rates cover the last five minutes, or the newest records if there are more.
    private static let window: (milliseconds: UInt64, records: Int) = (300_000, 100)
    /// The most records of dead workers that the search for the longest running job skips.
    private static let skippedRecords = 100
    private static var result: Template { Template([.type(.string), .type(.string)]) }

    /// Reads this server's own state.
    package func pace(by clock: ClusterClock) async throws(Failure) -> QueuePace {
        let now = clock.now
        func age(_ id: TupleID) -> Double { Double(now - min(now, clock.time(of: id))) / 1_000 }
        func oldest(_ template: Template, in space: String) async throws(Failure) -> Double {
            let page = try await store.readAll(template, from: space, page: Page(limit: 1), consistency: .local)
            return page.tuples.first.map { age($0.id) } ?? 0
        }
        func rate(_ template: Template, in space: String) async throws(Failure) -> Double {
            let start = clock.firstID(at: now - min(now, Self.window.milliseconds))
            let wanted = Page(limit: Self.window.records, order: .newest, after: start)
            let page = try await store.readAll(template, from: space, page: wanted, consistency: .local)
            let covered = page.next == nil ? nil : page.tuples.last.map { max(0.001, age($0.id)) }
            return Double(page.tuples.count) / (covered ?? Double(Self.window.milliseconds / 1_000))
        }
        var pace = QueuePace()
        for template in [Template([.literal(.string("job")), .type(.string)]), Self.optional] {
            pace.oldestWaiting = max(pace.oldestWaiting, try await oldest(template, in: spaces.jobs))
        }
        pace.longestRunning = try await oldestRunningRecord().map(age) ?? 0
        pace.done = try await rate(Self.result, in: spaces.results)
        pace.failed = try await rate(Self.given, in: spaces.failed)
        return pace
    }

    /// Skips the records that dead workers have left. They stay until another worker takes the job, and for a week if the queue was cleared.
    private func oldestRunningRecord() async throws(Failure) -> TupleID? {
        let template = Template([.type(.int), .any, .any, .any])
        var page = Page(limit: 1)
        for _ in 0...Self.skippedRecords {
            let found = try await store.readAll(template, from: spaces.running, page: page, consistency: .local)
            guard let record = found.tuples.first, case .int(let job) = record.tuple.fields[0] else { return nil }
            let place = Query.locate(space: spaces.jobs, id: TupleID(UInt64(clamping: job)))
            let (reply, _) = try await store.ask(place, consistency: .local)
            if case .hidden(let jobs, _) = reply, jobs.contains(where: { $0.reservation == nil }) { return record.id }
            page.after = record.id
        }
        return nil
    }

    package func finished(_ page: Page) async throws(Failure) -> [FinishedJob] {
        try await store.readAll(Self.result, from: spaces.results, page: page).tuples.compactMap { stored in
            guard case .string(let id) = stored.tuple.fields[0], case .string(let result) = stored.tuple.fields[1]
            else { return nil }
            return FinishedJob(id: id, result: result, record: stored.id)
        }
    }
}
