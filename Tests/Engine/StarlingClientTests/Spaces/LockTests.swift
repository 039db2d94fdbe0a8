import StarlingClient
import Synchronization
import Testing

@Suite("Locks", .timeLimit(.minutes(5)))
struct LockTests {
    /// How many hold it, and the tokens in their order.
    private final class Holders: Sendable {
        let count = Atomic(0)
        let tokens = Mutex<[TupleID]>([])
    }

    @Test("have one holder at a time, with ascending fencing tokens", arguments: Place.allCases)
    func exclusion(_ place: Place) async throws {
        try await place.withSpace { space in
            let holders = Holders()
            try await withThrowingTaskGroup { group in
                for number in 0..<8 {
                    group.addTask {
                        try await space.store.lock("db", holder: "\(number)").use { token in
                            #expect(holders.count.add(1, ordering: .relaxed).newValue == 1)
                            await Task.yield()
                            holders.tokens.withLock { $0.append(token) }
                            holders.count.subtract(1, ordering: .relaxed)
                        }
                    }
                }
                try await group.waitForAll()
            }
            let tokens = holders.tokens.withLock { $0 }
            #expect(tokens.count == 8 && tokens == tokens.sorted())
            #expect(try await space.store.space("locks").count("lock", "db", .any) == 0)
        }
    }

    @Test("time out while held, and are lost when their tuple is removed", arguments: Place.allCases)
    func loss(_ place: Place) async throws {
        try await place.withSpace { space in
            let (store, other) = (space.store, space.store.lock("db", holder: "other"))
            let wasCancelled = Atomic(false)
            await #expect(throws: LockLost.self) {
                try await store.lock("db", holder: "me", lease: .seconds(3)).use { token in
                    #expect(try await other.use(timeout: .milliseconds(20)) { _ in true } == nil)
                    try await store.space("locks").remove(token)
                    #expect(try await other.use { _ in true } == true)
                    // The next renewal tells.
                    try? await Task.sleep(for: .seconds(60))
                    wasCancelled.store(Task.isCancelled, ordering: .relaxed)
                }
            }
            let isTold = wasCancelled.load(ordering: .relaxed)
            #expect(isTold)
        }
    }

    @Test("are lost if their tuple was gone when the work ended", arguments: Place.allCases)
    func lossAtTheEnd(_ place: Place) async throws {
        try await place.withSpace { space in
            let lock = space.store.lock("db", holder: "me", lease: .seconds(600))
            await #expect(throws: LockLost.self) {
                // No renewal comes before the end.
                try await lock.use { token in try await space.store.space("locks").remove(token) }
            }
            let isHeld = try await lock.use { lock.isHeld(with: $0) }
            #expect(isHeld == true)
        }
    }

    @Test("are released by a task that was cancelled, whose work is not lost", arguments: Place.allCases)
    func cancellation(_ place: Place) async throws {
        try await place.withSpace { space in
            let lock = space.store.lock("db", holder: "me", lease: .seconds(600))
            let (tokens, source) = AsyncStream<TupleID>.makeStream()
            let holding = Task {
                try await lock.use { token in
                    source.yield(token)
                    try? await Task.sleep(for: .seconds(600))
                    return lock.isHeld(with: token)
                }
            }
            let token = try #require(await tokens.first { _ in true })
            holding.cancel()
            #expect(try await holding.value == true)
            #expect(!lock.isHeld(with: token))
            #expect(try await space.store.space("locks").count("lock", "db", .any) == 0)
        }
    }

    @Test("are lost at the very end of the lease if the cluster is silent")
    func silence() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: ExactlyOnceTests.settings())
        let lock = client.lock("db", holder: "me", lease: .seconds(1))
        await #expect(throws: LockLost.self) {
            try await lock.use { token in
                cluster.setAll { $0.isSilent = true }
                // It returns before anybody can cancel it.
                while lock.isHeld(with: token) { await Task.yield() }
            }
        }
        cluster.setAll { $0.isSilent = false }
        await #expect(throws: LockLost.self) {
            try await lock.use { _ in
                cluster.setAll { $0.isSilent = true }
                // The error of this cancellation does not hide the loss.
                try await Task.sleep(for: .seconds(600))
            }
        }
        cluster.setAll { $0.isSilent = false }
        await client.close()
    }

    @Test("are awaited through an outage, and released in one without an error")
    func outage() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let settings = ExactlyOnceTests.settings { $0.operationTimeout = 500 }
        let client = try StarlingClient(servers: cluster.endpoints, settings: settings)
        cluster.setAll { $0.refusal = .noLeader }
        let using = Task {
            try await client.lock("db", holder: "me", lease: .seconds(600)).use { _ in
                cluster.setAll { $0.refusal = .noLeader }
                return "done"
            }
        }
        // The outage must be longer than the timeout.
        try await Task.sleep(for: .milliseconds(1_500))
        cluster.setAll { $0.refusal = nil }
        #expect(try await using.value == "done")
        cluster.setAll { $0.refusal = nil }
        await client.close()
    }

    @Test("are not held if the answer takes longer than the lease")
    func lateAnswer() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: ExactlyOnceTests.settings())
        cluster.setAll { $0.delay = 50 }
        let lock = client.lock("db", holder: "me", lease: .milliseconds(20))
        #expect(try await lock.use(timeout: .none) { _ in true } == nil)
        await client.close()
    }
}
