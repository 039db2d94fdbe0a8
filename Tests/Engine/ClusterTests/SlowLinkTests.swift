import Glibc
import Raft
import StarlingClient
import Testing
import TupleSpace
import ZeroMQ

@testable import Cluster
@testable import PeerTransport

/// Messages that take several times as long to arrive as a silent connection is kept.
@Suite("Slow links")
struct SlowLinkTests {
    @Test("A long message between servers arrives, and a short one that was sent later arrives before it")
    func betweenServers() async throws {
        try await onThread {
            let context = try Context()
            var limits = TransportLimits()
            limits.heartbeatMilliseconds = 200
            limits.heartbeatTimeoutMilliseconds = 1_000
            let ids: [UInt64] = [1, 2]
            let transports = try ids.map { id in
                let carrier = try ZeroMQPeerCarrier(
                    bindAddress: "127.0.0.1:0", security: .none, context: context, limits: limits)
                return PeerTransport(
                    node: NodeID(id), cluster: ClusterID(1), carrier: carrier, limits: limits, log: { _ in })
            }
            defer { for transport in transports { transport.close() } }
            let members = zip(ids, transports).map { id, transport in
                Member(
                    id: NodeID(id), name: "s\(id)", peerAddress: transport.boundAddress, clientAddress: "",
                    httpAddress: "", publicKey: [UInt8](repeating: 1, count: 32))
            }
            for transport in transports { transport.update(members: members) }
            let (sender, receiver) = (transports[0], transports[1])
            let port = try #require(Endpoint(receiver.boundAddress)).port
            var arrived: [Int] = []
            /// A minute at most.
            func pump(until condition: () -> Bool) throws {
                let end = ContinuousClock.now + .seconds(60)
                while !condition(), ContinuousClock.now < end {
                    _ = try Poller().wait(milliseconds: 1)
                    for transport in transports {
                        try transport.receive(now: .current, limit: 100) { event in
                            if case .message(_, let bytes) = event { arrived.append(bytes.count) }
                        }
                    }
                }
            }
            // Two connections, each with two ends in this process; and a moment for their handshakes.
            try pump { slowDown(port, bytesPerSecond: 1_000_000) == 4 }
            let connected = ContinuousClock.now
            try pump { ContinuousClock.now - connected > .milliseconds(200) }
            let long = [UInt8](repeating: 7, count: 3_000_000)
            #expect(sender.send(long, to: NodeID(2), over: .bulk) == .sent)
            #expect(sender.send([1], to: NodeID(2), over: .main) == .sent)
            try pump { arrived.count == 2 }
            #expect(arrived == [1, long.count])
        }
    }

    @Test("A client sends long writes and gets long answers over a slow connection, and does not ask twice")
    func toClients() async throws {
        try await withCluster(1) { cluster in
            let tuple = Tuple([.bytes([UInt8](repeating: 7, count: 1_000_000))])
            let port = cluster.endpoint(0).address.port
            try await withLongEnough(400) { silence in
                let client = try cluster.client { $0.silence = silence }
                let space = "long \(silence)"
                _ = try await client.write(tuple, to: space)
                let slowness = Double(silence) / 400
                #expect(slowDown(port, bytesPerSecond: UInt32(1_000_000 / slowness)) >= 2)
                // Over a new connection, which would be fast, it would take half a second.
                let began = ContinuousClock.now
                for _ in 0..<2 { _ = try await client.write(tuple, to: space) }
                let written = ContinuousClock.now
                let page = try await client.readAll(Template([.any]), from: space, page: Page(limit: 10))
                #expect(page.tuples.count == 3)
                let read = ContinuousClock.now
                await client.close()
                return written - began > .seconds(slowness) && read - written > .seconds(2 * slowness)
            }
        }
    }
}

/// Lets the connections of this process of which one end listens at the port carry no more than this in each direction.
/// - Returns: how many ends of such connections there are.
private func slowDown(_ port: UInt16, bytesPerSecond: UInt32) -> Int {
    typealias Ask = (Int32, UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32
    func number(of end: Int32, _ ask: Ask) -> UInt16? {
        var address = sockaddr_in()
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let result = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { ask(end, $0, &size) }
        }
        // The port stands at the same place in both families.
        let isTCP = [AF_INET, AF_INET6].contains(Int32(address.sin_family))
        return result == 0 && isTCP ? UInt16(bigEndian: address.sin_port) : nil
    }
    var rate = bytesPerSecond
    return (0..<1_024 as Range<Int32>).count { end in
        // A listening socket has no peer.
        guard let peer = number(of: end, { getpeername($0, $1, $2) }),
            let own = number(of: end, { getsockname($0, $1, $2) }), peer == port || own == port
        else { return false }
        return setsockopt(end, SOL_SOCKET, SO_MAX_PACING_RATE, &rate, socklen_t(MemoryLayout<UInt32>.size)) == 0
    }
}
