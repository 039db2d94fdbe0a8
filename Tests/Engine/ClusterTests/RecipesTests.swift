import Recipes
import StarlingClient
import Synchronization
import Testing
import TupleSpace

/// Tests the promises of each recipe in Examples/recipes: in memory, and on three servers whose leader is stopped
/// during the work.
@Suite("The recipes", .serialized)
struct RecipesTests {
    enum Place: String, CaseIterable {
        case memory, cluster
    }

    /// Stops the leader without warning during a recipe's work. In memory it does nothing.
    private actor Trouble {
        private let stopLeader: (@Sendable () async throws -> Void)?
        private let step: Int
        private var steps = 0
        private var stopping: Task<Void, any Error>?

        init(at step: Int, _ stopLeader: (@Sendable () async throws -> Void)? = nil) {
            self.step = step
            self.stopLeader = stopLeader
        }

        /// A piece of the work is done. When it is time, all wait here until the leader is stopped.
        func advance() async throws {
            steps += 1
            if steps == step, let stopLeader { stopping = Task { try await stopLeader() } }
            try await stopping?.value
        }

        /// Whether work was done before the leader was stopped, and without it.
        var cameAmidTheWork: Bool { step >= 1 && steps > step }
    }

    /// - Parameter step: after so many pieces of work the leader is stopped.
    private func play(
        at place: Place, troubleAt step: Int, _ body: (any TupleStore, Trouble) async throws -> Void
    ) async throws {
        guard place == .cluster else {
            let trouble = Trouble(at: step)
            try await body(InMemoryTupleStore(), trouble)
            #expect(await trouble.cameAmidTheWork)
            return
        }
        try await withCluster(3) { cluster in
            let client = try cluster.client()
            let trouble = Trouble(at: step) { try await cluster.stop(try await cluster.leader(), handsOver: false) }
            try await body(client, trouble)
            #expect(await trouble.cameAmidTheWork)
            await client.close()
        }
    }

    private struct Dies: Error {}

    /// A value that several tasks of a test change.
    private final class Shared<Value: Sendable>: Sendable {
        private let value: Mutex<Value>

        init(_ value: Value) { self.value = Mutex(value) }

        func withLock<Result: Sendable>(_ body: (inout Value) -> Result) -> Result { value.withLock { body(&$0) } }
    }

    @Test("The work queue has one result for each job, though workers and a leader die", arguments: Place.allCases)
    func workQueue(place: Place) async throws {
        try await play(at: place, troubleAt: 15) { store, trouble in
            let queue = WorkQueue(in: store, named: "q")
            var ids: [String] = []
            for number in 0..<40 { ids.append(try await queue.add("job \(number)")) }
            let deaths = Shared(0)
            try await withThrowingTaskGroup(of: Void.self) { group in
                for worker in 0..<4 {
                    group.addTask {
                        var rounds = 0
                        while true {
                            rounds += 1
                            do {
                                // One in five hangs for longer than it may, one in five gives up.
                                let hangs = worker == 0 && rounds % 5 == 0
                                let givesUp = worker == 1 && rounds % 5 == 0
                                let goesOn = try await queue.workOnce(
                                    waiting: .seconds(2), reserving: hangs ? 100 : 30_000,
                                    forAtMost: hangs ? 50 : 60_000
                                ) { job in
                                    try await trouble.advance()
                                    if hangs { try await Task.sleep(for: .milliseconds(300)) }
                                    if givesUp {
                                        deaths.withLock { $0 += 1 }
                                        throw Dies()
                                    }
                                    return "done: \(job)"
                                }
                                if !goesOn, try await queue.counts().waiting == 0 { return }
                            } catch is Dies {
                                continue
                            }
                        }
                    }
                }
                try await group.waitForAll()
            }
            for (number, id) in ids.enumerated() {
                #expect(try await queue.result(of: id, waiting: .none) == "done: job \(number)")
            }
            let counts = try await queue.counts()
            #expect(counts.waiting == 0 && counts.done == 40, "\(counts)")
        }
    }

