import Queues
import StarlingClient
import Synchronization
import Testing
import Waiting

@testable import TupleSpace

@Suite("A worker", .timeLimit(.minutes(2)))
struct WorkerTests {
    private final class Notes: Sendable {
        private let texts = Mutex<[String]>([])

        /// - Returns: how often this text has been added.
        @discardableResult func add(_ text: String) -> Int {
            texts.withLock { texts in
                texts.append(text)
                return texts.count { $0 == text }
            }
        }

        func count(_ part: String) -> Int { texts.withLock { $0.count { $0.contains(part) } } }
        func wait(for part: String) async throws { try await eventually(part) { count(part) > 0 } }
    }

    private let store = InMemoryTupleStore()
    private let notes = Notes()
    private var jobs: Queue { store.queue("jobs") }

    @Test("sends one command for each job while it is busy")
    func oneCommand() async throws {
        try await jobs.addAll(["a", "b", "c"])
        let counting = VerbScreeningStore(base: store) { verb in
            notes.add(verb.rawValue)
            return nil
        }
        #expect(try await counting.queue("jobs").work(timeout: .none) { $0.text } == 3)
        #expect(notes.count("take") == 1 && notes.count("finish") == 3)
    }

    @Test(
        "tells the cluster that it stops, and returns its job after the grace",
        arguments: [nil, Duration.milliseconds(50)])
    func stopping(grace: Duration?) async throws {
        let id = try await jobs.add("export", attempts: 1)
        let worker = jobs.worker(grace: grace, log: { notes.add($0.text) }) { _ in
            notes.add("begun")
            try await notes.wait(for: "go on")
            return ""
        }
        async let done = worker.run()
        try await notes.wait(for: "begun")
        worker.stop()
        if grace == nil {
            try await eventually("the mark") { try await jobs.state(of: id).worker?.contains("stopping") == true }
            notes.add("go on")
        }
        let count = try await done
        let state = try await jobs.state(of: id)
        #expect(state.status == (grace == nil ? .done : .waiting) && state.attempts == count)
    }

    @Test("ends a wait for a chain when a later step fails, which admins find by the same id")
    func waitingForChain() async throws {
        let (id, second) = (try await jobs.add("a", attempts: 1, then: ["second"]), store.queue("second"))
        #expect(try await jobs.wait(for: id, timeout: .milliseconds(10)) == nil)
        let waiting = Task { try await jobs.wait(for: id) }
        try await jobs.work(timeout: .none) { _ in "b" }
        #expect(try await second.actions.waiting(limit: 1).map(\.id) == [id])
        try await second.work(timeout: .none) { _ in throw RetryLater(after: .seconds(3_600)) }
        #expect(try await jobs.actions.hurry(id))
        let hook: QueueWorker.FailureHook = { notes.add("failed: \($0.id)") }
        try await second.work(timeout: .none, onFailure: hook, log: { _ in }) { _ in throw PermanentError("no") }
        #expect(notes.count("failed: \(id)") == 1)
        await #expect(throws: JobFailed.self) { try await waiting.value }
        #expect(try await second.actions.failed().map(\.id) == [id])
        #expect(try await jobs.actions.retry(id) == id)
        try await second.work(timeout: .none) { _ in "c" }
        #expect(try await jobs.wait(for: id) == "c")
        #expect(try await jobs.result(of: id) == "b")
        await #expect(throws: UnknownJob.self) { try await jobs.wait(for: TupleID(7)) }
    }

    @Test("keeps a result for which there is no memory, until other results are cleared")
    func fullMemory() async throws {
        var machine = StateMachine()
        (machine.featureLevel, machine.memoryLimit) = (FeatureLevels.highest, 100_000)
        let jobs = InMemoryTupleStore(holding: machine).queue("jobs")
        let ids = try await jobs.addAll(["a", "b"], attempts: 1)
        let worker = jobs.worker(timeout: .none, log: { notes.add($0.text) }) { _ in
            notes.add("begun")
            return String(repeating: "x", count: 70_000)
        }
        async let done = worker.run()
        try await notes.wait(for: "--results")
        #expect(try await jobs.actions.clearResults() == 1)
        let count = try await done
        #expect(count == 2 && notes.count("begun") == 2 && notes.count("--results") == 1)
        #expect(try await jobs.state(of: ids[1]).status == .done)
    }

