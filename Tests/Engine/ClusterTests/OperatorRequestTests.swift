import ByteCoding
import ClientProtocol
import ClusterStatus
import Raft
import StarlingClient
import Testing
import TupleSpace
import ZeroMQ

@testable import Cluster

@Suite("Requests of operators", .serialized)
struct OperatorRequestTests {
    private static func encoded(_ request: ClusterRequest) -> [UInt8] {
        var writer = ByteWriter()
        request.encode(into: &writer)
        return writer.take()
    }

    private func failure(_ body: () async throws -> Void) async -> Failure? {
        do {
            try await body()
            return nil
        } catch { return error as? Failure }
    }

    @Test(
        "With the operator's key any server takes a change; another key is refused, with the reason, and nothing happens"
    )
    func keys() async throws {
        try await withCluster(3) { cluster in
            let target = cluster[(try await cluster.leader() + 1) % 3].node
            let stranger = try cluster.client { $0.keys = try? CurveKeyPair.generate() }
            let refused = await failure { _ = try await stranger.cluster(.transfer(to: target)) }
            #expect(refused?.code == .notAllowed && refused?.message.contains("only an operator") == true)
            await stranger.close()
            try await cluster.leader()
            #expect(!cluster.log.contains { $0.contains("hands leadership to") })
            for i in 0..<3 {
                let client = try StarlingClient(
                    servers: [cluster.endpoint(i)], settings: .init(keys: cluster.plan.operatorKey.keys))
                let name = cluster[i].node
                try await retrying("s\(i) leads") {
                    switch try await client.cluster(.transfer(to: name)) {
                    case .transferred(name, _): return true
                    // A busy server may take longer than an election takes.
                    case .refused("transfer-failed", _), .refused("other-leader", _): return false
                    case let outcome: throw TestCluster.Timeout(description: "\(outcome)")
                    }
                }
                await client.close()
            }
        }
    }

    @Test("The key of a member is an operator's key at every server, until the member is removed")
    func memberKeys() async throws {
        try await withCluster(3) { cluster in
            let leader = try await cluster.leader()
            let (gone, asked) = ((leader + 1) % 3, (leader + 2) % 3)
            let client = try StarlingClient(
                servers: [cluster.endpoint(asked)], settings: .init(keys: cluster.plan.servers[gone].keys))
            _ = try await client.perform(.setPolicy(space: "s", Policy()))
            let id = cluster[gone].node
            try await eventually("it removes its own server") {
                _ = try? await client.cluster(.change([.remove(id)]))
                return cluster[asked].status.cluster.members.count == 2
            }
            let refused = await failure { _ = try await client.cluster(.transfer(to: nil)) }
            #expect(refused?.code == .notAllowed && refused?.message.contains("only an operator") == true)
            // The open connection loses its other rights, too.
            try await eventually("it may not set policies") {
                await failure { _ = try await client.perform(.setPolicy(space: "s", nil)) }?.code == .notAllowed
            }
            await client.close()
        }
    }

    @Test("An operator may act as a user, whose name then appears in events; other clients may not")
    func speaking() async throws {
        try await withCluster(1) { cluster in
            let operators = try cluster.client {
                $0.keys = cluster.plan.operatorKey.keys
                $0.user = "alice"
            }
            let written = try await operators.write(job(1), to: "jobs")
            let before = Position(index: written.position.index - 1, ordinal: 0)
            let events = try await operators.events(matching: nil, in: "jobs", after: before)
            #expect(try await events.first { !$0.events.isEmpty }?.events.first?.caller == "alice")
            await operators.close()
            let stranger = try cluster.client { $0.user = "alice" }
            #expect(await failure { _ = try await stranger.write(job(2), to: "jobs") }?.code == .unknownToken)
            await stranger.close()
        }
    }

    @Test("A client that prefers the leader finds it from a follower, and continues when the leader stops")
    func leader() async throws {
        try await withCluster(3) { cluster in
            var settings = ClientSettings()
            settings.prefersLeader = true
            settings.operationTimeout = 60_000
            // At once, unless another came to lead meanwhile.
            let (leader, client) = try await eventually("it asks the leader") { [settings] in
                let leader = try await cluster.leader()
                let client = try StarlingClient(servers: [cluster.endpoint((leader + 1) % 3)], settings: settings)
                _ = try await client.write(job(1), to: "jobs")
                if try await client.status() == "{\"name\":\"\(cluster[leader].name)\"}" { return (leader, client) }
                await client.close()
                return nil
            }
            try await cluster.stop(leader)
            _ = try await client.write(job(2), to: "jobs")
            #expect(try await client.count(anyJob, in: "jobs").count >= 2)
            await client.close()
        }
    }

    @Test("A refused change of members is reported with a code and a message")
    func refusals() async throws {
        try await withCluster(1) { cluster in
            let client = try cluster.client { $0.keys = cluster.plan.operatorKey.keys }
            let outcome = try await client.cluster(.change([.remove(cluster[0].node)]))
            guard case .refused(let code, let sentence) = outcome else {
                Issue.record("\(outcome)")
                return
            }
            #expect(code == "no-voter-left" && sentence.contains("needs at least 1"))
            await client.close()
        }
    }