    @Test("A live worker keeps a job beyond its reservation, and a dead worker's job goes to another")
    func longJobs() async throws {
        let started = Shared(0)
        func work(for milliseconds: UInt64) -> @Sendable (String) async throws -> String {
            { _ in
                started.withLock { $0 += 1 }
                try await Task.sleep(for: .milliseconds(milliseconds))
                return "done"
            }
        }
        try await withLongEnough(150) { reservation in
            let queue = WorkQueue(in: InMemoryTupleStore(), named: "q")
            try await queue.add("long")
            started.withLock { $0 = 0 }
            let first = Task {
                try await queue.workOnce(waiting: .none, reserving: reservation, work(for: 4 * reservation))
            }
            try await eventually("the first begins") { started.withLock { $0 } == 1 ? true : nil }
            let wasLost = try await queue.workOnce(waiting: .milliseconds(3 * reservation)) { _ in "somebody else's" }
            _ = try await first.value
            #expect(try await queue.counts() == (0, 1))
            return !wasLost
        }

        // A dead worker does not extend its reservation, just like one that hung for too long.
        let queue = WorkQueue(in: InMemoryTupleStore(), named: "q")
        try await queue.add("dead")
        started.withLock { $0 = 0 }
        let dead = Task {
            try await queue.workOnce(waiting: .none, reserving: 150, forAtMost: 0, work(for: 600))
        }
        try await eventually("the dead one begins") { started.withLock { $0 } == 1 ? true : nil }
        #expect(try await queue.workOnce(waiting: .seconds(60)) { _ in "another's" })
        _ = try await dead.value
        #expect(try await queue.counts() == (0, 1))
    }

    @Test(
        "A lock has one holder at a time, fencing tokens ascend, and a stale token is refused",
        arguments: Place.allCases)
    func lock(place: Place) async throws {
        try await play(at: place, troubleAt: 8) { store, trouble in
            let lock = FencedLock("l", in: store)
            let resource = FencedResource()
            let sleeper = try await lock.lock(as: "sleeper", seconds: 60)
            #expect(try await lock.tryLock(as: "hasty", seconds: 1) == nil)
            #expect(try await sleeper.renew(seconds: 0.1))
            let inside = Shared(0)
            let fences = Shared<[TupleID]>([])
            try await withThrowingTaskGroup(of: Void.self) { group in
                for holder in 0..<5 {
                    group.addTask {
                        for _ in 0..<4 {
                            let hold = try await lock.lock(as: "holder \(holder)", seconds: 60)
                            let others = inside.withLock { inside in
                                defer { inside += 1 }
                                return inside
                            }
                            #expect(others == 0)
                            fences.withLock { $0.append(hold.fence) }
                            #expect(await resource.append("\(holder)", fence: hold.fence))
                            inside.withLock { $0 -= 1 }
                            try await hold.unlock()
                            try await trouble.advance()
                        }
                    }
                }
                try await group.waitForAll()
            }
            let seen = fences.withLock { $0 }
            #expect(seen.count == 20 && zip(seen, seen.dropFirst()).allSatisfy { $0 < $1 })
            #expect(await !resource.append("from yesterday", fence: sleeper.fence))
            #expect(try await !sleeper.renew(seconds: 1))
        }
    }

    @Test("One candidate leads at a time, and the next takes over when it stops", arguments: Place.allCases)
    func leaderElection(place: Place) async throws {
        try await play(at: place, troubleAt: 1) { store, trouble in
            try await withLongEnough(2_000) { lease in
                let election = LeaderElection("e\(lease)", in: store, seconds: Double(lease) / 1_000)
                let terms = Shared<[(term: TupleID, candidate: String)]>([])
                let first = Task {
                    try await election.campaign(as: "a") { term in
                        terms.withLock { $0.append((term, "a")) }
                        try await Task.sleep(for: .seconds(3_600))
                    }
                }
                try await eventually("a leads") { terms.withLock { $0.count } == 1 ? true : nil }
                let second = Task {
                    try await election.campaign(as: "b") { term in terms.withLock { $0.append((term, "b")) } }
                }
                try await trouble.advance()
                // Longer than the lease: a renews it.
                try await Task.sleep(for: .milliseconds(lease * 3 / 2))
                let wasKept = terms.withLock { $0.count } == 1
                first.cancel()
                #expect(try await second.value == .steppedDown)
                _ = await first.result
                try await trouble.advance()
                let seen = terms.withLock { $0 }
                #expect(seen.map(\.candidate) == ["a", "b"] && seen[0].term < seen[1].term)
                return wasKept
            }
        }
    }

