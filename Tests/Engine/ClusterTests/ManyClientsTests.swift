import ByteCoding
import ClientProtocol
import ClusterStatus
import Glibc
import Raft
import StarlingClient
import Synchronization
import TestPlan
import Testing
import TupleSpace
import ZeroMQ

@testable import Cluster
@testable import Replica

@Suite("Clients that cost", .serialized)
struct ManyClientsTests {
    @Test("A thousand takes that wait on a connection delay nothing else on it", .timed)
    func blockedTakes() async throws {
        try await withCluster(3) { cluster in
            let client = try cluster.client { $0.startsAnywhere = false }
            let takers = (0..<1_000).map { number in
                Task { try await client.take(exactly(number), from: "jobs", timeout: .forever) }
            }
            try await eventually("all wait") { cluster.running.allSatisfy { $0.status.cluster.waiters == 1_000 } }
            let began = ContinuousClock.now
            for number in 5_000..<5_050 {
                _ = try await client.write(job(number), to: "jobs")
                #expect(try await client.read(exactly(number), from: "jobs").tuple != nil)
            }
            let each = (ContinuousClock.now - began) / 50
            print("a write and a read beside 1,000 waiting takes: \(each)")
            // A request that waited for a blocked take would never end. The limit is generous, because other suites run
            // in parallel.
            #expect(each < .seconds(5))
            for taker in takers { taker.cancel() }
            for taker in takers { #expect(try await taker.value == nil) }
            try await eventually("nobody waits") { cluster.running.allSatisfy { $0.status.cluster.waiters == 0 } }
            await client.close()
        }
    }

    @Test("A client that vanishes while it takes loses no tuple: it is back when its session has ended")
    func vanishes() async throws {
        try await withCluster(3) { cluster in
            let follower = try await cluster.follower()
            let server = cluster.plan.client.servers[follower]
            let client = try cluster.client()
            _ = try await client.write(job(1), to: "jobs")
            try await onThread {
                let raw = try RawClient(to: server.clientAddress, key: server.publicKey)
                guard try raw.greet() else { throw TestCluster.Timeout(description: "no welcome") }
                let session = try raw.take(exactly(1), from: "jobs", holding: 1_000)
                try raw.command(session, 3, .take(space: "jobs", template: exactly(2), timeout: .forever, holds: true))
                // It waits there for sure before the client goes.
                _ = try raw.reply(to: try raw.query(.count(space: "jobs", template: anyJob)))
            }
            _ = try await client.write(job(2), to: "jobs")
            try await eventually("both are back") {
                try await client.count(anyJob, in: "jobs").count == 2
            }
            try await eventually("nothing is kept of it") {
                try await cluster.look(follower) { $0.pendingCommandCount } == 0
            }
            await client.close()
        }
    }

    @Test("A client that never reads its replies uses bounded memory, and does not block others")
    func neverReads() async throws {
        try await withCluster(1) { cluster in
            let client = try cluster.client()
            let blob = Value.bytes([UInt8](repeating: 7, count: 900_000))
            for number in 0..<4 { _ = try await client.write(Tuple([.int(Int64(number)), blob]), to: "big") }
            let server = cluster.plan.client.servers[0]
            let before = residentMegabytes()
            try await onThread {
                let raw = try RawClient(to: server.clientAddress, key: server.publicKey, receives: 1)
                guard try raw.greet() else { throw TestCluster.Timeout(description: "no welcome") }
                // 200 replies of 3.6 MB each, nearly all of which cannot be delivered.
                let all = Query.readAll(space: "big", template: Template([.any, .any]), page: Page(limit: 10))
                for _ in 0..<200 { try raw.query(all, .local) }
                let deadline = ContinuousClock.now + .seconds(60)
                while cluster.running[0].status.droppedReplies == 0, ContinuousClock.now < deadline {
                    Glibc.usleep(20_000)
                }
                let grown = residentMegabytes() - before
                print("a client that does not read: \(grown) MB more than \(before) MB")
                #expect(cluster.running[0].status.droppedReplies > 0)
                // Without a bound it would be 700. The server's own is 32 MiB; the client, the sockets' buffers and what other suites do are in
                // this process too.
                #expect(grown < 400)
                // It is told so once it reads: behind what it was sent, a refusal comes.
                var isRefused = false
                while !isRefused, let frame = try raw.receive(withinMilliseconds: 5_000) {
                    isRefused = frame.first == ClientFrameKind.refused.rawValue
                }
                if !isRefused {
                    try raw.send([3, 0, 0, 0, 0, 0, 0, 0, 0])
                    isRefused = try raw.refusal() == .notAllowed
                }
                #expect(isRefused)
            }
            let began = ContinuousClock.now
            _ = try await client.write(job(1), to: "jobs")
            #expect(ContinuousClock.now - began < .seconds(30))
            await client.close()
        }
    }

    @Test("A subscriber that does not read loses its subscription and is told so; its events have no gap")
    func slowSubscriber() async throws {
        try await withCluster(1) { cluster in
            let client = try cluster.client()
            let server = cluster.plan.client.servers[0]
            let (numbers, refusal) = try await onThread {
                let raw = try RawClient(to: server.clientAddress, key: server.publicKey, receives: 1)
                guard try raw.greet() else { throw TestCluster.Timeout(description: "no welcome") }
                var writer = ByteWriter()
                SubscribeRequest(space: "big", template: nil, position: nil).encode(into: &writer)
                try raw.request(ClientRequestKind.subscribe.rawValue, writer.bytes)
                let writing = Task {
                    let blob = Value.bytes([UInt8](repeating: 7, count: 900_000))
                    for number in 0..<80 { _ = try await client.write(Tuple([.int(Int64(number)), blob]), to: "big") }
                }
                let deadline = ContinuousClock.now + .seconds(60)
                while cluster.running[0].status.droppedReplies == 0, ContinuousClock.now < deadline {
                    Glibc.usleep(10_000)
                }
                _ = writing
                var numbers: [Int64] = []
                var refusal: Failure.Code?
                var ping = ClientFrameWriter()
                ping.makePing(1)
                let end = ContinuousClock.now + .seconds(60)
                while refusal == nil, ContinuousClock.now < end {
                    guard let frame = try raw.receive(withinMilliseconds: 1_000) else {
                        // There was no room for a refusal either: it learns of it by its next frame.
                        try raw.send(ping.bytes)
                        continue
                    }
                    try frame.withUnsafeBytes { bytes in
                        var reader = try ClientFrameReader(bytes)
                        if reader.kind == .refused { refusal = try reader.readRefusal().code }
                        guard reader.kind == .responses else { return }
                        while let response = try reader.nextResponse() {
                            guard response.kind == .events else { continue }
                            for event in try EventsPayload.decode(response.payload) {
                                if case .int(let number)? = event.tuple.tuple.fields.first { numbers.append(number) }
                            }
                        }
                    }
                }
                return (numbers, refusal)
            }
            #expect(refusal == .busy || refusal == .notAllowed)
            #expect(numbers.count > 5 && numbers.count < 80)
            #expect(numbers == numbers.indices.map { Int64($0) })
            try await eventually("the subscription has ended") {
                try await cluster.look { $0.subscriptions.count } == 0
            }
            await client.close()
        }
    }

    @Test("Thousands of reads that are cancelled at one time all end at the server")
    func cancelledReads() async throws {
        try await withCluster(1) { cluster in
            let client = try cluster.client()
            let readers = (0..<5_000).map { number in
                Task { try await client.read(exactly(number), from: "jobs", timeout: .forever, consistency: .local) }
            }
            try await eventually("all wait") { try await cluster.look { $0.watchCount } == readers.count }
            for reader in readers { reader.cancel() }
            for reader in readers { #expect(try await reader.value.tuple == nil) }
            try await eventually("nobody waits") { try await cluster.look { $0.watchCount } == 0 }
            await client.close()
        }
    }

    @Test("A gateway's subscriber that does not read is bounded and told, and resumes without a gap")
    func slowGatewaySubscriber() async throws {
        try await withCluster(1) { cluster in
            let store = cluster[0].store
            let stream = try await store.events(matching: anyJob, in: "jobs", after: nil)
            var reader = stream.makeAsyncIterator()
            #expect(try await reader.next()?.events.isEmpty == true)
            let count = LocalClient.unreadBatches + 20
            for number in 0..<count { _ = try await store.write(job(number), to: "jobs", key: nil) }
            try await eventually("the subscription has ended") {
                try await cluster.look { $0.subscriptions.count } == 0
            }
            var events: [Event] = []
            var position: Position?
            var batches = 0
            let failure = await #expect(throws: Failure.self) {
                while let batch = try await reader.next() {
                    batches += 1
                    events += batch.events
                    position = batch.position
                }
            }
            #expect(failure?.code == .positionGone && batches == LocalClient.unreadBatches)
            // It has not read the batch that there was no room for.
            #expect(failure?.message.hasSuffix("from the last position that it read") == true)
            for try await batch in try await store.events(matching: anyJob, in: "jobs", after: position) {
                events += batch.events
                if events.count >= count { break }
            }
            #expect(events.map(\.tuple.tuple) == (0..<count).map { job($0) })
        }
    }

    @Test(
        "When the gateways' session ends, its held tuples return, and its old handles do not affect the next session")
    func sessionOfGateways() async throws {
        try await withCluster(1) { cluster in
            let store = cluster[0].store
            let localClient = cluster[0].localClient
            _ = try await cluster[0].store.write(job(1), to: "jobs", key: IdempotencyKey(key: "a", digest: [1]))
            let first = try await store.take(exactly(1), from: "jobs", timeout: .none, key: nil)
            let session = localClient.session
            _ = await localClient.command(.endSession)
            try await eventually("the client has noticed") { localClient.session == nil }
            #expect(try await store.count(exactly(1), in: "jobs", consistency: .local).count == 1)
            // The same numbers again, in the next session.
            _ = try await store.write(job(2), to: "jobs", key: nil)
            let second = try await store.take(exactly(1), from: "jobs", timeout: .none, key: nil)
            #expect(first != nil && second != nil && localClient.session != session)
            await first?.release()
            await first?.acknowledge()
            #expect(try await store.count(exactly(1), in: "jobs", consistency: .linearizable).count == 0)
            #expect(cluster[0].status.held <= 1)
            await second?.release()
            #expect(try await store.count(exactly(1), in: "jobs", consistency: .linearizable).count == 1)
        }
    }

    @Test("A gateway returns the tuples that it took for cancelled callers, and holds nothing afterwards")
    func gatewayCallerVanishes() async throws {
        try await withCluster(1) { cluster in
            let store = cluster[0].store
            let takers = (0..<200).map { _ in
                Task { try await store.take(anyJob, from: "jobs", timeout: .forever, key: nil) }
            }
            try await eventually("all wait") { cluster[0].status.cluster.waiters == 200 }
            // Tuples and hang-ups cross each other.
            async let writes: Void = {
                for number in 0..<100 { _ = try await store.write(job(number), to: "jobs", key: nil) }
            }()
            for taker in takers { taker.cancel() }
            try await writes
            var got = 0
            for taker in takers {
                if let held = try? await taker.value {
                    got += 1
                    await held.acknowledge()
                }
            }
            let expected = UInt64(100 - got)
            try await eventually("what nobody got is back") {
                try await store.count(anyJob, in: "jobs", consistency: .linearizable).count == expected
            }
            try await eventually("nobody waits and nothing is held") {
                cluster[0].status.cluster.waiters == 0 && cluster[0].status.held == 0
                    && cluster[0].localClient.waitingCount == 0
            }
        }
    }

    @Test("When its server stops, the gateways' client ends all waiting and later requests")
    func stops() async throws {
        try await withCluster(1) { cluster in
            let server = cluster[0]
            let store = server.store
            let take = Task { try await store.take(anyJob, from: "jobs", timeout: .forever, key: nil) }
            let read = Task { try await store.read(anyJob, from: "jobs", timeout: .forever, consistency: .local) }
            let stream = try await store.events(matching: nil, in: "jobs", after: nil)
            let events = Task { for try await _ in stream {} }
            try await eventually("they wait") {
                server.localClient.waitingCount == 3 && server.status.cluster.waiters == 1
            }
            try await cluster.stop(0)
            await #expect(throws: Failure.self) { try await take.value }
            await #expect(throws: Failure.self) { try await read.value }
            _ = try? await events.value
            await #expect(throws: Failure.self) { try await store.write(job(1), to: "jobs", key: nil) }
            await #expect(throws: Failure.self) {
                try await store.read(anyJob, from: "jobs", timeout: .forever, consistency: .linearizable)
            }
            for try await _ in try await store.events(matching: nil, in: "jobs", after: nil) {}
            try await onThread { server.stop() }
            #expect(server.localClient.waitingCount == 0)
        }
    }

