import StarlingClient
import Synchronization
import Testing

@Suite("A worker's log", .timeLimit(.minutes(2)))
struct WorkerLogTests {
    private let jobs = InMemoryTupleStore().queue("jobs")

    private func messages(attempts: Int, error: any Error) async throws -> [QueueWorker.LogMessage] {
        let messages = Mutex<[QueueWorker.LogMessage]>([])
        let (failures, failed) = AsyncStream<Void>.makeStream()
        let worker = jobs.worker(
            attempts: attempts, backoff: [.seconds(600)], onFailure: { _ in failed.finish() },
            log: { message in messages.withLock { $0.append(message) } }, { _ in throw error })
        let working = Task { try await worker.run() }
        for await _ in failures {}
        worker.stop()
        _ = try await working.value
        return messages.withLock { $0 }
    }

    @Test("A job that fails for good is an error, with the job's headers in its fields") func lastAttempt() async throws
    {
        let id = try await jobs.add("resize", headers: ["trace": "7"])
        let messages = try await messages(attempts: 3, error: PermanentError("no\nphoto"))
        let message = try #require(messages.first)
        #expect(messages.count == 1 && message.isError)
        #expect(message.text == "job \(id) of queue 'jobs' failed in attempt 1, and is not retried: no\nphoto")
        #expect(message.fields["header.trace"] == "7" && message.fields["type"] == "StarlingClient.PermanentError")
        #expect("\(message)".hasSuffix("no|photo (error no|photo, header.trace 7, type StarlingClient.PermanentError)"))
    }

    @Test("A job that is retried is a warning") func earlierAttempt() async throws {
        struct Trouble: Error {}
        try await jobs.add("resize")
        let messages = try await messages(attempts: 3, error: Trouble())
        #expect(messages.map(\.isError) == [false])
        #expect(messages.first?.text.contains("is retried in 600") == true)
    }

    @Test("The first of two trailing closures is the hook for failures") func trailingClosures() async throws {
        try await jobs.add("resize")
        let attempt = Atomic(0)
        try await jobs.work(timeout: .milliseconds(1), attempts: 1) { failure in
            attempt.store(failure.attempt, ordering: .relaxed)
        } _: { _ in
            throw PermanentError("no photo")
        }
        #expect(attempt.load(ordering: .relaxed) == 1)
    }

    @available(*, deprecated)
    @Test("Calls that pass a logger still do their jobs") func ignoredLogger() async throws {
        struct Logger { var label: String }
        let (logger, soon) = (Logger(label: "jobs"), Timeout.milliseconds(1))
        let calls: [() async throws -> Int] = [
            { try await jobs.work(timeout: soon, logger: logger) { _ in "done" } },
            { try await jobs.work(timeout: soon, logger: .init(label: "jobs")) { _ in "done" } },
            { try await jobs.worker(timeout: soon, logger: logger) { _ in "done" }.run() },
            { try await jobs.worker(timeout: soon, logger: .init(label: "jobs")) { _ in "done" }.run() },
        ]
        for call in calls {
            try await jobs.add("resize")
            #expect(try await call() == 1)
        }
    }
}
