import Raft
import Testing
import TupleSpace

@testable import Cluster

@Suite("Connections of native clients")
struct ClientSocketTests {
    private func second(_ number: UInt64) -> MonotonicTime { .zero.advanced(byMilliseconds: number * 1_000) }

    @Test("A silent connection is closed")
    func silent() {
        var sockets = ClientSockets(limit: 10)
        sockets.accepted(7, at: second(0))
        sockets.accepted(8, at: second(0))
        let known = sockets.greets(8)
        #expect(known != nil && sockets.takeDue(at: second(60)) == [])
        #expect(sockets.takeDue(at: second(61)) == [7])
        #expect(sockets.takeDue(at: second(1_000)) == [] && sockets.count == 1)
        if let known { sockets.forgets(known, at: second(1_000)) }
        #expect(sockets.takeDue(at: second(1_061)) == [8])
    }

    @Test("With too many connections, the oldest silent ones are closed")
    func tooMany() {
        var sockets = ClientSockets(limit: 3)
        for descriptor in 1...5 { sockets.accepted(Int32(descriptor), at: second(0)) }
        _ = sockets.greets(1)
        #expect(sockets.takeDue(at: second(1)) == [2, 3])
        #expect(sockets.takeDue(at: second(1)) == [])
    }

    @Test("a reused file descriptor is not mistaken for its earlier connection")
    func reused() {
        var sockets = ClientSockets(limit: 10)
        sockets.accepted(7, at: second(0))
        let former = sockets.greets(7)
        sockets.ended(7)
        sockets.accepted(7, at: second(1))
        _ = sockets.greets(7)
        if let former { sockets.forgets(former, at: second(2)) }
        #expect(sockets.takeDue(at: second(1_000)) == [])
    }

    @Test("clients from one address cannot use all connections, and an operator always gets in")
    func places() async throws {
        try await withCluster(1, configure: { $0.clientConnections = 10 }) { cluster in
            let (server, keys) = (cluster.plan.client.servers[0], cluster.plan.operatorKey.keys)
            try await onThread {
                var clients: [RawClient] = []
                for _ in 0..<9 {
                    let client = try RawClient(to: server.clientAddress, key: server.publicKey)
                    #expect(try client.greet())
                    clients.append(client)
                }
                let tenth = try RawClient(to: server.clientAddress, key: server.publicKey)
                try tenth.hello()
                #expect(try tenth.refusal() == .busy)
                for _ in 0..<2 {
                    let client = try RawClient(to: server.clientAddress, key: server.publicKey, keys: keys)
                    #expect(try client.greet())
                    clients.append(client)
                }
            }
        }
    }
}