    @Test("A leader whose lease is gone is cancelled, and told so")
    func leadershipLost() async throws {
        let store = InMemoryTupleStore()
        let election = LeaderElection("e", in: store, seconds: 0.3)
        let wasCancelled = Shared(false)
        let end = try await election.campaign(as: "a") { term in
            // An admin takes it away.
            _ = try await store.space("locks").remove(term)
            try? await Task.sleep(for: .seconds(60))
            wasCancelled.withLock { $0 = Task.isCancelled }
        }
        #expect(end == .lost)
        #expect(wasCancelled.withLock { $0 })
    }

    @Test("Nobody passes a barrier before all parties have arrived", arguments: Place.allCases)
    func barrier(place: Place) async throws {
        try await play(at: place, troubleAt: 2) { store, trouble in
            let barrier = Barrier("b", in: store)
            try await barrier.open(for: 6)
            try await barrier.open(for: 6)
            let come = Shared(0)
            let early = Shared(0)
            try await withThrowingTaskGroup(of: Void.self) { group in
                for party in 0..<6 {
                    group.addTask {
                        try await Task.sleep(for: .milliseconds(20 * party))
                        try await trouble.advance()
                        come.withLock { $0 += 1 }
                        #expect(try await barrier.arrive(waiting: .seconds(60)))
                        if come.withLock({ $0 }) < 6 { early.withLock { $0 += 1 } }
                    }
                }
                try await group.waitForAll()
            }
            #expect(early.withLock { $0 } == 0)
            #expect(try await barrier.arrive(waiting: .none), "one too many closes it again")
            #expect(try await !Barrier("another", in: store).arrive(waiting: .none), "nobody opened it")
        }
    }

    @Test("A subscriber that goes and comes back misses nothing, and gets nothing twice", arguments: Place.allCases)
    func publishSubscribe(place: Place) async throws {
        try await play(at: place, troubleAt: 60) { store, trouble in
            let feed = NewsFeed("n", in: store)
            async let publishing: Void = {
                for number in 0..<100 {
                    try await feed.publish("\(number)", on: "t")
                    try await feed.publish("x", on: "other")
                }
            }()
            var (last, seen): (TupleID?, [String]) = (nil, [])
            while seen.count < 100 {
                var left = 7
                try await feed.news(on: "t", after: last) { text, id in
                    seen.append(text)
                    last = id
                    try await trouble.advance()
                    left -= 1
                    return left > 0 && seen.count < 100
                }
            }
            try await publishing
            #expect(seen == (0..<100).map(String.init))
        }
    }

    @Test(
        "All philosophers eat, neighbours never at once, and no fork is lost", arguments: Place.allCases)
    func diningPhilosophers(place: Place) async throws {
        try await play(at: place, troubleAt: 20) { store, trouble in
            let seats = 5
            let table = DiningTable(in: store, named: "d", seats: seats)
            try await table.lay()
            try await table.lay()
            let eating = Shared(Set<Int>())
            let meals = Shared([Int](repeating: 0, count: seats))
            try await withThrowingTaskGroup(of: Void.self) { group in
                for seat in 0..<seats {
                    group.addTask {
                        for _ in 0..<10 {
                            try await table.eat(at: seat) {
                                let isAlone = eating.withLock { eating in
                                    eating.insert(seat)
                                    return !eating.contains((seat + 1) % seats)
                                        && !eating.contains((seat + seats - 1) % seats)
                                }
                                #expect(isAlone)
                                meals.withLock { $0[seat] += 1 }
                                try await trouble.advance()
                                _ = eating.withLock { $0.remove(seat) }
                            }
                        }
                    }
                }
                try await group.waitForAll()
            }
            #expect(meals.withLock { $0 } == [Int](repeating: 10, count: seats))
            await #expect(throws: Dies.self) { try await table.eat(at: 0) { throw Dies() } }
            #expect(try await table.forks() == seats, "a meal that failed keeps forks")
            try await table.eat(at: 0) { try await table.lay() }
            #expect(try await table.forks() == seats)
        }
    }

