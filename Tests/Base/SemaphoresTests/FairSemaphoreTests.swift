import Semaphores
import Synchronization
import Testing
import Waiting

@Suite("A fair semaphore", .timeLimit(.minutes(1)))
struct FairSemaphoreTests {
    private struct Full: Error {}

    private final class Log: Sendable {
        let keys = Mutex<[String]>([])
        let running = Mutex((now: 0, maximum: 0))
    }

    /// Starts an operation that holds a permit until it is cancelled.
    private func hold(_ semaphore: FairSemaphore) async throws -> Task<Void, any Error> {
        let (started, start) = AsyncStream.makeStream(of: Void.self)
        let task = Task {
            try await semaphore.run {
                start.finish()
                _ = try? await Task.sleep(for: .seconds(3_600))
            }
        }
        for await _ in started {}
        return task
    }

    @Test("never runs more operations than it has permits")
    func permits() async throws {
        let (semaphore, log) = (FairSemaphore(permits: 1, queueLimit: nil), Log())
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<200 {
                group.addTask {
                    try await semaphore.run(for: "\(number % 3)") {
                        log.running.withLock { $0 = ($0.now + 1, max($0.maximum, $0.now + 1)) }
                        for _ in 0..<5 { await Task.yield() }
                        log.running.withLock { $0.now -= 1 }
                    }
                }
            }
            try await group.waitForAll()
        }
        #expect(log.running.withLock { $0 } == (0, 1))
    }

    @Test("lets keys take turns, and refuses what exceeds either limit")
    func turns() async throws {
        let (semaphore, log) = (FairSemaphore(permits: 1, queueLimit: .init(4, perKey: 3, error: Full())), Log())
        let holder = try await hold(semaphore)
        var tasks: [Task<Void, any Error>] = []
        for key in ["a", "a", "a", "b"] {
            if key == "b" { await #expect(throws: Full.self) { try await semaphore.run(for: "a") {} } }
            tasks.append(Task { try await semaphore.run(for: key) { log.keys.withLock { $0.append(key) } } })
            try await eventually("it waits") { semaphore.waiting == tasks.count }
        }
        await #expect(throws: Full.self) { try await semaphore.run(for: "c") {} }
        holder.cancel()
        for task in tasks { try await task.value }
        #expect(log.keys.withLock { $0 } == ["a", "b", "a", "a"])
        #expect(semaphore.running == 0)
        #expect(semaphore.waiting == 0)
    }

    @Test("removes a cancelled waiter from its queue at once")
    func cancellation() async throws {
        let semaphore = FairSemaphore(permits: 1, queueLimit: .init(1, error: Full()))
        let holder = try await hold(semaphore)
        let waiter = Task { try await semaphore.run { _ = Issue.record("a cancelled operation ran") } }
        try await eventually("it waits") { semaphore.waiting == 1 }
        waiter.cancel()
        await #expect(throws: CancellationError.self) { try await waiter.value }
        #expect(semaphore.waiting == 0)
        holder.cancel()
        #expect(try await semaphore.run { true })
    }

    @Test("takes the permit from an operation that exceeds the longest hold")
    func longestHold() async throws {
        let semaphore = FairSemaphore(permits: 1, queueLimit: nil, longestHold: .milliseconds(20))
        let holder = try await hold(semaphore)
        for _ in 0..<3 { try await semaphore.run {} }
        holder.cancel()
        try await holder.value
        #expect(semaphore.running == 0)
    }
}
