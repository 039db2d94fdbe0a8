import Synchronization
import Testing
import Timeouts

@Suite("Timeouts", .timeLimit(.minutes(5)))
struct TimeoutTests {
    private struct Broken: Error {}

    private static let long = Duration.seconds(3_600)

    /// A task that returns whether it was cancelled, once `end` is called.
    private func waitingTask() -> (task: Task<Bool, Never>, end: () -> Void) {
        let (gate, source) = AsyncStream.makeStream(of: Void.self)
        let task = Task {
            for await _ in gate {}
            return Task.isCancelled
        }
        return (task, { source.finish() })
    }

    @Test("a task that takes too long goes on, and its result can be awaited again")
    func slowTask() async {
        let (task, end) = waitingTask()
        #expect(await task.value(within: .milliseconds(1)) == nil)
        end()
        #expect(await task.value(within: Self.long) == false)
    }

    @Test("a cancelled caller stops waiting, and the task goes on", arguments: [nil, long])
    func cancelledCaller(timeout: Duration?) async {
        let (task, end) = waitingTask()
        let caller = Task { await task.value(within: timeout) }
        caller.cancel()
        #expect(await caller.value == nil)
        end()
        #expect(await task.value == false)
    }

    @Test("results and errors that come in time reach the caller")
    func inTime() async {
        let fail: @Sendable () async throws -> Int = { throw Broken() }
        #expect(await withTimeout(Self.long) { 7 } == 7)
        await #expect(throws: Broken.self) { try await withTimeout(Self.long, fail) }
        await #expect(throws: Broken.self) { try await Task(operation: fail).value(within: Self.long) }
    }

    @Test("withTimeout cancels work that takes too long, and returns after its end")
    func slowWork() async {
        let hasEnded = Mutex(false)
        let (gate, source) = AsyncStream.makeStream(of: Void.self)
        defer { source.finish() }
        let result = await withTimeout(.milliseconds(1)) {
            for await _ in gate {}
            hasEnded.withLock { $0 = true }
            return 7
        }
        let didEnd = hasEnded.withLock { $0 }
        #expect(result == nil && didEnd)
    }
}