    @Test("A rate limiter never exceeds its limit in any sliding window", arguments: Place.allCases)
    func rateLimiter(place: Place) async throws {
        try await play(at: place, troubleAt: 5) { store, trouble in
            let limiter = RateLimiter("r", in: store, milliseconds: 500)
            try await limiter.allow(4)
            try await limiter.allow(4)
            let entries = Shared<[ReservationID]>([])
            try await withThrowingTaskGroup(of: Void.self) { group in
                for _ in 0..<3 {
                    group.addTask {
                        for _ in 0..<4 {
                            let entry = try #require(try await limiter.enter(waiting: .seconds(60)))
                            entries.withLock { $0.append(entry) }
                            try await trouble.advance()
                        }
                    }
                }
                try await group.waitForAll()
            }
            let daily = RateLimiter("daily", in: store, milliseconds: 86_400_000)
            try await daily.allow(1)
            #expect(try await daily.enter(waiting: .none) != nil)
            #expect(try await daily.enter(waiting: .none) == nil)
            try await daily.allow(1)
            #expect(try await daily.enter(waiting: .none) == nil, "allowing again has issued permits again")
            // The number of a reservation tells the leader's time at which it was made, in milliseconds, above its lowest 16 bits.
            let times = entries.withLock { $0 }.map { $0.rawValue >> 16 }.sorted()
            #expect(times.count == 12)
            for (early, late) in zip(times, times.dropFirst(4)) {
                #expect(late >= early + 490, "five within \(late - early) ms: \(times)")
            }
        }
    }

    @Test("Every request gets its reply, though a worker and a leader die", arguments: Place.allCases)
    func arithmetic(place: Place) async throws {
        try await play(at: place, troubleAt: 15) { store, trouble in
            let arithmetic = Arithmetic(in: store, named: "a")
            let servers = (0..<3).map { _ in Task { while try await arithmetic.serve(waiting: .forever) {} } }
            try await withThrowingTaskGroup(of: Void.self) { group in
                for client in 0..<4 {
                    group.addTask {
                        for b in 0..<10 {
                            let sum = try await arithmetic.ask(client, "+", b, waiting: .seconds(60))
                            #expect(sum == .int(Int64(client + b)))
                            try await trouble.advance()
                        }
                    }
                }
                servers[0].cancel()
                try await group.waitForAll()
            }
            #expect(try await arithmetic.ask(7, "/", 2, waiting: .seconds(30)) == .double(3.5))
            #expect(try await arithmetic.ask(7, "/", 0, waiting: .seconds(30)) == .string("division by zero"))
            #expect(try await arithmetic.ask(7, "?", 0, waiting: .seconds(30)) == .string("there is no operator ?"))
            let beyond = try await arithmetic.ask(.max, "+", 1, waiting: .seconds(30))
            #expect(beyond == .string("9223372036854775807 + 1 is beyond 64 bits"))
            for server in servers { server.cancel() }
            for server in servers { _ = await server.result }
            #expect(try await arithmetic.ask(1, "+", 1, waiting: .milliseconds(50)) == nil, "nobody serves")
            try await eventually("a request that nobody waits for goes") {
                try await store.space("a").count(
                    "request", .any(String.self), .any(String.self), .any(Int.self), .any(Int.self)) == 0
                    ? true : nil
            }
        }
    }
}