    @Test("Without a majority a gateway's writes fail in time, and none is applied twice later")
    func noMajority() async throws {
        try await withCluster(3, configure: { $0.settings.answerTimeoutMilliseconds = 1_000 }) { cluster in
            let leader = try await cluster.leader()
            let store = cluster[leader].store
            _ = try await store.write(job(0), to: "jobs", key: nil)
            let held = try await store.take(exactly(0), from: "jobs", timeout: .none, key: nil)
            let others = (0..<3).filter { $0 != leader }
            for other in others { try await cluster.stop(other) }
            let failures = await withTaskGroup(of: Failure.Code?.self) { group in
                for number in 1...20 {
                    group.addTask {
                        do {
                            _ = try await store.write(job(number), to: "jobs", key: nil)
                            return nil
                        } catch {
                            return (error as? Failure)?.code
                        }
                    }
                }
                return await group.reduce(into: []) { $0.append($1) }
            }
            #expect(failures.allSatisfy { $0 == .outcomeUnknown || $0 == .noLeader }, "\(failures)")
            let unknown = failures.filter { $0 == .outcomeUnknown }.count
            // It cannot be done now; it is done all the same.
            await held?.release()
            for other in others { try await cluster.start(other) }
            try await cluster.leader()
            try await eventually("the release is done") {
                try await store.count(exactly(0), in: "jobs", consistency: .linearizable).count == 1
            }
            try await eventually("nothing is left to be settled") { cluster[leader].localClient.waitingCount == 0 }
            let count = try await store.count(anyJob, in: "jobs", consistency: .linearizable).count
            #expect(count <= UInt64(unknown + 1))
        }
    }
}

/// The resident memory of this process, with pages of 4 KiB.
func residentMegabytes() -> Int {
    var text = [UInt8](repeating: 0, count: 256)
    let descriptor = open("/proc/self/statm", O_RDONLY)
    defer { close(descriptor) }
    let count = read(descriptor, &text, text.count)
    let fields = String(decoding: text.prefix(max(0, count)), as: UTF8.self).split(separator: " ")
    return (fields.count > 1 ? Int(fields[1]) ?? 0 : 0) / 256
}

extension LocalClient {
    /// The number of the gateways' requests that have no answer yet.
    fileprivate var waitingCount: Int { state.withLock { $0.waiting.count } }
}
