import ByteCoding
import ClientProtocol
import Sodium
import Testing
import TupleSpace
import ZeroMQ

@testable import Cluster
@testable import Replica

/// A routing id is no proof: a client may wish for any, also for one that another has, or had a moment ago.
@Suite("Credentials belong to the connection that proved them", .serialized)
struct ConnectionRightsTests {
    enum Owner: CaseIterable {
        case isConnected, hasLeft
    }

    /// Connects to a server alone, always with the same routing id.
    private struct ClientPort: Sendable {
        var address: String
        /// Nil: without CURVE.
        var key: CurvePublicKey?
        var operatorKeys: CurveKeyPair

        /// - Parameter keys: nil: new ones.
        func client(keys: CurveKeyPair? = nil) throws -> RawClient {
            try RawClient(to: address, key: key, keys: keys, routingID: [7, 7, 7])
        }
    }

    private func withClientPort(isEncrypted: Bool, _ body: (TestCluster, ClientPort) async throws -> Void) async throws
    {
        try await withCluster(1, configure: { $0.isEncrypted = isEncrypted }) { cluster in
            let server = cluster.plan.client.servers[0]
            let port = ClientPort(
                address: server.clientAddress, key: isEncrypted ? server.publicKey : nil,
                operatorKeys: cluster.plan.operatorKey.keys)
            try await body(cluster, port)
            #expect(cluster.failures.isEmpty)
        }
    }

    @Test("A stranger with an operator's routing id has none of its rights", arguments: Owner.allCases)
    func operators(owner: Owner) async throws {
        try await withClientPort(isEncrypted: true) { _, port in
            try await onThread {
                let known = try port.client(keys: port.operatorKeys)
                #expect(try known.greet())
                #expect(try known.openSession(1) == .done)
                #expect(try known.reply(to: known.command(1, 2, .setPolicy(space: "s", Policy()))) == .done)
                if owner == .hasLeft { known.socket.close() }

                let stranger = try port.client()
                try stranger.command(2, 1, .openSession(timeoutMilliseconds: 60_000))
                #expect(try stranger.refusal() == .notAllowed)
                try stranger.query(.tokens(after: nil, limit: 10))
                #expect(try stranger.refusal() == .notAllowed)
                // With a hello it is served, as nobody in particular.
                #expect(try stranger.greet())
                #expect(try stranger.failure(to: stranger.query(.tokens(after: nil, limit: 10))) == .notAllowed)
                #expect(try stranger.openSession(2) == .done)
                let policy = try stranger.command(2, 2, .setPolicy(space: "s", nil))
                #expect(try stranger.failure(to: policy) == .notAllowed)

                // Nor does it cut the operator off.
                guard owner == .isConnected else { return }
                #expect(try known.reply(to: known.command(1, 3, .setPolicy(space: "s", nil))) == .done)
            }
        }
    }

    @Test(
        "Without encryption, too, a token counts for the connection that showed it, and not for the next with its routing id",
        arguments: Owner.allCases)
    func tokens(owner: Owner) async throws {
        try await withClientPort(isEncrypted: false) { cluster, port in
            let admin = cluster[0].store.acting(as: .operator)
            let digest = try #require(TokenDigest(sha256: SHA256.hash("alice's")))
            _ = try await admin.setToken(TokenRecord(digest: digest, user: "alice"))
            _ = try await admin.setPolicy(Policy(write: .signedIn), of: "s")
            try await onThread {
                let write = Operation.write(space: "s", tuple: job(1))
                let alice = try port.client()
                #expect(try alice.greet(token: "alice's"))
                #expect(try alice.openSession(1) == .done)
                guard case .written? = try alice.reply(to: alice.command(1, 2, write)) else {
                    throw TestCluster.Timeout(description: "alice may not write")
                }
                if owner == .hasLeft { alice.socket.close() }

                let stranger = try port.client()
                // In her session, too.
                try stranger.command(1, 3, write)
                #expect(try stranger.refusal() == .notAllowed)
                #expect(try stranger.greet())
                #expect(try stranger.openSession(2) == .done)
                #expect(try stranger.failure(to: stranger.command(2, 2, write)) == .notAllowed)
            }
            #expect(try await admin.count(anyJob, in: "s").count == 1)
        }
    }

    @Test("Replies for a client do not reach the next client with the same routing id", arguments: [true, false])
    func replies(isEncrypted: Bool) async throws {
        try await withClientPort(isEncrypted: isEncrypted) { cluster, port in
            try await onThread {
                let subscriber = try port.client()
                #expect(try subscriber.greet())
                var writer = ByteWriter()
                SubscribeRequest(space: "s", template: nil, position: nil).encode(into: &writer)
                let events = try subscriber.request(ClientRequestKind.subscribe.rawValue, writer.take())
                #expect(try subscriber.response(to: events)?.kind == .events)
                try subscriber.query(.read(space: "s", template: anyJob), .local, timeout: .forever)
                // A later request's response shows that the read is already waiting when the client disconnects.
                let status = try subscriber.request(ClientRequestKind.status.rawValue, [])
                #expect(try subscriber.response(to: status)?.kind == .status)
                subscriber.socket.close()

                let next = try port.client()
                var ping = ClientFrameWriter()
                ping.makePing(1)
                try next.send(ping.bytes)
                #expect(try next.refusal() == .notAllowed)

                let other = try RawClient(to: port.address, key: port.key)
                #expect(try other.greet())
                #expect(try other.openSession(1) == .done)
                let written = try other.command(1, 2, .write(space: "s", tuple: job(1)))
                #expect(try other.reply(to: written) != nil)
                #expect(try next.receive(withinMilliseconds: 300) == nil)
            }
            try await eventually("nothing is kept for the one that left") {
                // If no other client can get its id, the server learns that the client is gone when it cannot deliver
                // an event.
                _ = try await cluster[0].store.write(job(2), to: "s", key: nil)
                return try await cluster.look { $0.subscriptions.count + $0.watchCount } == 0
            }
        }
    }

    @Test(
        "A client that reconnects with its routing id resumes its session, even if the old connection is open",
        arguments: [true, false])
    func returning(isEncrypted: Bool) async throws {
        try await withClientPort(isEncrypted: isEncrypted) { cluster, port in
            try await onThread {
                let keys = try CurveKeyPair.generate()
                let write = Operation.write(space: "s", tuple: job(1))
                let first = try port.client(keys: keys)
                #expect(try first.greet())
                #expect(try first.openSession(1) == .done)
                let written = try first.reply(to: first.command(1, 2, write))

                let again = try port.client(keys: keys)
                #expect(try again.greet())
                #expect(try written != nil && again.reply(to: again.command(1, 2, write)) == written)
                #expect(try again.reply(to: again.command(1, 3, .write(space: "s", tuple: job(2)))) != nil)
                // The first one's socket stays open until here.
                first.socket.close()
            }
            #expect(try await cluster[0].store.count(anyJob, in: "s", consistency: .linearizable).count == 2)
        }
    }
}
