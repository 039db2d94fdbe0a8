import StarlingClient
import Synchronization
import Testing

@testable import TupleSpace

/// Over a tuplespace in memory; Tests/Clients does the same with real servers that die.
@Suite("A queue", .timeLimit(.minutes(2)))
struct QueueTests {
    private struct Trouble: Error {}

    private final class Skipped: Sendable { let milliseconds = Mutex<UInt64>(0) }

    private let skipped = Skipped()
    private let store: InMemoryTupleStore
    private var jobs: Queue { store.queue("jobs") }

    init() {
        let real = ClusterClock()
        store = InMemoryTupleStore(clock: ClusterClock { [skipped] in real.now + skipped.milliseconds.withLock { $0 } })
    }

    /// Schedules go by the wall clock.
    private func pass(days: UInt64) async {
        skipped.milliseconds.withLock { $0 += days * 86_400_000 }
        await store.pass(milliseconds: days * 86_400_000)
    }

    private func count(_ part: String, _ fields: Int) async throws -> UInt64 {
        try await store.count(Template(Array(repeating: .any, count: fields)), in: "jobs \(part)").count
    }

    @Test("runs jobs by priority, whether or not they have other options")
    func priorities() async throws {
        let order = Mutex<[String]>([])
        for (text, priority) in [("low", JobPriority.low), ("1", .normal), ("high", .high), ("2", .normal)] {
            try await jobs.add(text, priority: priority, attempts: text == "2" ? 3 : nil)
        }
        let done = try await jobs.work(timeout: .milliseconds(1)) { job in
            order.withLock { $0.append(job.text) }
            return "done"
        }
        let seen = order.withLock { $0 }
        #expect(done == 4 && seen.first == "high" && seen.last == "low", "\(seen)")
        #expect(try await count("running", 4) == 0, "nobody works on anything")
    }

    @Test("retries a failing job after a delay up to its maximum attempts, and runs other jobs meanwhile")
    func attempts() async throws {
        let bad = try await jobs.add("bad")
        let good = try await jobs.add("good")
        let tries = Atomic(0)
        let worker = jobs.worker(attempts: 3) { job in
            guard job.text == "bad" else { return "done" }
            tries.add(1, ordering: .relaxed)
            throw Trouble()
        }
        let working = Task { try await worker.run() }
        #expect(try await jobs.result(of: good, timeout: .milliseconds(10_000)) == "done")
        for expected in 1...3 {
            while tries.load(ordering: .relaxed) < expected { try await Task.sleep(for: .milliseconds(2)) }
            if expected < 3 { while await store.heldCount == 0 { await Task.yield() } }
            await store.pass(milliseconds: 4_000)
        }
        while try await jobs.actions.failed().isEmpty { try await Task.sleep(for: .milliseconds(2)) }
        worker.stop()
        #expect(try await working.value == 1)
        let failed = try await jobs.actions.failed()
        #expect(failed.map(\.id) == [bad] && failed[0].error.contains("Trouble"))
        #expect(try await jobs.actions.retry(bad) != nil)
        #expect(try await jobs.actions.failed().isEmpty)
    }

