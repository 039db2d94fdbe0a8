import Raft
import StarlingClient
import Testing
import TupleSpace

@Suite("A client whose messages get lost", .timeLimit(.minutes(5)))
struct ExactlyOnceTests {
    static func job(_ number: Int) -> Tuple { Tuple([.string("job"), .int(Int64(number))]) }
    static let anyJob = Template([.literal(.string("job")), .any])

    static func settings(_ change: (inout ClientSettings) -> Void = { _ in }) -> ClientSettings {
        var settings = ClientSettings()
        settings.startsAnywhere = false
        settings.silence = 200
        settings.operationTimeout = 60_000
        change(&settings)
        return settings
    }

    /// For tests that lose no message. On a busy machine, a short timeout repeats requests, which changes their errors.
    static let patient = settings { $0.silence = 10_000 }

    @Test("sends a cluster request only once, and reports outcome-unknown if the server is lost meanwhile")
    func clusterRequests() async throws {
        let cluster = try TestCluster(servers: 3)
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        let outcome = Task {
            do throws(Failure) {
                return "\(try await client.cluster(.transfer(to: nil)))"
            } catch {
                return error.code.rawValue == Failure.Code.outcomeUnknown.rawValue ? error.message : "\(error)"
            }
        }
        while cluster.counters.clusterRequests == 0 { try await Task.sleep(for: .milliseconds(5)) }
        // Far longer than a server that is silent for the rest is waited for.
        try await Task.sleep(for: .seconds(1))
        #expect(cluster.counters.clusterRequests == 1)
        cluster.set(0) { $0.isAlive = false }
        #expect(await outcome.value == "the connection was lost before the server replied; it may have been done")
        // The client goes on with another server.
        _ = try await client.write(Self.job(1), to: "jobs")
        #expect(cluster.counters.clusterRequests == 1)
        await client.close()
    }

    @Test("writes everything once, though requests and replies are lost and doubled")
    func writes() async throws {
        let cluster = try TestCluster(servers: 3)
        defer { cluster.stop() }
        cluster.setAll {
            $0.lostRequests = 10
            $0.lostReplies = 10
            $0.doubledReplies = 10
        }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        let results = try await withThrowingTaskGroup(of: WriteResult.self) { group in
            for number in 0..<200 { group.addTask { try await client.write(Self.job(number), to: "jobs") } }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        #expect(Set(results.map(\.id)).count == 200)
        cluster.setAll { $0 = Faults() }
        #expect(try await client.count(Self.anyJob, in: "jobs").count == 200)
        for number in 0..<200 {
            let exact = Template(Self.job(number).fields.map { .literal($0) })
            #expect(try await client.count(exact, in: "jobs", consistency: .local).count == 1)
        }
        #expect(cluster.counters.commandsApplied > 200, "nothing was sent twice, so the test proves nothing")
        await client.close()
    }

    @Test("takes every tuple once")
    func takes() async throws {
        let cluster = try TestCluster(servers: 2)
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        for number in 0..<60 { _ = try await client.write(Self.job(number), to: "jobs") }
        cluster.setAll {
            $0.lostRequests = 10
            $0.lostReplies = 10
            $0.doubledReplies = 10
        }
        let taken = try await withThrowingTaskGroup(of: [Value].self) { group in
            for _ in 0..<60 {
                group.addTask {
                    let held = try #require(try await client.take(Self.anyJob, from: "jobs"))
                    await held.acknowledge()
                    return held.stored.tuple.fields
                }
            }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        #expect(Set(taken).count == 60)
        cluster.setAll { $0 = Faults() }
        #expect(try await client.take(Self.anyJob, from: "jobs") == nil)
        await client.close()
        #expect(cluster.machine.tupleCount == 0)
    }

    @Test("continues at another server when its own dies, and discovers servers that were not configured")
    func failover() async throws {
        let cluster = try TestCluster(servers: 3)
        defer { cluster.stop() }
        let client = try StarlingClient(servers: [cluster.endpoints[0]], settings: Self.settings())
        _ = try await client.write(Self.job(0), to: "jobs")
        let waiting = Task {
            try await client.take(Template([.literal(.string("late"))]), from: "jobs", timeout: .forever)
        }
        for round in 1...6 {
            cluster.set((round - 1) % 3) { $0.isAlive = false }
            _ = try await client.write(Self.job(round), to: "jobs")
            cluster.set((round - 1) % 3) { $0.isAlive = true }
        }
        _ = try await client.write(Tuple([.string("late")]), to: "jobs")
        #expect(try await waiting.value != nil)
        #expect(try await client.count(Self.anyJob, in: "jobs").count == 7)
        await client.close()
    }

    @Test("leaves a server that is silent")
    func silence() async throws {
        let cluster = try TestCluster(servers: 2)
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        _ = try await client.write(Self.job(0), to: "jobs")
        cluster.set(0) { $0.isSilent = true }
        let start = ContinuousClock.now
        _ = try await client.write(Self.job(1), to: "jobs")
        #expect(ContinuousClock.now - start < .seconds(30))
        #expect(try await client.count(Self.anyJob, in: "jobs").count == 2)
        await client.close()
    }

    @Test("moves to another server when one finds no leader", arguments: [Failure.Code.noLeader, .outcomeUnknown])
    func noLeader(_ code: Failure.Code) async throws {
        let cluster = try TestCluster(servers: 2)
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        cluster.set(0) { $0.refusal = code }
        _ = try await client.write(Self.job(1), to: "jobs")
        #expect(try await client.count(Self.anyJob, in: "jobs").count == 1)
        await client.close()
    }

    @Test("tolerates a slow server, and loses no write")
    func slow() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        cluster.set(0) { $0.delay = 150 }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<50 { group.addTask { _ = try await client.write(Self.job(number), to: "jobs") } }
            try await group.waitForAll()
        }
        #expect(cluster.machine.tupleCount == 50)
        await client.close()
    }