    @Test("stores a result after its sessions have expired", arguments: [1, 2])
    func lateResult(concurrency: Int) async throws {
        let id = try await jobs.add("charge", attempts: 1)
        let worker = jobs.worker(concurrency: concurrency, log: { notes.add($0.text) }) { _ in
            notes.add("begun")
            guard notes.count("begun") == 1 else { return "twice" }
            if concurrency > 1 { try await eventually("the idle place's take") { await store.waiterCount > 0 } }
            await store.pass(milliseconds: 60_000)
            // The idle place gets time to take this job, which it must not do.
            try await Task.sleep(for: .milliseconds(200))
            return "once"
        }
        async let done = worker.run()
        // A waiting read would count as a waiter, like the idle place's take.
        try await eventually("the result") { try await jobs.result(of: id) == "once" }
        worker.stop()
        let count = try await done
        #expect(count == 1 && notes.count("begun") == 1 && notes.count("died") == 0)
    }

    /// Opens the second session only after the note "expired".
    private struct LateSessionStore: TupleStoreWrapper {
        let base: any TupleStore
        let notes: Notes

        func perform(_ operation: TupleSpace.Operation, under header: CommandHeader) async throws(Failure) -> (
            reply: Reply, position: Position
        ) {
            if case .openSession = operation, notes.add("opening") == 2 { try? await notes.wait(for: "expired") }
            return try await base.perform(operation, under: header)
        }
    }

    @Test("does not take its own job in a session that opens after the job's has expired")
    func lateSession() async throws {
        let id = try await jobs.add("charge", attempts: 1)
        let late = LateSessionStore(base: store, notes: notes).queue("jobs")
        let worker = late.worker(timeout: .none, concurrency: 2, log: { notes.add($0.text) }) { _ in
            await store.pass(milliseconds: 60_000)
            notes.add("expired")
            // The other place gets time to take this job, which it must not do.
            try await Task.sleep(for: .milliseconds(200))
            return "once"
        }
        #expect(try await worker.run() == 1)
        #expect(try await jobs.result(of: id) == "once")
    }

    @Test("cancels a function whose job has passed to another worker")
    func lostJob() async throws {
        let id = try await jobs.add("long")
        let worker = jobs.worker(timeout: .none, log: { notes.add($0.text) }) { _ in
            notes.add("begun")
            // Only a cancellation ends this.
            try await Task.sleep(for: .seconds(3_600))
            return "first"
        }
        async let done = worker.run()
        try await notes.wait(for: "begun")
        await store.pass(milliseconds: 60_000)
        try await jobs.work(timeout: .none, log: { _ in }) { "attempt \(try await $0.attempt())" }
        let count = try await done
        #expect(count == 0 && notes.count("passed to another worker") == 1 && notes.count("ignores") == 0)
        #expect(try await jobs.result(of: id) == "attempt 2")
    }

    @Test("returns the job that it was fetching when it was stopped, without using an attempt")
    func stopWhileFetching() async throws {
        try await jobs.addAll(["a", "b"], attempts: 1)
        let current = Mutex<QueueWorker?>(nil)
        let stopping = VerbScreeningStore(base: store) { verb in
            if verb == .finish { current.withLock { $0 }?.stop() }
            return nil
        }
        let worker = stopping.queue("jobs").worker { $0.text }
        current.withLock { $0 = worker }
        #expect(try await worker.run() == 1)
        #expect(try await jobs.work(timeout: .none) { $0.text } == 1)
    }

    @Test("waits for the upgrade of an older server, and says why")
    func olderServer() async throws {
        try await jobs.add("a")
        let older = VerbScreeningStore(base: store) {
            notes.count("is new") == 0 ? VerbScreeningStore.unknown($0) : nil
        }
        let failure = await #expect(throws: Failure.self) { try await older.queue("jobs").add("b") }
        #expect(failure?.code == .unsupported)
        let worker = older.queue("jobs").worker(timeout: .none, concurrency: 2, log: { notes.add($0.text) }) { $0.text }
        async let done = worker.run()
        try await notes.wait(for: "upgrade all servers")
        notes.add("the server is new")
        let count = try await done
        #expect(count == 1 && notes.count("upgrade all servers") == 1)
    }
}