    /// Lets the waiting jobs of a queue fail.
    private func giveUp(_ queue: Queue, _ error: String = "Trouble") async throws {
        struct Trouble: Error, CustomStringConvertible { var description: String }
        #expect(
            try await queue.work(timeout: .milliseconds(1), attempts: 1) { _ in throw Trouble(description: error) } == 0
        )
    }

    @Test("gives a job all its options again when somebody retries it")
    func retry() async throws {
        let id = try await jobs.add(
            "cat", priority: .high, attempts: 1, limit: .seconds(60), keep: .seconds(3_600), unique: "cat",
            then: ["second"])
        let options = Template([.literal(.string("job")), .any, .any, .any])
        let before = try await store.readAll(options, from: "jobs jobs", page: Page(limit: 10)).tuples.map(\.tuple)
        try await giveUp(jobs)
        #expect(try await count("failed", 3) == 1, "earlier releases read these tuples")
        let again = try #require(try await jobs.actions.retry(id))
        let after = try await store.readAll(options, from: "jobs jobs", page: Page(limit: 10)).tuples.map(\.tuple)
        #expect(again == id && after.count == 1 && after.first?.fields.prefix(3) == before.first?.fields.prefix(3))
        guard case .map(let old)? = before.first?.fields.last, case .map(let new)? = after.first?.fields.last else {
            throw CancellationError()
        }
        #expect(new.filter { !["id", "first"].contains($0.key) } == old)
        #expect(try await jobs.add("other", unique: "cat") == again)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { $0.text } == 1)
        #expect(try await jobs.result(of: again) == "cat")
        #expect(try await count("control", 3) + count("control", 5) == 2, "only the retry's and the chain's links stay")
        // The second job of the chain is given up, too. Its result still has the id of the first one.
        let second = store.queue("second")
        try await giveUp(second)
        #expect(try await second.actions.retryAll() == 1)
        #expect(try await second.work(timeout: .milliseconds(1)) { "\($0.text)!" } == 1)
        #expect(try await second.result(of: again) == "cat!")
    }

    @Test("retries no job while another one has its key")
    func retryUnique() async throws {
        let first = try await jobs.add("first", unique: "key")
        try await giveUp(jobs)
        let second = try await jobs.add("second", unique: "key")
        #expect(try await jobs.actions.retry(first) == nil)
        #expect(try await jobs.actions.retried(first) == .keyIsTaken)
        try await giveUp(jobs)
        let all = try await jobs.actions.retriedAll()
        #expect(all.added == 1 && all.kept == 1)
        #expect(try await jobs.actions.failed().map(\.id) == [second])
        #expect(try await jobs.actions.delete(second))
        #expect(try await jobs.actions.retried(second) == .isGone)
        #expect(try await count("control", 5) == 0, "a deleted job leaves no options")
    }

    @Test("retries a failed job of an earlier release, but not a job that such a release has already retried")
    func retryEarlier() async throws {
        _ = try await store.write(Tuple([.string("7"), .string("old"), .string("error")]), to: "jobs failed", key: nil)
        #expect(try await jobs.actions.retry(TupleID(7)) != nil)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { $0.text } == 1)
        let id = try await jobs.add("new", priority: .low)
        try await giveUp(jobs)
        _ = try await store.takeAll(
            Template([.any, .any, .any]), from: "jobs failed", page: Page(limit: 10))
        #expect(try await jobs.actions.retried(id) == .isGone)
    }

    @Test("can mark even the largest jobs as failed", arguments: [1_047_000, 1_048_050, 1_048_540])
    func giveUpLarge(size: Int) async throws {
        let id = try await jobs.add(String(repeating: "x", count: size), priority: .high)
        try await giveUp(jobs, String(repeating: "e", count: 2_000))
        #expect(try await jobs.actions.failed().map(\.id) == [id])
    }

    @Test("runs even the largest jobs, also after a worker has died", arguments: [600_000, 1_048_566])
    func large(size: Int) async throws {
        let id = try await jobs.add(String(repeating: "x", count: size))
        try await loseWorker()
        #expect(try await jobs.work(timeout: .milliseconds(1)) { "\($0.text.utf8.count)" } == 1)
        #expect(try await jobs.result(of: id) == "\(size)")
        #expect(try await count("running", 4) == 0)
    }

    @Test("keeps a job that is too large to be marked as failed")
    func tooLargeToGiveUp() async throws {
        let id = try await jobs.add(String(repeating: "x", count: 1_048_566))
        try await giveUp(jobs)
        #expect(try await jobs.actions.hurry(id))
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 1)
    }

    @Test("gives up a job that kills its workers", arguments: [6, 600_000])
    func poison(size: Int) async throws {
        let id = try await jobs.add(String(repeating: "x", count: size), attempts: 2)
        for _ in 1...2 { try await loseWorker() }
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 0)
        #expect(try await jobs.actions.failed().map(\.id) == [id])
    }

    /// Lets a worker take a job and die.
    private func loseWorker() async throws {
        var header = CommandHeader(session: SessionID(.random(in: 1..<UInt64.max)), sequence: 0)
        _ = try await store.perform(.openSession(timeoutMilliseconds: 30_000), under: header)
        // The first take may only count an earlier death.
        while await store.heldCount == 0 {
            header.sequence += 1
            _ = try await store.perform(
                .job(JobRequest(.take, queue: "jobs", ["worker": .string("oak 1")])), under: header)
        }
        await store.pass(milliseconds: 60_000)
    }

    private func forever() async throws -> String {
        try await Task.sleep(for: .seconds(3_600))
        return ""
    }

    @Test("cancels a job that takes longer than its limit")
    func limit() async throws {
        try await jobs.add("long", attempts: 1, limit: .milliseconds(20))
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in try await forever() } == 0)
        #expect(try await jobs.actions.failed().first?.error.contains("longer than its limit") == true)
    }

    @Test("adds no second job with the same key while the first is there")
    func unique() async throws {
        let first = try await jobs.add("report", unique: "today")
        #expect(try await jobs.add("report", unique: "today") == first)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 1)
        #expect(try await jobs.add("report", unique: "today") != first)
    }

    @Test("adds another job with the same key after two workers did the first one")
    func uniqueDoneTwice() async throws {
        let first = try await jobs.add("report", unique: "today")
        let result = Tuple([.string(first.description), .string("of the other worker")])
        _ = try await store.write(result, to: "jobs results", key: nil)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 0)
        #expect(try await jobs.result(of: first) == "of the other worker")
        #expect(try await jobs.add("report", unique: "today") != first)
    }

    @Test("loses no job whose end the cluster refuses", arguments: [true, false])
    func refusedEnd(succeeds: Bool) async throws {
        let id = try await jobs.add("report", unique: "today")
        for space in ["jobs results", "jobs failed"] {
            _ = try await store.acting(as: .operator).setPolicy(Policy(write: Rule([[.user("ann")]])), of: space)
        }
        let jobs = store.acting(as: .user("ann")).queue("jobs")
        let done = try await store.acting(as: .user("bob")).queue("jobs").work(timeout: .milliseconds(1), attempts: 1) {
            _ in
            guard succeeds else { throw Trouble() }
            return "refused"
        }
        #expect(done == 0)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "too early" } == 0)
        await store.pass(milliseconds: 300_000)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 1)
        #expect(try await jobs.result(of: id) == "done")
        #expect(try await count("control", 3) == 0)
    }

    @Test("passes results on, and files the last one under the first job's id")
    func chain() async throws {
        let id = try await jobs.add("cat", then: ["second", "third"])
        for name in ["jobs", "second", "third"] {
            let done = try await store.queue(name).work(timeout: .milliseconds(1)) { "\($0.text) \(name)" }
            #expect(done == 1)
        }
        #expect(try await store.queue("third").result(of: id) == "cat jobs second third")
    }

    @Test("adds many jobs at once, and none that is too large")
    func many() async throws {
        let ids = try await jobs.addAll((0..<1_200).map(String.init))
        #expect(ids.count == 1_200 && ids == ids.sorted())
        let done = try await jobs.work(timeout: .milliseconds(1), concurrency: 8) { $0.text }
        #expect(done == 1_200)
        #expect(try await jobs.result(of: ids[777]) == "777")
    }

    @Test("runs no job while it is paused, and counts, hurries and deletes delayed jobs")
    func pause() async throws {
        let later = try await jobs.add("later", delay: .seconds(60))
        try await jobs.actions.pause()
        try await jobs.add("waits")
        var overview = try await jobs.actions.overview()
        #expect(overview.isPaused && overview.waiting == 1 && overview.later == 1)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 0)
        try await jobs.actions.resume()
        #expect(try await jobs.actions.hurry(later))
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 2)
        let deleted = try await jobs.add("never", delay: .seconds(60))
        #expect(try await jobs.actions.delete(deleted))
        overview = try await jobs.actions.overview()
        #expect(overview.later == 0 && overview.waiting == 0 && !overview.isPaused)
    }

    @Test("shows the progress of each running job, however many there are")
    func manyRunning() async throws {
        let others = (0..<Limits.pageTuples).map { Tuple([.int(Int64($0)), .string("a"), .string(""), .string("")]) }
        try await store.space("jobs running").writeAll(others)
        try await jobs.add("job")
        let done = try await jobs.work(timeout: .milliseconds(1)) { job in
            try await job.progress("half")
            return try await jobs.actions.hiddenJobs().map(\.progress).joined()
        }
        #expect(done == 1)
        let results = try await store.readAll(Template([.any, .any]), from: "jobs results", page: Page(limit: 9))
        #expect(results.tuples.map(\.tuple.fields.last) == [.string("half")])
    }

    @Test("replies to ask with the job's result or failure")
    func ask() async throws {
        let worker = jobs.worker(attempts: 1) { job in
            if job.text == "no" { throw Trouble() }
            return "yes"
        }
        let working = Task { try await worker.run() }
        #expect(try await jobs.ask("?") == "yes")
        await #expect(throws: JobFailed.self) { try await jobs.ask("no") }
        worker.stop()
        #expect(try await working.value == 1)
        #expect(try await jobs.ask("?", timeout: .milliseconds(5)) == nil)
    }

    @Test("stores a result together with the job's end, or neither")
    func largeResult() async throws {
        let id = try await jobs.add("large", attempts: 1)
        let done = try await jobs.work(timeout: .milliseconds(1)) { _ in String(repeating: "x", count: 2 << 20) }
        #expect(done == 0)
        #expect(try await jobs.actions.failed().map(\.id) == [id])
    }

    @Test("gives up a job whose result is too large for the next queue")
    func largeResultOfChain() async throws {
        // The next job has the headers, too.
        let headers = ["trace": String(repeating: "x", count: 8_000)]
        let id = try await jobs.add("large", attempts: 1, then: ["second"], headers: headers)
        let done = try await jobs.work(timeout: .milliseconds(1)) { _ in String(repeating: "x", count: 1_045_000) }
        #expect(done == 0)
        #expect(try await jobs.actions.failed().map(\.id) == [id])
    }

    @Test("counts attempts across pauses that outlast their records")
    func longBackoff() async throws {
        let id = try await jobs.add("ann", attempts: 3, backoff: [.seconds(20 * 86_400)])
        for _ in 1...3 {
            try await jobs.work(timeout: .milliseconds(1)) { _ in throw Trouble() }
            await store.pass(milliseconds: 20 * 86_400_000)
        }
        let state = try await jobs.state(of: id)
        #expect(state.status == .failed && state.attempts == 3 && state.traceback?.contains("Trouble") == true)
    }

    @Test("does not run a function again whose result is too large", arguments: [Limits.tupleBytes, 2 << 20])
    func invalidResult(size: Int) async throws {
        let id = try await jobs.add("large", attempts: 5)
        try await jobs.work(timeout: .milliseconds(1)) { _ in String(repeating: "x", count: size) }
        let state = try await jobs.state(of: id)
        #expect(state.status == .failed && state.attempts == 1)
    }

    @Test("clears all other jobs if another user's delayed job cannot be removed")
    func clearsOwnJobs() async throws {
        let (ann, bob) = (store.acting(as: .user("ann")).queue("jobs"), store.acting(as: .user("bob")).queue("jobs"))
        _ = try await ann.add("later", delay: .seconds(3_600))
        _ = try await bob.add("now")
        let failure = await #expect(throws: Failure.self) { try await bob.actions.clear() }
        #expect(failure?.code == .notAllowed)
        let left = try await bob.actions.overview()
        #expect(left.waiting == 0 && left.later == 1)
    }

    @Test("leaves a schedule that it does not understand to other workers")
    func unknownZone() async throws {
        try await jobs.schedule("report", "0 7 * * *", "weather")
        let template = Template(Array(repeating: .any, count: 6))
        let stored = try #require(
            try await store.readAll(template, from: "jobs control", page: Page(limit: 1)).tuples.first)
        var fields = stored.tuple.fields
        fields[3] = .string("Mars/Olympus")
        _ = try await store.replace(stored.id, in: "jobs control", with: Tuple(fields), key: nil)
        await pass(days: 1)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 0)
        _ = try await store.replace(stored.id, in: "jobs control", with: stored.tuple, key: nil)
        await store.pass(milliseconds: 61_000)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 1)
    }

    @Test("frees a unique key that has outlived its job", arguments: [true, false])
    func staleKey(clears: Bool) async throws {
        let id = try await jobs.add("report", unique: "report")
        _ = try await store.take(id, from: "jobs jobs")
        if clears { try await jobs.actions.clear() } else { _ = try await jobs.actions.delete(id) }
        #expect(try await count("control", 3) == 0)
    }

    @Test("runs a scheduled job once, even if it was scheduled twice or missed several times")
    func schedule() async throws {
        for _ in 0..<2 { try await jobs.schedule("report", "0 7 * * *", "weather", zone: "Europe/Berlin") }
        #expect(try await jobs.schedules().map(\.name) == ["report"])
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 0)
        await pass(days: 3)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 1)
        try await jobs.unschedule("report")
        await pass(days: 3)
        #expect(try await jobs.work(timeout: .milliseconds(1)) { _ in "done" } == 0)
    }
}

@Suite("Shared counters and limiters")
struct SharedPartsTests {
    @Test("A counter loses no concurrent increment")
    func counter() async throws {
        let store = InMemoryTupleStore()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<50 { group.addTask { try await store.counter("visits").add(2) } }
            try await group.waitForAll()
        }
        #expect(try await store.counter("visits").value() == 100)
        #expect(try await store.counter("visits").add(-1) == 99)
    }

    @Test("A limiter permits its maximum number of calls, and more after the interval")
    func limiter() async throws {
        let store = InMemoryTupleStore()
        let limiter = store.limiter("mail", calls: 3, in: .seconds(60))
        for _ in 0..<3 { #expect(try await limiter.wait(timeout: .none)) }
        #expect(try await !limiter.wait(timeout: .none))
        await store.pass(milliseconds: 60_000)
        #expect(try await limiter.wait(timeout: .none))
        await #expect(throws: Failure.self) { try await store.limiter("x", calls: 0, in: .seconds(1)).wait() }
    }
}