    @Test("says no-leader when nothing can have been done, and outcome-unknown when something may have")
    func errors() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let settings = Self.settings { $0.operationTimeout = 1_000 }
        let unheard = try StarlingClient(servers: cluster.endpoints, settings: settings)
        cluster.set(0) { $0.lostReplies = 100 }
        var failure = await #expect(throws: Failure.self) { _ = try await unheard.write(Self.job(0), to: "jobs") }
        #expect(failure?.code == .noLeader, "its session may be open, but it was not sent")
        #expect(cluster.machine.tupleCount == 0)
        cluster.set(0) { $0.lostReplies = 0 }
        await unheard.close()
        let client = try StarlingClient(servers: cluster.endpoints, settings: settings)
        cluster.set(0) { $0.refusal = .noLeader }
        failure = await #expect(throws: Failure.self) { _ = try await client.write(Self.job(0), to: "jobs") }
        #expect(failure?.code == .noLeader)
        cluster.set(0) { $0.refusal = nil }
        // A busy machine may need more than one time-out for it.
        while (try? await client.write(Self.job(1), to: "jobs")) == nil {}
        cluster.set(0) { $0.lostReplies = 100 }
        failure = await #expect(throws: Failure.self) { _ = try await client.write(Self.job(2), to: "jobs") }
        #expect(failure?.code == .outcomeUnknown)
        cluster.set(0) { $0.isAlive = false }
        failure = await #expect(throws: Failure.self) { _ = try await client.count(Self.anyJob, in: "jobs") }
        #expect(failure?.code == .noLeader)
        await client.close()
    }

    @Test("reports outcome-unknown if its token is revoked while a reply is missing, and releases any tuple it took")
    func tokenGoes() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        _ = try await client.write(Self.job(0), to: "jobs")
        cluster.set(0) { $0.refusal = .unknownToken }
        var failure = await #expect(throws: Failure.self) { _ = try await client.write(Self.job(1), to: "jobs") }
        #expect(failure?.code == .unknownToken)
        for isTake in [false, true] {
            cluster.set(0) {
                $0.refusal = nil
                $0.lostReplies = 100
            }
            let before = cluster.counters.repliesLost
            let lost = Task {
                if isTake {
                    _ = try await client.take(Self.anyJob, from: "jobs")
                } else {
                    _ = try await client.write(Self.job(1), to: "jobs")
                }
            }
            while cluster.counters.repliesLost == before { try await Task.sleep(for: .milliseconds(5)) }
            cluster.set(0) {
                $0.refusal = .unknownToken
                $0.lostReplies = 0
            }
            failure = await #expect(throws: Failure.self) { try await lost.value }
            #expect(failure?.code == .outcomeUnknown)
        }
        // Giving it back is refused too, for now.
        let requests = cluster.counters.requests
        while cluster.counters.requests < requests + 3 { try await Task.sleep(for: .milliseconds(5)) }
        cluster.set(0) { $0.refusal = nil }
        _ = try await client.write(Self.job(2), to: "jobs")
        await client.close()
        #expect(cluster.machine.tupleCount == 3, "the taken one is back")
    }

    @Test("names an unknown token even if the first attempt to open its session had no reply")
    func tokenIsNamedAfterLostReply() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        cluster.set(0) {
            $0.refusal = .unknownToken
            $0.lostReplies = 100
        }
        let write = Task { _ = try await client.write(Self.job(0), to: "jobs") }
        // The test cluster only counts lost replies, so the test polls for the first one.
        while cluster.counters.repliesLost == 0 { try await Task.sleep(for: .milliseconds(5)) }
        cluster.set(0) { $0.lostReplies = 0 }
        let failure = await #expect(throws: Failure.self) { try await write.value }
        #expect(failure?.code == .unknownToken)
        await client.close()
    }

    @Test("reports success for ending a caller-numbered session, even if the first reply was lost")
    func endOfNumberedSession() async throws {
        let cluster = try TestCluster()
        defer { cluster.stop() }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        let id = SessionID(.random(in: 1 ... .max))
        let open = Operation.openSession(timeoutMilliseconds: 60_000)
        _ = try await client.perform(open, under: CommandHeader(session: id, sequence: 0))
        cluster.set(0) { $0.lostReplies = 100 }
        let before = cluster.counters.repliesLost
        let end = Task { try await client.perform(.endSession, under: CommandHeader(session: id, sequence: 1)).reply }
        while cluster.counters.repliesLost == before { try await Task.sleep(for: .milliseconds(5)) }
        cluster.set(0) { $0.lostReplies = 0 }
        #expect(try await end.value == .done)
        let failure = await #expect(throws: Failure.self) {
            _ = try await client.perform(.endSession, under: CommandHeader(session: id, sequence: 1))
        }
        #expect(failure?.code == .sessionExpired, "sent once")
        await client.close()
    }

    @Test("fails at once if every server refuses it permanently")
    func refused() async throws {
        let cluster = try TestCluster(servers: 2)
        defer { cluster.stop() }
        cluster.setAll { $0.refusedHello = .notAllowed }
        let client = try StarlingClient(servers: cluster.endpoints, settings: Self.settings())
        let start = ContinuousClock.now
        let failure = await #expect(throws: Failure.self) { _ = try await client.write(Self.job(0), to: "jobs") }
        #expect(failure?.code == .notAllowed)
        #expect(ContinuousClock.now - start < .seconds(30))
        await client.close()
    }
}