    @Test("A server whose plan names no operator takes changes from nobody, and says so")
    func noOperators() async throws {
        try await withCluster(1, configure: { $0.plan.operators = [] }) { cluster in
            let client = try cluster.client { $0.keys = cluster.plan.operatorKey.keys }
            let refused = await failure { _ = try await client.cluster(.transfer(to: nil)) }
            #expect(refused?.code == .notAllowed && refused?.message.contains("lists no operator") == true)
            await client.close()
        }
    }

    @Test("A malformed request is refused with an error, and the connection stays usable")
    func malformed() async throws {
        try await withCluster(1) { cluster in
            let (address, server) = (
                cluster.plan.client.servers[0].clientAddress, cluster.plan.client.servers[0].publicKey
            )
            let keys = cluster.plan.operatorKey.keys
            try await onThread {
                let client = try RawClient(to: address, key: server, keys: keys)
                #expect(try client.greet())
                let whole = Self.encoded(.transfer(to: nil))
                for payload in [[], [9], [1, 200], Array(whole.dropLast()), whole + [0]] as [[UInt8]] {
                    #expect(try client.failure(to: try client.request(7, payload)) == .malformed)
                    #expect(try client.failure(to: try client.request(8, payload)) == .malformed)
                }
                #expect(try client.failure(to: try client.request(99, whole)) == .unsupported)
                #expect(try client.openSession(1) == .done)
            }
        }
    }

    @Test("A joining server is listed with its connection's key and soon forgotten; invalid announcements are refused")
    func joining() async throws {
        try await withCluster(1) { cluster in
            let own = try CurveKeyPair.generate()
            let client = try cluster.client { $0.keys = own }
            let another = [UInt8](repeating: 7, count: 32)
            try await client.announce(joiner(5, "d", key: another))
            let shown = try await eventually("it is shown") { cluster[0].status.cluster.joining.first?.member }
            #expect(shown.publicKey == own.publicKey.bytes && shown.role == .learner && shown.promoteWhenCaughtUp)
            for (member, part) in [
                (joiner(6, "s0"), "a member is called s0 already"), (joiner(6, "D\u{1b}[31m"), "the name"),
                (joiner(6, "e", peer: "nowhere"), "is not host:port"), (joiner(0, "e"), "0 is nobody's id"),
            ] {
                let refused = await failure { try await client.announce(member) }
                #expect(refused?.message.contains(part) == true, "\(String(describing: refused))")
            }
            await client.close()
            try await eventually("it is forgotten") { cluster[0].status.cluster.joining.isEmpty }
        }
    }
}

@Suite("Servers that wait to be added")
struct JoinRequestsTests {
    @Test("Their number is limited, and silent ones expire to make room")
    func bounds() throws {
        var requests = JoinRequests()
        for number in 1...JoinRequests.limit {
            try requests.heard(joiner(UInt64(number), "n\(number)"), among: [], at: MonotonicTime(nanoseconds: 0))
        }
        let failure = #expect(throws: Failure.self) {
            try requests.heard(joiner(99, "n99"), among: [], at: MonotonicTime(nanoseconds: 1))
        }
        #expect(failure?.code == .busy && failure?.message.contains("16 servers") == true)
        // One that is there already takes no more room.
        try requests.heard(joiner(3, "n3"), among: [], at: MonotonicTime(nanoseconds: 5_000_000_000))
        let later = MonotonicTime(nanoseconds: 10_500_000_000)
        try requests.heard(joiner(99, "n99"), among: [], at: later)
        #expect(requests.members.map(\.name) == ["n3", "n99"])
    }

    @Test("A request with the same id and another key replaces no other request") func impostors() throws {
        var requests = JoinRequests()
        for key in [1, 2, 1] as [UInt8] {
            try requests.heard(joiner(3, "d", key: [UInt8](repeating: key, count: 32)), among: [], at: .zero)
        }
        #expect(requests.members.map { $0.publicKey.first } == [1, 2])
    }

    @Test("A server leaves the list once it is a member; another key with its id is refused")
    func members() throws {
        var requests = JoinRequests()
        let member = joiner(3, "d", key: [UInt8](repeating: 1, count: 32))
        try requests.heard(member, among: [], at: .zero)
        try requests.heard(member, among: [member], at: .zero)
        #expect(requests.members.isEmpty)
        let failure = #expect(throws: Failure.self) {
            try requests.heard(joiner(3, "d", key: [UInt8](repeating: 2, count: 32)), among: [member], at: .zero)
        }
        #expect(failure?.message.contains("with another key") == true)
    }
}

private func joiner(_ id: UInt64, _ name: String, peer: String = "127.0.0.1:1", key: [UInt8] = []) -> Member {
    Member(
        id: NodeID(id), name: name, peerAddress: peer, clientAddress: "127.0.0.1:2", httpAddress: "127.0.0.1:3",
        publicKey: key)
}

extension ClientSettings {
    fileprivate init(keys: CurveKeyPair) {
        self.init()
        self.keys = keys
    }
}
