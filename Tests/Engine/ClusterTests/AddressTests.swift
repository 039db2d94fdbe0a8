import ClusterStatus
import Raft
import Replica
import Testing
import TupleSpace

@testable import Cluster

@Suite("Members that move to other addresses", .serialized)
struct AddressTests {
    /// The addresses that every server is going to have, and the change that says so.
    private func newAddresses(_ cluster: TestCluster) -> (peer: [String], changes: [MemberChange]) {
        var ports = FreePorts()
        let peer = (0..<cluster.count).map { _ in "127.0.0.1:\(ports.next())" }
        let changes = (0..<cluster.count).map { i in
            let own = cluster.plan.servers[i].own
            return MemberChange.setAddresses(
                cluster[i].node, peer: peer[i], client: own.clientAddress, http: own.httpAddress)
        }
        return (peer, changes)
    }

    @Test("All addresses can be changed in one step, and the servers then move one after the other")
    func allAtOnce() async throws {
        try await withCluster(3) { cluster in
            var addresses: [String] = []
            // A busy machine may have an election of its own.
            try await retrying("nobody lost the leader by it") {
                let leader = try await cluster.leader()
                let term = cluster[leader].status.term
                let (new, changes) = newAddresses(cluster)
                addresses = new
                try await cluster[(leader + 1) % 3].change(changes)
                try await eventually("all know the new addresses") {
                    cluster.running.allSatisfy {
                        Set($0.status.cluster.members.map(\.member.peerAddress)) == Set(new)
                    }
                }
                for i in 0..<3 { try await expectFlow(cluster[i], cluster[(i + 1) % 3], i) }
                return cluster[leader].status.term == term
            }
            for i in 0..<3 {
                cluster.adjust(i) { [addresses] in $0.peerAddress = addresses[i] }
                try await cluster.stop(i)
                try await cluster.start(i)
                // Two that have moved reach each other, and are a majority.
                if i == 1 { try await expectFlow(cluster[0], cluster[1], 10) }
            }
            for i in 0..<3 { try await expectFlow(cluster[i], cluster[(i + 1) % 3], 20 + i) }
            try await eventually("every way is there") {
                cluster.running.allSatisfy { server in
                    server.status.cluster.members.allSatisfy {
                        $0.member.id == server.node || $0.silentMilliseconds ?? .max < 1_000
                    }
                }
            }
            #expect(cluster.failures.isEmpty)
        }
    }

    @Test("One of two voters moves, while the other waits for it")
    func oneOfTwo() async throws {
        try await withCluster(2) { cluster in
            let moving = try await cluster.follower()
            let (addresses, changes) = newAddresses(cluster)
            try await cluster[moving].change([changes[moving]])
            try await expectFlow(cluster[0], cluster[1], 1)
            cluster.adjust(moving) { $0.peerAddress = addresses[moving] }
            try await cluster.stop(moving)
            try await cluster.start(moving)
            try await expectFlow(cluster[1], cluster[0], 2)
            #expect(cluster.failures.isEmpty)
        }
    }

    @Test(
        "Servers that moved while all were down find each other by a member file until the configuration is updated"
    )
    func memberFile() async throws {
        try await withCluster(3) { cluster in
            try await expectFlow(cluster[0], cluster[1], 1)
            let (addresses, changes) = newAddresses(cluster)
            var moved = cluster[0].status.cluster.members.map(\.member)
            for place in moved.indices {
                guard let i = (0..<3).first(where: { cluster[$0].node == moved[place].id }) else { continue }
                moved[place].peerAddress = addresses[i]
            }
            for i in 0..<3 { try await cluster.stop(i, handsOver: false) }
            for i in 0..<3 {
                cluster.adjust(i) { [moved] in
                    $0.peerAddress = addresses[i]
                    $0.memberFile = moved
                }
            }
            try await cluster.startAll()
            try await expectFlow(cluster[1], cluster[2], 2)
            try await cluster[0].change(changes)
            for i in 0..<3 { cluster.adjust(i) { $0.peerAddress = addresses[i] } }
            for i in 0..<3 {
                try await cluster.stop(i)
                try await cluster.start(i)
                try await expectFlow(cluster[i], cluster[(i + 1) % 3], 10 + i)
            }
            #expect(cluster.failures.isEmpty)
        }
    }
}
