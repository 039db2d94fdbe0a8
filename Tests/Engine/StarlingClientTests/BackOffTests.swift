import StarlingClient
import Testing
import TupleSpace

@Suite("A client of an overloaded cluster", .timeLimit(.minutes(5)))
struct BackOffTests {
    private static let job = ExactlyOnceTests.job(1)

    @Test("waits longer after each refusal, seldom changes the server, and reports busy in the end")
    func busy() async throws {
        let cluster = try TestCluster(servers: 3)
        defer { cluster.stop() }
        let settings = ExactlyOnceTests.settings { ($0.operationTimeout, $0.silence) = (3_000, 10_000) }
        let client = try StarlingClient(servers: cluster.endpoints, settings: settings)
        _ = try await client.write(Self.job, to: "jobs")
        cluster.setAll { $0.refusal = .busy }
        let before = cluster.counters
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<20 {
                group.addTask {
                    let failure = await #expect(throws: Failure.self) { try await client.write(Self.job, to: "jobs") }
                    #expect(failure?.code == .busy || failure?.code == .outcomeUnknown)
                }
            }
        }
        let after = cluster.counters
        #expect(after.requests - before.requests <= 20 * 9)
        #expect(after.hellos - before.hellos <= 2)
        cluster.setAll { $0.refusal = nil }
        _ = try await client.write(Self.job, to: "jobs")
        await client.close()
    }

    @Test("keeps a tuple whose finishing transaction was refused as busy", arguments: [false, true])
    func busyFinish(isRepeated: Bool) async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let settings = ExactlyOnceTests.settings { ($0.operationTimeout, $0.silence) = (2_000, 10_000) }
        let client = try StarlingClient(servers: cluster.endpoints, settings: settings)
        _ = try await client.write(Tuple([.int(1)]), to: "jobs")
        let session = try await client.openSession()
        let held = try await session.hold(Transaction([.init(.hold(space: "jobs", .init([.plain(.any)])))]))
        let finish = Transaction([.init(.always, [.write(space: "done", .init([.value(.int(1))]), lease: .forever)])])
        cluster.setAll { $0.refusal = .busy }
        await #expect(throws: Failure.self) { try await session.hold(finish, finishing: held) }
        cluster.setAll { $0.refusal = nil }
        _ = try await session.write(Self.job, to: "other")
        if isRepeated { _ = try await session.hold(finish, finishing: held) }
        try await session.end()
        #expect(try await client.count(Template([.any]), in: "jobs").count == (isRepeated ? 0 : 1))
        await client.close()
    }

    @Test("has one cancellation of a take in flight at a time")
    func cancellation() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let client = try StarlingClient(
            servers: cluster.endpoints, settings: ExactlyOnceTests.settings { $0.silence = 10_000 })
        let take = Task { try await client.take(ExactlyOnceTests.anyJob, from: "jobs", timeout: .forever, key: nil) }
        while cluster.machine.waiterCount == 0 { try await Task.sleep(for: .milliseconds(10)) }
        cluster.setAll { $0.lostReplies = 100 }
        let before = cluster.counters.commandsApplied
        take.cancel()
        // The test expects that nothing happens, so it waits for six of the client's intervals between cancellations.
        try await Task.sleep(for: .milliseconds(1_500))
        #expect(cluster.counters.commandsApplied - before <= 1)
        await client.close()
    }
}
